using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks.Tables;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Checks;

/// <summary>Keeps <see cref="DataWatch"/> up to date, and reports data of another ring, corrupt data, and rows that all nodes
/// lost.</summary>
public sealed class OwnDataCheck(
    DataWatch data,
    CorruptionWatch corruption,
    LostRows lost,
    OwnServerWatch own,
    RingJoin join,
    IStateFile<OwnRing> ring,
    RingCommands commands,
    NodeSettings settings
) : INodeCheck
{
    private const string WithoutLogs = "start a node that still has its binary logs; if there is none, restore a backup";

    /// <summary>One second, so that the board learns within two that old rows have arrived.</summary>
    public TimeSpan Every => TimeSpan.FromSeconds(1);

    /// <summary>Current at any time, so a run that fails or hangs hides nothing.</summary>
    public CheckResult Findings
    {
        get
        {
            var name = settings.Name;
            if (data.OtherRing is { } other && own.FaultBesidesTables is null)
                return CheckResult.Problem(new(name, ProblemKind.OtherRing, other, commands.Rebuild(name)) { IsCause = true });
            if (corruption.Error is { } error)
                return CheckResult.Problem(new(name, ProblemKind.CorruptData, error, commands.Rebuild(name)) { IsCause = true });
            return lost.Current is { } loss ? Of(loss) : CheckResult.Passed;
        }
    }

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        corruption.ReadLog();
        if (own is not { FaultBesidesTables: null, Identity: { } server })
            return CheckResult.Passed;
        await data.LookAsync(server, returns: false, cancel);
        // The nodes that create a ring join before it has an id.
        if (ring.Current is null && join.HasJoined && data.Rings is [var id])
            ring.Write(new(id));
        await lost.CheckLogsAsync(cancel);
        return CheckResult.Passed;
    }

    private CheckResult Of(RowLoss loss)
    {
        if (loss.IsRecovered)
            return CheckResult.Warning(
                new(
                    "",
                    loss.FoundNone ? ProblemKind.RowsNotInLogs : ProblemKind.RowsRecovered,
                    "rows that are older than the logs need a backup. Logs do not expire until you accept the result",
                    commands.Verb("recover --accept")
                )
            );
        var reason =
            $"at {loss.At.UtcDateTime:u}, a statement dropped, emptied or replaced tables, as loading a dump does: "
            + TableNames.Some(loss.Tables);
        // Damage starts a resync, which discards the logs.
        var (logs, fix) =
            loss.LacksLogs || data.Damage is not null
                ? ($"The binary logs of {settings.Name} cannot bring the rows back", WithoutLogs)
                : ("The binary logs have the latest rows, and are kept", commands.Recover(settings.Name));
        return CheckResult.Problem(new("", ProblemKind.RowsLost, $"{reason}. {logs}", fix));
    }
}
