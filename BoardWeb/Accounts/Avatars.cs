using System.Collections.Concurrent;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Accounts;

/// <summary>The pictures that people chose for their profiles, in memory. About 200 bytes per picture.</summary>
public sealed class Avatars(BoardDatabase database, DecisionReader decisions) : IProjection
{
    /// <summary>The length of a side in pixels. Avatars are squares.</summary>
    public const int Side = 160;

    /// <summary>The maximum number of pictures. People beyond it get a letter.</summary>
    private const int MaxKnown = 100_000;

    /// <summary>The number of accounts in one query.</summary>
    private const int ReadAtOnce = 1000;

    private static readonly string Owners = $"SELECT DISTINCT * FROM ({Folding.Subjects(DecisionProperty.Avatar)}) s LIMIT {MaxKnown}";

    private static readonly string IsShown = $"{NameQueries.IsOpen("x.subject_id")} AND {Removal.Spares("x", "subject_id")}";

    /// <summary>The decisions that change which picture is shown.</summary>
    private static readonly string[] Properties =
    [
        DecisionProperty.Avatar,
        DecisionProperty.Erased,
        Removal.Property,
        DecisionProperty.Banned,
    ];

    private readonly ConcurrentDictionary<Guid, string> _chosen = new();
    private long _version;

    /// <summary>Is higher after pictures have changed.</summary>
    public long Version => Volatile.Read(ref _version);

    /// <summary>The address of the picture; null if the account has none.</summary>
    public string? AddressOf(Guid account) => _chosen.GetValueOrDefault(account);

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        if (changes.Any(c => c.IsImport))
            return ResetAsync(cancel);
        var choices = changes.Where(c => c.Table == CoreTables.Decision && Properties.Contains(c.TextIn("property")));
        return ReadAsync(choices.Select(c => c.IdIn("subject_id")), cancel);
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var accounts = await database.ReadAsync(c => c.Query<byte[]>(Owners), cancel);
        await ReadAsync(_chosen.Keys.Union(accounts.Select(Ids.Of)), cancel);
    }

    private async Task ReadAsync(IEnumerable<Guid> accounts, CancellationToken cancel)
    {
        foreach (var some in accounts.Chunk(ReadAtOnce))
        {
            var files = await decisions.ValuesAsync(some, DecisionProperty.Avatar, IsShown, cancel);
            var hasRoom = _chosen.Count < MaxKnown;
            foreach (var account in some)
                if (!files.TryGetValue(account, out var file) || FileAddress.Of(file) is null)
                    _chosen.TryRemove(account, out _);
                else if (hasRoom || _chosen.ContainsKey(account))
                    _chosen[account] = file;
            Interlocked.Increment(ref _version);
        }
    }
}
