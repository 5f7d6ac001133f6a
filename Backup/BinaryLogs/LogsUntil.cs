using Connect.Backup.Format;
using Connect.Backup.Support;
using Connect.Node.Database;
using Connect.RingDaemon.Replication.Logs;

namespace Connect.Backup.BinaryLogs;

/// <summary>The part of binary logs that was written before a time. It reads the logs twice: first for their <see cref="LogTimeline"/>.
/// </summary>
internal sealed class LogsUntil
{
    private readonly IEnumerable<LogEvent> _events;
    private readonly LogTimeline _timeline;

    /// <summary>The number of events of the first reading. Damage can follow them, or what a running server has added.</summary>
    private long _readable;

    /// <param name="backup">It must have a position.</param>
    /// <param name="until">Null for all transactions.</param>
    /// <param name="allowGaps">Logs that end too early only cause warnings.</param>
    /// <exception cref="BackupException">The logs end, or are damaged, before the time.</exception>
    public LogsUntil(IEnumerable<LogEvent> events, BackupHeader backup, DateTimeOffset? until, bool allowGaps, CancellationToken cancel)
    {
        _events = events;
        _timeline = new(backup.CreatedAt, until);
        try
        {
            ReadTimes(GtidSet.Parse(backup.Position!.Engine, backup.Position.Executed), cancel);
        }
        catch (BackupException damage) when (until is not null)
        {
            // The rest could have the transactions of a server that seems silent.
            var whole = _timeline.ReachOfAll;
            var reach = allowGaps ? _timeline.Reach : whole;
            if (reach < until)
                throw new BackupException($"{damage.Message} The last time that these logs reach is {Text(reach)}.", damage);
            if (whole < until)
                Warnings.Add(damage.Message);
            Damage = damage.Message;
        }
        Time = until;
        if (_timeline.Reach < until)
        {
            Time = _timeline.Reach;
            var shortfall = $"The binary logs do not reach {Text(until.Value)}. The last time that they reach is {Text(Time.Value)}.";
            if (!allowGaps)
                throw new BackupException(
                    $"{shortfall} After it, their node was stopped or behind, or heard from at most half of the ring. "
                        + "Nothing was restored. Use the logs of another node, leave out --until to take all rows, or add --allow-gaps."
                );
            Warnings.Add($"{shortfall} Of the rows between these times, only those in the logs were restored.");
        }
        foreach (var (server, end) in _timeline.Silent)
            Warnings.Add($"The logs have nothing of the server id {server} after {Text(end)}. If it took posts later, they are missing.");
    }

    /// <summary>The wanted time, or the last one that the logs reach; null if no time is wanted.</summary>
    public DateTimeOffset? Time { get; }

    /// <summary>What can be missing, in sentences.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>Why the logs cannot be read to their end; null if they can.</summary>
    public string? Damage { get; }

    /// <summary>All events that can be read, also those after the time.</summary>
    public IEnumerable<LogEvent> Readable()
    {
        using var events = _events.GetEnumerator();
        for (var read = 0L; read < _readable && events.MoveNext(); read++)
            yield return events.Current;
    }

    /// <summary>The wanted transactions. The GTID of each server's next one follows, so that a gap before it is noticed.</summary>
    public IEnumerable<LogEvent> Events(CancellationToken cancel)
    {
        Dictionary<uint, long> commits = [];
        foreach (var next in Readable())
        {
            cancel.ThrowIfCancellationRequested();
            var passed = commits.GetValueOrDefault(next.ServerId);
            var left = _timeline.WantedOf(next.ServerId) - passed;
            if (left > 0 || next.Kind == LogEventKind.Format || (left == 0 && next.Gtid is not null))
                yield return next;
            if (next.Kind == LogEventKind.Commit)
                commits[next.ServerId] = passed + 1;
        }
    }

    /// <summary>As <c>--until</c> takes it.</summary>
    private static string Text(DateTimeOffset time) => $"{time.UtcDateTime:s}Z";

    /// <summary>Times come from table maps, which keep the time of their statement on every node. A replica can give other events the time
    /// of its own clock.</summary>
    private void ReadTimes(GtidSet backedUp, CancellationToken cancel)
    {
        DateTimeOffset? time = null;
        var endsBackup = false;
        foreach (var next in _events)
        {
            cancel.ThrowIfCancellationRequested();
            _readable++;
            if (next.Gtid is var (origin, number))
            {
                time = null;
                endsBackup = backedUp[origin] is [.., var last] && last.Last == number;
            }
            else if (next.Kind == LogEventKind.TableMap)
                time = next.Time;
            else if (next.Kind == LogEventKind.Commit)
                _timeline.Add(next.ServerId, time, endsBackup);
        }
    }
}
