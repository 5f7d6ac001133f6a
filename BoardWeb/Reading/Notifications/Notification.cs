using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Languages;
using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>The kinds of notifications.</summary>
public static class NotificationKind
{
    /// <summary>A reply to a post of the user; a mention of the user; somebody added the user to a private conversation; new posts in a
    /// followed topic.</summary>
    public const string Reply = "reply",
        Mention = "mention",
        Conversation = "private",
        Topic = "topic";

    /// <summary>A new conversation with all moderators. Its row has the account <see cref="Conversations.Moderators"/>.</summary>
    public const string Moderators = "moderators";

    /// <summary>A moderator changed a post or topic of the user.</summary>
    public const string Decision = "decision";

    /// <summary>See <see cref="AccountNotices"/>. The topic and the post of such a notification are the empty id.</summary>
    public const string Account = "account";
}

/// <summary>A notification.</summary>
/// <param name="Id">The id, which is also the cursor for the next page.</param>
/// <param name="Kind">One of <see cref="NotificationKind"/>.</param>
/// <param name="Topic">The id of the topic.</param>
/// <param name="Title">The title of the topic.</param>
/// <param name="Post">The post that it links to; for new posts the first one, for a decision about a topic the topic.</param>
/// <param name="By">The author of the post, the moderator who decided, or the latest of a group; null for new posts in a topic.</param>
/// <param name="Posts">The number of new posts, at most <see cref="NotificationReader.MaxCounted"/>; 1 for other kinds.</param>
/// <param name="IsNew">The user has neither seen it in the list nor read it in its topic.</param>
/// <param name="Decision">What a moderator decided; null for other kinds.</param>
/// <param name="IsVisible">False if the user cannot open the topic any more. They are still told why.</param>
/// <param name="People">The number of people of a <see cref="Group"/>; 1 for other kinds.</param>
public sealed record Notification(
    Guid Id,
    string Kind,
    Guid Topic,
    string Title,
    Guid Post,
    string? By,
    int Posts,
    bool IsNew,
    Decision? Decision = null,
    bool IsVisible = true,
    int People = 1
)
{
    public DateTimeOffset At { get; init; } = Uuid7.TimeOf(Id);

    /// <summary>The page that it leads to.</summary>
    public string Address =>
        this switch
        {
            { Kind: NotificationKind.Account } => AccountNotices.AddressOf(Decision!),
            { OtherAddress: { } other } => other,
            { Notice: { } notice } => notice.AddressOf(Topic, Item!) + (Day is { } day ? $"?date={day:O}" : ""),
            _ => PostAddress,
        };

    /// <summary>Null unless a feature wrote it.</summary>
    public NoticeKind? Notice { get; init; }

    /// <summary>What a <see cref="Notice"/> is about.</summary>
    public string? Item { get; init; }

    /// <summary>The date of its <see cref="Item"/>, if a <see cref="Notice"/> is about one of several.</summary>
    public DateOnly? Day { get; init; }

    /// <summary>The account that caused a <see cref="Notice"/>.</summary>
    public Guid Author { get; init; }

    /// <summary>What <see cref="INoticeDetails"/> shows instead of the text of the <see cref="Notice"/>.</summary>
    public string? Details { get; init; }

    /// <summary>Where <see cref="INoticeDetails"/> leads a reader who cannot open the <see cref="Item"/>.</summary>
    public string? OtherAddress { get; init; }

    /// <summary>The times that its <see cref="Details"/> name, in their order there.</summary>
    public IReadOnlyList<NoticeTime> TimesInText { get; init; } = [];

    /// <summary>What <see cref="INoticeDetails"/> gives an email or a push instead of the <see cref="Title"/>.</summary>
    public string? Subject { get; init; }

    /// <summary>For the mention of a group: <c>@</c> and the key of its name in the text.</summary>
    public string? MentionedGroup { get; init; }

    /// <summary>Null unless it stands for several people.</summary>
    public GroupedNotice? Group { get; init; }

    /// <summary>The topic is a private conversation.</summary>
    public bool IsPrivate { get; init; }

    /// <summary>It is about new posts in a topic that the user began.</summary>
    public bool IsOwnTopic { get; init; }

    /// <summary>It is about new posts in a topic of the user's <see cref="Commitments"/>.</summary>
    public bool IsCommitted { get; init; }

    /// <summary>That of its row. New posts in a topic have none.</summary>
    public long Origin { get; init; }

    /// <summary>Of the new posts in a topic, the one that was published last.</summary>
    public Guid Newest { get; init; }

    /// <summary>For emails: the new posts in a topic that the user has not seen in the list, and that do not notify them by themselves.
    /// </summary>
    public IReadOnlyList<PostEntry> Unseen { get; init; } = [];

    /// <summary>The author of the topic, if its first post is the only new one; else null.</summary>
    public string? StartedBy { get; init; }

    /// <summary>The conversation began with the user in it.</summary>
    public bool IsFirstMessage { get; init; }

    /// <summary>Who wrote, reacted or decided; null for notices.</summary>
    public (Guid Id, string Name)? Face { get; init; }

    /// <summary>The beginning of its post, for the list; null if there is none that the user should read.</summary>
    public Excerpt? Excerpt { get; init; }

    private string PostAddress =>
        Decision?.Property == DecisionProperty.PostsMoved ? $"/p/{Post}" // leads to the new place
        : IsVisible ? $"/t/{Topic}?at={Post}#p-{Post}"
        : "/notifications";

    /// <summary>What happened, in the reader's language.</summary>
    public string Text =>
        Kind switch
        {
            NotificationKind.Reply => T["NotifiedReply", By],
            NotificationKind.Account => FixedText.Of(() => OfAccount),
            _ when Notice is not null => Details ?? Notice.Text(),
            NotificationKind.Mention when MentionedGroup is not null => T["NotifiedGroupMention", By, MentionedGroup],
            NotificationKind.Mention => T["NotifiedMention", By],
            NotificationKind.Decision => Decision!.Reason.Length > 0 ? T["NotifiedBecause", Decided, Decision.Reason] : Decided,
            NotificationKind.Conversation when IsFirstMessage => T["NotifiedMessage", By],
            NotificationKind.Conversation => T["NotifiedConversation", By],
            NotificationKind.Moderators => T["NotifiedModerators", By],
            _ when StartedBy is not null => T["NotifiedNewTopic", StartedBy],
            _ when Group is not null => Group.Text(By, People),
            _ => Posts == NotificationReader.MaxCounted ? T["NewPostsOrMore", NotificationReader.MaxCounted] : T.Count("NewPosts", Posts),
        };

    private string OfAccount =>
        (Decision!.Property, Decision.Value) switch
        {
            (StaffProperty.Warned, "") => T["Decided.Warned", By, Decision.Reason],
            (StaffProperty.Warned, _) => T["Decided.WarningWithdrawn", By],
            (DecisionProperty.Role, Roles.Administrator) => T["Decided.Administrator", By],
            (DecisionProperty.Role, _) => T["Decided.Moderator", By],
            _ => AccountNotices.TextOf(Decision.Property, By),
        };

    private string Decided =>
        (Decision!.Property, Decision.Value) switch
        {
            (DecisionProperty.Post, RevisionKind.Edit) => T["Decided.Edited", By],
            (DecisionProperty.Post, RevisionKind.Delete) => T["Decided.Deleted", By],
            (DecisionProperty.Post, RevisionKind.Restore) => T["Decided.Restored", By],
            (DecisionProperty.Erased, _) => T["Decided.Erased", By],
            (DecisionProperty.PostsMoved, _) => T["Decided.PostsMoved", By],
            (DecisionProperty.Review, Approval.Approved) => T["Decided.Approved", By],
            (DecisionProperty.Review, _) => T["Decided.Rejected", By],
            (DecisionProperty.Hidden, DecisionProperty.Yes) => T["Decided.Hidden", By],
            (DecisionProperty.Hidden, _) => T["Decided.Shown", By],
            (DecisionProperty.Locked, DecisionProperty.Yes) => T["Decided.Locked", By],
            (DecisionProperty.Locked, _) => T["Decided.Unlocked", By],
            (DecisionProperty.Channel, _) => T["Decided.Moved", By],
            (DecisionProperty.TopicAudience, var audience) => T["Decided.Audience", By, T[$"Audience.{Audiences.Of(audience)}"]],
            (DecisionProperty.ChannelAudience, _) => T["Decided.ChannelPrivate", By],
            (DecisionProperty.Deleted, _) => T["Decided.ChannelDeleted", By],
            (DecisionProperty.Title, var title) => T["Decided.Named", By, title],
            _ => Decision.Kind?.Notice?.Invoke(By!, Decision.Value).ToText() ?? T["Decided.Other", By],
        };
}

/// <summary>A page of notifications, latest first.</summary>
/// <param name="Next">The cursor of the next page; null at the end. A page can have fewer entries than requested, or none, before the
/// end.</param>
/// <param name="Latest">The id of the latest notification, even if it is not shown; null if there is none.</param>
public sealed record NotificationPage(IReadOnlyList<Notification> Items, Guid? Next, Guid? Latest);
