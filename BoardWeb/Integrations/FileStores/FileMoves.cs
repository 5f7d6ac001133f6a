using System.Collections.Concurrent;
using Connect.BoardWeb.Data;
using Connect.Node.Files;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.FileStores;

/// <summary>Moves all contents to one store, for <c>connect files move</c>. A repeated move finds what is left.</summary>
public sealed class FileMoves(
    BoardDatabase database,
    ContentRows rows,
    ContentMove move,
    ContentCleanup cleanup,
    WholeRing ring,
    NodeSettings settings
)
{
    /// <summary>Contents on their way to the bucket. Into the database goes one at a time, because posts wait for its writes.</summary>
    private const int AtATime = 4;

    /// <summary>Why the settings forbid this move; null if they do not. So only an operator decides where files are.</summary>
    public string? WhyForbidden(FileStoreName to, bool dryRun)
    {
        if (!settings.Files.IsSetUp)
            return "The settings name no bucket. Set one first: connect settings set files:bucket=NAME files:accessKey=KEY";
        return dryRun || settings.Files.Store == to ? null : "files:store names the other store. Another move may have begun.";
    }

    /// <param name="report">Gets each change. It is called by one thread at a time.</param>
    /// <returns>The last report.</returns>
    /// <exception cref="Node.Database.DatabaseUnavailableException">This node or a member cannot go on now.</exception>
    /// <exception cref="BucketException">The bucket cannot be used.</exception>
    public async Task<MoveProgress> RunAsync(FileStoreName to, bool dryRun, Action<MoveProgress> report, CancellationToken cancel)
    {
        var (tally, erased) = (new Tally(report), await rows.ErasedAsync(cancel));
        var wanted = await SurveyAsync(to, erased, tally, cancel);
        var options = new ParallelOptions { MaxDegreeOfParallelism = to == FileStoreName.S3 ? AtATime : 1, CancellationToken = cancel };
        ConcurrentQueue<(ListedContent Content, string Reason)> faults = new();
        foreach (var some in dryRun ? [] : wanted.Chunk(ContentRows.Page))
        {
            if (await ring.WhyNoMoveAsync(cancel) is { } why)
                throw new NodeBusyException(why);
            await Parallel.ForEachAsync(some, options, MoveAsync);
            if (!faults.IsEmpty)
                erased = await rows.ErasedAsync(cancel);
            while (faults.TryDequeue(out var left))
                if (!erased.Contains(left.Content.Id))
                    tally.Leave(left.Content, left.Reason);
            // The sending node would do it too, but later, and the bucket's settings cannot be removed before.
            if (to == FileStoreName.Database)
                await cleanup.RunAsync(Array.ConvertAll(some, content => content.Id), erased, cancel);
        }
        return tally.Change(now => now with { Done = true });

        async ValueTask MoveAsync(ListedContent content, CancellationToken end)
        {
            if (WhyForbidden(to, dryRun: false) is { } forbidden)
                throw new NodeBusyException(forbidden);
            var copied = 0L;
            var fault = await move.RunAsync(content, to, Count, end);
            tally.Change(now =>
                now with
                {
                    Moved = now.Moved + (fault is null ? 1 : 0),
                    MovedBytes = now.MovedBytes + (fault is null ? content.Size : 0),
                    MovingBytes = now.MovingBytes - copied,
                }
            );
            if (fault is not null)
                faults.Enqueue((content, fault));

            void Count(int bytes)
            {
                copied += bytes;
                tally.Change(now => now with { MovingBytes = now.MovingBytes + bytes });
            }
        }
    }

    private async Task<List<ListedContent>> SurveyAsync(FileStoreName to, HashSet<Guid> erased, Tally tally, CancellationToken cancel)
    {
        List<ListedContent> wanted = [];
        HashSet<Guid> seen = [.. erased];
        await foreach (var page in ContentList.AllAsync(database, cancel))
        foreach (var some in page.Where(content => seen.Add(content.Id)).Chunk(ContentRows.Page))
        {
            var histories = await rows.HistoriesAsync(Array.ConvertAll(some, content => content.Id), _ => to == FileStoreName.S3, cancel);
            foreach (var (content, history) in some.Zip(histories).Where(pair => ContentMove.IsNeeded(pair.Second, to)))
            {
                // An imported gallery can name thumbnails and originals that its export lacked.
                if (content.File is null && history is { Key: "", Parts.Last: null })
                    continue;
                if (to == FileStoreName.Database && content.Size > FileRules.MaxDatabaseBytes)
                    tally.Leave(content, $"the database takes at most {FileRules.MaxDatabaseBytes >> 20} MiB");
                else
                {
                    wanted.Add(content);
                    tally.Change(now => now with { Contents = now.Contents + 1, Bytes = now.Bytes + content.Size });
                }
            }
        }
        return wanted;
    }

    private sealed class Tally(Action<MoveProgress> report)
    {
        private readonly Lock _gate = new();
        private MoveProgress _now = new();

        public MoveProgress Change(Func<MoveProgress, MoveProgress> change)
        {
            lock (_gate)
            {
                _now = change(_now);
                report(_now);
                return _now;
            }
        }

        public void Leave(ListedContent content, string reason) =>
            Change(now =>
                now with
                {
                    Left = now.Left + 1,
                    Named = [.. now.Named.Append(new(content.Id, content.File, content.Size, reason)).Take(MoveProgress.MaxNamed)],
                }
            );
    }
}
