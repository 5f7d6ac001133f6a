using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Dapper;
using static Connect.BoardWeb.Reading.Notifications.SeenNotifications;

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
    public DateTimeOffset At => Uuid7.TimeOf(Id);

    /// <summary>The page that it leads to.</summary>
    public string Address =>
        this switch
        {
            { Kind: NotificationKind.Account } => AccountNotices.AddressOf(Decision!),
            { Notice: { } notice } => notice.AddressOf(Topic, Item!),
            _ => PostAddress,
        };

    /// <summary>Null unless a feature wrote it.</summary>
    public NoticeKind? Notice { get; init; }

    /// <summary>What a <see cref="Notice"/> is about.</summary>
    public string? Item { get; init; }

    /// <summary>Null unless it stands for several people.</summary>
    public GroupedNotice? Group { get; init; }

    private string PostAddress =>
        Decision?.Property == DecisionProperty.PostsMoved ? $"/p/{Post}" // leads to the new place
        : IsVisible ? $"/t/{Topic}?at={Post}#p-{Post}"
        : "/notifications";

    /// <summary>What happened, in the reader's language.</summary>
    public string Text =>
        Kind switch
        {
            NotificationKind.Reply => T["NotifiedReply", By],
            NotificationKind.Account => AccountNotices.TextOf(Decision!.Property, By),
            _ when Notice is not null => Notice.Text(),
            NotificationKind.Mention => T["NotifiedMention", By],
            NotificationKind.Decision => Decision!.Reason.Length > 0 ? T["NotifiedBecause", Decided, Decision.Reason] : Decided,
            NotificationKind.Conversation => T["NotifiedConversation", By],
            _ when Group is not null => Group.Text(By, People),
            _ => Posts == NotificationReader.MaxCounted ? T["NewPostsOrMore", NotificationReader.MaxCounted] : T.Count("NewPosts", Posts),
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
            _ => T["Decided.Other", By],
        };
}

/// <summary>A page of notifications, latest first.</summary>
/// <param name="Next">The cursor of the next page; null at the end. A page can have fewer entries than requested, or none, before the
/// end.</param>
/// <param name="Latest">The id of the latest notification, even if it is not shown; null if there is none.</param>
public sealed record NotificationPage(IReadOnlyList<Notification> Items, Guid? Next, Guid? Latest);

