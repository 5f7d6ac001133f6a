using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon.Core;

/// <summary>
/// A server skips the transactions of a member with the same identity as its own. So the node that keeps the identity compares its position
/// with the others: when that member stops serving, and when it has a new identity. It goes on serving unless something is missing. Pure.
/// </summary>
internal sealed class SharedIdentityRule(string me)
{
    /// <summary>The members with this server's identity, and whether each one serves.</summary>
    private (string Name, bool Serves)[] _sharing = [];

    /// <summary>The server may lack transactions.</summary>
    public bool IsInDoubt { get; private set; }

    /// <returns>True if the comparison must begin, or begin again.</returns>
    public bool Judge(ServerIdentity? identity, View view)
    {
        if (identity is null)
            return false;
        var before = _sharing;
        _sharing =
        [
            .. view
                .Members.Where(m => m.Name != me && (m.Facts.ServerId == identity.ServerId || m.Facts.Origin == identity.Origin))
                .Select(m => (m.Name, m is { IsTrustworthy: true, Facts.Phase: Phase.Serving })),
        ];
        if (before.SequenceEqual(_sharing))
            return false;
        IsInDoubt = !_sharing.Any(member => member.Serves);
        return IsInDoubt;
    }

    /// <summary>The members whose positions can be compared with the own one.</summary>
    public IEnumerable<Member> Witnesses(View view) => view.TrustworthyExcept(me).ExceptBy(_sharing.Select(m => m.Name), m => m.Name);

    /// <summary>A comparison has found nothing missing.</summary>
    public void Cleared() => IsInDoubt = false;
}
