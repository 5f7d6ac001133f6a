using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Pools.Boards;

namespace Connect.RingDaemon.Pools.Ec2;

/// <summary>Runs board nodes on EC2 instances. An instance with the ring's tag is invited and joins by itself (docs/start/ec2.md). Its
/// volume has all data and keys, and may have the only copy of a post. So it is deleted only if the node says that it has left.</summary>
public sealed class Ec2Boards(Ec2Instances instances, NodeSettings node, MemberClient daemons, IAudit audit, TimeProvider time) : IBoardHost
{
    public const string RingTag = "connect:ring";

    /// <summary>A terminated instance has no address any more, so this tag says which member it was. Server ids are never reused.</summary>
    public const string ServerTag = "connect:server-id";

    /// <summary>When the pool asked this member to leave, in Unix seconds. So the next controller can complete a removal.</summary>
    public const string LeavingTag = "connect:leaving";

    /// <summary>An instance that is no member after this time has given up. Its user data waits 30 minutes for an invitation, and then it
    /// copies the data. 2 hours.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromHours(2);

    /// <summary>A member that is gone later than this was removed by an operator, and may have the only copy of a post. 10
    /// minutes.</summary>
    private static readonly TimeSpan LeaveTimeout = TimeSpan.FromMinutes(10);

    /// <summary>For asking a daemon whether it has left. It answers from memory. 5 s.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The instance whose removal this object is running. The list must not end it a second time.</summary>
    private volatile string? _removing;

    public async Task<IReadOnlyList<BoardWorker>> ListAsync(IReadOnlyList<Member> members, CancellationToken cancel)
    {
        var workers = new List<BoardWorker>();
        foreach (var instance in await instances.ListAsync(cancel))
        {
            var tagged = instance.Tags.GetValueOrDefault(ServerTag);
            var member = members.FirstOrDefault(m =>
                instance.HasEnded ? $"{m.Facts.ServerId}" == tagged : new Uri(m.Facts.DaemonUrl).IdnHost == instance.Address
            );
            if (member is not null && tagged != $"{member.Facts.ServerId}")
                await instances.TagAsync(instance, ServerTag, $"{member.Facts.ServerId}", cancel);
            if (member is not null)
                workers.Add(new(instance.Id, member, instance.HasEnded));
            else if (instance.Id == _removing)
                continue;
            else if (!instance.HasEnded && WasAskedToLeave(instance))
                await EndAsync(instance, await HasLeftAsync(instance, cancel), cancel);
            else if (instance.HasEnded || tagged is not null)
                continue; // an operator has removed this member, and decides about its instance
            else if (time.GetUtcNow() - instance.LaunchedAt > JoinTimeout)
                await EndAsync(instance, hasLeft: false, cancel);
            else
                workers.Add(new(instance.Id, null));
        }
        return workers;
    }

    public Task AddAsync(CancellationToken cancel) =>
        instances.LaunchAsync(node.Workers.Ec2.BoardTemplate, new() { [RingTag] = node.Workers.Ec2.Ring }, null, cancel);

    public async Task RemoveAsync(BoardWorker worker, CancellationToken cancel)
    {
        var instance = await FindAsync(worker, cancel);
        await instances.TagAsync(instance, LeavingTag, $"{time.GetUtcNow().ToUnixTimeSeconds()}", cancel);
        _removing = worker.Id;
        try
        {
            await OrderAsync(worker.Member!.Facts.DaemonUrl, "/v1/leave", new { dryRun = false }, cancel);
            await EndAsync(instance, hasLeft: true, cancel);
        }
        finally
        {
            _removing = null;
        }
    }

    public async Task<string> RecoverAsync(BoardWorker worker, CancellationToken cancel)
    {
        if (!worker.HasEnded)
            throw new WorkerException(
                $"{worker.Id} still exists, and may have posts that no other node has. "
                    + $"Repair it, or give it up: connect pool kill {worker.Name}"
            );
        await OrderAsync(node.Daemon.Url, "/v1/forget", new { name = worker.Name, dryRun = false }, cancel);
        return $"{worker.Id} is terminated, so the ring has forgotten it";
    }

    public async Task KillAsync(BoardWorker worker, CancellationToken cancel) =>
        await EndAsync(await FindAsync(worker, cancel), hasLeft: false, cancel);

    private async Task<PoolInstance> FindAsync(BoardWorker worker, CancellationToken cancel) =>
        (await instances.ListAsync(cancel)).FirstOrDefault(i => i.Id == worker.Id)
        ?? throw new WorkerException($"EC2 no longer lists {worker.Id}");

    /// <summary>The other members cannot tell <c>leave</c> from <c>forget</c>. Only the node knows that they have its data.</summary>
    private async Task<bool> HasLeftAsync(PoolInstance instance, CancellationToken cancel)
    {
        if (instance.Address is null)
            return false;
        var daemon = new UriBuilder(node.Daemon.Url) { Host = instance.Address }
            .Uri
            .AbsoluteUri;
        var report = await daemons.GetAsync<NodeReport>(daemon, "/v1/node?position=false", ReportTimeout, cancel);
        return report is { State: NodeState.Left, Phase: NodePhase.Leaving };
    }

    /// <summary>Terminates an instance. If its volume stays, the audit log names it.</summary>
    private async Task EndAsync(PoolInstance instance, bool hasLeft, CancellationToken cancel)
    {
        var whyKept = hasLeft ? await TryGiveUpVolumeAsync(instance, cancel) : "its node has not confirmed that it left the ring";
        await instances.TerminateAsync(instance.Id, cancel);
        if (whyKept is not null && instance.KeptVolume is { } volume)
            audit.Add($"keep the volume of {instance.Id}", whyKept, $"{volume} stays until you delete it (docs/operate/pools.md)");
    }

    /// <returns>Why it failed; null if it worked. A role without this permission must still be able to remove workers.</returns>
    private async Task<string?> TryGiveUpVolumeAsync(PoolInstance instance, CancellationToken cancel)
    {
        try
        {
            if (instance.KeptVolume is not null)
                await instances.GiveUpVolumeAsync(instance, cancel);
            return null;
        }
        catch (WorkerException e)
        {
            return e.Message;
        }
    }

    private bool WasAskedToLeave(PoolInstance instance) =>
        long.TryParse(instance.Tags.GetValueOrDefault(LeavingTag), out var at)
        && time.GetUtcNow().ToUnixTimeSeconds() - at < LeaveTimeout.TotalSeconds;

    private async Task OrderAsync(string daemon, string path, object body, CancellationToken cancel)
    {
        var (answer, refusal) = await daemons.OrderAsync<OperatorAnswer>(daemon, path, body, ConsoleOrder.Deadline, cancel);
        if (answer is not { Done: true })
            throw new WorkerException(answer?.Message ?? refusal ?? $"{daemon} does not answer");
    }
}
