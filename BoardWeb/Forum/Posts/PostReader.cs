using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>A post.</summary>
/// <param name="Body">The current text; empty if the post was deleted.</param>
/// <param name="Render">Returns <see cref="Html"/>.</param>
/// <param name="Origin">The server id of the node that wrote it.</param>
/// <param name="RepliesTo">The post that it replies to, and the name of its author.</param>
/// <param name="State">Edits, deletion and erasure.</param>
/// <param name="Details">What features add (<see cref="IPostPart"/>).</param>
/// <param name="Approval">The review status of the post or its topic; null if neither was ever held.</param>
public sealed record PostView(
    Guid Id,
    Guid Topic,
    Guid AuthorId,
    string Author,
    string Body,
    Func<string> Render,
    long Origin,
    (Guid Post, string Author)? RepliesTo,
    PostState State,
    IReadOnlyList<object> Details,
    Approval? Approval
)
{
    /// <summary>The text as safe HTML. It is rendered when it is needed, and not on a thread of the database.</summary>
    public string Html => Render();

    /// <summary>The account in its row. It differs from <see cref="AuthorId"/> after that account was merged.</summary>
    public Guid StoredAuthor { get; init; } = AuthorId;

    /// <summary>The current role of the author if that is a moderator or an administrator; null otherwise.</summary>
    public string? StaffRole { get; init; }

    /// <summary>Stands for the links to people in <see cref="Html"/> when posts are compared.</summary>
    internal int MentionsHash { get; init; }

    /// <summary>The approximate size in memory.</summary>
    public int Bytes => 600 + (sizeof(char) * (State.Edit?.Body ?? Body).Length) + Details.OfType<ILargeDetail>().Sum(d => d.Bytes);

    public DateTimeOffset CreatedAt => Uuid7.TimeOf(Id);

    /// <summary>The address of the post in its topic.</summary>
    public string Address => $"/t/{Topic}?at={Id}#p-{Id}";

    /// <summary>Changes whenever the post is edited, deleted or restored.</summary>
    public Guid Version => State.Latest == Guid.Empty ? Id : State.Latest;

    public bool IsDeleted => State.Deleted is not null;

    public bool IsErased => State.Erasure is not null;

    /// <summary>The post is held for review, or was rejected or removed.</summary>
    public bool IsHeld => Approval is { IsHeld: true };

    /// <summary>It was removed with all posts of its author.</summary>
    public bool IsRemoved => Approval is { IsRemoved: true };

    public bool IsSeenBy(ClaimsPrincipal user) => IsRemoved ? Identity.MayModerate(user) : !IsHeld || Approval.IsSeenBy(AuthorId, user);

    /// <summary>True if both are the same post in the same state.</summary>
    public bool LooksLike(PostView other) =>
        other with { Render = Render, Details = Details } == this && Details.SequenceEqual(other.Details);
}

/// <summary>A new or changed post that arrived on this node.</summary>
/// <param name="Origin">The server id of the node that wrote the change.</param>
/// <param name="Id">The id of the row that arrived.</param>
/// <param name="Post">The post in its current state.</param>
public sealed record ArrivedPost(long Origin, Guid Id, PostView Post);

/// <summary>A page of posts, and whether there are posts before and after it.</summary>
/// <param name="DependsOnReader">A post on the page or next to it is held for review, so some readers get another page.</param>
public sealed record PostPage(IReadOnlyList<PostView> Posts, bool HasEarlier, bool HasLater, bool DependsOnReader = false);

/// <summary>The start or end of a page of posts. Neighbouring pages share one post, so that readers do not lose the context.</summary>
public enum PageFrom
{
    Start,

    /// <summary>A link to this post. The page starts with the post before it. If the topic ends soon, it is the last page.</summary>
    At,

    /// <summary>The page starts with this post. If it does not exist, the page starts with the next one.</summary>
    After,

