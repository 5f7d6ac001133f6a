using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Somebody who posted in a topic.</summary>
/// <param name="Name">The displayed name.</param>
public sealed record RecentAuthor(Guid Id, string Name);

/// <summary>As <see cref="TopicActivity.Recent"/>.</summary>
/// <param name="Since">The time of the versions before they were read.</param>
public sealed record RecentPosts(List<(Guid Id, Guid Author)> Posts, long Since);

/// <summary>What happened in a topic, for lists.</summary>
/// <param name="Posts">The number of posts, without replies that are held for review, deleted or removed. At most about
/// <see cref="MaxCounted"/>.</param>
/// <param name="Participants">Who wrote the latest posts, latest first; at most <see cref="TopicActivityReader.MaxParticipants"/>.</param>
/// <param name="First">The beginning of the first post.</param>
/// <param name="Latest">The beginning of the latest post.</param>
/// <param name="Recent">The latest posts and their authors, latest first; at most <see cref="MaxRecent"/>.</param>
public sealed record TopicActivity(
    int Posts,
    IReadOnlyList<RecentAuthor> Participants,
    Excerpt First,
    Excerpt Latest,
    IReadOnlyList<(Guid Id, Guid Author)> Recent
)
{
    /// <summary>The number of latest posts among which participants and unread posts are found.</summary>
    public const int MaxRecent = 24;

    /// <summary>The maximum number of counted posts. Counting all posts of a very long topic would take too long.</summary>
    public const int MaxCounted = 1000;

    public static readonly TopicActivity None = new(0, [], Excerpt.Empty, Excerpt.Empty, []);

    /// <summary>The number of public posts up to the latest of <see cref="Recent"/>, and the earliest one.</summary>
    internal (int Posts, Guid First) Counted { get; init; }

    /// <summary>The <see cref="RecentPosts.Since"/> of <see cref="Recent"/>.</summary>
    internal long Since { get; init; }

    public int Replies => Math.Max(0, Posts - 1);

    /// <summary>The number of replies for people: "999+" if there may be more.</summary>
    public string RepliesText => Posts < MaxCounted ? $"{Replies}" : $"{Replies}+";
}

