using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Publishing;

/// <summary>Tells people that they now moderate a channel. It is named only while they can see it.</summary>
public sealed class ModeratorNotices(ChannelReader channels, GroupDirectory groups) : INoticeDetails
{
    /// <summary>So that one transaction stays small, also for a large group.</summary>
    private const int MaxTold = 500;

    public static readonly NoticeKind Appointed = new(
        "moderates",
        () => T["Moderation"],
        () => T["ChannelModerators.Notified"],
        (_, _) => "/help/moderation"
    )
    {
        CallsBack = true,
    };

    /// <summary>Its author is its recipient, so it names nobody else.</summary>
    public static NewMention Row(Guid id, Guid channel, Guid to) => new(id, id, id, channel, to, to, Appointed.Name, "");

    /// <summary>The readers whom a change makes moderators, by name or through a group, except for its author.</summary>
    public List<Guid> AppointedBy(ClaimsPrincipal user, ChannelRules before, ChannelRules after, ChannelAudience readers) =>
        [
            .. PeopleOf(after)
                .Except(PeopleOf(before))
                .Where(person => person != Identity.AccountOf(user) && readers.Includes(Viewer.Member(person)))
                .Take(MaxTold),
        ];

    public async Task<List<Notification>> AddAsync(List<Notification> items, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (!items.Exists(item => item.Notice == Appointed))
            return items;
        var seen = await channels.AllAsync(user, cancel);
        return items.ConvertAll(item =>
            item.Notice == Appointed && seen.Find(c => c.Id == item.Topic) is { } channel ? item with { Title = channel.FullTitle } : item
        );
    }

    private IEnumerable<Guid> PeopleOf(ChannelRules rules) =>
        rules.Moderators.SelectMany(id =>
            groups.Known.Find(id) switch
            {
                null => [id],
                { IsDeleted: true } => [],
                _ => groups.Known.MembersOf(id).ConvertAll(member => member.Account),
            }
        );
}
