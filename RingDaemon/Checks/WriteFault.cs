using Connect.Node.Ring;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Checks;

/// <summary>Finds out why a server that answers takes no posts, and which command ends that. Pure.</summary>
public static class WriteFault
{
    /// <summary>Sessions that are named besides the most likely one.</summary>
    private const int MaxOthers = 2;

    /// <summary>The server's own sessions.</summary>
    private static readonly string[] Internal = ["system user", "event_scheduler", "unauthenticated user", ""];

    /// <summary>Null if nothing more is known than the error.</summary>
    /// <param name="node">The name of this node.</param>
    /// <param name="fault">The board's error.</param>
    /// <param name="seen">What the server shows.</param>
    /// <param name="commands">The fixes.</param>
    /// <param name="own">The names of the ring's own accounts.</param>
    public static RingProblem? Explain(
        string node,
        HeartbeatFault fault,
        WriteObstacles seen,
        RingCommands commands,
        IReadOnlyCollection<string> own
    )
    {
        RingProblem Found(string reason, string sql) => new(node, ProblemKind.CannotWrite, reason, commands.Sql(node, sql));

        if (seen.Offline)
            return Found("offline_mode is ON, and this node's daemon did not set it", "SET GLOBAL offline_mode = OFF");
        if (seen.SuperReadOnly)
            return Found("super_read_only is ON, and this node's daemon did not set it", "SET GLOBAL read_only = OFF");
        if (seen.ReadOnly)
            return Found("read_only is ON, and this node's daemon did not set it", "SET GLOBAL read_only = OFF");
        if (fault.Cause == ProblemCause.NoConnections && seen.Sessions.Count > 0)
        {
            var most = seen.Sessions.GroupBy(s => s.User).MaxBy(g => g.Count())!;
            return Found(
                $"all {seen.MaxConnections} connections of the database server are in use, {most.Count()} of them by {most.Key}",
                $"SET GLOBAL max_connections = {seen.MaxConnections * 2}"
            );
        }
        if (fault.Cause != ProblemCause.Lock)
            return null;
        var holders = seen
            .Sessions.Where(s => !Internal.Contains(s.User) && !own.Contains(s.User) && !IsWaiting(s))
            .OrderByDescending(s => s.LockedRows > 0)
            // The session has been idle, or busy with the statement, for about as long as posts fail.
            .ThenBy(s => Math.Abs((s.TransactionSeconds ?? s.Seconds) - fault.Seconds))
            .ToArray();
        var error = fault.Reason.TrimEnd('.');
        if (seen.PreparedTransaction is { } prepared && holders is not [{ LockedRows: > 0 }, ..])
            return Found($"{error}. Probably the lock is held by the prepared XA transaction {prepared}", $"XA ROLLBACK {prepared}");
        if (holders is not [var first, .. var others])
            return null;
        var more =
            others.Length == 0
                ? ""
                : $". It can also be {string.Join(" or ", others.Take(MaxOthers).Select(s => $"session {s.Id} ({s.User}@{s.Host})"))}";
        return Found($"{error}. {(others.Length == 0 ? "The" : "Probably the")} lock is held by {Text(first)}{more}", $"KILL {first.Id}");
    }

    private static bool IsWaiting(ServerSession session) => session.State.StartsWith("Waiting for", StringComparison.Ordinal);

    private static string Text(ServerSession session)
    {
        var does = session.Statement is { } sql
            ? $"running for {session.Seconds:0.0} s: {StatementShape.Of(sql)}"
            : $"idle for {session.Seconds:0.0} s";
        var transaction = session.TransactionSeconds is { } age
            ? $", transaction open for {age:0.0} s, {session.LockedRows} rows locked"
            : "";
        return $"session {session.Id} ({session.User}@{session.Host}, {does}{transaction})";
    }
}
