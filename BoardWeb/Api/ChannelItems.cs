using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;

namespace Connect.BoardWeb.Api;

/// <param name="Audience">Who can see the channel: <c>everybody</c> (default), <c>members</c>, <c>people</c> or <c>moderators</c>.</param>
/// <param name="People">For the audience <c>people</c>: the names or ids of the accounts that can see it besides moderators.</param>
/// <param name="Kind"><c>gallery</c> or <c>rides</c>; null for a channel with only topics.</param>
/// <param name="Groups">For the audience <c>people</c>: the names or ids of the groups that can see it.</param>
/// <param name="Parent">The slug or id of the channel whose subchannel it is.</param>
/// <param name="Start">Who of its readers can start topics; null for all.</param>
/// <param name="Reply">Who of its readers can reply; null for all.</param>
/// <param name="TimeZone">The time zone of its rides, like <c>Europe/Berlin</c>.</param>
public sealed record NewChannelBody(
    string? Slug,
    string? Title,
    string? Audience,
    IReadOnlyList<string?>? People,
    string? Kind = null,
    IReadOnlyList<string?>? Groups = null,
    string? Parent = null,
    RightChoice? Start = null,
    RightChoice? Reply = null,
    string? TimeZone = null
);

public sealed record ChannelCreated(Guid Id, string Slug, string Node, int Copies);

/// <summary>Changes of a channel. Null or missing values stay unchanged.</summary>
/// <param name="Audience"><c>everybody</c>, <c>members</c>, <c>people</c> or <c>moderators</c>.</param>
/// <param name="People">For the audience <c>people</c>: the names or ids of all accounts that can see it besides moderators.</param>
/// <param name="Deleted">Only moderators can see a deleted channel and its topics. It can be restored.</param>
/// <param name="Groups">For the audience <c>people</c>: the names or ids of all groups that can see it.</param>
/// <param name="Parent">The slug or id of the channel whose subchannel it is; empty for none.</param>
/// <param name="Start">Who of its readers can start topics.</param>
/// <param name="Reply">Who of its readers can reply.</param>
/// <param name="TimeZone">The time zone of its rides, like <c>Europe/Berlin</c>; empty for none.</param>
/// <param name="Moderators">Who moderates it and its subchannels.</param>
/// <param name="AllowMoreReaders">Needed for a change that gives the channel more readers or moderators.</param>
/// <param name="Slug">A new slug. The former ones keep working, and no other channel can get them.</param>
/// <param name="Emoji">One emoji, or empty for none. Both remove a picture.</param>
public sealed record ChannelChangesBody(
    string? Title,
    string? Description,
    int? Place,
    bool? Archived,
    string? Reason,
    string? Audience,
    bool? Deleted,
    IReadOnlyList<string?>? People,
    IReadOnlyList<string?>? Groups = null,
    string? Parent = null,
    RightChoice? Start = null,
    RightChoice? Reply = null,
    string? TimeZone = null,
    ModeratorChoice? Moderators = null,
    bool? AllowMoreReaders = null,
    string? Slug = null,
    string? Emoji = null
);

/// <summary>The moderators that a channel names itself. Only moderators of the board get the lists.</summary>
/// <param name="People">The ids of the accounts.</param>
/// <param name="Groups">The ids of the groups.</param>
/// <param name="Allowed">The user moderates the channel.</param>
public sealed record ModeratorsItem(IReadOnlyList<Guid> People, IReadOnlyList<Guid> Groups, bool Allowed);

/// <summary>Who of the readers of a channel can start topics, or reply.</summary>
/// <param name="Audience"><c>everybody</c>, <c>people</c> or <c>moderators</c>.</param>
/// <param name="People">The ids of the named accounts. Only moderators get them.</param>
/// <param name="Groups">The ids of the named groups that the user can see.</param>
/// <param name="Allowed">The user can do it now.</param>
public sealed record RightItem(string Audience, IReadOnlyList<Guid> People, IReadOnlyList<Guid> Groups, bool Allowed);