/// <summary>
/// Reads the notifications of a user. They are computed from mentions, replies and notices (<c>mention</c>), followed topics
/// (<c>attention</c>) and read marks (<c>read_mark</c>). The user's own posts, deleted posts, muted topics and content that the user cannot
/// see are left out. Decisions of moderators about the user's posts and topics (also <c>mention</c>) are included even if
/// they hide them. Outside of the audience of a topic, only <see cref="NewMention.Closing"/> decisions are.
/// </summary>
public sealed class NotificationReader(
    IEnumerable<NoticeKind> notices,
    IEnumerable<GroupedNotice> grouped,
    BoardDatabase database,
    TopicReader topics,
    PostReader posts,
    DecisionReader decisions,
    AccountReader accounts,
    ReadAccess access
)
{
    public const int PageSize = 50;

    /// <summary>The maximum number of counted new posts in a topic.</summary>
    public const int MaxCounted = 100;

    /// <summary>The maximum number of followed topics that are checked: the latest ones.</summary>
    public const int MaxFollowed = 200;

    /// <summary>The maximum number of mentions and replies that are counted for the page header.</summary>
    private const int MaxNew = 100;

    /// <summary>A post has one notification for its earliest reply or mention, and one of each <see cref="GroupedNotice"/>.</summary>
    private string IsOnlyOne =>
        $"""
            IF(m.kind IN @grouped,
              {string.Join(" OR ", grouped.Select(g => g.Applies).DefaultIfEmpty("FALSE"))},
              NOT EXISTS (SELECT 1 FROM mention e FORCE INDEX (by_post) WHERE e.post_id = m.post_id AND e.account_id = m.account_id
                AND e.kind <> '{NotificationKind.Decision}' AND e.kind NOT IN @grouped AND e.id < m.id))
            """;

    /// <summary>The row has a <see cref="NoticeKind"/>.</summary>
    private const string IsNotice = "m.kind IN @notices";

    /// <summary>The decision gives a topic a title. The author of a hidden topic must not learn it.</summary>
    private const string IsNewTitle =
        $"EXISTS (SELECT 1 FROM decision t WHERE t.id = m.text_id AND t.property = '{DecisionProperty.Title}')";

    /// <summary>The post has a later grouped notice. These rows must not use places of the page.</summary>
    private static readonly string IsReplaced = $"""
        (a.kind IN @grouped AND EXISTS (SELECT 1 FROM mention e FORCE INDEX (by_post) WHERE e.post_id = a.post_id
          AND e.account_id = a.account_id AND e.kind = a.kind AND e.id > a.id AND {ValidId.Is("e.id")}))
        """;

    /// <summary>
    /// Replies, mentions and notices, latest first, without imported ones, because those are old. Rows that are not shown have
    /// <c>shown = 0</c>.
    /// </summary>
    /// <param name="before">A further condition, or an empty string.</param>
    private string Addressed(string before, int limit) =>
        $"""
            SELECT m.id, m.text_id, m.post_id, m.topic_id, m.author_id, m.kind, IF({IsNotice}, m.named, NULL) AS item,
              (m.kind = '{NotificationKind.Decision}' AND m.named = '{NewMention.Closing}' OR {IsNotice}) AS closing,
              IF(m.kind = '{NotificationKind.Decision}', {Visible("m.topic_id")} OR NOT {IsNewTitle},
                (({IsNotice} OR m.author_id <> @me AND {Exists("m.post_id")} AND {Unmuted("m.topic_id")}
                AND {Visible("m.topic_id")}) AND {IsOnlyOne})) AS shown,
              {IsSeen} AS seen
            FROM (
              SELECT id, text_id, post_id, topic_id, account_id, author_id, kind, named FROM mention a
              WHERE account_id = @me AND node <> {ImportedRow.Origin} AND {ValidId.Is("id")} {before} AND NOT {IsReplaced}
              ORDER BY id DESC LIMIT {limit}
            ) m
            """;

    /// <summary>Followed topics whose newest post is unread and by another user. Not if it is a reply or mention, which has a notification
    /// of its own.</summary>
    private static readonly string Followed = $"""
        SELECT n.id, n.topic_id, f.since,
          (SELECT r.up_to FROM read_mark r WHERE r.account_id = @me AND r.subject_id = n.topic_id AND {ValidId.Is("r.up_to")}
            ORDER BY r.up_to DESC LIMIT 1) AS up_to,
          (n.id <= {SeenUpTo}) AS seen
        FROM (
          SELECT g.topic_id, g.since, (
            SELECT p.id FROM post p WHERE p.topic_id = g.topic_id AND {ValidId.Is("p.id")} AND {Exists("p.id")}
            ORDER BY p.id DESC LIMIT 1
          ) AS newest
          FROM (
            SELECT topic_id, MAX(id) AS since FROM (
              SELECT topic_id, id FROM attention WHERE account_id = @me AND {ValidId.Is("id")} ORDER BY id DESC LIMIT {MaxFollowed}
            ) c GROUP BY topic_id
          ) g
        ) f JOIN post n ON n.id = f.newest
        WHERE n.id > f.since AND n.author_id <> @me AND {Unmuted("n.topic_id")} AND {Visible("n.topic_id")}
          AND (SELECT a.level FROM attention a WHERE a.account_id = @me AND a.topic_id = n.topic_id AND {ValidId.Is("a.id")}
            ORDER BY a.id DESC LIMIT 1) <> '{NotificationLevel.Normal}'
          AND NOT EXISTS (SELECT 1 FROM mention e FORCE INDEX (by_post) WHERE e.post_id = n.id AND e.account_id = @me
            AND e.kind IN ('{NotificationKind.Reply}', '{NotificationKind.Mention}') AND {ValidId.Is("e.id")})
          AND NOT EXISTS (SELECT 1 FROM read_mark r WHERE r.account_id = @me AND r.subject_id = n.topic_id AND r.up_to >= n.id
            AND {ValidId.Is("r.up_to")})
        """;

    /// <summary><see cref="AccountNotices"/>, with the columns and parameters of <see cref="Addressed"/>.</summary>
    private static string OfAccount(string before, int limit) =>
        $"""
            SELECT d.id, d.id, d.subject_id, d.subject_id, d.author_id, '{NotificationKind.Account}', NULL, 1, 1, d.id <= {SeenUpTo}
            FROM decision d WHERE {AccountNotices.IsMine} {before} ORDER BY d.id DESC LIMIT {limit}
            """;

    private static readonly string NewOfAccount = $"FROM decision d WHERE {AccountNotices.IsMine} AND d.id > {SeenUpTo}";

    /// <summary>The topic of each new notification; null if the user need not belong to its audience.</summary>
    private string New =>
        field ??= $"""
            SELECT IF(x.closing, NULL, x.topic_id) FROM ({Addressed("", MaxNew)}) x WHERE x.shown AND NOT x.seen
            UNION ALL SELECT y.topic_id FROM ({Followed}) y WHERE NOT y.seen
            UNION ALL (SELECT NULL {NewOfAccount} LIMIT {MaxNew})
            """;

    private static readonly string Sources = $"""
        (SELECT topic_id FROM attention WHERE account_id = @me AND {ValidId.Is("id")} ORDER BY id DESC LIMIT {MaxFollowed})
        UNION (SELECT topic_id FROM mention a WHERE account_id = @me AND node <> {ImportedRow.Origin} AND {ValidId.Is("id")}
          AND NOT {IsReplaced} ORDER BY id DESC LIMIT {MaxNew})
        """;

    /// <summary>True if the user has not seen all of their <see cref="AccountNotices"/>.</summary>
    public Task<bool> HasNewOfAccountAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        database.ReadAsync(c => c.ExecuteScalar<bool>($"SELECT EXISTS (SELECT 1 {NewOfAccount})", Parameters(user)), cancel);

    /// <summary>The number of new notifications, at most <see cref="MaxNew"/>.</summary>
    public async Task<int> CountAsync(ClaimsPrincipal user, CancellationToken cancel) => (await CountWithTopicsAsync(user, cancel)).Count;

    /// <summary>As <see cref="CountAsync"/>, and the topics whose posts can change the number.</summary>
    internal async Task<(int Count, List<Guid> Topics)> CountWithTopicsAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        var (found, sources) = await database.ReadAsync(
            c =>
            {
                using var rows = c.QueryMultiple($"{New}; {Sources}", Parameters(user));
                return (rows.Read<byte[]?>().Select(Ids.OrNull).ToList(), rows.Read<byte[]>().Select(Ids.Of).ToList());
            },
            cancel
        );
        if (found.Count == 0)
            return (0, sources);
        var maySee = await access.CheckAsync(user, cancel);
        return (Math.Min(found.Count(topic => topic is null || maySee(topic.Value)), MaxNew), sources);
    }

    /// <summary>Reads a page of at most <paramref name="limit"/> notifications.</summary>
    /// <param name="user">Whose notifications.</param>
    /// <param name="after">The id of the last notification on the previous page; null for the first page.</param>
    /// <param name="limit">The maximum number.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <param name="withGrouped">False for emails.</param>
    public async Task<NotificationPage> PageAsync(
        ClaimsPrincipal user,
        Guid? after,
        int limit,
        CancellationToken cancel,
        bool withGrouped = true
    )
    {
        var maySee = await access.CheckAsync(user, cancel);
        var (page, next, latest) = await database.ReadAsync(c => Candidates(c, user, maySee, after, limit, withGrouped), cancel);
        var visible = (await topics.FindAsync([.. page.Select(p => p.Topic).Distinct()], user, cancel)).ToDictionary(t => t.Id);
        var written = await posts.FindAsync(
            [.. page.Where(p => p.Kind is not (NotificationKind.Topic or NotificationKind.Decision)).Select(p => p.Post).Distinct()],
            user,
            cancel
        );
        var (decided, titles, groups) = await database.ReadAsync(
            c =>
            {
                var (decisions, titles) = Decided(
                    c,
                    user,
                    [.. page.Where(p => p.Kind is NotificationKind.Decision or NotificationKind.Account)]
                );
                var postsOf = page.ToLookup(p => p.Kind, p => p.Post);
                var groups = grouped
                    .Where(g => postsOf.Contains(g.Name))
                    .SelectMany(g => g.Read(c, postsOf[g.Name], Identity.AccountOf(user)!.Value));
                return (decisions, titles, groups.ToDictionary(g => (g.Kind.Name, g.Post)));
            },
            cancel
        );
        // People can be added later, by somebody who did not write the first post.
        List<Guid> others =
        [
            .. page.Where(p => p.Kind == NotificationKind.Conversation).Select(p => p.By),
            .. groups.Values.Select(r => r.Latest),
        ];
        var names = (await accounts.FindAsync([.. others.Distinct()], cancel)).ToDictionary(a => a.Id, a => a.Name);
        // The topic may have been closed and changed between the first check and the query.
        var isStillOpen = decided.Count == 0 ? maySee : await access.CheckAsync(user, cancel);
        var items = new List<Notification>();
        foreach (var found in page.Where(p => p.IsClosing || isStillOpen(p.Topic)))
        {
            var topic = visible.GetValueOrDefault(found.Topic);
            if (notices.FirstOrDefault(n => n.Name == found.Kind) is { } kind)
                items.Add(
                    new(found.Id, found.Kind, found.Topic, kind.Title(), found.Post, null, 1, !found.Seen)
                    {
                        Notice = kind,
                        Item = found.Item,
                    }
                );
            else if (found.Kind == NotificationKind.Account)
            {
                if (decided.TryGetValue(found.Id, out var notice))
                    items.Add(new(found.Id, found.Kind, Guid.Empty, T["YourAccount"], Guid.Empty, notice.By, 1, !found.Seen, notice));
            }
            else if (found.Kind == NotificationKind.Decision)
            {
                var title = topic?.Title ?? titles.GetValueOrDefault(found.Topic) ?? T["ATopic"];
                if (decided.TryGetValue(found.Text, out var decision) && titles.ContainsKey(found.Topic))
                    items.Add(
                        new(found.Id, found.Kind, found.Topic, title, found.Post, decision.By, 1, !found.Seen, decision, topic is not null)
                    );
            }
            else if (topic is null)
                continue;
            else if (found.Kind == NotificationKind.Topic)
                items.Add(new(found.Id, found.Kind, topic.Id, topic.Title, found.Post, null, found.Posts, !found.Seen));
            else if (!written.TryGetValue(found.Post, out var post))
                continue;
            else if (grouped.Any(g => g.Name == found.Kind))
            {
                if (!groups.TryGetValue((found.Kind, post.Id), out var some))
                    continue;
                // The row can arrive before its author's account.
                var by = names.GetValueOrDefault(some.Latest) ?? AccountName.DisplayName(null, some.Latest, false);
                items.Add(
                    new(found.Id, found.Kind, topic.Id, topic.Title, post.Id, by, 1, !found.Seen)
                    {
                        People = some.People,
                        Group = some.Kind,
                    }
                );
            }
            else
            {
                var by = found.Kind == NotificationKind.Conversation ? names.GetValueOrDefault(found.By, post.Author) : post.Author;
                items.Add(new(found.Id, found.Kind, topic.Id, topic.Title, post.Id, by, 1, !found.Seen));
            }
        }
        return new(items, next, latest);
    }

    /// <summary>
    /// The decisions, and the titles that their topics had when the user first wrote there. Earlier and later titles can be meant for other
    /// readers. The title is null if the user's posts were only moved there.
    /// </summary>
    private (Dictionary<Guid, Decision> Decisions, Dictionary<Guid, string?> Titles) Decided(
        DbConnection connection,
        ClaimsPrincipal user,
        List<Candidate> page
    ) =>
        page.Count == 0
            ? ([], [])
            : (
                decisions.Find(connection, [.. page.Select(p => p.Text)]),
                connection
                    .Query<(byte[] Id, string? Title)>(
                        $"""
                        SELECT k.id, IF(k.since IS NULL, NULL, COALESCE((
                          SELECT d.value FROM decision d WHERE d.subject_id = k.id AND d.property = '{DecisionProperty.Title}'
                            AND d.id < k.since AND {ValidId.Is("d.id")} ORDER BY d.id DESC LIMIT 1), k.title))
                        FROM (
                          SELECT t.id, t.title, IF(t.author_id = @me AND t.node <> {ImportedRow.Origin}, t.id, (
                            SELECT MIN(p.id) FROM post p WHERE p.topic_id = t.id AND p.author_id = @me
                              AND NOT {PostRevisions.IsCopy("p.id")})) AS since
                          FROM topic t WHERE t.id IN @topics
                        ) k
                        """,
                        new { me = Ids.Bytes(Identity.AccountOf(user)!.Value), topics = page.Select(p => Ids.Bytes(p.Topic)) }
                    )
                    .ToDictionary(t => Ids.Of(t.Id), t => t.Title)
            );

    private (List<Candidate> Page, Guid? Next, Guid? Latest) Candidates(
        DbConnection connection,
        ClaimsPrincipal user,
        Func<Guid, bool> maySee,
        Guid? after,
        int limit,
        bool withGrouped
    )
    {
        var parameters = new DynamicParameters(Parameters(user));
        if (after is { } cursor)
            parameters.Add("after", Ids.Bytes(cursor));
        var before = after is null ? "" : "AND id < @after";
        var condition = before + (withGrouped ? "" : " AND kind NOT IN @grouped");
        var found = connection
            .Query($"{Addressed(condition, limit + 1)} UNION ALL ({OfAccount(before, limit + 1)})", parameters)
            .Select(r => new Candidate(
                Ids.Of((byte[])r.id),
                (string)r.kind,
                Ids.Of((byte[])r.topic_id),
                Ids.Of((byte[])r.post_id),
                Ids.Of((byte[])r.text_id),
                Ids.Of((byte[])r.author_id),
                Guid.Empty,
                1,
                Convert.ToBoolean(r.shown),
                Convert.ToBoolean(r.seen),
                Convert.ToBoolean(r.closing),
                (string?)r.item
            ))
            .Concat(
                connection
                    .Query(Followed, parameters)
                    .Select(r => new Candidate(
                        Ids.Of((byte[])r.id),
                        NotificationKind.Topic,
                        Ids.Of((byte[])r.topic_id),
                        Guid.Empty,
                        Guid.Empty,
                        Guid.Empty,
                        Later((byte[])r.since, (byte[]?)r.up_to),
                        0,
                        true,
                        Convert.ToBoolean(r.seen)
                    ))
            )
            // The id of a notification about a topic is that of its newest post, so it must not become a cursor.
            .Where(f => f.Kind != NotificationKind.Topic || maySee(f.Topic))
            .Where(f => after is null || f.Id.CompareTo(after.Value) < 0)
            .OrderByDescending(f => f.Id)
            .ToList();
        var page = found.Take(limit).ToList();
        return (
            [.. Counted(connection, parameters, [.. page.Where(f => f.Shown)])],
            found.Count > limit ? page[^1].Id : null,
            found.Count > 0 ? found[0].Id : null
        );

        static Guid Later(byte[] since, byte[]? upTo) => upTo is null ? Ids.Of(since) : new[] { Ids.Of(since), Ids.Of(upTo) }.Max();
    }

    /// <summary>For followed topics, counts the new posts and finds the first one.</summary>
    private static IEnumerable<Candidate> Counted(DbConnection connection, DynamicParameters parameters, List<Candidate> page)
    {
        var followed = page.Where(p => p.Kind == NotificationKind.Topic).ToList();
        if (followed.Count == 0)
            return page;
        var each = followed.Select(
            (topic, i) =>
            {
                parameters.Add($"t{i}", Ids.Bytes(topic.Topic));
                parameters.Add($"m{i}", Ids.Bytes(topic.Mark));
                return $"""
                    SELECT {i} AS place, COUNT(*) AS posts, MIN(x{i}.id) AS first
                    FROM (SELECT p.id FROM post p WHERE p.topic_id = @t{i} AND p.id > @m{i} AND p.author_id <> @me
                      AND {ValidId.Is("p.id")} AND {Exists("p.id")} ORDER BY p.id LIMIT {MaxCounted}) x{i}
                    """;
            }
        );
        var counts = connection
            .Query<(long Place, long Posts, byte[]? First)>(string.Join(" UNION ALL ", each), parameters)
            .Where(r => r.First is not null)
            .ToDictionary(r => followed[(int)r.Place].Id, r => (Posts: (int)r.Posts, First: Ids.Of(r.First!)));
        return page.Where(p => p.Kind != NotificationKind.Topic || counts.ContainsKey(p.Id))
            .Select(p => p.Kind == NotificationKind.Topic ? p with { Post = counts[p.Id].First, Posts = counts[p.Id].Posts } : p);
    }

    private object Parameters(ClaimsPrincipal user) =>
        new
        {
            me = Ids.Bytes(Identity.AccountOf(user)!.Value),
            moderator = Identity.MayModerate(user) ? 1 : 0,
            notices = notices.Select(n => n.Name).ToList(),
            grouped = grouped.Select(g => g.Name).ToList(),
        };

    /// <summary>The post is not deleted and not held for review.</summary>
    /// <param name="post">The column with its id.</param>
    private static string Exists(string post) => $"{PublicContent.NotDeleted(post)} AND {PublicContent.Post(post)}";

    /// <summary>As in <see cref="NotificationLevel.Of"/>.</summary>
    private static string Unmuted(string topic) =>
        $"COALESCE((SELECT a.level FROM attention a WHERE a.account_id = @me AND a.topic_id = {topic} "
        + $"AND a.level <> '{NotificationLevel.Joined}' AND {ValidId.Is("a.id")} ORDER BY a.id DESC LIMIT 1), '') "
        + $"<> '{NotificationLevel.Mute}'";

    private static string Visible(string topic) => $"(@moderator = 1 OR ({PublicContent.Topic(topic)}))";

    /// <param name="Text">The text or decision that it is about; the empty id for new posts in a topic.</param>
    /// <param name="By">The author, or who added the user; the empty id for new posts in a topic.</param>
    private sealed record Candidate(
        Guid Id,
        string Kind,
        Guid Topic,
        Guid Post,
        Guid Text,
        Guid By,
        Guid Mark,
        int Posts,
        bool Shown,
        bool Seen,
        bool IsClosing = false,
        string? Item = null
    );
}
