namespace Connect.RingDaemon.Ring;

/// <summary>Why a server needs a resync (docs/internals/resync.md).</summary>
public enum DamageKind
{
    /// <summary>It has lost transactions that it had already sent to other nodes, for example because an old backup was restored. It would
    /// use their GTIDs again.</summary>
    LostTail,

    /// <summary>Its binary log was reset while it ran, so it uses GTIDs again. Besides, its replicas may have continued in the new log and
    /// missed the end of the old one.</summary>
    LogReset,

    /// <summary>Another member has or had its server id or origin. Each server skips the transactions of the other one.</summary>
    SharedIdentity,

    /// <summary>It lacks transactions whose logs were purged on all members that could send them.</summary>
    LogsPurged,

    /// <summary>It lacks transactions that its source has sent. It has skipped them as its own, or cannot apply them.</summary>
    Skipped,

    /// <summary>Somebody removed or changed rows on this server only. Its binary log must not reach other nodes.</summary>
    ChangedByHand,
}

/// <param name="Kind">The kind of damage.</param>
/// <param name="Why">The description for the operator.</param>
public sealed record Damage(DamageKind Kind, string Why)
{
    /// <summary>The server always needs a new identity. For other kinds of damage, the resync decides.</summary>
    public bool RetiresIdentity => Kind is DamageKind.LostTail or DamageKind.LogReset or DamageKind.SharedIdentity;
}
