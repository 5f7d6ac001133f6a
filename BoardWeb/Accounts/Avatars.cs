using System.Collections.Concurrent;
using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Files;
using Dapper;

namespace Connect.BoardWeb.Accounts;

/// <summary>
/// The pictures that people chose for their profiles, in memory. Changes from other nodes appear after <see cref="Pace"/>. About 200 bytes
/// per picture.
/// </summary>
public sealed class Avatars(BoardDatabase database, TimeProvider time, ILogger<Avatars> log) : BackgroundService
{
    /// <summary>The length of a side in pixels. Avatars are squares.</summary>
    public const int Side = 160;

    /// <summary>The maximum number of pictures. People beyond it get a letter.</summary>
    private const int MaxKnown = 100_000;

    private static readonly TimeSpan Pace = TimeSpan.FromSeconds(2);

    /// <summary>How often all pictures are read again, because imported rows have old ids. Ten minutes.</summary>
    private static readonly TimeSpan ReloadInterval = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<Guid, (Guid Decision, string File)> _chosen = new();
    private Watermarks _seen = Watermarks.None;
    private long _changes;

    /// <summary>A number that changes with each choice.</summary>
    public long Changes => Interlocked.Read(ref _changes);

    /// <summary>The address of the picture; null if the account has none.</summary>
    public string? AddressOf(Guid account) => _chosen.TryGetValue(account, out var chosen) && chosen.File.Length > 0 ? chosen.File : null;

    /// <summary>Remembers a choice that this node has just saved.</summary>
    /// <param name="decision">The id of its row. The latest choice counts.</param>
    /// <param name="file">The address of the picture on this board; empty for none.</param>
    public void Set(Guid account, Guid decision, string file)
    {
        var valid = file.Length == 0 || FileAddress.Of(file) is not null;
        if (!valid || (_chosen.Count >= MaxKnown && !_chosen.ContainsKey(account)))
            return;
        _chosen.AddOrUpdate(account, (decision, file), (_, old) => old.Decision.CompareTo(decision) > 0 ? old : (decision, file));
        Interlocked.Increment(ref _changes);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var read = 0L;
        var readAt = database.Rows;
        try
        {
            while (true)
            {
                var rows = database.Rows;
                try
                {
                    var all = _seen == Watermarks.None || rows != readAt || time.GetElapsedTime(read) > ReloadInterval;
                    await database.ReadAsync(c => Read(c, all), stoppingToken);
                    if (all)
                        (read, readAt) = (time.GetTimestamp(), rows);
                }
                catch (Exception e) when (e is DatabaseUnavailableException or DbException)
                {
                    log.LogDebug("Avatars cannot be read: {Reason}", e.Message);
                }
                await rows.WaitAsync(time.UntilTick(Pace), stoppingToken);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
    }

    private bool Read(DbConnection connection, bool all)
    {
        var now = Watermarks.Newest(connection, "decision");
        if (all)
            Add(
                connection,
                $"d.property = '{DecisionProperty.Avatar}' AND {Folding.IsLatest("decision", "d", "subject_id", "property")} "
                    + $"ORDER BY d.id DESC LIMIT {MaxKnown}",
                null,
                replaced: _chosen.ToArray().ToDictionary()
            );
        else
            foreach (var (origin, newest) in now.Origins.Where(o => _seen[o.Key].CompareTo(o.Value) < 0))
                Add(
                    connection,
                    $"d.node = @origin AND d.id > @after AND d.id <= @newest AND d.property = '{DecisionProperty.Avatar}'",
                    new
                    {
                        origin,
                        after = Ids.Bytes(_seen[origin]),
                        newest = Ids.Bytes(newest),
                    }
                );
        _seen = now;
        return all;
    }

    /// <param name="replaced">What was known before the query, if that finds all choices. Their rows may be gone.</param>
    private void Add(DbConnection connection, string where, object? parameters, Dictionary<Guid, (Guid, string)>? replaced = null)
    {
        var found = connection
            .Query<(byte[] Id, byte[] Account, string File)>(
                $"SELECT d.id, d.subject_id, d.value FROM decision d WHERE {where}",
                parameters
            )
            .Select(row => (Account: Ids.Of(row.Account), Choice: (Ids.Of(row.Id), row.File)))
            .ToHashSet();
        foreach (var old in replaced ?? [])
            if (!found.Contains((old.Key, old.Value)) && _chosen.TryRemove(old))
                Interlocked.Increment(ref _changes);
        foreach (var (account, (decision, file)) in found)
            Set(account, decision, file);
    }
}
