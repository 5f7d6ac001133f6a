using System.Diagnostics;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Api;

/// <summary>The commands of operators that change this node. Each one lists its steps, checks the current state first, and answers when it
/// has succeeded or its time is over.</summary>
public sealed class OperatorCommands(
    NodeSettings settings,
    OperatorRequestStore requests,
    RingAgent agent,
    Departure departure,
    IMembership membership,
    AuditLog audit,
    RingCommands commands,
    OwnServerWatch own,
    OtherNodes otherNodes,
    MemberReports members,
    LostRows lost,
    DnsKeeper dns
)
{
    /// <summary>The longest wait for a result. After that, the request remains and the node continues by itself.</summary>
    private static readonly TimeSpan ResultTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    /// <param name="isDrain">An upgrade or a restart asks.</param>
    public async Task<IResult> MaintenanceAsync(bool on, bool dryRun, bool isDrain, CancellationToken cancel)
    {
        if (requests.Current.Leave)
            return Refuse($"{settings.Name} is leaving the ring, so its maintenance state cannot be changed.");
        var isDeliberate = requests.Current is { Maintenance: true, IsDeliberate: true };
        if (isDrain && isDeliberate && !on)
            return Refuse(
                $"An operator has put {settings.Name} into maintenance. End that first: {commands.Verb($"maintenance off {settings.Name}")}"
            );
        string[] steps = on
            ?
            [
                .. DnsSteps,
                $"stop new traffic to {settings.Name} at the load balancer",
                "wait until another member has all of its data",
                "its successor replicates from its predecessor",
                $"{settings.Name} keeps replicating, but no node replicates from it",
            ]
            :
            [
                $"{settings.Name} compares its data with the other members and catches up",
                "its successor replicates from it again",
                "the load balancer sends traffic to it again",
            ];
        var isLast = on && IsLastToServe;
        if (isLast)
            steps = ["the board goes offline, because no other node serves", .. steps];
        IResult Answer(bool done, string message) =>
            Results.Ok(new OperatorAnswer(done, message, steps) { GoesOffline = isLast, LeavesDns = on && HasDns });
        if (dryRun)
            return Answer(false, $"Nothing was changed.{(isLast ? " The board would go offline." : "")}");
        // A drain repeats its requests, and also ends maintenance on a single node, where it has begun none.
        var isNews = !isDrain || requests.Current.Maintenance != on;
        await SetAsync(requests.Current with { Maintenance = on, IsDeliberate = on && (isDeliberate || !isDrain) }, cancel);
        if (isNews)
            audit.Add($"maintenance {(on ? "on" : "off")}", Requester.Reason, "accepted");
        agent.RequestsChanged();
        var wanted = on ? Phase.Maintenance : Phase.Serving;
        var offline = isLast
            ? $" No other node serves, so the board goes offline. To end this: {commands.Verb($"maintenance off {settings.Name}")}"
            : "";
        var began = Stopwatch.GetTimestamp();
        if (!await UntilAsync(() => agent.Report.Phase == wanted, cancel))
            return Answer(false, $"{settings.Name} is not ready yet: {agent.Report.Why}. {Continues}{offline}");
        // A drain loads no dump, and must not fail because the channel of another node is held up.
        if (on && !isDrain && await ReplicaAsync(began, cancel) is { } replica)
        {
            var explain = commands.Verb($"explain {replica}");
            return Answer(false, $"{settings.Name} is not ready yet: {replica} may still replicate from it. See {explain}{offline}");
        }
        var unheard = string.Concat(
            membership
                .Current.Members.Where(m => m.Liveness == Liveness.Unreachable)
                .Select(m => $" {m.Name} does not answer. If its database server runs, it may still replicate from {settings.Name}.")
        );
        return Answer(true, on ? $"{settings.Name} is in maintenance.{unheard}{offline}" : $"{settings.Name} is back in service.");
    }

    /// <summary>Waits until no channel of a member replicates from this node. It would pass on what an operator does here.</summary>
    /// <param name="began">When <see cref="ResultTimeout"/> began.</param>
    /// <returns>A member that may still have one when the time is over; otherwise null.</returns>
    private async Task<string?> ReplicaAsync(long began, CancellationToken cancel)
    {
        while (true)
        {
            var answers = await otherNodes.AskAsync(cancel);
            var replica = membership
                .Current.Members.Where(m => m.Name != settings.Name && m.Liveness is Liveness.Alive or Liveness.Suspect)
                .FirstOrDefault(m => MayReplicate(answers.GetValueOrDefault(m.Name), settings.Name));
            if (replica is null || Stopwatch.GetElapsedTime(began) > ResultTimeout)
                return replica?.Name;
            await Task.Delay(PollInterval, cancel);
        }
    }

    /// <summary>A member that still takes the source for alive could begin a second channel at any moment.</summary>
    /// <param name="node">Null if it has not answered in time.</param>
    /// <param name="source">The node in maintenance.</param>
    internal static bool MayReplicate(NodeReport? node, string source) =>
        node is null
        || (node is { MysqlUp: true, Replication: ReplicationState.Running } && node.Source == source)
        || node.SecondChannelPointsAt.Contains(source)
        || (node.UsesSecondSource && node.Members.Any(m => m.Name == source && m.State == NodeState.Alive));

    public async Task<IResult> LeaveAsync(bool dryRun, CancellationToken cancel)
    {
        string[] steps =
        [
            .. DnsSteps,
            $"stop new traffic to {settings.Name} at the load balancer",
            "wait until another member has all of its data",
            "leave: the other members close the ring",
            "stop its replication; its database server keeps its data",
        ];
        // A request that was accepted earlier goes on by itself, and its command must be able to finish.
        if (lost.Current is not null && !requests.Current.Leave)
            return Refuse(
                $"Rows were lost, and the binary logs of {settings.Name} may have their only copy. Nothing was changed. "
                    + $"Recover them as {commands.Verb("status")} says. Then accept the result: {commands.Verb("recover --accept")}"
            );
        var others = membership.Current.Members.Count(m => m.Name != settings.Name && m.Liveness is Liveness.Alive or Liveness.Suspect);
        if (others == 0)
            return Refuse(
                $"{settings.Name} is the only member that is alive. If it left, the board would be gone. Start another member first."
            );
        var offline = IsLastToServe ? " No other node serves, so the board goes offline without it." : "";
        if (dryRun)
            return Results.Ok(new OperatorAnswer(false, $"Nothing was changed.{offline}", steps) { LeavesDns = HasDns });
        var witnesses = requests.Current.Leave ? [] : members.OtherDaemons;
        await SetAsync(requests.Current with { Leave = true }, cancel);
        audit.Add("leave", Requester.Reason, "accepted");
        agent.RequestsChanged();
        await members.TellAsync(witnesses, ConsoleEndpoints.RemovalsPath, new ConsoleEndpoints.Removal(settings.Name));
        return await UntilAsync(() => departure.Gone.IsCompleted, cancel)
            ? Removed(settings.Name, $"{settings.Name} has left the ring.{offline}", steps)
            : Results.Ok(new OperatorAnswer(false, $"{settings.Name} has not left yet: {agent.Report.Why}. {Continues}", steps));
    }

    /// <summary>Removes a member that will not return. It is no longer expected, and its server id is never used again.</summary>
    public async Task<IResult> ForgetAsync(string name, bool dryRun, CancellationToken cancel)
    {
        if (membership.Current.Find(name) is not { Liveness: not Liveness.Left } member)
            return Refuse($"This ring has no member '{name}'.");
        if (member.Liveness != Liveness.Unreachable)
            return Refuse(
                $"{name} is {States.Of(member).Word()}, not dead. To remove a running member, use {commands.Verb($"leave {name}")}"
            );
        string[] steps =
        [
            $"all members treat {name} as having left",
            $"server id {member.Facts.ServerId} is never used again",
            $"rows that only {name} has are lost, unless its data is recovered",
        ];
        if (dryRun)
            return Results.Ok(new OperatorAnswer(false, "Nothing was changed.", steps));
        membership.Forget(name);
        audit.Add($"forget {name}", $"{Requester.Reason}; it is unreachable", "accepted");
        return await UntilAsync(() => membership.Current.Find(name) is null or { Liveness: Liveness.Left }, cancel)
            ? Removed(name, $"{name} was removed from the ring. If it ever starts again, it returns with its data.", steps)
            : Results.Ok(new OperatorAnswer(false, $"{name} was not removed. It may have come back.", steps));
    }

    public async Task<IResult> RejoinAsync(bool dryRun, CancellationToken cancel)
    {
        if (requests.Current.HasLeft)
            return Refuse(
                $"{settings.Name} has left the ring permanently. "
                    + "It can return only as a new node, with a new server id and an empty database server."
            );
        string[] steps = ["compare its position with all members", "restart its replication", "catch up, then serve"];
        if (dryRun)
            return Results.Ok(
                new OperatorAnswer(false, agent.Report.Why.Length > 0 ? agent.Report.Why : "Nothing was changed. The node serves.", steps)
            );
        await SetAsync(new(false, false), cancel);
        own.Data?.ForgetCorruption();
        agent.RequestsChanged();
        audit.Add("rejoin", Requester.Reason, "accepted");
        await agent.RejoinAsync();
        return await UntilAsync(() => agent.Report.Serving, cancel)
            ? Results.Ok(new OperatorAnswer(true, $"{settings.Name} serves.", steps))
            : Results.Ok(new OperatorAnswer(false, $"{settings.Name} does not serve yet: {agent.Report.Why}", steps));
    }

    /// <summary>New passwords alone would not help, because the cluster's key gives them.</summary>
    private IResult Removed(string name, string message, string[] steps)
    {
        List<string> advice = [];
        if (settings.Database.MemberTls().Client is not null)
            advice.Add($"{name} can still log in. Erase its data, or run on a member: {commands.Verb($"lock-out {name}")}");
        if (HasDns)
            advice.Add(
                $"Delete the DNS records of {name} before you give up its address. Then run on a member: {commands.Verb("dns check")}"
            );
        return Results.Ok(new OperatorAnswer(true, message, steps) { Remaining = advice.Count == 0 ? null : advice });
    }

    private async Task SetAsync(OperatorRequests wanted, CancellationToken cancel)
    {
        if (requests.Current.Maintenance)
            await own.CheckDataAsync(cancel);
        requests.Set(wanted);
    }

    private bool HasDns => dns.Settings is not null;

    private string[] DnsSteps => HasDns ? [$"take the address of {settings.Name} out of DNS; visitors use it for two more minutes"] : [];

    private bool IsLastToServe => !membership.Current.ServingExcept(settings.Name).Any(m => m.Facts.WebUp);

    private string Continues => $"It continues automatically. To see what it waits for: {commands.Verb($"explain {settings.Name}")}";

    private static IResult Refuse(string why) => Results.Problem(why, statusCode: 409);

    private async Task<bool> UntilAsync(Func<bool> reached, CancellationToken cancel)
    {
        var started = settings.Clock.GetTimestamp();
        while (!reached())
        {
            if (settings.Clock.GetElapsedTime(started) > ResultTimeout)
                return false;
            await Task.Delay(PollInterval, settings.Clock, cancel);
        }
        return true;
    }
}
