using System.Collections.Immutable;

namespace Connect.RingDaemon.LoadBalancing.Elb;

/// <summary>The targets as the API last described them, and when to ask again. All programs of an AWS account share the API's rate limit,
/// so a node asks rarely. Only <see cref="Current"/> may be used by several threads.</summary>
internal sealed class TargetCache(TimeProvider time)
{
    /// <summary>The time between two reads while nothing happens.</summary>
    public static readonly TimeSpan Idle = TimeSpan.FromSeconds(15);

    /// <summary>The time between two reads after a member or a target has changed.</summary>
    public static readonly TimeSpan Busy = TimeSpan.FromSeconds(3);

    /// <summary>How long reads stay frequent after a change. It covers the health checks of a new target.</summary>
    public static readonly TimeSpan BusyFor = TimeSpan.FromSeconds(30);

    /// <summary>The API is eventually consistent. For this time, a change of this node counts more than a read that lacks it.</summary>
    public static readonly TimeSpan VisibleAfter = TimeSpan.FromSeconds(10);

    /// <summary>A target is deregistered only on the basis of a read that is not older than this.</summary>
    private static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(1);

    private readonly Dictionary<ElbTarget, (TargetHealth Health, long At)> _ownChanges = [];
    private volatile ImmutableDictionary<ElbTarget, TargetHealth>? _current;
    private long _readAt;
    private long _changedAt = time.GetTimestamp();
    private long _view;

    /// <summary>The targets, with the recent changes of this node; null before the first read.</summary>
    public ImmutableDictionary<ElbTarget, TargetHealth>? Current => _current;

    /// <summary>Whether the last read has only just ended.</summary>
    public bool IsFresh => _current is not null && time.GetElapsedTime(_readAt) <= FreshFor;

    /// <summary>Whether the targets should be read now.</summary>
    /// <param name="view">The version of the membership view. After a change, other nodes probably change targets.</param>
    public bool IsDue(long view)
    {
        if (view != _view)
            (_view, _changedAt) = (view, time.GetTimestamp());
        return _current is null || time.GetElapsedTime(_readAt) >= (time.GetElapsedTime(_changedAt) < BusyFor ? Busy : Idle);
    }

    /// <summary>Reads the targets from the API.</summary>
    /// <exception cref="ElbException">The call has failed. The last targets are kept.</exception>
    public async Task ReadAsync(IElbApi api, CancellationToken cancel)
    {
        var askedAt = time.GetTimestamp();
        var described = await api.DescribeAsync(cancel);
        var targets = described.DistinctBy(d => d.Target).ToDictionary(d => d.Target, d => d.Health);
        foreach (var (target, (health, at)) in _ownChanges)
        {
            if (time.GetElapsedTime(at, askedAt) >= VisibleAfter)
                _ownChanges.Remove(target);
            else if (targets.GetValueOrDefault(target, TargetHealth.NotRegistered).IsRegistered != health.IsRegistered)
                targets[target] = health;
        }
        (_current, _readAt) = (targets.ToImmutableDictionary(), time.GetTimestamp());
    }

    /// <summary>Stores a change that the API has accepted from this node.</summary>
    public void Changed(ElbTarget target, bool registered)
    {
        var health = registered ? new(TargetState.Initial, "it was registered a moment ago") : TargetHealth.NotRegistered;
        _changedAt = time.GetTimestamp();
        _ownChanges[target] = (health, _changedAt);
        _current = _current?.SetItem(target, health);
    }
}
