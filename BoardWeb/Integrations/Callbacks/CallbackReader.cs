using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Integrations.Callbacks;

/// <summary>An unseen message, mention, reply or notice, without its content.</summary>
/// <param name="Id">The <see cref="RowDates.Of"/> of the notification.</param>
/// <param name="Began">When it was published.</param>
/// <param name="IsFurtherMessage">It is a post of a conversation or of a topic that has no notification of its own.</param>
/// <param name="IsMoved">The post can have been sent with another id.</param>
public sealed record Callback(Guid Id, DateTimeOffset Began, Guid Topic, Guid Post, Guid Author, bool IsFurtherMessage, bool IsMoved)
{
    /// <summary>One message has all such posts of a topic that are waiting. Of moved posts and staff notes, only the latest is sent.
    /// </summary>
    public bool IsBundled { get; init; }

    /// <summary>The posts that its message has, in order. The last one is <see cref="Post"/>.</summary>
    public IReadOnlyList<Guid> Posts
    {
        get => field ?? [Post];
        init;
    }
}

/// <summary>What an email or a push says.</summary>
/// <param name="What">What happened.</param>
/// <param name="Title">That of the topic, on one line.</param>
/// <param name="Text">The Markdown of the post.</param>
/// <param name="Address">The path of the first unread post.</param>
/// <param name="IsFirst">The post begins its topic.</param>
public sealed record CallbackMessage(
    Guid Topic,
    Guid Post,
    Guid? RepliesTo,
    bool IsFirst,
    string What,
    string Title,
    string Text,
    string Address
)
{
    /// <summary>It is about no post, so it has no text and nobody can reply.</summary>
    public bool IsNotice { get; init; }

    /// <summary>Null unless the post is in a channel that the person follows.</summary>
    public (ChannelView Channel, string Author)? List { get; init; }

    /// <summary>Empty unless it has several posts. Then these are all of them, in order, with the last one as <see cref="Text"/>.</summary>
    public IReadOnlyList<(string Author, string Text)> Posts { get; init; } = [];
}

