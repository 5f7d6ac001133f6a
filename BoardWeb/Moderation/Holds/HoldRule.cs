using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Moderation.Holds;

/// <summary>Decides whether a grant was made with a right that had ended (docs/operate/revoked-rights.md). Pure.</summary>
public static class HoldRule
{
    /// <summary>True if the revocation ends the right behind the grant, and had not seen the grant. A later row can have given the right
    /// back: see <see cref="IsGivenBack"/>.</summary>
    /// <param name="hasLostChannel">The grant is about a topic that its author does not moderate now.</param>
    public static bool Ends(Act revocation, Act grant, bool hasLostChannel)
    {
        if (revocation.Saw(grant) || IsInOrder(revocation, grant))
            return false;
        // A node that has a revocation can accept the right for another moment. Such a grant is found only if it names the right exactly.
        var isBeside = !grant.Saw(revocation);
        var (isOwn, isGiven) = (
            revocation.Subject == grant.Account,
            revocation.Subject == grant.Maker || revocation.Subject == grant.Source
        );
        var usesStanding = isOwn && !IsPersonal(grant) && Rank(grant.Role) >= Rank(Roles.Member);
        return revocation.Kind switch
        {
            "api_token_grant" or EntryKinds.Invitation => revocation.Subject == grant.Credential,
            "ended_session" => revocation.Subject == grant.Credential && OwnerOfSession(revocation) == grant.Account,
            CredentialKinds.SignedOut when grant.Kind == "begun_session" => isOwn && isBeside,
            CredentialKinds.SignedOut => isOwn && SessionStart(grant) <= Uuid7.TimeOf(revocation.Row.Id),
            CredentialKinds.AccessEnded => isGiven && isBeside && Rank(grant.Role) > Rank(Roles.Member),
            AccountKinds.Role => usesStanding && Rank(revocation.Value) < Need(grant),
            AccountKinds.Banned => Lasts() && (usesStanding || (isGiven && isBeside)),
            AccountKinds.ReadOnly => Lasts() && usesStanding && isBeside,
            ProviderKinds.Suspended => usesStanding && isBeside,
            AccountKinds.Merged => usesStanding,
            ErasureKinds.Erased => usesStanding || (isGiven && isBeside),
            EntryKinds.InvitationsRevoked => isBeside && grant is { Role: "", Credential: not null },
            _ => isBeside && UsesPlace(revocation, grant, hasLostChannel),
        };

        bool Lasts() => Values.TimeIn(revocation.Value) > Uuid7.TimeOf(grant.Id);
    }

    /// <summary>True if the grant has seen a row that replaces the revocation. If that one revokes too, it counts on its own.</summary>
    public static bool IsGivenBack(Act revocation, Act grant, IEnumerable<PastRow> history) =>
        (DecisionKinds.Of(revocation.Kind) is not { Values.IsState: false } || revocation.Kind == AccountKinds.Merged)
        && history.Any(later => RowOrder.IsAfter(later.Row.Id, revocation.Row.Id) && (later.Act is null || grant.Saw(later.Act)));

    /// <summary>True if the grant was made with what a held one gave. A session does not say how it began, so any way in counts.</summary>
    /// <inheritdoc cref="Ends" path="/param"/>
    public static bool Follows(Act held, Act grant, bool hasLostChannel)
    {
        if (!grant.Saw(held) || held.Saw(grant))
            return false;
        var isOwn = held.Subject == grant.Account;
        return held.Kind switch
        {
            "api_token" => grant.Credential == held.Row.Id || (isOwn && grant.Kind == "begun_session"),
            "api_token_grant" or EntryKinds.Invitation => grant.Credential == held.Subject,
            "begun_session" => isOwn && grant.Credential == held.Credential,
            _ when IsWayIn(held) => isOwn && grant is { Kind: "begun_session" } or { Credential: null },
            AccountKinds.Role => isOwn && !IsPersonal(grant) && Need(grant) >= Math.Min(Rank(held.Value), Rank(Roles.Moderator)),
            AccountKinds.Banned or AccountKinds.ReadOnly or EntryKinds.InvitationUsed => isOwn && !IsPersonal(grant),
            _ => UsesPlace(held, grant, hasLostChannel),
        };
    }

    /// <summary>Its author had no role that moderates, so a decision on a topic can depend on moderating its channel.</summary>
    public static bool NeedsChannel(Act grant) => grant.Role == Roles.Member;

    /// <summary>The holder of a credential has used it and then ended it, as when a token is replaced, or the other way round within a
    /// request.</summary>
    private static bool IsInOrder(Act revocation, Act grant)
    {
        var isEarlier = RowOrder.IsAfter(revocation.Id, grant.Id);
        var isSameHolder = grant.Credential is not null && (grant.Account, grant.Credential) == (revocation.Account, revocation.Credential);
        return isSameHolder && (isEarlier || (grant.Origin == revocation.Origin && SessionStart(grant) is not null));
    }

    /// <summary>The grant needs the place in a conversation, a group or a channel that the change is about.</summary>
    private static bool UsesPlace(Act change, Act grant, bool hasLostChannel) =>
        (DecisionKinds.Of(change.Kind)?.Name ?? change.Kind, grant.Kind) switch
        {
            ("participant", "participant") => change.Subject == grant.Account && change.Row.IdIn("topic_id") == grant.Row.IdIn("topic_id"),
            ("group_member" or GroupKinds.OfOwners, "group_member") => change.Subject == grant.Account
                && grant.Subject != grant.Account
                && grant.Role != Roles.Administrator
                && change.Row.IdIn(change.Row.Table.Key[0]) == grant.Row.IdIn("group_id"),
            ("group_member" or ChannelKinds.OfModerators or GroupKinds.Deleted, _) => hasLostChannel,
            _ => false,
        };

    /// <summary>Closing an account erases it from the row, but not from the act.</summary>
    private static Guid? OwnerOfSession(Act end) => end.Row.IdIn("account_id") is var owner && owner != end.Row.Id ? owner : end.Account;

    private static bool IsWayIn(Act act) =>
        act.Kind
            is "login_key"
                or "second_factor"
                or "mail_address"
                or "address_request"
                or "passkey"
                or "external_login"
                or CredentialKinds.Reset;

    /// <summary>A credential for one's own account needs no role, and has no more rights than the account.</summary>
    private static bool IsPersonal(Act grant) =>
        grant.Subject == grant.Account
        && (
            IsWayIn(grant)
            || grant.Kind is "begun_session" or "calendar_address"
            || (grant.Kind == "api_token" && !grant.Row.Is("unlimited"))
        );

    /// <summary>The rank of a role that is sure to be enough for the grant.</summary>
    private static int Need(Act grant)
    {
        var enough = DecisionKinds.Of(grant.Kind)?.Right switch
        {
            { FollowsRank: false } right when right.Holders.HasFlag(Holders.Moderators) => Roles.Moderator,
            _ => grant.Kind == "participant" ? Roles.Member : Roles.Administrator,
        };
        return Math.Min(Rank(enough), Rank(grant.Role));
    }

    private static int Rank(string role) => Roles.All.ToList().IndexOf(role);

    /// <summary>Null if the credential is no session. The ids of tokens have random ends.</summary>
    private static DateTimeOffset? SessionStart(Act act) =>
        act.Credential is { } id && id <= ValidId.Last && id == Uuid7.LowestAt(Uuid7.TimeOf(id)) ? Uuid7.TimeOf(id) : null;
}
