using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis.Faults;

/// <summary>An administrator runs statements on a node's server.</summary>
/// <param name="what">What the administrator does.</param>
/// <param name="mariaDb">The statements for MariaDB.</param>
/// <param name="mySql">The statements for MySQL, if they differ.</param>
public sealed class ManualSql(string node, string what, string mariaDb, string? mySql = null) : Fault
{
    /// <summary>As <see cref="Symptom.Pattern"/>.</summary>
    public required string Named { get; init; }

    /// <summary>The nodes that notice it; null if it is the administrator's node.</summary>
    public IReadOnlyList<string>? NamedBy { get; init; }

    /// <inheritdoc cref="Symptom.IsHarmless"/>
    public bool IsHarmless { get; init; }

    /// <summary>A query that returns 1 until the daemon has repaired it; null if posts can be saved meanwhile.</summary>
    public string? WhileBlocked { get; init; }

    public override string Story => $"an administrator {what} on {node}";

    public override BlockedNode? Blocks => WhileBlocked is null ? null : new(node, WhileBlocked);

    public override Symptom Symptom => new(Named, NamedBy ?? [node]) { IsRepairedByDaemon = true, IsHarmless = IsHarmless };

    public override Task BeginAsync(FaultContext context, CancellationToken cancel) =>
        context.SuperuserAsync(node, context.MariaDb ? mariaDb : mySql ?? mariaDb, Hold, cancel);

    /// <summary>The daemons repair it.</summary>
    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => Task.CompletedTask;
}

/// <summary>A session holds a lock, like a backup or a forgotten transaction. <c>status</c> must name the node while it lasts.</summary>
/// <param name="what">What the session does.</param>
/// <param name="statements">The statements that take the lock.</param>
/// <param name="killed">The session does not end by itself: an operator runs the command that <c>status</c> suggests.</param>
public sealed class HeldLock(string node, string what, string statements, bool killed) : Fault
{
    /// <summary>Longer than it takes until an operator has acted. Five minutes.</summary>
    private static readonly TimeSpan Forgotten = TimeSpan.FromMinutes(5);

    /// <summary>The session also holds this lock, which shows when it begins and ends.</summary>
    private const string Mark = "nemesis";

    private Task _session = Task.CompletedTask;

    public override string Story =>
        $"{what} on {node}, {(killed ? "until an operator runs the command that status suggests" : $"for {Shown(Hold)}")}";

    public override BlockedNode? Blocks => new(node, $"SELECT IS_USED_LOCK('{Mark}') IS NOT NULL");

    public override Symptom Symptom => new("^cannot write: .*lock is held by session", node);

    public override Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        var held = killed ? Forgotten : Hold;
        var session = $"{statements}; DO GET_LOCK('{Mark}', 0); DO SLEEP({held.TotalSeconds:0})";
        _session = context.SuperuserAsync(node, session, held, cancel);
        return Task.CompletedTask;
    }

    public override Task HoldAsync(FaultContext context, CancellationToken cancel) => killed ? Task.CompletedTask : _session;

    public override async Task RepairAsync(FaultContext context, CancellationToken cancel)
    {
        if (!killed)
            return;
        await context.RunFixAsync(cancel);
        try
        {
            await _session;
        }
        catch (MeasurementException)
        {
            // The command has ended the session.
        }
    }
}

/// <summary>An administrator changes the board's tables or rows, and later runs the command that <c>status</c> suggests.</summary>
/// <param name="what">What the administrator does.</param>
public sealed class ChangedTable(string node, string what, string statements, Symptom symptom) : Fault
{
    public override string Story => $"an administrator {what} on {node}, and then runs the command that status suggests";

    public override Symptom Symptom => symptom;

    public override Task BeginAsync(FaultContext context, CancellationToken cancel) =>
        context.SuperuserAsync(node, statements, Hold, cancel);

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.RunFixAsync(cancel);
}

/// <summary>An administrator deletes the files of all binary logs of a running server.</summary>
public sealed class RemovedLogs(string node) : Fault
{
    public override string Story => $"an administrator deletes the files of the binary logs of {node}";

    public override Symptom Symptom => new("^binary logs are missing|these files were removed", node) { IsRepairedByDaemon = true };

    public override Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        foreach (var file in Directory.GetFiles(context.DataOf(node), "binlog.0*"))
            File.Delete(file);
        return Task.CompletedTask;
    }

    /// <summary>The daemon repairs it.</summary>
    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => Task.CompletedTask;
}