/// <summary>
/// Reads the activity of topics. The results are cached until a post of the topic arrives or changes, so most lists need no query. New
/// posts are added to the earlier result, so a busy topic is not counted again.
/// </summary>
public sealed class TopicActivityReader(
    BoardDatabase database,
    TopicDirectory directory,
    MergedAccounts merged,
    Authors people,
    Versions versions,
    BoardSettingsReader board
)
{
    /// <summary>The maximum number of listed participants of a topic.</summary>
    public const int MaxParticipants = 4;

    /// <summary>The maximum number of cached topics, about 2 KB each.</summary>
    private const int MaxKnown = 10_000;

    /// <summary>The rows of a topic that are read first to find its latest posts. A few of them can be deleted or held.</summary>
    private const int FirstRows = TopicActivity.MaxRecent + 6;

    private readonly Cache<Guid, TopicActivity> _known = new(MaxKnown, versions, (topic, _) => directory.VersionOf(topic))
    {
        ChecksOnce = true,
    };
    private readonly Cache<Guid, RecentPosts> _recent = new(MaxKnown, versions, (topic, _) => directory.VersionOf(topic))
    {
        ChecksOnce = true,
    };

    /// <summary>Only <see cref="TopicActivity.Recent"/> of each topic, as of the feed's last step. A new post causes no query.</summary>
    public Task<Dictionary<Guid, RecentPosts>> RecentAsync(IEnumerable<Guid> topics, CancellationToken cancel) =>
        _recent.GetAllAsync(topics, ReadRecentAsync, cancel);

    /// <summary>The activity of these topics, as current as the list that they come from. Topics without public posts are left
    /// out.</summary>
    public async Task<IReadOnlyDictionary<Guid, TopicActivity>> OfAsync(IReadOnlyCollection<Guid> topics, CancellationToken cancel) =>
        await _known.GetAllAsync(topics, ReadAsync, cancel);

    private async Task<Dictionary<Guid, RecentPosts>> ReadRecentAsync(List<Guid> topics)
    {
        var (since, found) = (versions.Now, new Dictionary<Guid, RecentPosts>());
        foreach (var topic in topics)
            if (_recent.Last(topic) is { } earlier && directory.AddedSince(topic, earlier.Since) is { } added)
            {
                var all = earlier.Posts.Union(added.Select(p => (p.Id, p.Author)));
                found[topic] = new([.. all.OrderDescending().Take(TopicActivity.MaxRecent)], since);
            }
        if (topics.FindAll(t => !found.ContainsKey(t)) is [_, ..] missing)
            foreach (var (topic, posts) in await database.ReadAsync(c => Latest(c, missing)))
                found[topic] = new(posts, since);
        return found;
    }

    private async Task<Dictionary<Guid, TopicActivity>> ReadAsync(List<Guid> topics)
    {
        var recent = await RecentAsync(topics, CancellationToken.None);
        var found = new Dictionary<Guid, TopicActivity>();
        var latest = new Dictionary<Guid, List<(Guid Id, Guid Author)>>();
        var counts = new Dictionary<Guid, (int Posts, Guid First)>();
        foreach (var (topic, (posts, _)) in recent.Where(t => t.Value.Posts.Count > 0))
        {
            var earlier = _known.Last(topic);
            var added = earlier is null ? null : NumberAfter(earlier, topic, posts);
            if (added == 0)
            {
                found[topic] = earlier!;
                continue;
            }
            latest[topic] = posts;
            if (posts.Count < TopicActivity.MaxRecent)
                counts[topic] = (posts.Count, posts[^1].Id);
            else if (added is { } more)
                counts[topic] = (Math.Min(earlier!.Counted.Posts + more, TopicActivity.MaxCounted), earlier.Counted.First);
        }
        if (latest.Count > 0)
            foreach (var (topic, activity) in await database.ReadAsync(c => Read(c, latest, counts)))
                found[topic] = WithMerges(topic, activity() with { Since = recent[topic].Since });
        return found;
    }

    /// <summary>How many of these latest posts follow those of an earlier result. Null if anything else can have changed.</summary>
    private int? NumberAfter(TopicActivity earlier, Guid topic, List<(Guid Id, Guid Author)> posts)
    {
        var last = earlier.Recent[0].Id;
        var added = directory.AddedSince(topic, earlier.Since);
        if (added is null || added.Exists(p => p.Id < last && !earlier.Recent.Contains((p.Id, p.Author))))
            return null;
        return posts.FindIndex(p => p.Id == last) is >= 0 and var number ? number : null;
    }

    private TopicActivity WithMerges(Guid topic, TopicActivity activity)
    {
        var isPrivate = directory.Known.ChannelOf(topic) == Conversations.Channel;
        var shown = activity.Participants.Select(p => merged.Into(p.Id, isPrivate) is { } into ? new(into.Id, into.Name) : p);
        return activity with { Participants = [.. shown.Distinct()] };
    }

    /// <summary>The results parse Markdown when they are called, so that no thread of the database does it.</summary>
    /// <param name="known">The counts that need no query.</param>
    private Dictionary<Guid, Func<TopicActivity>> Read(
        DbConnection connection,
        Dictionary<Guid, List<(Guid Id, Guid Author)>> latest,
        Dictionary<Guid, (int Posts, Guid First)> known
    )
    {
        var counts = known.ToDictionary();
        foreach (var (topic, count) in Counts(connection, [.. latest.ExceptBy(known.Keys, t => t.Key).Select(t => (t.Key, t.Value[0].Id))]))
            counts[topic] = count;
        var texts = Beginnings(connection, [.. counts.Values.Select(c => c.First)], [.. latest.Values.Select(p => p[0].Id)]);
        var authors = latest.ToDictionary(t => t.Key, t => t.Value.Select(p => p.Author).Distinct().Take(MaxParticipants).ToList());
        var names = people.Of(connection, authors.Values.SelectMany(a => a));
        return counts.ToDictionary(
            c => c.Key,
            Func<TopicActivity> (c) =>
                () =>
                    new(
                        c.Value.Posts + (IsReply(c.Value.First) ? 1 : 0),
                        authors[c.Key].ConvertAll(Named),
                        IsReply(c.Value.First) ? Excerpt.Empty : ExcerptOf(c.Value.First),
                        ExcerptOf(latest[c.Key][0].Id),
                        latest[c.Key]
                    )
                    {
                        Counted = c.Value,
                    }
        );

        RecentAuthor Named(Guid author) => new(author, names.GetValueOrDefault(author)?.Name ?? AccountName.DisplayName(null, author));

        Excerpt ExcerptOf(Guid post) =>
            texts.TryGetValue(post, out var text)
                ? Excerpt.Of(text.Names.ApplyTo(text.Body).Text, board.Current.HasFormulas) with
                {
                    Editor = text.Editor,
                }
                : Excerpt.Empty;

        bool IsReply(Guid earliest) => texts.GetValueOrDefault(earliest).IsReply;
    }

    private static Dictionary<Guid, (int Posts, Guid First)> Counts(DbConnection connection, List<(Guid Id, Guid Last)> topics)
    {
        if (topics.Count == 0)
            return [];
        var parameters = new Dictionary<string, object?>();
        var each = topics.Select(
            (topic, i) =>
            {
                parameters.Add($"t{i}", Ids.Bytes(topic.Id));
                return $"(SELECT c.topic_id, COUNT(*), MIN(c.id) FROM (SELECT p.topic_id, p.id FROM {PostSql.Public.From} "
                    + $"WHERE p.topic_id = @t{i} AND COALESCE(p.id) <= 0x{topic.Last:N} AND {PostSql.Public.Condition} "
                    + $"ORDER BY p.id LIMIT {TopicActivity.MaxCounted}) c GROUP BY c.topic_id)";
            }
        );
        return connection
            .QueryOnce<(byte[] Topic, long Posts, byte[] First)>(string.Join(" UNION ALL ", each), parameters)
            .ToDictionary(r => Ids.Of(r.Topic), r => ((int)r.Posts, Ids.Of(r.First)));
    }

    /// <summary>The latest posts of each topic, latest first. The condition for public posts is slow to plan, so it stands once in the
    /// statement, and is applied to the newest rows. Where too few of them are public, more rows are read.</summary>
    private static Dictionary<Guid, List<(Guid Id, Guid Author)>> Latest(DbConnection connection, List<Guid> topics, long rows = FirstRows)
    {
        var parameters = new Dictionary<string, object?>();
        var each = topics.Select(
            (topic, i) =>
            {
                parameters.Add($"t{i}", Ids.Bytes(topic));
                return $"(SELECT id FROM post FORCE INDEX (by_topic) WHERE topic_id = @t{i} ORDER BY id DESC LIMIT {rows})";
            }
        );
        var posts = connection
            .QueryOnce<(byte[] Topic, byte[] Id, byte[] Author, bool IsPublic)>(
                $"""
                SELECT DISTINCT p.topic_id, p.id, p.author_id, IF({PostSql.Public.Condition}, 1, 0)
                FROM ({string.Join(" UNION ALL ", each)}) newest STRAIGHT_JOIN {PostSql.Public.From} WHERE p.id = newest.id
                """,
                parameters
            )
            .ToLookup(p => Ids.Of(p.Topic), p => (Id: Ids.Of(p.Id), Author: Ids.Of(p.Author), p.IsPublic));
        var latest = topics.ToDictionary(
            topic => topic,
            topic =>
                posts[topic].Where(p => p.IsPublic).Select(p => (p.Id, p.Author)).OrderDescending().Take(TopicActivity.MaxRecent).ToList()
        );
        if (topics.FindAll(t => latest[t].Count < TopicActivity.MaxRecent && posts[t].Count() >= rows) is [_, ..] longer)
            foreach (var (topic, found) in Latest(connection, longer, 8 * rows))
                latest[topic] = found;
        return latest;
    }

    /// <summary>The beginnings of these posts, and which of the earliest ones follow a first post that is gone.</summary>
    private Dictionary<Guid, (string Body, string? Editor, bool IsReply, NamesInText Names)> Beginnings(
        DbConnection connection,
        List<Guid> earliest,
        List<Guid> latest
    )
    {
        var posts = earliest.Union(latest).ToList();
        if (posts.Count == 0)
            return [];
        var changed = PostRevisions.Of(connection, posts, people);
        var texts = connection
            .QueryOnce<(byte[] Id, byte[] Topic, string Body, bool IsReply)>(
                $"""
                SELECT p.id, p.topic_id, LEFT(p.body, {Excerpt.SourceLength}),
                  IF(p.id IN @earliest, NOT {FirstPost.Is("p", PostFacts.Review | PostFacts.Removal)}, 0)
                FROM post p WHERE p.id IN @posts
                """,
                new { posts = posts.Select(Ids.Bytes), earliest = earliest.Select(Ids.Bytes) }
            )
            .Select(r =>
                (Id: Ids.Of(r.Id), r.Topic, r.Body, r.IsReply, State: changed.GetValueOrDefault(Ids.Of(r.Id), PostState.AsWritten))
            )
            .Where(p => p.State.IsShown)
            .Select(p =>
                (
                    Text: new StoredText(p.State.Edit?.Id ?? p.Id, p.Id, Ids.Of(p.Topic), p.State.TextOf(p.Body), null),
                    p.State.Editor?.By,
                    p.IsReply
                )
            )
            .ToList();
        var names = NamesInText.Of(connection, texts.ConvertAll(p => p.Text), showsQuotes: false);
        return texts.ToDictionary(p => p.Text.Post, p => (p.Text.Body, p.By, p.IsReply, names(p.Text)));
    }
}
