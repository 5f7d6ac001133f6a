using System.Security.Claims;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>The notifications about requests and owners. They name the group only while their reader can see it.</summary>
internal sealed class GroupNotices(GroupDirectory groups) : INoticeDetails
{
    public static readonly NoticeKind Asked = Kind("join-asked", () => T["Groups.NotifiedAsked"]),
        Accepted = Kind("join-yes", () => T["Groups.NotifiedAccepted"]),
        Declined = Kind("join-no", () => T["Groups.NotifiedDeclined"]),
        Appointed = Kind("appointed", () => T["Groups.NotifiedAppointed"]);

    public static readonly IReadOnlyList<NoticeKind> Kinds = [Asked, Accepted, Declined, Appointed];

    /// <summary>Its author is its recipient. People export the rows that they wrote, and must not learn the owners that way.</summary>
    /// <param name="cause">The id of the row that it tells about.</param>
    public static NewMention Row(Guid id, NoticeKind kind, Guid cause, Guid group, Guid to) =>
        new(id, cause, cause, group, to, to, kind.Name, "");

    public async Task<List<Notification>> AddAsync(List<Notification> items, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (!items.Exists(IsAboutGroup))
            return items;
        var table = await groups.CurrentAsync(cancel);
        return items.ConvertAll(item =>
            IsAboutGroup(item) && table.Find(item.Topic) is { } group && table.MaySee(user, group) ? item with { Title = group.Name } : item
        );
    }

    private static NoticeKind Kind(string name, Func<string> text) =>
        new(name, () => T["Groups"], text, (id, _) => Group.AddressOf(id)) { CallsBack = true };

    private static bool IsAboutGroup(Notification item) => item.Notice is { } kind && Kinds.Contains(kind);
}