/// <summary>Chooses from a person's notifications those that call them back. <see cref="NotificationReader"/> decides what they are told,
/// so access, blocks and muted topics count as on the board.</summary>
public sealed class CallbackReader(
    NotificationReader notifications,
    FollowedPosts followed,
    NotificationLevels levels,
    IEnumerable<INoticeDetails> details,
    TopicReader topics,
    PostReader posts,
    ClosedBoard closed,
    CallbackLog log,
    RowDates dates,
    TimeProvider time
)
{
    /// <summary>The latest 1,000 notifications are read: five times what a person can be sent in a day.</summary>
    private const int PageSize = 200,
        MaxPages = 5;

    /// <summary>The post or decision that is sent, or the cause of a notice; null for kinds that are never sent.</summary>
    public static Guid? PostOf(Notification notification) =>
        notification.Kind switch
        {
            NotificationKind.Reply or NotificationKind.Mention or NotificationKind.Conversation => notification.Post,
            NotificationKind.Moderators => notification.Post,
            NotificationKind.Topic when notification.IsPrivate || notification.IsOwnTopic || notification.IsCommitted =>
                notification.Newest,
            NotificationKind.Decision when notification is { IsVisible: true, Decision.Kind.CallsBack: true } => notification.Decision.Id,
            _ when notification.Notice is { CallsBack: true } => notification.Post,
            _ => null,
        };

    /// <summary>The unseen ones with an id above <paramref name="since"/>, the oldest first.</summary>
    public async Task<List<(Callback Call, Notification Source)>> UnseenAsync(AccountView account, Guid since, CancellationToken cancel)
    {
        var reader = Identity.Of(account, "callback", time.GetUtcNow());
        if (closed.Excludes(reader))
            return [];
        var (unseen, after) = (new List<Notification>(), (Guid?)null);
        for (var i = 0; i < MaxPages && (i == 0 || after > since); i++)
        {
            var page = await notifications.PageAsync(reader, after, PageSize, cancel, withGrouped: false);
            unseen.AddRange(page.Items.Where(n => n.IsNew && dates.Of(n.Id) > since && PostOf(n) is not null));
            after = page.Next;
        }
        // The list shows decisions also in a muted topic.
        foreach (var decided in unseen.FindAll(n => n.Decision is not null))
            if (await levels.OfAsync(account.Id, decided.Topic, cancel) == NotificationLevel.Mute)
                unseen.Remove(decided);
        var viewer = Viewer.Of(reader) with { OnlyPublished = true };
        var written = await posts.Uncounted.FindAsync([.. unseen.Select(n => PostOf(n)!.Value).Distinct()], viewer, cancel);
        // What an old release has approved keeps its own date, so that the upgrade sends no old post.
        var upgrade = unseen.Exists(n => n.Unseen.Any(post => post.Approval is not null)) ? await log.UpgradeAsync(cancel) : Guid.Empty;
        var calls =
            from n in unseen
            from call in n.Kind == NotificationKind.Topic ? OfTopic(n) : OfOther(n)
            where call.Id > since
            orderby call.Id
            select (call, n);
        return [.. calls];

        IEnumerable<Callback> OfTopic(Notification n) =>
            from post in n.Unseen
            where post.Id != n.Newest || written.GetValueOrDefault(post.Id) is { IsDeleted: false }
            let isMoved = post.Origin == ImportedRow.Origin
            let date = post.Published > upgrade ? post.Published : post.Date
            select new Callback(date, TimeOf(date), n.Topic, post.Id, post.Author, IsFurtherMessage: true, isMoved)
            {
                IsBundled = post is { IsPublic: true, CanBeLate: true },
            };

        IEnumerable<Callback> OfOther(Notification n)
        {
            var (id, post) = (dates.Of(n.Id), written.GetValueOrDefault(PostOf(n)!.Value));
            var (author, isMoved) = (post?.AuthorId ?? n.Decision?.ById ?? n.Author, post?.Origin == ImportedRow.Origin);
            if (n.Notice is not null || n.Decision is not null || post is { IsDeleted: false })
                yield return new(id, TimeOf(id), n.Topic, PostOf(n)!.Value, author, IsFurtherMessage: false, isMoved);
        }

        DateTimeOffset TimeOf(Guid date) => date > dates.Horizon ? time.GetUtcNow() : Uuid7.TimeOf(date);
    }

    /// <summary>As <see cref="UnseenAsync"/>, for every post of the followed channels.</summary>
    public async Task<List<(Callback Call, Notification Source)>> ListedAsync(AccountView account, Guid since, CancellationToken cancel)
    {
        var viewer = Viewer.Of(AsMember(account)) with { OnlyPublished = true };
        if (!Standings.Of(account, time.GetUtcNow()).IsMember())
            return [];
        return (await followed.SinceAsync(since, viewer, cancel)).ConvertAll(post =>
            (
                new Callback(dates.Earliest(post.At), time.GetUtcNow(), post.Topic, post.Id, LoggedCallback.OfList, false, false),
                new Notification(post.Id, NotificationKind.Topic, post.Topic, "", post.Id, null, 1, true)
            )
        );
    }

    /// <summary>The message in the current language. What the person reads only as a moderator stays on the board, as in digests.</summary>
    public async Task<CallbackMessage> MessageAsync(AccountView account, Callback call, Notification source, CancellationToken cancel)
    {
        var member = AsMember(account);
        if (source.Notice is { } notice)
        {
            List<Notification> described = [source with { Title = notice.Title(), Details = null, Subject = null }];
            foreach (var detail in details)
                described = await detail.AddAsync(described, member, cancel);
            return Notice(described[0].Text, described[0].Subject ?? described[0].Title);
        }
        if (source.Decision is not null)
            return await topics.FindAsync(call.Topic, member, cancel) is { } decided
                ? Notice(source.Text, decided.Title)
                : Notice(T["Callback.OnlyOnBoard"], T["Callback.ForModerators"]);
        var isFirst = (await topics.OpeningAsync(call.Topic, cancel))?.Post == call.Post;
        if (
            await topics.FindAsync(call.Topic, member, cancel) is not { } topic
            || await posts.Uncounted.FindAsync(call.Post, member, cancel) is not { IsDeleted: false } post
        )
            return new(call.Topic, call.Post, null, isFirst, T["Callback.OnlyOnBoard"], T["Callback.ForModerators"], "", source.Address);
        var channel = await followed.ChannelAsync(topic.Channel, member, cancel);
        var all = call.Posts.Count > 1 ? await posts.Uncounted.FindAsync(call.Posts, member, cancel) : null;
        List<(string Author, string Text)> bundled =
        [
            .. from id in call.Posts
            let read = all?.GetValueOrDefault(id)
            where read is { IsDeleted: false }
            let byline = read.Editor is null ? read.Author : T["AuthorAndEditor", read.Author, read.Editor.By]
            select (byline, WholePost.MarkdownOf(read, time.GetUtcNow())),
        ];
        var what = source switch
        {
            _ when call.Author == LoggedCallback.OfList => T["PostMail.Wrote", post.Author, channel?.Title],
            _ when bundled.Count > 1 => T["Callback.Messages", T.Count("NewPosts", bundled.Count), post.Author],
            { Kind: NotificationKind.Topic, IsPrivate: false, IsOwnTopic: false } => T["Callback.Wrote", post.Author],
            { Kind: NotificationKind.Topic } => source.IsPrivate ? T["Callback.Message", post.Author] : T["Callback.Answer", post.Author],
            _ => source.Text,
        };
        return new(
            call.Topic,
            call.Post,
            post.RepliesTo?.Post,
            isFirst,
            post.Editor is { } edit && edit.ById != source.Face?.Id ? T["AuthorAndEditor", what, edit.By] : what,
            UserText.OneLine(topic.Title),
            WholePost.MarkdownOf(post, time.GetUtcNow()),
            source.Address
        )
        {
            List = channel is null ? null : (channel, post.Writer),
            Posts = bundled,
        };

        // Each notice is a thread of its own.
        CallbackMessage Notice(string text, string title) =>
            new(call.Post, call.Post, null, IsFirst: true, text, UserText.OneLine(title), "", source.Address) { IsNotice = true };
    }

    private ClaimsPrincipal AsMember(AccountView account) =>
        Identity.Of(account, "callback", time.GetUtcNow(), scopes: TokenScopes.Of([TokenScopes.Reading]));
}
