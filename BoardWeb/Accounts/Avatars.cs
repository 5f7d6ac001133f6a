using System.Collections.Concurrent;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Accounts;

/// <summary>The pictures that people chose for their profiles, in memory. About 200 bytes per picture.</summary>
public sealed class Avatars(BoardDatabase database) : IProjection
{
    /// <summary>The length of a side in pixels. Avatars are squares.</summary>
    public const int Side = 160;

    /// <summary>The maximum number of pictures. People beyond it get a letter.</summary>
    private const int MaxKnown = 100_000;

    /// <summary>The number of accounts in one query.</summary>
    private const int ReadAtOnce = 1000;

    private const string Choices = $"FROM decision d WHERE d.property = '{DecisionProperty.Avatar}'";

    private static readonly string IsShown = $"{NameQueries.IsOpen("d.subject_id")} AND {Removal.Spares("d", "subject_id")}";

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
        if (changes.Any(c => c.Table == CoreTables.ImportNote))
            return ResetAsync(cancel);
        var choices = changes.Where(c => c.Table == CoreTables.Decision && Properties.Contains(c.TextIn("property")));
        return ReadAsync(choices.Select(c => c.IdIn("subject_id")), cancel);
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var accounts = await database.ReadAsync(c => c.Query<byte[]>($"SELECT DISTINCT d.subject_id {Choices} LIMIT {MaxKnown}"), cancel);
        await ReadAsync(_chosen.Keys.Union(accounts.Select(Ids.Of)), cancel);
    }

    private async Task ReadAsync(IEnumerable<Guid> accounts, CancellationToken cancel)
    {
        foreach (var some in accounts.Chunk(ReadAtOnce))
        {
            var isLatest = Folding.IsLatest("decision", "d", "subject_id", "property");
            var sql = $"SELECT d.subject_id, d.value {Choices} AND d.subject_id IN @ids AND {isLatest} AND {IsShown}";
            var rows = await database.ReadAsync(c => c.Query<(byte[] Id, string File)>(sql, new { ids = some.Select(Ids.Bytes) }), cancel);
            var files = rows.Where(row => FileAddress.Of(row.File) is not null).ToDictionary(row => Ids.Of(row.Id), row => row.File);
            var hasRoom = _chosen.Count < MaxKnown;
            foreach (var account in some)
                if (!files.TryGetValue(account, out var file))
                    _chosen.TryRemove(account, out _);
                else if (hasRoom || _chosen.ContainsKey(account))
                    _chosen[account] = file;
            Interlocked.Increment(ref _version);
        }
    }
}
