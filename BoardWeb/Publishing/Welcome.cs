using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Publishing;

/// <summary>What people get when they sign up: the owner's message, and channels that they follow.</summary>
public sealed class Welcome(BoardSettingsReader settings, ChannelReader channels, AppearanceTexts texts) : INoticeDetails
{
    public static readonly NoticeKind Greeted = new(
        "welcome",
        () => T["Newcomers.Welcome"],
        () => T["Newcomers.Notified"],
        (_, _) => "/account/welcome"
    )
    {
        CallsBack = true,
    };

    /// <summary>Only channels that all members can read.</summary>
    public static bool CanBeFollowed(ChannelView channel) => channel.Audience <= Audience.Members && !channel.IsArchived;

    public static bool IsFollowed(ChannelView channel) => CanBeFollowed(channel) && channel.State.Is(NewcomerKinds.Followed);

    /// <summary>The rows that are written with a new account. The result gets the source of ids and the id of the account.</summary>
    public async Task<Func<Func<Guid>, Guid, IEnumerable<NewRow>>> RowsAsync(CancellationToken cancel)
    {
        var followed = (await channels.AllAsync(Viewer.Staff, cancel)).FindAll(IsFollowed);
        var greets = settings.Current.Look.Greeting is not null;
        return Rows;

        IEnumerable<NewRow> Rows(Func<Guid> next, Guid account)
        {
            foreach (var channel in followed)
                yield return new NewNotificationLevel(next(), account, channel.Id, NotificationLevel.Follow);
            if (greets && next() is var id)
                yield return Greeted.For(id, account, id);
        }
    }

    /// <summary>As Markdown; null if there is none, or if the user is no member.</summary>
    public async Task<string?> MessageAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        Identity.IsMember(user) && settings.Current.Look.Greeting is { } text ? await texts.FindAsync(text, cancel) : null;

    public async Task<List<Notification>> AddAsync(List<Notification> items, ClaimsPrincipal user, CancellationToken cancel) =>
        items.Exists(item => item.Notice == Greeted) && await MessageAsync(user, cancel) is { } message
            ? items.ConvertAll(item => item.Notice == Greeted ? item with { Excerpt = Excerpt.Of(message) } : item)
            : items;
}
