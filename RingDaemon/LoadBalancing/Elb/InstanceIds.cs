using System.Collections.Concurrent;
using Connect.Node.Settings;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.LoadBalancing.Elb;

/// <summary>The answer to <c>GET /v1/instance</c>.</summary>
/// <param name="InstanceId">The id of the node's EC2 instance; null if the node does not need it or does not know it yet.</param>
public sealed record InstanceAnswer(string? InstanceId);

/// <summary>The EC2 instance ids of the members. A member that has failed cannot be asked, so each is asked while it is alive.</summary>
/// <param name="me">The name of this node.</param>
/// <param name="findOwn">Finds the id of this machine, or throws <see cref="ElbException"/>.</param>
/// <param name="ask">Asks another member for its id; null if it does not answer.</param>
internal sealed class InstanceIds(
    string me,
    Func<CancellationToken, Task<string>> findOwn,
    Func<Member, CancellationToken, Task<string?>> ask,
    TimeProvider time
)
{
    /// <summary>The time between two questions to a member that gave no id.</summary>
    private static readonly TimeSpan AskEvery = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, (string Id, ulong Incarnation)> _others = [];
    private long? _askedAt;
    private volatile string? _own;

    /// <summary>The id of a member's instance; null if it is not known.</summary>
    public string? Of(string member) => member == me ? _own : _others.GetValueOrDefault(member).Id;

    /// <summary>Finds the id of this machine, unless it is known.</summary>
    /// <exception cref="ElbException">It cannot be found.</exception>
    public async Task FindOwnAsync(CancellationToken cancel) => _own ??= await findOwn(cancel);

    /// <summary>Asks the members that are new. A member with a new incarnation is asked again: it may run on another machine now.</summary>
    public async Task AskOthersAsync(View view, CancellationToken cancel)
    {
        if (_askedAt is { } at && time.GetElapsedTime(at) < AskEvery)
            return;
        _askedAt = time.GetTimestamp();
        foreach (var forgotten in _others.Keys.Where(name => view.Find(name) is null))
            _others.TryRemove(forgotten, out _);
        await Task.WhenAll(view.Members.Where(MustBeAsked).Select(member => AskAsync(member, cancel)));
    }

    private bool MustBeAsked(Member member) =>
        member.Name != me
        && member.Liveness == Liveness.Alive
        && !(_others.TryGetValue(member.Name, out var known) && known.Incarnation == member.Incarnation);

    private async Task AskAsync(Member member, CancellationToken cancel)
    {
        if (await ask(member, cancel) is { } id && ElbSettings.IsInstanceId(id))
            _others[member.Name] = (id, member.Incarnation);
    }
}