    /// <summary>The page ends with this post.</summary>
    Before,
    End,
}

/// <summary>
/// Reads posts by key, never by offset. If two posts have the same request key, only the earlier one is valid. Posts that are held for
/// review are returned only to users who can see them (<see cref="Approval.IsSeenBy"/>), and posts of private places only to their audience
/// (<see cref="ReadAccess"/>). Methods for new arrivals return all of them, and the caller checks both.
/// </summary>
public sealed class PostReader(
    BoardDatabase database,
    MarkdownText markdown,
    Uuid7 ids,
    ReadAccess access,
    ChangeFeed feed,
    TopicDirectory directory,
    MergedAccounts merged,
    IEnumerable<IPostPart> parts
)
{
    public const int PageSize = 50;

    /// <summary>The maximum length of all texts on a page, in characters: six of the longest posts.</summary>
    public const int MaxPageText = 6 * PostRules.MaxBodyBytes;

    /// <summary>The maximum number of missed posts that are sent after a reconnect. If there are more, the page must be reloaded.</summary>
    public const int MaxMissed = 200;

    /// <summary>The maximum number of revisions in the history of a post.</summary>
    public const int MaxHistory = 100;

    /// <summary>Without this hint, MariaDB can read a long topic from one end up to the wanted posts.</summary>
    private const string ByTopic = "FORCE INDEX (by_topic)";

    private static readonly string Columns = $"""
        p.id, p.node, p.topic_id, p.author_id, p.in_reply_to, LEFT(p.body, {PostRules.MaxBodyBytes}) AS body,
          {NameQueries.Shown("a")} AS author,
          (SELECT IF(ro.value IN ('{Roles.Moderator}', '{Roles.Administrator}') AND {NameQueries.IsOpen("ro.subject_id")}, ro.value, NULL)
            FROM decision ro FORCE INDEX (by_subject)
            WHERE ro.subject_id = p.author_id AND ro.property = '{DecisionProperty.Role}' AND {ValidId.Is("ro.id")}
            ORDER BY ro.id DESC LIMIT 1) AS staff_role,
          b.id AS replied_id,
          {NameQueries.Shown("b")} AS replied,
          w.id AS own_id, w.value AS own, w.reason AS own_reason, v.id AS topics_id, v.value AS topics, v.reason AS topics_reason,
          removal.id AS removal_id, removal.reason AS removal_reason
        """;

    /// <remarks>Without the index hints, MySQL joins a few accounts by hash, and then sorts all posts of the topic.</remarks>
    private static readonly string Joins = $"""
        LEFT JOIN account a FORCE INDEX (PRIMARY) ON a.id = p.author_id
          {Waits("w", "p.id")} {Waits("v", "p.topic_id")} {Removal.Join("removal", "p")}
          LEFT JOIN post q ON q.id = p.in_reply_to AND {PublicContent.Post("q.id")}
          LEFT JOIN account b FORCE INDEX (PRIMARY) ON b.id = q.author_id
        """;

    private static string Waits(string decision, string subject) =>
        $"""
            LEFT JOIN decision {decision} ON {decision}.subject_id = {subject} AND {decision}.property = '{DecisionProperty.Review}'
              AND {Folding.IsLatest("decision", decision, "subject_id", "property")}
            """;

    /// <summary>The reader can see the post: it is public, their own, or they see everything.</summary>
    private const string IsVisible =
        "(@all = 1 OR removal.id IS NULL AND (p.author_id = @me OR COALESCE(w.value, '') = '' AND COALESCE(v.value, '') = ''))";

    /// <summary>The post has a place in its topic. Removed posts have one only in removed topics, so all readers of other topics share
    /// their pages.</summary>
    private static readonly string IsInTopic =
        $"p.topic_id = @topic AND (removal.id IS NULL OR NOT ({PublicContent.NotRemoved("p.topic_id", "topic")}))";

    private static readonly string IsValid = $"{ValidId.Is("p.id")} AND NOT {Folding.HasEarlier("post", "p", "request_key")}";

    /// <summary>The table of posts <c>p</c> for queries with <see cref="IsApproved"/>.</summary>
    /// <remarks>Joins, because subqueries need ten times as long for each post.</remarks>
    public static readonly string ReviewTable = $"post p {Waits("w", "p.id")}";

    /// <summary>An SQL condition for <see cref="ReviewTable"/>: the post is not held for review. Duplicates from repeated requests are
    /// included. So this needs only the indexes, not the posts.</summary>
    public static readonly string IsApproved = $"{ValidId.Is("p.id")} AND COALESCE(w.value, '') = ''";

    /// <summary>The table of posts <c>p</c> for queries with <see cref="IsLive"/>. A deleted post can have several rows.</summary>
    public static readonly string LiveTable = $"""
        {ReviewTable} {Removal.Join("removal", "p")}
          LEFT JOIN post_revision gone FORCE INDEX (by_post) ON gone.post_id = p.id AND {ValidId.Is("gone.id")}
            AND (gone.kind = '{RevisionKind.Erase}' OR gone.kind = '{RevisionKind.Delete}' AND NOT EXISTS (
              SELECT 1 FROM post_revision back WHERE back.post_id = gone.post_id AND back.kind = '{RevisionKind.Restore}'
                AND back.id > gone.id AND {ValidId.Is("back.id")}))
        """;

    /// <summary>An SQL condition for <see cref="LiveTable"/>: the post is not held for review and not deleted.</summary>
    public static readonly string IsKept = $"{IsApproved} AND gone.id IS NULL";

    /// <summary>As <see cref="IsKept"/>, and the post is not removed.</summary>
    public static readonly string IsLive = $"{IsKept} AND removal.id IS NULL";

    /// <summary>The table of posts <c>p</c> for queries with <see cref="IsPublic"/>.</summary>
    public static readonly string Table =
        $"{LiveTable} LEFT JOIN post e ON e.request_key = p.request_key AND e.id < p.id AND {ValidId.Is("e.id")}";

    /// <summary>An SQL condition for <see cref="Table"/>: everybody who can see the topic can read the post.</summary>
    public static readonly string IsPublic = $"{IsLive} AND e.id IS NULL";

    /// <summary>Reads one page of a topic.</summary>
    public async Task<PostPage> PageAsync(Guid topic, PageFrom from, Guid? id, ClaimsPrincipal user, CancellationToken cancel) =>
        await access.VisibleAsync(await UncheckedPageAsync(topic, from, id, user, cancel), user, cancel);

    /// <summary>The number of posts at the start of a list that fit on one page; at least one, unless the list is empty.</summary>
    public static int CountFitting(IEnumerable<PostView> posts, int limit)
    {
        var length = 0;
        return posts.Take(limit).TakeWhile((post, index) => (length += post.Body.Length) <= MaxPageText || index == 0).Count();
    }

    /// <summary>As <see cref="PageAsync"/>, but the caller must check the audience.</summary>
    /// <param name="user">Null includes all posts that are held for review.</param>
    internal Task<PostPage> UncheckedPageAsync(Guid topic, PageFrom from, Guid? id, ClaimsPrincipal? user, CancellationToken cancel) =>
        database.ReadAsync(c => Page(c, topic, from, id ?? Guid.Empty, user), cancel);

    private PostPage Page(DbConnection connection, Guid topic, PageFrom from, Guid id, ClaimsPrincipal? user)
    {
        var backwards = from is PageFrom.Before or PageFrom.End;
        if (from == PageFrom.At)
            id = Preceding(connection, topic, id) ?? id;
        var bound = from switch
        {
            PageFrom.At or PageFrom.After => "AND p.id >= @id",
            PageFrom.Before => "AND p.id <= @id",
            _ => "",
        };
        var parameters = new { topic = Ids.Bytes(topic), id = Ids.Bytes(id) };
        var read = Query(connection, ByTopic, $"{IsInTopic} {bound}", backwards, PageSize + 1, parameters, user);
        var count = CountFitting(backwards ? Enumerable.Reverse(read) : read, PageSize);
        var (posts, more) = (backwards ? read[^count..] : read[..count], count < read.Count);
        // Fewer posts than a page: show the full first or last page instead.
        if (bound.Length > 0 && (count == 0 || (!more && count < PageSize && from != PageFrom.After)))
            return Page(connection, topic, backwards ? PageFrom.Start : PageFrom.End, Guid.Empty, user);
        var edge = backwards ? ^1 : 0;
        var neighbour = bound.Length == 0 ? null : IsNeighbourHeld(connection, topic, posts[edge].Id, isLater: backwards, user);
        var dependsOnReader = neighbour == true || read.Exists(p => p.IsHeld);
        return backwards
            ? new(posts, more, neighbour is not null, dependsOnReader)
            : new(posts, neighbour is not null, more, dependsOnReader);
    }

    /// <summary>Reads up to <paramref name="limit"/> posts after a cursor, oldest first.</summary>
    public async Task<List<PostView>> AfterAsync(Guid topic, Guid? after, int limit, ClaimsPrincipal user, CancellationToken cancel)
    {
        var found = await database.ReadAsync(
            c =>
                Query(
                    c,
                    ByTopic,
                    $"{IsInTopic} {(after is null ? "" : "AND p.id > @after")}",
                    false,
                    limit,
                    new { topic = Ids.Bytes(topic), after = Ids.Bytes(after ?? Guid.Empty) },
                    user
                ),
            cancel
        );
        return await access.VisibleAsync(found, user, cancel);
    }

    /// <summary>
    /// Everything that arrived in a topic after these watermarks, by origin and id, including posts that are held for review. At most <see
    /// cref="MaxMissed"/> and one.
    /// </summary>
    public async Task<List<ArrivedPost>> BeyondAsync(Guid topic, Watermarks marks, CancellationToken cancel)
    {
        var missed = new MissedRows(feed.Followed.Where(feed.Has), topic, marks);
        var rows = await database.ReadAsync(c => missed.Read(c, MaxMissed + 1), cancel);
        var posts = await UncheckedAsync([.. rows.Select(r => r.Post).Distinct()], cancel);
        return [.. rows.Join(posts.Values, r => r.Post, p => p.Id, (r, post) => new ArrivedPost(r.Origin, r.Id, post))];
    }

    /// <summary>The original text of a post, to compare a repeated request with it; null if it does not exist.</summary>
    public Task<(Guid Topic, string Body)?> OriginalAsync(Guid id, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.QueryFirstOrDefault<(byte[]? Topic, string Body)>(
                    "SELECT topic_id, body FROM post WHERE id = @id",
                    new { id = Ids.Bytes(id) }
                )
                    is { Topic: { } topic } found
                    ? (Ids.Of(topic), found.Body)
                    : ((Guid, string)?)null,
            cancel
        );

    /// <summary>The last <see cref="MaxHistory"/> changes of a post, oldest first.</summary>
    public Task<List<Revision>> HistoryAsync(Guid id, CancellationToken cancel) =>
        database.ReadAsync(c => PostRevisions.History(c, id, MaxHistory), cancel);

    /// <summary>The post with this id, or the earlier one if it is a duplicate.</summary>
    public async Task<PostView?> FindAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel)
    {
        if ((await FindAsync([id], user, cancel)).GetValueOrDefault(id) is { } post)
            return post;
        return await database.ReadAsync(c => OriginalPost.Of(c, id), cancel) is { } original
            ? (await FindAsync([original], user, cancel)).GetValueOrDefault(original)
            : null;
    }

    /// <summary>The posts with these ids that exist on this node and that the user can see.</summary>
    public async Task<Dictionary<Guid, PostView>> FindAsync(
        IReadOnlyCollection<Guid> wanted,
        ClaimsPrincipal user,
        CancellationToken cancel
    ) => (await access.VisibleAsync(await ReadAsync(wanted, user, cancel), user, cancel)).ToDictionary(p => p.Id);

    /// <summary>The posts with these ids, also those that are held for review. The caller must check who can see them.</summary>
    public async Task<Dictionary<Guid, PostView>> UncheckedAsync(IReadOnlyCollection<Guid> wanted, CancellationToken cancel) =>
        (await ReadAsync(wanted, null, cancel)).ToDictionary(p => p.Id);

    private async Task<List<PostView>> ReadAsync(IReadOnlyCollection<Guid> wanted, ClaimsPrincipal? user, CancellationToken cancel) =>
        wanted.Count == 0
            ? []
            : await database.ReadAsync(
                c => Query(c, "", "p.id IN @ids", false, wanted.Count, new { ids = wanted.Select(Ids.Bytes) }, user),
                cancel
            );

    private static Guid? Preceding(DbConnection connection, Guid topic, Guid post) =>
        Ids.OrNull(
            connection.ExecuteScalar<byte[]?>(
                $"SELECT MAX(id) FROM post WHERE topic_id = @topic AND id < @post AND id >= {ValidId.FirstSql}",
                new { topic = Ids.Bytes(topic), post = Ids.Bytes(post) }
            )
        );

    /// <summary>Looks for one later or earlier post that the user can see.</summary>
    /// <returns>Null if there is none.</returns>
    private static bool? IsNeighbourHeld(DbConnection connection, Guid topic, Guid id, bool isLater, ClaimsPrincipal? user) =>
        connection.ExecuteScalar<bool?>(
            $"""
            SELECT COALESCE(w.value, '') <> ''
            FROM post p {ByTopic} {Waits("w", "p.id")} {Waits("v", "p.topic_id")} {Removal.Join("removal", "p")}
            WHERE {IsInTopic} AND p.id {(isLater ? ">" : "<")} @id AND {IsValid} AND {IsVisible} LIMIT 1
            """,
            WithReader(user, new { topic = Ids.Bytes(topic), id = Ids.Bytes(id) })
        );

    /// <param name="user">The reader; null returns everything, and the caller checks the permissions.</param>
    private static DynamicParameters WithReader(ClaimsPrincipal? user, object parameters)
    {
        var all = new DynamicParameters(parameters);
        all.Add("all", user is null || Identity.MayModerate(user) ? 1 : 0);
        all.Add("me", Ids.Bytes(user is null ? Guid.Empty : Identity.AccountOf(user) ?? Guid.Empty));
        return all;
    }

    private List<PostView> Query(
        DbConnection connection,
        string hint,
        string where,
        bool backwards,
        int limit,
        object parameters,
        ClaimsPrincipal? user
    )
    {
        var conditions = string.Concat(parts.Select((part, i) => $"({part.Condition ?? "TRUE"}) AS part{i}, "));
        var rows = connection
            .Query(
                $"SELECT {conditions}{Columns} FROM post p {hint} {Joins} WHERE {where} AND {IsValid} AND {IsVisible} "
                    + $"ORDER BY p.id {(backwards ? "DESC" : "ASC")} LIMIT {limit}",
                WithReader(user, parameters)
            )
            .ToList();
        if (rows.Count == 0)
            return [];
        var found = rows.ConvertAll(r => Ids.Of((byte[])r.id));
        var states = PostRevisions.Of(connection, found);
        var details = parts
            .SelectMany((part, i) => PostsWith($"part{i}") is [_, ..] some ? part.Read(connection, some) : [])
            .ToLookup(d => d.Post, d => d.Detail);
        var people = Mentions.Of(connection, [.. rows.Select(r => (Guid?)MentioningText(r, states)).OfType<Guid>()]);
        var posts = rows.Select(r => (PostView)View(r, states, details, people)).ToList();
        if (backwards)
            posts.Reverse();
        // New ids must be higher than all ids that this node has read. Otherwise an older change would win.
        ids.Observe(posts.Max(p => new[] { p.Id, p.Version, p.Approval?.Id ?? Guid.Empty }.Max()));
        return posts;

        List<Guid> PostsWith(string condition) =>
            [.. found.Where((_, i) => ((IDictionary<string, object?>)rows[i])[condition] is 1 or 1L or true)];
    }

    /// <summary>
    /// The id of the displayed text (the post or its latest edit) if it can contain mentions. This saves a query for most texts.
    /// </summary>
    private static Guid? MentioningText(dynamic row, IReadOnlyDictionary<Guid, PostState> states)
    {
        var id = Ids.Of((byte[])row.id);
        var state = states.GetValueOrDefault(id, PostState.AsWritten);
        return state.Deleted is null && Mentions.MayBeIn(state.Edit?.Body ?? (string)row.body) ? state.Edit?.Id ?? id : null;
    }

    private PostView View(
        dynamic row,
        IReadOnlyDictionary<Guid, PostState> states,
        ILookup<Guid, object> details,
        IReadOnlyDictionary<Guid, IReadOnlyDictionary<string, Guid>> people
    )
    {
        var id = Ids.Of((byte[])row.id);
        var state = states.GetValueOrDefault(id, PostState.AsWritten);
        var body = state.Deleted is null ? state.Edit?.Body ?? (string)row.body : "";
        var text = state.Edit?.Id ?? id;
        if (state.Erasure is not null)
            Array.ForEach([id, text], markdown.Forget);
        var author = (byte[])row.author_id;
        var reply = row.in_reply_to is byte[] bytes ? Ids.Of(bytes) : (Guid?)null;
        Approval? approval = ApprovalOf(row);
        var mentioned = people.GetValueOrDefault(text);
        var topic = Ids.Of((byte[])row.topic_id);
        var remaining = Remaining(author);
        return new(
            id,
            topic,
            remaining?.Id ?? Ids.Of(author),
            remaining?.Name ?? Name((string?)row.author, author),
            body,
            Render,
            (long)row.node,
            reply is { } r ? (r, row.replied_id is byte[] who ? Remaining(who)?.Name ?? Name((string?)row.replied, who) : "…") : null,
            state,
            [.. details[id]],
            approval
        )
        {
            StoredAuthor = Ids.Of(author),
            StaffRole = remaining is null ? (string?)row.staff_role : remaining.StaffRole,
            MentionsHash = MarkdownText.HashOf(mentioned),
        };

        RemainingAccount? Remaining(byte[] account) =>
            merged.Into(Ids.Of(account), isPrivate: directory.Known.ChannelOf(topic) == Conversations.Channel);

        string Render()
        {
            if (state.Deleted is not null)
                return "";
            // Mentions are saved only when the post is approved, so do not cache it before.
            return approval is { IsHeld: true } ? MarkdownText.ToHtml(body, mentioned) : markdown.ToHtml(text, body, mentioned);
        }
    }

    /// <summary>The status of the post, or of its topic if only that is held.</summary>
    private static Approval? ApprovalOf(dynamic row)
    {
        if (row.removal_id is byte[] removal)
            return new(Ids.Of(removal), Approval.Removed, (string)row.removal_reason);
        Approval? own = row.own_id is byte[] id ? new(Ids.Of(id), (string)row.own, (string)row.own_reason) : null;
        Approval? topics = row.topics_id is byte[] its ? new(Ids.Of(its), (string)row.topics, (string)row.topics_reason) : null;
        return own is { IsHeld: true } ? own
            : topics is { IsHeld: true } ? topics
            : own ?? topics;
    }

    private static string Name(string? name, byte[] id) => AccountName.DisplayName(name, Ids.Of(id));
}
