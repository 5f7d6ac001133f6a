using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// Lets a node join the ring. The founder, and a node whose server has the ring's data, join directly, whatever other data the server has.
/// A node with an empty server asks a member, which checks the request (<see cref="Admission"/>), and then copies the data of a serving
/// member. A node whose server has only other data, or the data of another ring, cannot join. Nothing is changed on any node before that is
/// known.
/// </summary>
public sealed partial class RingJoin(
    NodeSettings settings,
    OwnServerWatch own,
    IOwnData data,
    IMembership membership,
    IJoinCalls members,
    RingAgent agent,
    StoredState state,
    Func<NeededRelease?> needs,
    IAudit audit,
    TimeProvider time,
    ILogger<RingJoin> log
) : BackgroundService
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>If the server is up but still empty so long after a copy, the copy has failed.</summary>
    private static readonly TimeSpan RestartTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Why this node cannot join, with the next step; null if it has joined or is still waiting.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The node has joined. From now on, <see cref="RingAgent.Report"/> has its state.</summary>
    public bool HasJoined { get; private set; }

    /// <summary>It was in no ring before this daemon's start, unlike a node that has lost its data.</summary>
    public bool IsNew { get; private set; }

    /// <summary>What it does or waits for, as text.</summary>
    public string Doing { get; private set; } = "waiting for its own database server";

    /// <summary>Answers another node that asks to join.</summary>
    public async Task<JoinReply> AnswerAsync(JoinRequest request, CancellationToken cancel)
    {
        try
        {
            var view = membership.Current;
            var ringId = (await DataOwnerAsync(cancel)).RingId?.ToString();
            if (own.Data?.OtherRing is { } other)
                return new(null, $"the database server of {settings.Name} cannot be used: {other}", null, null);
            if (needs()?.Refusal($"the release on {request.Name}", request.SchemaStep) is { } old)
                return new(old, null, ringId, null);
            var quorum = agent.Report.Quorum;
            var reply = Admission.Judge(
                request,
                view,
                settings.Name,
                ringId,
                time.GetUtcNow(),
                await own.Server.PositionAsync(cancel),
                settings.Minority == MinorityPolicy.ReadOnly && !quorum.Holds ? quorum.ToString() : null
            );
            if (reply.NotNow is null && request.HoldsRing is null) // a node that has a ring's data only asks for this ring's id
                audit.Add(
                    $"let {request.Name} in",
                    $"server id {request.ServerId}, origin {request.Origin}, {request.EngineVersion}",
                    reply.Refusal is { } no ? $"refused: {no}" : "accepted"
                );
            return reply;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or System.Data.Common.DbException)
        {
            return new(null, $"{settings.Name} cannot check the request now: {e.Message}", null, null);
        }
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => RunAsync(stoppingToken);

    /// <summary>Joins the ring; ends when the node has joined, or when only an operator can help.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        try
        {
            await JoinAsync(stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // Stopping before the node has joined.
        }
    }

    private async Task JoinAsync(CancellationToken stop)
    {
        state.Copy.Write(null); // the last daemon may have ended during a copy
        if (state.Requests.Current.HasLeft)
        {
            Report("it has left the ring permanently and can return only as a new node (docs/operate/operations.md, leave)");
            return;
        }
        await OwnServerUpAsync(stop);
        var owner = await OwnDataAsync(stop);
        if (owner.Ownership == Ownership.Ring)
        {
            if (await OtherRingAsync(owner, stop) is { } other)
            {
                Refuse(other);
                return;
            }
            state.Ring.Write(state.Ring.Current ?? new(owner.RingId!.Value));
        }
        else if (settings.Daemon.Founder)
        {
            state.Ring.Write(null); // the ring is created now
        }
        else
        {
            IsNew = state.Ring.Current is null;
            Report("asking to join the ring");
            while (true)
            {
                if (await AskAsync(owner, stop) is not { Refusal: null } welcome)
                    return;
                // The member has accepted the current identity, also for a node that lost its data.
                state.Server.Write(state.Server.Current?.Next(own.Identity!) ?? ServerHistory.First(own.Identity!));
                state.Resync.Write(null); // an unfinished resync ended with the old data
                state.Ring.Write(new(Guid.Parse(welcome.RingId!)));
                membership.Remember(welcome.Donor!);
                if (await TryCopyAsync(welcome.Donor!, stop))
                    break;
                await Task.Delay(RetryInterval, time, stop); // then ask again, because this donor may not return
            }
            own.Data?.Restart(hadDonor: true);
        }
        HasJoined = true;
        Doing = "in";
        agent.Joined();
    }

    private void Report(string doing)
    {
        if (HasJoined || doing == Doing)
            return;
        Doing = doing;
        Log.Waiting(log, doing);
    }

    private void Refuse(string why)
    {
        if (why == Refusal)
            return;
        (Refusal, Doing) = (why, why);
        audit.Add("join", "what its database server holds", $"refused: {why}");
        Log.StaysOut(log, why);
    }

    /// <summary>Finds out to which ring the own server's data belongs. While it belongs to none, this waits until an operator has fixed
    /// that.</summary>
    private async Task<DataOwner> OwnDataAsync(CancellationToken stop)
    {
        while (true)
        {
            var found = await DataOwnerAsync(stop);
            if (found.Ownership != Ownership.Foreign)
            {
                Refusal = null;
                return found;
            }
            Refuse(found.What);
            await Task.Delay(RetryInterval, time, stop);
        }
    }

    /// <summary>
    /// Checks whether the server has the data of another ring, if this daemon does not know its ring yet, as after an upgrade. Members
    /// know the id. If none of them answers, for example because the whole ring starts, the node adopts the id of its data.
    /// </summary>
    /// <returns>Why the node cannot join, or null.</returns>
    private async Task<string?> OtherRingAsync(DataOwner owner, CancellationToken stop)
    {
        if (state.Ring.Current is not null)
            return null;
        var ring = await members.RingIdAsync(Members, RequestOf(owner), time, stop);
        return ring is null || ring == owner.RingId.ToString()
            ? null
            : $"its database server holds the data of another ring, {owner.Ring} ({owner.RingId}); this ring is {ring}. "
                + "Give this node an empty database server.";
    }

    private IEnumerable<string> Members => settings.Daemon.Join.Where(url => url != settings.Daemon.Url);

    private JoinRequest RequestOf(DataOwner owner)
    {
        var identity = own.Identity!;
        return new(
            settings.Name,
            identity.Engine,
            identity.Version,
            identity.ServerId,
            identity.Origin,
            settings.Daemon.Url,
            time.GetUtcNow(),
            owner.RingId?.ToString()
        )
        {
            HasCertificate = settings.Database.MemberTls().Client is not null,
            SchemaStep = BoardSchema.Steps.Count,
        };
    }

    private async Task OwnServerUpAsync(CancellationToken stop)
    {
        while (own.Identity is null || own.FaultBesidesTables is not null)
        {
            if ((own.FaultBesidesTables ?? own.Data?.OtherRing) is { } fault)
                Report($"waiting for its own database server: {fault}");
            await Task.Delay(PollInterval, time, stop);
        }
    }

    /// <summary>Asks the members in the settings, one after the other, until one accepts this node. After a refusal it stops, because an
    /// operator must change something first.</summary>
    private async Task<JoinReply?> AskAsync(DataOwner owner, CancellationToken stop)
    {
        while (true)
        {
            string? notNow = null;
            foreach (var member in Members)
            {
                var (reply, fault, _) = await members.AskAsync(member, RequestOf(owner), stop);
                if (reply is { Refusal: null, NotNow: null })
                {
                    // The donor's server may refuse addresses that its daemon does not know.
                    if (reply.Donor is { } donor && donor.DaemonUrl != member)
                        await members.AskAsync(donor.DaemonUrl, RequestOf(owner), stop);
                    return reply;
                }
                notNow = reply?.NotNow ?? notNow;
                var refusal = reply?.Refusal ?? fault;
                if (refusal is null)
                    continue;
                Refusal = refusal;
                Doing = $"refused: {refusal}";
                audit.Add("join", $"asked {member}", $"refused: {refusal}");
                Log.Refused(log, member, refusal);
                return null;
            }
            Report(
                settings.Daemon.Join.Length == 0
                    ? "its database server is empty, and it knows no member: set daemon:join to the address of one and restart this daemon"
                    : "its database server is empty, and no member lets it in yet: "
                        + $"{notNow ?? $"none of {string.Join(", ", Members)} answers"}. A node that holds the ring's data must run"
            );
            await Task.Delay(RetryInterval, time, stop);
        }
    }

    /// <returns>False if the copy failed and must start again.</returns>
    private async Task<bool> TryCopyAsync(MemberFacts donor, CancellationToken stop)
    {
        Report($"copying the data of {donor.Name}");
        var started = time.GetTimestamp();
        state.Copy.Write(new(donor.Name));
        try
        {
            var result = await data.CopyAsync(donor, stop);
            var position = result.Position;
            if (result.Outcome == SeedOutcome.RestartServer)
            {
                Report("the data is copied; MySQL has ended itself, as it does after a copy, and must be started again");
                if (await AfterRestartAsync(stop) is not { } copied)
                    return false;
                position = copied;
            }
            if (state.Server.Current is { } history)
                state.Server.Write(history with { Gaps = position.ToString() });
            var left = string.Join("; ", result.NotCopied);
            audit.Add(
                $"copy the data of {donor.Name}",
                "this node's server was empty",
                $"done in {time.GetElapsedTime(started).TotalSeconds:0.0} s, at [{position}]"
                    + (left.Length > 0 ? $"; not copied: {left}" : "")
            );
            return true;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or System.Data.Common.DbException or IOException)
        {
            var more = AllowedAddresses.IsRefusal(e) ? $". {AllowedAddresses.Explanation}" : "";
            Report($"copying the data of {donor.Name} failed and begins again: {e.Message}{more}");
            return false;
        }
        finally
        {
            state.Copy.Write(null);
        }
    }

    /// <summary>Waits until MySQL has restarted with the copied data. Null if it is still empty, because the copy has failed.</summary>
    private async Task<GtidSet?> AfterRestartAsync(CancellationToken stop)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            try
            {
                // The old process may still run for a moment. Then its server is still empty.
                if ((await data.DataOwnerAsync(stop)).Ownership == Ownership.Ring)
                    return await data.AfterRestartAsync(stop);
                if (own.Fault is null && time.GetElapsedTime(started) > RestartTimeout)
                    return null;
            }
            catch (Exception e) when (e is DatabaseUnavailableException or System.Data.Common.DbException)
            {
                // It has not started yet.
            }
            await Task.Delay(PollInterval, time, stop);
        }
    }

    /// <summary>Finds out to whom the own server's data belongs. Tries again until the server answers.</summary>
    private async Task<DataOwner> DataOwnerAsync(CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                return await data.DataOwnerAsync(cancel);
            }
            catch (Exception e) when (e is DatabaseUnavailableException or System.Data.Common.DbException)
            {
                Report($"waiting for its own database server: {e.Message}");
            }
            await Task.Delay(RetryInterval, time, cancel);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(400, LogLevel.Error, "{Member} refused to let this node join: {Refusal}")]
        public static partial void Refused(ILogger logger, string member, string refusal);

        [LoggerMessage(401, LogLevel.Information, "This node is not in the ring yet: {Doing}")]
        public static partial void Waiting(ILogger logger, string doing);

        [LoggerMessage(402, LogLevel.Error, "This node stays out of the ring: {Reason}")]
        public static partial void StaysOut(ILogger logger, string reason);
    }
}
