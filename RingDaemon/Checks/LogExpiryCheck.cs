using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Dapper;

namespace Connect.RingDaemon.Checks;

/// <summary>The server's <c>binlog_expire_logs_seconds</c> before <see cref="LogExpiryCheck"/> set it to 0.</summary>
public sealed record PausedExpiry(uint Seconds)
{
    /// <summary>The name of the file in the state folder.</summary>
    public const string File = "log-expiry.json";
}

/// <summary>Keeps binary logs from expiring while the machine's clock may be ahead. The server deletes them by that clock whenever it
/// begins a new log.</summary>
/// <param name="database">This node's server.</param>
public sealed class LogExpiryCheck(Database database, StoredNote<PausedExpiry> paused, LostRows lost, IAudit audit, NodeClock clock)
    : INodeCheck
{
    /// <summary>Logs are kept for days, so a smaller error does not matter.</summary>
    private static readonly TimeSpan MaxAhead = TimeSpan.FromMinutes(30);

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>With a right clock, it asks the server nothing.</summary>
    public TimeSpan Every => TimeSpan.FromMilliseconds(500);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var isAhead = clock.Machine - clock.Earliest > MaxAhead;
        // The logs have the only copy of lost rows, so they must not expire even for a moment.
        if (!isAhead && (paused.Current is null || lost.Current is not null))
            return CheckResult.Passed;
        await database.RunAsync(
            connection =>
            {
                // Read each time, because a restart of the server or an operator can have set it.
                var seconds = connection.ExecuteScalar<uint>("SELECT @@GLOBAL.binlog_expire_logs_seconds");
                if (isAhead && seconds > 0)
                {
                    paused.Write(new(seconds));
                    connection.Execute("SET GLOBAL binlog_expire_logs_seconds = 0");
                    audit.Add("keep all binary logs", "the machine's clock has jumped ahead", "they do not expire for now");
                }
                else if (!isAhead && paused.Current is { } before)
                {
                    if (seconds == 0)
                        connection.Execute($"SET GLOBAL binlog_expire_logs_seconds = {before.Seconds}");
                    paused.Write(null);
                    audit.Add("let binary logs expire", "the machine's clock is right", "done");
                }
            },
            Deadline,
            cancel
        );
        return CheckResult.Passed;
    }
}
