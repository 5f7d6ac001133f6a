using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Pools.Boards;

namespace Connect.RingDaemon.Pools.Ec2;

/// <summary>Runs board nodes on EC2 instances. An instance with the ring's tag is invited and joins by itself (docs/ec2.md).</summary>
public sealed class Ec2Boards(Ec2Instances instances, NodeSettings node, MemberClient daemons, TimeProvider time) : IBoardHost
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

    public async Task<IReadOnlyList<BoardWorker>> ListAsync(IReadOnlyList<Member> members, CancellationToken cancel)
    {
        var workers = new List<BoardWorker>();
        foreach (var instance in await instances.ListAsync(cancel))
        {
            var tagged = instance.Tags.GetValueOrDefault(ServerTag);
            var member = members.FirstOrDefault(m =>
                instance.HasEnded ? $"{m.Facts.ServerId}" == tagged : new Uri(m.Facts.DaemonUrl).Host == instance.Address
            );
            if (member is not null && tagged != $"{member.Facts.ServerId}")
                await instances.TagAsync(instance, ServerTag, $"{member.Facts.ServerId}", cancel);
            if (member is not null)
                workers.Add(new(instance.Id, member, instance.HasEnded));
            else if (!instance.HasEnded && WasAskedToLeave(instance))
                await instances.TerminateAsync(instance.Id, cancel);
            else if (instance.HasEnded || tagged is not null)
                continue; // an operator has removed this member, and decides about its instance
            else if (time.GetUtcNow() - instance.LaunchedAt > JoinTimeout)
                await instances.TerminateAsync(instance.Id, cancel);
            else
                workers.Add(new(instance.Id, null));
        }
        return workers;
    }

    public Task AddAsync(CancellationToken cancel) =>
        instances.LaunchAsync(node.Workers.Ec2.BoardTemplate, new() { [RingTag] = node.Workers.Ec2.Ring }, null, cancel);

    public async Task RemoveAsync(BoardWorker worker, CancellationToken cancel)
    {
        var instance = (await instances.ListAsync(cancel)).First(i => i.Id == worker.Id);
        await instances.TagAsync(instance, LeavingTag, $"{time.GetUtcNow().ToUnixTimeSeconds()}", cancel);
        await OrderAsync(worker.Member!.Facts.DaemonUrl, "/v1/leave", new { dryRun = false }, cancel);
        await instances.TerminateAsync(worker.Id, cancel);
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

    public Task KillAsync(BoardWorker worker, CancellationToken cancel) => instances.TerminateAsync(worker.Id, cancel);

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
