using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Checks;

/// <summary>Finds settings that somebody changed on the running server. A server that starts with wrong ones stays out of service
/// (<see cref="OwnServerWatch.Fault"/>). One that is in use goes on, because the same may have been done on all nodes.</summary>
public sealed class ServerSettingsCheck(OwnServerWatch own, NodeSettings settings, RingCommands commands) : INodeCheck
{
    /// <summary>The daemon sets it back itself (<see cref="BlockedWritesCheck"/>).</summary>
    private const string Repaired = "super_read_only";

    private bool _sessionsAreWrong;

    /// <summary>Ten seconds. One while a wrong setting keeps the node out of service, so that it returns soon after the repair.</summary>
    public TimeSpan Every => TimeSpan.FromSeconds(own.HasWrongSetting ? 1 : 10);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (own.FaultBesidesTables is not null && !own.HasWrongSetting)
            return CheckResult.Passed; // status says why it is out of service
        // With the id of another server, it skips that server's rows. The daemon starts a resync when it reads the new id.
        if (own.Identity is { } known && (await own.Server.IdentityAsync(cancel)).ServerId != known.ServerId)
            own.Changed();
        var faults = await own.Server.CheckSettingsAsync(cancel);
        var sessionsWereWrong = _sessionsAreWrong;
        _sessionsAreWrong = faults.Any(f => f.IsKeptBySessions);
        if (sessionsWereWrong && !_sessionsAreWrong)
            own.RenewSessions();
        var found = faults.Where(f => f.Variable != Repaired).ToLookup(f => f.OnlyCostsTime, Problem);
        return new([.. found[false]], [.. found[true]]);
    }

    private RingProblem Problem(SettingFault fault) =>
        new(
            settings.Name,
            ProblemKind.WrongSetting,
            fault.Reason,
            fault.Sql is { } sql ? commands.Sql(settings.Name, sql) : commands.RestartDatabase(settings.Name)
        )
        {
            Cause = fault.IsMinor ? ProblemCause.Unknown : ProblemCause.WrongSetting,
            IsCause = fault.KeepsNodesOut,
        };
}
