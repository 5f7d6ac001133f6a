using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon.Core;

/// <summary>The state of a node that is catching up. Pure.</summary>
internal sealed class CatchUpState(string me)
{
    /// <summary>If no node serves, a node waits this long without receiving anything before it may begin.</summary>
    private static readonly TimeSpan NoServingNodeTimeout = TimeSpan.FromSeconds(15);

    private long _waitedFor;
    private TimeSpan _waitedSince;

    /// <summary>A comparison is running.</summary>
    public bool IsComparing { get; set; }

    /// <summary>The last comparison was begun for the <see cref="SharedIdentityRule"/>, while the node served.</summary>
    public bool IsInService { get; set; }

    /// <summary>
    /// If no node serves, returning nodes could wait for each other forever, because both have purged logs. So after a while the first one
    /// by name begins with the data that it has. The others then do a resync with it, which also gives it their rows.
    /// </summary>
    public bool MayBeginFirst(TimeSpan now, CatchUpResult result, View view)
    {
        var others = view.TrustworthyExcept(me).ToArray();
        if (result.Done || result.Damage is not null || result.Missing != _waitedFor || others.Any(m => m.Facts.Phase != Phase.Joining))
        {
            (_waitedFor, _waitedSince) = (result.Missing, now);
            return false;
        }
        return now - _waitedSince > NoServingNodeTimeout && others.All(m => string.CompareOrdinal(me, m.Name) < 0);
    }
}