/// <param name="Node">The node that created it; <c>#12</c> for a server id without a known name.</param>
/// <param name="Place">The position on the front page; null if it has none.</param>
/// <param name="Archived">The channel is read-only.</param>
/// <param name="Audience">Who can see the channel: <c>everybody</c>, <c>members</c>, <c>people</c> or <c>moderators</c>. For a subchannel,
/// the smaller of its own audience and its parent's.</param>
/// <param name="People">The ids of the named accounts; empty unless its own audience is <c>people</c>.</param>
/// <param name="Groups">As <paramref name="People"/>, the named groups that the user can see.</param>
/// <param name="Parent">The id of the channel whose subchannel it is; null if there is none.</param>
/// <param name="OwnAudience">The audience that was chosen for this channel.</param>
/// <param name="TimeZone">The time zone of its rides; null if none was chosen.</param>
public sealed record ChannelItem(
    Guid Id,
    string Slug,
    string Title,
    DateTimeOffset CreatedAt,
    string Node,
    string Description,
    int? Place,
    bool Archived,
    string Audience,
    IReadOnlyList<Guid> People,
    string? Kind,
    IReadOnlyList<Guid> Groups,
    Guid? Parent,
    string OwnAudience,
    RightItem Start,
    RightItem Reply,
    string? TimeZone,
    ModeratorsItem Moderators
)
{
    /// <summary>Null if it has none.</summary>
    public string? Emoji { get; init; }

    /// <summary>The address of its picture; null if it has none.</summary>
    public string? Picture { get; init; }

    /// <summary>The other slugs that lead to it. Only moderators of the board get them.</summary>
    public IReadOnlyList<string> FormerSlugs { get; init; } = [];

    public static ChannelItem Of(ChannelView c, ClaimsPrincipal user, GroupTable groups, NodeNames names)
    {
        var viewer = Viewer.Of(user);
        var moderators = viewer.May(Right.ReadChannelRules)
            ? new(Forum.Access.Audience.People, c.Rules.Moderators)
            : ChannelRight.Everybody;
        return new(
            c.Id,
            c.Slug,
            c.Title,
            c.CreatedAt,
            names[c.Origin],
            c.Description,
            c.Place,
            c.IsArchived,
            Audiences.NameOf(c.Audience),
            PeopleOf(c.Rules.Read),
            c.Kind,
            GroupsOf(c.Rules.Read),
            c.Parent?.Id,
            Audiences.NameOf(c.Rules.Read.Audience),
            ItemOf(c.Rules.Start, TopicRules.ClosedReason(c, user)),
            ItemOf(c.Rules.Reply, TopicRules.WhyNoReplies(c, user)),
            c.TimeZone,
            new(PeopleOf(moderators), GroupsOf(moderators), viewer.MayIn(Right.ArrangeTopic, c.Id))
        )
        {
            Emoji = c.Emoji,
            Picture = c.Picture,
            FormerSlugs = viewer.May(Right.ReadChannelRules) ? c.FormerSlugs : [],
        };

        RightItem ItemOf(ChannelRight right, string? whyNot) =>
            new(
                Audiences.NameOf(right.Audience),
                viewer.May(Right.ReadChannelRules) ? PeopleOf(right) : [],
                GroupsOf(right),
                whyNot is null && user.WhyBarred(Right.Post) is null
            );

        List<Guid> PeopleOf(ChannelRight right) => [.. NamedIn(right).Where(id => groups.Find(id) is null)];

        List<Guid> GroupsOf(ChannelRight right) => [.. NamedIn(right).Where(id => groups.Find(id) is { } g && groups.MaySee(viewer, g))];

        static IEnumerable<Guid> NamedIn(ChannelRight right) =>
            right.Named.Where(_ => right.Audience == Forum.Access.Audience.People).Order();
    }
}
