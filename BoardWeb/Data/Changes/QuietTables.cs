using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Changes;

/// <summary>
/// Lets a quick read leave out the tables without recent rows. Finding the end of a table costs a sixth of looking for its new rows, and
/// shows every new row that is not old. An origin's rows arrive in order with its heartbeats, so one whose heartbeat was recent sends no
/// old rows. If anything else arrives, all tables are read. It has no I/O.
/// </summary>
/// <param name="heartbeats">Those of the last read that has handed on all its rows.</param>
/// <param name="restarts">The number of notes in that read.</param>
public sealed class QuietTables(Dictionary<long, DateTimeOffset> heartbeats, int restarts)
{
    /// <summary>The difference covers slow commits.</summary>
    private static readonly TimeSpan OldRow = TimeSpan.FromSeconds(15),
        OldHeartbeat = TimeSpan.FromSeconds(5);

    /// <summary>Decisions about readers must never wait, and a post can be asked for by its id.</summary>
    private static readonly Table[] AlwaysRead = [CoreTables.Decision, CoreTables.Participant, CoreTables.Post];

    /// <summary>How long all tables are read after a late heartbeat. It is much longer than the time until the next one.</summary>
    public static readonly TimeSpan AfterLateHeartbeat = TimeSpan.FromSeconds(15);

    /// <summary>True if a heartbeat has arrived that is not recent. Its origin catches up, or has a slow clock, so its next rows can be
    /// old.</summary>
    public static bool IsLate(DateTimeOffset heartbeat, DateTimeOffset? before, DateTimeOffset now) =>
        before is not null && heartbeat != before && heartbeat <= now - OldHeartbeat;

    /// <summary>The tables that can be left out.</summary>
    /// <param name="marks">The latest rows of each table.</param>
    public List<Table> Among(IEnumerable<KeyValuePair<Table, Watermarks>> marks, DateTimeOffset now) =>
        heartbeats.Keys.Any(origin => IsPresent(origin, now))
            ?
            [
                .. marks
                    .Where(m => m.Key.ChangedAt is null && !AlwaysRead.Contains(m.Key) && m.Value.Origins.All(o => IsOld(o.Value, now)))
                    .Select(m => m.Key),
            ]
            : [];

    /// <summary>True if a read that has left these tables out lacks no row of an origin from which something has arrived.</summary>
    public bool Allow(NewRows news, DateTimeOffset now) =>
        IsOld(news.QuietEnd, now)
        && news.Restarts.Count == restarts
        && news.Rows.TrueForAll(row => IsPresent(row.Origin, now) && !IsOld(row.Id, now))
        && news.Heartbeats.All(h =>
            heartbeats.TryGetValue(h.Key, out var before) && (h.Value == before || (h.Value > before && IsPresent(h.Key, now)))
        );

    private static bool IsOld(Guid id, DateTimeOffset now) => id < Uuid7.LowestAt(now - OldRow);

    private bool IsPresent(long origin, DateTimeOffset now) => heartbeats.TryGetValue(origin, out var at) && at > now - OldHeartbeat;
}
