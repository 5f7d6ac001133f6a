global using static Connect.BoardWeb.Forum.Access.Rights;
global using Right = Connect.Node.Decisions.Right;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>The only rule for who has a <see cref="Right"/>. Pages, actions and the writer all ask it. It has no I/O.</summary>
/// <remarks>A role counts also while its holder cannot write, because they still read with it. So whatever writes also needs
/// <see cref="WhyBarred"/>. A <see cref="Viewer"/> has no right that only administrators have.</remarks>
public static class Rights
{
    /// <summary>On the whole board.</summary>
    /// <param name="isOwner">The thing is the user's own.</param>
    public static bool May(this ClaimsPrincipal user, Right right, bool isOwner = false) =>
        IsFor(right, RolesOf(user) | If(isOwner, Holders.Owner));

    public static bool May(this Viewer viewer, Right right) =>
        IsFor(right, Holders.Anybody | If(viewer.Account is not null, Holders.Members) | If(viewer.IsModerator, Holders.Moderators));

    /// <summary>In at least one channel.</summary>
    public static bool MaySomewhere(this Viewer viewer, Right right) =>
        viewer.May(right) || IsFor(right, If(!viewer.Channels.IsEmpty, Holders.ChannelModerators));

    public static bool MaySomewhere(this ClaimsPrincipal user, Right right) => user.May(right) || Viewer.Of(user).MaySomewhere(right);

    public static bool MayIn(this Viewer viewer, Right right, Guid channel) =>
        viewer.May(right) || IsFor(right, If(viewer.Channels.Contains(channel), Holders.ChannelModerators));

    public static bool MayIn(this ClaimsPrincipal user, Right right, Guid channel) =>
        user.May(right) || Viewer.Of(user).MayIn(right, channel);

    /// <summary>Moderators of a channel are only authors of their own topic while somebody else has it hidden or locked.</summary>
    public static bool May(this Viewer viewer, Right right, TopicView topic)
    {
        if (viewer.Account == topic.AuthorId && (IsByOther(DecisionProperty.Hidden) || IsByOther(DecisionProperty.Locked)))
            return viewer.May(right);
        return viewer.MayIn(right, topic.Channel) || IsFor(right, If(viewer.Owns(topic), Holders.Owner));

        bool IsByOther(string flag) => topic.State.Is(flag) && topic.State[flag]!.ById != topic.AuthorId;
    }

    public static bool May(this ClaimsPrincipal user, Right right, TopicView topic) => user.May(right) || Viewer.Of(user).May(right, topic);

    /// <summary>The topic names the person, or an account that was merged into theirs, for <see cref="Right.AlsoFor"/>.</summary>
    public static bool IsNamedFor(this Viewer viewer, Right right, TopicView topic, MergedAccounts merged) =>
        right.AlsoFor is { } property
        && topic is { IsLocked: false, IsHidden: false, IsHeld: false }
        && Guid.TryParse(topic.State.Text(property), out var named)
        && merged.Resolve(named) == viewer.Account;

    /// <summary>For their own posts, moderators of a channel are only authors. So they cannot get around a review or a report.</summary>
    public static bool May(this Viewer viewer, Right right, PostView post) =>
        viewer.Account == post.AuthorId ? viewer.May(right) || IsFor(right, Holders.Owner) : viewer.MayIn(right, post.Channel);

    public static bool May(this ClaimsPrincipal user, Right right, PostView post) => user.May(right) || Viewer.Of(user).May(right, post);

    public static bool May(this ClaimsPrincipal user, Right right, AccountView person)
    {
        var isOwn = Identity.AccountOf(user) == person.Id;
        if (!right.FollowsRank)
            return user.May(right, isOwn);
        var outranked = If(person.Role is not (Roles.Reader or Roles.Member), Holders.Moderators);
        return IsFor(right, isOwn ? Holders.Owner : RolesOf(user) & ~outranked);
    }

    /// <summary>The role of somebody else has the right, whatever their standing.</summary>
    public static bool HasByRole(this AccountView person, Right right) => Standings.RoleHas(person.Role, right);

    /// <summary>The author has the rights of an owner until moderation takes the topic over.</summary>
    public static bool Owns(this Viewer viewer, TopicView topic) =>
        viewer.Account == topic.AuthorId && topic is { IsLocked: false, IsHidden: false, IsHeld: false };

    /// <summary>Why their standing keeps the user from using a right, as a message for them; null if it does not, and for guests.</summary>
    public static string? WhyBarred(this ClaimsPrincipal user, Right right) => right.InAnyStanding ? null : Identity.ReadOnlyReason(user);

    private static Holders RolesOf(ClaimsPrincipal user) =>
        Holders.Anybody
        | If(Identity.AccountOf(user) is not null, Holders.Members)
        | If(Identity.MayModerate(user), Holders.Moderators)
        | If(Identity.MayAdminister(user), Holders.Administrators);

    private static bool IsFor(Right right, Holders held) => (right.Holders & held) != Holders.None;

    private static Holders If(bool applies, Holders holders) => applies ? holders : Holders.None;
}
