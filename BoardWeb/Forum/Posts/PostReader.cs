using System.Data.Common;
using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>A new or changed post that arrived on this node.</summary>
/// <param name="Origin">The server id of the node that wrote the change.</param>
/// <param name="Id">The id of the row that arrived.</param>
/// <param name="Post">The post in its current state.</param>
public sealed record ArrivedPost(long Origin, Guid Id, PostView Post);

/// <summary>A page of posts, and whether there are posts before and after it.</summary>
/// <param name="DependsOnReader">A post on the page or next to it is not public, so some readers get another page.</param>
public sealed record PostPage(IReadOnlyList<PostView> Posts, bool HasEarlier, bool HasLater, bool DependsOnReader = false)
{
    /// <summary>False if it was read for one request (<see cref="TopicDemand"/>). Then no cache should keep what is made of it.</summary>
    public bool IsKept { get; init; } = true;
}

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
/// Reads posts by key, never by offset, and returns what <see cref="AccessRule"/> gives the reader. If two posts have the same request key,
/// only the earlier one is valid.
/// </summary>
public sealed class PostReader(
    BoardDatabase database,
    MarkdownText markdown,
    Uuid7 ids,
    RowDates dates,
    ReadAccess access,
    ChangeFeed feed,
    TopicDirectory directory,
    MergedAccounts merged,
    Authors authors,
    TopicRenewal renewal,
    PostsWithParts attached,
    BoardSettingsReader board
)
{
    public const int PageSize = 50;

    /// <summary>The maximum length of all texts on a page, in characters: six of the longest posts.</summary>
    public const int MaxPageText = 6 * PostRules.MaxBodyBytes;

    /// <summary>The maximum number of missed posts that are sent after a reconnect. If there are more, the page must be reloaded.</summary>
    public const int MaxMissed = 200;

    /// <summary>The maximum number of revisions in the history of a post.</summary>
    public const int MaxHistory = 100;

    /// <summary>A longer text can be slow to parse, so its HTML is kept also if its page is not. Characters.</summary>
    private const int MaxCheapText = 4000;

    /// <summary>Without this hint, MariaDB can read a long topic from one end up to the wanted posts.</summary>
    private const string ByTopic = "FORCE INDEX (by_topic)";

    /// <summary>The post and its state, whoever reads it.</summary>
    private static readonly PostSql Stored = new(Viewer.Staff, PostFacts.Absence);

    /// <summary>The post that it replies to. Readers share pages, so it must be public.</summary>
    private static readonly PostSql Replied = new(Viewer.Guest, PostFacts.Review | PostFacts.Removal, "q");

    private static readonly Statement WithRemovals = StatementOf(Stored, Replied, Decision(Stored.Removal, "removal"));

    /// <summary>Planning the removals takes long, and few authors ever had one. This statement only finds out if they matter.</summary>
    private static readonly Statement Usual = StatementOf(
        Stored.Without(PostFacts.Removal),
        Replied.Without(PostFacts.Removal),
        $"NULL AS removal_id, ({Removal.MayCover("p")} OR {Removal.MayCover("q")}) AS has_removal"
    );

    /// <summary>The post has a place in its topic. Removed posts have one only in removed topics, so all readers of other topics share
    /// their pages.</summary>
    private static readonly string HasPlace =
        $"({Stored.Removal}.id IS NULL OR (SELECT {Removal.Spares("t")} FROM topic t WHERE t.id = @topic) = 0)";

    private readonly IPostPart[] _parts = attached.Parts;

    private PlainPosts Plain => field ??= new(authors, renewal, attached);

    /// <summary>The same reader without the numbers of votes, reactions and answers, which cost a row for each of them. Use it wherever
    /// these numbers are not shown.</summary>
    public PostReader Uncounted =>
        field ??= new(database, markdown, ids, dates, access, feed, directory, merged, authors, renewal, attached, board)
        {
            Counts = false,
        };

    private bool Counts { get; init; } = true;

    /// <summary>Reads one page of a topic.</summary>
    public async Task<PostPage> PageAsync(Guid topic, PageFrom from, Guid? id, Viewer viewer, CancellationToken cancel) =>
        await CheckedAsync(await database.ReadAsync(c => Page(c, topic, from, id ?? Guid.Empty, new(viewer)), cancel), viewer, cancel);

    /// <summary>The page if its topic is shown to the reader, else an empty one.</summary>
    internal async Task<PostPage> CheckedAsync(PostPage page, Viewer viewer, CancellationToken cancel) =>
        (await access.InShownTopicsAsync(page.Posts, viewer, cancel)).Count == page.Posts.Count ? page : new([], false, false);

    /// <summary>The number of posts at the start of a list that fit on one page; at least one, unless the list is empty.</summary>
    public static int CountFitting(IEnumerable<PostView> posts, int limit)
    {
        var length = 0;
        return posts.Take(limit).TakeWhile((post, index) => (length += post.Body.Length) <= MaxPageText || index == 0).Count();
    }

    /// <summary>As <see cref="PageAsync"/>, but the caller must have waited for the feed, and must pass it to <see
    /// cref="CheckedAsync"/>.</summary>
    /// <param name="viewer">Anybody but <see cref="Viewer.Staff"/> only if that page <see cref="PostPage.DependsOnReader"/>.</param>
    internal Task<PostPage> UncheckedPageAsync(Guid topic, PageFrom from, Guid? id, Viewer viewer, bool isKept, CancellationToken cancel) =>
        database.ReadAsync(
            c => Page(c, topic, from, id ?? Guid.Empty, new(viewer, TriesPlain: viewer == Viewer.Staff, isKept)) with { IsKept = isKept },
            cancel
        );

    /// <summary>True if a topic has fewer rows from this id on than fit on a page. Only the index is read.</summary>
    internal async Task<bool> EndsSoonAsync(Guid topic, Guid id, CancellationToken cancel)
    {
        var sql = $"SELECT COUNT(*) FROM (SELECT 1 FROM post {ByTopic} WHERE topic_id = @topic AND id >= @id LIMIT {PageSize}) p";
        var range = new { topic = Ids.Bytes(topic), id = Ids.Bytes(id) };
        return await database.ReadAsync(c => c.ExecuteScalar<long>(sql, range), cancel) < PageSize;
    }

    private PostPage Page(DbConnection connection, Guid topic, PageFrom from, Guid id, Request request)
    {
        var viewer = request.Viewer;
        var backwards = from is PageFrom.Before or PageFrom.End;
        var ahead = PostsAhead.Of(connection, dates, topic);
        if (from == PageFrom.At)
            id = Beside(id, isLater: false)?.Id ?? id;
        var bound = from switch
        {
            PageFrom.At or PageFrom.After => "AND p.id >= @id",
            PageFrom.Before => "AND p.id <= @id",
            _ => "",
        };
        var parameters = new { topic = Ids.Bytes(topic), id = Ids.Bytes(id) };
        var plain = request.TriesPlain && ahead is null ? Plain.OfPage(connection, topic, bound, id, backwards) : null;
        var read = ahead is not null
            ? ByDate(bound.Length == 0 ? null : id, withIt: true, backwards, PageSize + 1)
            : Query(connection, isTopic: true, $"p.topic_id = @topic {bound}", backwards, PageSize + 1, parameters, request, plain);
        var count = CountFitting(backwards ? Enumerable.Reverse(read) : read, PageSize);
        var (posts, more) = (backwards ? read[^count..] : read[..count], count < read.Count);
        // Fewer posts than a page: show the full first or last page instead.
        if (bound.Length > 0 && (count == 0 || (!more && count < PageSize && from != PageFrom.After)))
            return Page(connection, topic, backwards ? PageFrom.Start : PageFrom.End, Guid.Empty, request);
        var edge = backwards ? ^1 : 0;
        var neighbour = bound.Length == 0 ? null : Beside(posts[edge].Id, isLater: backwards);
        var dependsOnReader = neighbour?.IsHeld == true || read.Exists(p => p.IsHeld);
        return backwards
            ? new(posts, more, neighbour is not null, dependsOnReader)
            : new(posts, neighbour is not null, more, dependsOnReader);

        List<PostView> ByDate(Guid? start, bool withIt, bool back, int limit) =>
            ahead.Read(start, withIt, back, limit, QueryOf(connection, topic, back, limit, request));

        (Guid Id, bool IsHeld)? Beside(Guid post, bool isLater)
        {
            if (ahead is null)
                return Neighbour(connection, topic, post, isLater, viewer);
            return ByDate(post, withIt: false, !isLater, 1) is [var next] ? (next.Id, next.IsHeld) : null;
        }
    }

    private PostsAhead.Query QueryOf(DbConnection connection, Guid topic, bool backwards, int limit, Request request) =>
        (which, values) =>
        {
            var parameters = new DynamicParameters(values);
            parameters.Add("topic", Ids.Bytes(topic));
            return Query(connection, isTopic: true, $"p.topic_id = @topic AND {which}", backwards, limit, parameters, request);
        };

    /// <summary>Reads up to <paramref name="limit"/> posts after a cursor, oldest first.</summary>
    public async Task<List<PostView>> AfterAsync(Guid topic, Guid? after, int limit, Viewer viewer, CancellationToken cancel)
    {
        var found = await database.ReadAsync(
            c =>
                PostsAhead.Of(c, dates, topic)?.Read(after, withIt: false, false, limit, QueryOf(c, topic, false, limit, new(viewer)))
                ?? Query(
                    c,
                    isTopic: true,
                    $"p.topic_id = @topic {(after is null ? "" : "AND p.id > @after")}",
                    false,
                    limit,
                    new { topic = Ids.Bytes(topic), after = Ids.Bytes(after ?? Guid.Empty) },
                    new(viewer)
                ),
            cancel
        );
        return [.. await access.InShownTopicsAsync(found, viewer, cancel)];
    }

    /// <summary>What arrived in a topic after these watermarks, by origin and id; at most <see cref="MaxMissed"/> and one.</summary>
    public async Task<List<ArrivedPost>> BeyondAsync(Guid topic, Watermarks marks, Viewer viewer, CancellationToken cancel)
    {
        var missed = new MissedRows(feed.FollowedHere, topic, marks, viewer) { Last = dates.Horizon };
        return await ArrivedAsync(await database.ReadAsync(c => missed.Read(c, MaxMissed + 1), cancel), viewer, cancel);
    }

    /// <summary>Those of these rows whose posts the user can see.</summary>
    public async Task<List<ArrivedPost>> ArrivedAsync(List<(long Origin, Guid Id, Guid Post)> rows, Viewer viewer, CancellationToken cancel)
    {
        var posts = await FindAsync([.. rows.Select(r => r.Post).Distinct()], viewer, cancel);
        return [.. rows.Join(posts.Values, r => r.Post, p => p.Id, (r, post) => new ArrivedPost(r.Origin, r.Id, post))];
    }

    /// <summary>The id that a reply must follow if a wrong clock made its topic or the post that it answers; else the empty id, without a
    /// query. Other posts from a wrong clock are left behind, so that the topic gets right times again.</summary>
    public async Task<Guid> FloorOfReplyAsync(Guid topic, Guid? inReplyTo, CancellationToken cancel)
    {
        var now = ids.Next();
        if (topic < now && !(inReplyTo > now))
            return Guid.Empty;
        var sql = $"SELECT {RowOrder.Latest("id")} FROM post WHERE topic_id = @topic AND id < @last";
        var range = new { topic = Ids.Bytes(topic), last = Ids.Bytes(ValidId.Last) };
        var highest = Ids.OrNull(await database.ReadAsync(c => c.ExecuteScalar<byte[]?>(sql, range), cancel));
        return highest > topic ? highest.Value : topic;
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
    public async Task<PostView?> FindAsync(Guid id, Viewer viewer, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return await FindOriginalAsync(id, viewer, cancel);
    }

    /// <summary>As <see cref="FindAsync(Guid, Viewer, CancellationToken)"/>, for a check before something is written. Decisions of other
    /// nodes on its topic count after about a second, at most three. The post is <see cref="Uncounted"/>.</summary>
    public Task<PostView?> FindToWriteAsync(Guid id, Viewer viewer, CancellationToken cancel) =>
        Uncounted.FindOriginalAsync(id, viewer, cancel);

    private async Task<PostView?> FindOriginalAsync(Guid id, Viewer viewer, CancellationToken cancel)
    {
        if ((await FindAsync([id], viewer, cancel)).GetValueOrDefault(id) is { } post)
            return post;
        return await database.ReadAsync(c => OriginalPost.Of(c, id), cancel) is { } original
            ? (await FindAsync([original], viewer, cancel)).GetValueOrDefault(original)
            : null;
    }

    /// <summary>The posts with these ids that exist on this node and that the user can see.</summary>
    public async Task<Dictionary<Guid, PostView>> FindAsync(IReadOnlyCollection<Guid> wanted, Viewer viewer, CancellationToken cancel) =>
        (await access.InShownTopicsAsync(await ReadAsync(wanted, new(viewer), cancel), viewer, cancel)).ToDictionary(p => p.Id);

    /// <summary>The same after a step of the feed, which makes the statement much cheaper.</summary>
    public async Task<Dictionary<Guid, PostView>> FindCurrentAsync(List<Guid> wanted, Viewer viewer, CancellationToken cancel)
    {
        if (wanted.Count > 0)
            await feed.CurrentAsync(cancel);
        var found = await ReadAsync(wanted, new(viewer, TriesPlain: true), cancel);
        return (await access.InShownTopicsAsync(found, viewer, cancel)).ToDictionary(p => p.Id);
    }

    /// <summary>The posts with these ids, whoever can see them. The caller must check that.</summary>
    public async Task<Dictionary<Guid, PostView>> UncheckedAsync(IReadOnlyCollection<Guid> wanted, CancellationToken cancel) =>
        (await ReadAsync(wanted, new(Viewer.Staff), cancel)).ToDictionary(p => p.Id);

    private async Task<List<PostView>> ReadAsync(IReadOnlyCollection<Guid> wanted, Request request, CancellationToken cancel)
    {
        return wanted.Count == 0 ? [] : await database.ReadAsync(Read, cancel);

        List<PostView> Read(DbConnection c)
        {
            var plain = request.TriesPlain ? Plain.Among(c, wanted) : null;
            return Query(c, isTopic: false, "p.id IN @ids", false, wanted.Count, new { ids = wanted.Select(Ids.Bytes) }, request, plain);
        }
    }

    /// <summary>The next later or earlier post that the reader gets; null if there is none.</summary>
    private static (Guid Id, bool IsHeld)? Neighbour(DbConnection connection, Guid topic, Guid id, bool isLater, Viewer viewer)
    {
        var (beside, order) = isLater ? (">", "ASC") : ("<", "DESC");
        var found = connection.QueryFirstOrDefault<(byte[]? Id, bool IsHeld)>(
            $"""
            SELECT p.id, COALESCE({Stored.Review}.value, '') <> '' FROM post p {ByTopic} {Stored.Joins}
            WHERE p.topic_id = @topic AND {HasPlace} AND p.id {beside} @id AND {IsPresentFor(Stored, viewer)} ORDER BY p.id {order} LIMIT 1
            """,
            WithReader(viewer, new { topic = Ids.Bytes(topic), id = Ids.Bytes(id) })
        );
        return found.Id is null ? null : (Ids.Of(found.Id), found.IsHeld);
    }

    private static string IsPresentFor(PostSql posts, Viewer viewer) => (posts with { Viewer = viewer }).Condition;

    /// <remarks>Without the index hints, MySQL joins a few accounts by hash, and then sorts all posts of the topic.</remarks>
    private static Statement StatementOf(PostSql posts, PostSql replied, string removal) =>
        new(
            posts,
            $"""
            p.id, p.node, p.topic_id, p.author_id, p.in_reply_to, LEFT(p.body, {PostRules.MaxBodyBytes}) AS body,
              {NameQueries.Usual("a")} AS author, {NameQueries.StaffRole("p.author_id")} AS staff_role,
              IF({replied.Condition}, q.author_id, NULL) AS replied_id, {NameQueries.Usual("b")} AS replied,
              {Decision(posts.Review, "own")}, {Decision(posts.TopicReview, "topics")}, {removal},
              ({PostRevisions.Exist("p.id")}) AS is_changed
            """,
            $"""
            LEFT JOIN account a FORCE INDEX (PRIMARY) ON a.id = p.author_id {posts.Joins}
              LEFT JOIN post q FORCE INDEX (PRIMARY) ON q.id = p.in_reply_to AND q.topic_id = p.topic_id {replied.Joins}
              LEFT JOIN account b FORCE INDEX (PRIMARY) ON b.id = q.author_id
            """
        );

    /// <summary>A value of an unexpected type counts as true, so that it cannot hide a removal or an erasure.</summary>
    private static bool IsTrue(object row, string column) => ((IDictionary<string, object?>)row)[column] is not (null or 0 or 0L or false);

    private static DynamicParameters WithReader(Viewer viewer, object parameters)
    {
        var all = new DynamicParameters(parameters);
        all.Add("me", Ids.Bytes(viewer.Account ?? Guid.Empty));
        return all;
    }

    /// <param name="isTopic">The posts are a range of <c>@topic</c>.</param>
    /// <param name="plain">The same rows, if <see cref="PlainPosts"/> has them.</param>
    private List<PostView> Query(
        DbConnection connection,
        bool isTopic,
        string where,
        bool backwards,
        int limit,
        object parameters,
        Request request,
        List<PostRow>? plain = null
    )
    {
        var viewer = request.Viewer;
        var rows = plain ?? Rows();
        if (rows.Count == 0)
            return [];
        var states = PostRevisions.Of(connection, [.. rows.Where(r => r.IsChanged).Select(r => r.Id)], plain is null ? null : authors);
        if (rows.FindAll(IsWithheld) is [_, ..] without)
        {
            // Each repetition needs another name, also after Dapper has appended the numbers of the items.
            var (name, more) = ($"withheld{where.Length}x", new DynamicParameters(parameters));
            more.Add(name, without.ConvertAll(row => Ids.Bytes(row.Id)));
            return Query(connection, isTopic, $"{where} AND p.id NOT IN @{name}", backwards, limit, more, request);
        }
        var posts = Views(connection, rows, states, request.IsKept);
        if (backwards)
            posts.Reverse();
        return posts;

        // The query knows only the own review of a post, not a later one of its copies.
        bool IsWithheld(PostRow row) =>
            states.GetValueOrDefault(row.Id)?.ReviewInPlaceOf(row.Review?.Value) is { } review
            && AccessRule.OfPost(viewer, row.AuthorId, review.Value, isDeleted: false, directory.Known.ChannelOfHeld(row.Topic, row.Id))
                == Visibility.Absent;

        List<PostRow> Rows()
        {
            var read = Read(Usual, where);
            if (read.Exists(row => IsTrue(row, "has_removal")))
                read = Read(WithRemovals, isTopic ? $"{where} AND {HasPlace}" : where);
            return NameQueries.Complete(connection, read, ("author", "author_id"), ("replied", "replied_id")).ConvertAll(RowOf);
        }

        List<object> Read(Statement statement, string which) =>
            connection
                .Query<object>(
                    $"SELECT {_parts.Bits()} AS parts, {statement.Columns} FROM post p {(isTopic ? ByTopic : "")} {statement.Joins} "
                        + $"WHERE {which} AND {IsPresentFor(statement.Posts, viewer)} "
                        + $"ORDER BY p.id {(backwards ? "DESC" : "ASC")} LIMIT {limit}",
                    WithReader(viewer, parameters)
                )
                .AsList();
    }

    private static PostRow RowOf(IDictionary<string, object?> row)
    {
        var (replied, isChanged) = (Ids.OrNull((byte[]?)row["in_reply_to"]), IsTrue(row, "is_changed"));
        return new(Id("id"), Number("node"), Id("topic_id"), Id("author_id"), replied, Text("body")!, isChanged, Number("parts"))
        {
            Author = Text("author"),
            StaffRole = Text("staff_role"),
            Replied = row["replied_id"] is null ? null : (Id("replied_id"), Text("replied")),
            Review = row["own_id"] is null ? null : new(Id("own_id"), Text("own")!, Text("own_reason")!),
            TopicReview = row["topics_id"] is null ? null : new(Id("topics_id"), Text("topics")!, Text("topics_reason")!),
            Removal = row["removal_id"] is null ? null : new(Id("removal_id"), Approval.Removed, Text("removal_reason")!),
        };

        Guid Id(string column) => Ids.Of((byte[])row[column]!);

        string? Text(string column) => (string?)row[column];

        long Number(string column) => Convert.ToInt64(row[column], CultureInfo.InvariantCulture);
    }

    private List<PostView> Views(DbConnection connection, List<PostRow> rows, IReadOnlyDictionary<Guid, PostState> states, bool isKept)
    {
        var details = _parts
            .SelectMany((part, i) => PostsWith(i) is [_, ..] some ? part.Read(connection, some, Counts) : [])
            .ToLookup(d => d.Post, d => d.Detail);
        var texts = rows.ConvertAll(row => new StoredText(
            StateOf(row.Id).Edit?.Id ?? row.Id,
            row.Id,
            row.Topic,
            StateOf(row.Id).TextOf(row.Body),
            row.Replied?.Name
        ));
        var names = NamesInText.Of(connection, texts);
        var posts = ErasedReasons.Hide(
            connection,
            CoreTables.Decision,
            [.. rows.Select((row, i) => View(row, StateOf(row.Id), row.Parts == 0 ? [] : [.. details[row.Id]], names(texts[i]), isKept))],
            p => (p.Approval?.Id ?? Guid.Empty, p.Approval?.Reason ?? ""),
            p => p with { Approval = p.Approval! with { Reason = "" } }
        );
        // So that read marks and decisions follow the posts that they are about, if clocks differ a little.
        ids.Observe(posts.Max(p => Ids.Highest(p.Id, p.State.Latest, p.State.Newest, p.Approval?.Id ?? Guid.Empty)));
        return posts;

        List<Guid> PostsWith(int part) => rows.FindAll(row => ((row.Parts >> part) & 1) != 0).ConvertAll(row => row.Id);

        PostState StateOf(Guid post) => states.GetValueOrDefault(post, PostState.AsWritten);
    }

    private PostView View(PostRow row, PostState state, object[] details, NamesInText names, bool isKept)
    {
        var (body, text) = (state.TextOf(row.Body), state.Edit?.Id ?? row.Id);
        if (state.Erasure is not null)
            Array.ForEach([row.Id, text], markdown.Forget);
        var approval = ApprovalOf(row, state);
        var channel = directory.Known.ChannelOf(row.Topic);
        var remaining = Remaining(row.AuthorId);
        var html = state.Deleted is null ? null : "";
        var settings = board.Current;
        return new(
            row.Id,
            row.Topic,
            remaining?.Id ?? row.AuthorId,
            remaining?.Name ?? AccountName.DisplayName(row.Author, row.AuthorId),
            body,
            Render,
            row.Origin,
            row.Replied is var (who, name) ? (row.InReplyTo!.Value, Remaining(who)?.Name ?? AccountName.DisplayName(name, who)) : null,
            state,
            details,
            approval
        )
        {
            CreatedAt = Uuid7.TimeOf(dates.Of(row.Id)),
            Place = dates.PlaceOf(row.Id, row.Topic),
            StoredAuthor = row.AuthorId,
            Channel = approval is { IsHeld: true } ? directory.Known.ChannelOfHeld(row.Topic, row.Id) : channel,
            StaffRole = remaining is null ? row.StaffRole : remaining.StaffRole,
            Names = names,
            ShowsFormulas = settings.HasFormulas,
            Repository = settings.Repository,
        };

        RemainingAccount? Remaining(Guid account) => merged.Into(account, isPrivate: channel == Conversations.Channel);

        string Render()
        {
            if (html is not null)
                return html;
            var (shown, mentioned) = names.ApplyTo(body);
            // Mentions are saved only when the post is approved, so do not cache it before.
            if ((isKept || body.Length > MaxCheapText) && approval is not { IsHeld: true })
                return markdown.ToHtml(text, shown, mentioned, settings.HasFormulas, settings.Repository);
            return html = MarkdownText.Render(text, shown, mentioned, settings.HasFormulas, settings.Repository);
        }
    }

    /// <summary>The status of the post, or of its topic if only that is held.</summary>
    private static Approval? ApprovalOf(PostRow row, PostState state)
    {
        if (row.Removal is { } removal)
            return removal;
        var own = state.ReviewInPlaceOf(row.Review?.Value) is { } ofCopy ? new(ofCopy.Id, ofCopy.Value, ofCopy.Reason) : row.Review;
        var topics = row.TopicReview;
        return own is { IsHeld: true } ? own
            : topics is { IsHeld: true } ? topics
            : own ?? topics;
    }

    private static string Decision(string alias, string name) =>
        $"{alias}.id AS {name}_id, {alias}.value AS {name}, {alias}.reason AS {name}_reason";

    /// <param name="TriesPlain">The caller has waited for the feed, as <see cref="PlainPosts"/> needs.</param>
    /// <param name="IsKept">As <see cref="PostPage.IsKept"/>.</param>
    private sealed record Request(Viewer Viewer, bool TriesPlain = false, bool IsKept = true);

    private sealed record Statement(PostSql Posts, string Columns, string Joins);
}
