using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Inviting;

/// <summary>The invitations whose emails wait because their creator may not invite. They are read again only when something has changed
/// for them. Not thread-safe.</summary>
internal sealed class PausedInvitations(InvitationTable table, AccountCache accounts, ChangeFeed feed, TimeProvider time)
{
    private readonly Dictionary<Guid, (StoredInvitation Stored, long Version)> _paused = [];

    public bool Has(Guid invitation) => _paused.ContainsKey(invitation);

    /// <summary>False if it does not wait for its creator.</summary>
    public async Task<bool> TryAddAsync(Guid invitation, CancellationToken cancel)
    {
        var version = VersionOf(invitation);
        return await table.FindAsync(invitation, cancel) is { IsRevoked: false } stored
            && await WaitsAsync(stored, cancel)
            && _paused.TryAdd(invitation, (stored, version));
    }

    /// <summary>Forgets those that may work again or have ended; false if there are none.</summary>
    public async Task<bool> ReleaseAsync(CancellationToken cancel)
    {
        List<Guid> released = [];
        foreach (var (id, (stored, version)) in _paused)
            if (version != VersionOf(id) || !await WaitsAsync(stored, cancel))
                released.Add(id);
        released.ForEach(id => _paused.Remove(id));
        return released.Count > 0;
    }

    private long VersionOf(Guid invitation) => feed.Versions.OfAny([invitation, BoardSettings.Subject], CoreTables.Decision);

    private async Task<bool> WaitsAsync(StoredInvitation stored, CancellationToken cancel) =>
        !(stored.ExpiresAt <= time.GetUtcNow()) && !await accounts.StillMayAsync(stored.Creator, stored.Id, Right.Invite, cancel);
}
