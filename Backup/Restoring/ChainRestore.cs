using System.Data.Common;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Objects;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.Backup.Restoring;

/// <summary>Makes one backup from the files of a chain. Disposing deletes it.</summary>
internal sealed class ChainRestore(Chain chain, IRingProgress progress) : IDisposable
{
    private DirectoryInfo? _temporary;
    private RestorePlan? _plan;

    /// <summary>Only rows that were written before this time; null for all.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>Missing pieces are only reported.</summary>
    public bool AllowGaps { get; init; }

    public bool DropLaterRestrictions { get; init; }

    /// <summary>Null until the backup is made, and if the ring has only full backups.</summary>
    public ChainResult? Result { get; private set; }

    private RestorePlan Plan => _plan ??= new(chain, Until, AllowGaps);

    /// <summary>The first step.</summary>
    /// <returns>The full backup that the others are added to.</returns>
    public async Task<BackupFile> OpenAsync(CancellationToken cancel)
    {
        progress.Doing($"Checking the backups in {chain.Store.Locate("")}");
        await Plan.MakeAsync(cancel);
        // A refusal needs no server. It reads all pieces, because a damaged one can make the last safe time earlier.
        if (!AllowGaps && (Plan.Losses.Count > 0 || Plan.Pieces.Any(piece => !piece.Run.Has(Run.FileOf(piece.Number)))))
        {
            await ReadAsync(Plan.Pieces, areNeeded: true, cancel).CountAsync(cancel);
            Plan.Judge();
        }
        return Plan.Fulls[0];
    }

    /// <param name="engine">That of the temporary server; null for the installed one.</param>
    /// <exception cref="BackupException">A file is missing or damaged, or the time cannot be reached.</exception>
    public async Task<BackupFile> CombineAsync(ITemporaryServers servers, Engine? engine, CancellationToken cancel)
    {
        var backup = Plan.Fulls[0];
        if (Plan.Fulls.Count == 1 && !Plan.Pieces.Any() && !AllowGaps)
        {
            var warnings = Plan.Judge();
            await (ObjectCopies.Of(backup)?.RequireAllAsync(cancel) ?? Task.CompletedTask);
            if (chain.AllRuns.Count == 0 && chain.LossNotes.Count == 0)
                return backup;
            Result = new(0, 0, 0, warnings);
            return backup with { Header = backup.Header with { CreatedAt = Plan.Time } };
        }
        var binaries = await servers.FindAsync(engine, progress, cancel);
        progress.Doing($"Restoring the full backup into a temporary {binaries.Engine} server");
        await servers.RunAsync(binaries, async server => backup = await CombineAsync(server, cancel), cancel);
        return backup;
    }

    /// <param name="server">An empty one, with an account that has all rights.</param>
    public async Task<BackupFile> CombineAsync(BoardServer server, CancellationToken cancel)
    {
        var path = Path.Combine((_temporary ??= ScratchFolder.Create("connect-chain-")).FullName, "combined.age");
        var passphrase = new Passphrase(RandomNumberGenerator.GetHexString(64)) { WorkFactor = 10 };
        var copies = await chain.Store.ListAsync(BackupObjects.FolderPrefix + chain.Ring, cancel);
        await server.RunAsync(
            connection =>
            {
                RestoredBoard.InsertRows(connection, server.Name, Plan.Fulls[0], cancel);
                var header = Combine(connection, [.. copies], cancel);
                BackupWriter.Write(path, passphrase, header, table => BoardSnapshot.Rows(connection, table, cancel));
            },
            cancel
        );
        return BackupFile.Open(path, Plan.Fulls[0].Name, passphrase, cancel) with { Store = chain.Store };
    }

    public void Dispose() => _temporary?.Delete(recursive: true);

    /// <summary>Pieces come before further full backups, because they have the rows as they were written.</summary>
    private BackupHeader Combine(DbConnection connection, HashSet<string> copies, CancellationToken cancel)
    {
        var later = Until is null ? null : new LaterRestrictions(connection);
        var union = new RowUnion(connection, Plan.Fulls[0].Header, Until);
        progress.Doing($"Adding {Plan.Pieces.Count():N0} pieces");
        foreach (var (run, times) in Plan.Times.Where(run => run.Value.CorrectsOthers))
        {
            var all = ReadAsync(Enumerable.Range(1, run.Pieces).Select(number => (run, number)), areNeeded: false, cancel);
            foreach (var (_, piece) in all.ToBlockingEnumerable(cancel))
                union.NoteLater(piece, times);
        }
        var pieces = 0;
        foreach (var (run, piece) in ReadAsync(Plan.Pieces, areNeeded: true, cancel).ToBlockingEnumerable(cancel))
        {
            union.Add(piece, Plan.Times.GetValueOrDefault(run));
            pieces++;
        }
        Plan.Judge();
        foreach (var full in Plan.Fulls.Skip(1))
            union.Add(full, cancel);
        union.Flush();
        later?.Settle();
        (long Rows, string[] Warnings) kept = DropLaterRestrictions || later is null ? (0, []) : later.Keep();
        var header = union.Complete(copies, Plan.Time, (name, content) =>
        {
            var file = chain.Store.Locate($"{BackupObjects.FolderPrefix}{chain.Ring}/{name}");
            var written = Uuid7.TimeOf(content.After);
            Plan.Losses.Add(new($"{file} is missing.", written >= Until ? DateTimeOffset.MinValue : written));
        });
        var warnings = Plan.Judge();
        warnings.AddRange(kept.Warnings);
        if (header.Objects is { Missing.Count: > 0 and var missing })
            warnings.Add($"{missing:N0} files were not copied from the bucket.");
        var first = Plan.Fulls[0].Header;
        var newMissing = header.Objects?.Missing.Except(first.Objects?.Missing ?? []).Count() ?? 0;
        Result = new(pieces, header.Rows - first.Rows, kept.Rows, warnings) { NewMissingObjects = newMissing };
        return header with { CreatedAt = Plan.Time };
    }

    private async IAsyncEnumerable<(StoredRun Run, Piece Piece)> ReadAsync(
        IEnumerable<(StoredRun Run, int Number)> pieces,
        bool areNeeded,
        [EnumeratorCancellation] CancellationToken cancel
    )
    {
        foreach (var some in pieces.Chunk(ObjectCopies.AtOnce))
        {
            var read = await Task.WhenAll(some.Select(one => Task.Run(() => one.Run.ReadAsync(one.Number, cancel), cancel)));
            foreach (var ((run, number), piece) in some.Zip(read))
            {
                if (piece is not null)
                    yield return (run, piece);
                else if (areNeeded)
                    Plan.Losses.Add(await chain.LossAsync(run, number, cancel));
            }
        }
    }
}
