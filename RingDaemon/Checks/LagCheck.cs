using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Health.Heartbeats;
using Connect.RingDaemon.Replication;
using Dapper;

namespace Connect.RingDaemon.Checks;

/// <summary>
/// Takes readers away from this node while it is too far behind (<c>daemon:maxLagSeconds</c>), unless all nodes are. If its source lacks
/// the data, it replicates from another node.
/// </summary>
/// <param name="database">This node's server.</param>
public sealed class LagCheck(
    OtherNodes others,
    BoardHeartbeats heartbeats,
    RingAgent agent,
    SourceSwitch sources,
    Database database,
    BlockedWritesCheck locks,
    RingCommands commands,
    NodeSettings settings,
    TimeProvider time
) : INodeCheck
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    /// <summary>The time after which a single transaction of another schema is ignored, so that posts arrive again. 30 s. Without a primary
    /// key, it could take days.</summary>
    private static readonly TimeSpan ForeignChangeMayTake = TimeSpan.FromSeconds(30);

    /// <summary>The number of tables in a schema in which the server must read the whole table to find a row.</summary>
    private const string WithoutKey = """
        SELECT
          (SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = @schema AND TABLE_TYPE = 'BASE TABLE')
          - (SELECT COUNT(DISTINCT TABLE_NAME) FROM information_schema.TABLE_CONSTRAINTS
             WHERE TABLE_SCHEMA = @schema AND CONSTRAINT_TYPE IN ('PRIMARY KEY', 'UNIQUE'))
        """;

    /// <summary>When each member was last <see cref="Ring.RingPlan.Apart"/>. Afterwards its posts need a moment to arrive.</summary>
    private readonly Dictionary<string, long> _apartAt = new(StringComparer.Ordinal);
    private string? _applied;
    private long _appliedAt;

    public TimeSpan Every => TimeSpan.FromSeconds(1);

    private double Limit => settings.Daemon.MaxLagSeconds;

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        foreach (var member in agent.Report.Plan.Apart)
            _apartAt[member] = time.GetTimestamp();
        // A server that is down or being repaired lacks posts too, but status must show the cause.
        var isUsable = agent.Report.Condition is { MysqlFault: null, Damage: null };
        if (Limit == 0 || !isUsable || heartbeats.Current is not { } own || !MayBeBehind(own))
            return CheckResult.Passed;
        var reports = await others.AskAsync(cancel);
        foreach (var (member, _) in _apartAt.Where(apart => time.GetElapsedTime(apart.Value).TotalSeconds < Limit))
            reports.Remove(member);
        var (report, name) = (agent.Report, settings.Name);
        reports[name] = new()
        {
            Name = name,
            ServerId = others.ServerId,
            Heartbeats = await ArrivedAsync(cancel) ?? own,
        };
        if (LagVerdict.Of(name, report.Source, reports, Limit) is not { } verdict)
            return CheckResult.Passed;
        var lacks = $"it lacks the posts of the last {verdict.Seconds:0} s from {verdict.Writer}";
        if (verdict.Remedy == LagRemedy.LeaveSource)
            agent.Avoid(verdict.Behind, $"it is too far behind {verdict.Writer}");
        else if (verdict.Remedy == LagRemedy.CatchUp)
            agent.FallBehind($"{lacks}, more than {Limit:0} s");
        var (blocked, isLocked) = await BlockedAsync(cancel);
        var held = isLocked ? await locks.FindLockAsync(new(blocked!, verdict.Seconds) { Cause = ProblemCause.Lock }, cancel) : null;
        return CheckResult.Problem(
            new(
                name,
                ProblemKind.TooFarBehind,
                lacks
                    + (verdict.Remedy == LagRemedy.LeaveSource ? $"; its source {report.Source} lacks them too" : "")
                    + (blocked is null ? "" : $"; its database server does not apply them: {held?.Reason ?? blocked}"),
                blocked is null ? commands.Verb($"explain {name}") : held?.Fix ?? commands.Sql(name, "SHOW PROCESSLIST")
            )
        );
    }

    /// <summary>A cheap test with what this node knows. The heartbeats of a node that is down are old too.</summary>
    private bool MayBeBehind(HeartbeatReport own) =>
        own.CannotRead is not null
        || own.CannotWrite is not null
        || own.Heard?.Any(h => h.Name != settings.Name && h.AgeSeconds + own.AgeSeconds > Limit / 2) == true;

    /// <summary>The heartbeats on this node's server. The board does not know them while it cannot read its pages. Null if they cannot be
    /// read.</summary>
    private async Task<HeartbeatReport?> ArrivedAsync(CancellationToken cancel)
    {
        try
        {
            var rows = await database.RunAsync(
                connection =>
                    connection.Query<(uint Node, string Name, uint Counter)>("SELECT node, name, counter FROM heartbeat").AsList(),
                Deadline,
                cancel
            );
            return new(null, null, [.. rows.Select(row => new Heartbeat(row.Node, row.Name, row.Counter, 0))]);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return null;
        }
    }

    /// <summary>What keeps replication busy; null if that is unknown.</summary>
    private async Task<(string? What, bool IsLocked)> BlockedAsync(CancellationToken cancel)
    {
        try
        {
            var isMariaDb = settings.Database.Engine == Engine.MariaDB;
            var (sessions, schema, applied) = await database.RunAsync(
                connection =>
                {
                    var all = connection.Query("SHOW PROCESSLIST").Cast<IDictionary<string, object?>>().ToArray();
                    var foreign = ApplierActivity.ForeignSchema(all, settings.Database.Schema);
                    var isSlow = foreign is not null && connection.ExecuteScalar<long>(WithoutKey, new { schema = foreign }) > 0;
                    return (
                        all,
                        isSlow ? foreign : null,
                        isMariaDb ? connection.ExecuteScalar<string>("SELECT @@GLOBAL.gtid_slave_pos") : null
                    );
                },
                Deadline,
                cancel
            );
            if (schema is null)
                return (ApplierActivity.Of(sessions), sessions.Any(ApplierActivity.WaitsForLock));
            var reason = $"a change of many rows in the schema {SqlName.Shown(schema)}, which is slow without a primary key";
            if (applied != _applied)
                (_applied, _appliedAt) = (applied, time.GetTimestamp());
            else if (time.GetElapsedTime(_appliedAt) > ForeignChangeMayTake)
                await sources.IgnoreForeignAsync(reason, cancel);
            return (reason, false);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return (null, false);
        }
    }
}
