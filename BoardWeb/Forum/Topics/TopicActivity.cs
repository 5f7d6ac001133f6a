using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Somebody who posted in a topic.</summary>
/// <param name="Name">The displayed name.</param>
public sealed record RecentAuthor(Guid Id, string Name);

/// <summary>What happened in a topic, for lists.</summary>
/// <param name="Posts">The number of posts. Deleted posts count, because the topic still shows their place. Posts that are held for review
/// do not. At most <see cref="MaxCounted"/>.</param>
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

    public int Replies => Math.Max(0, Posts - 1);

    /// <summary>The number of replies for people: "999+" if there may be more.</summary>
    public string RepliesText => Posts < MaxCounted ? $"{Replies}" : $"{Replies}+";
}

/// <summary>
/// Reads the activity of topics. The results are cached until a post of the topic arrives or changes, so most lists need no query.
/// </summary>
public sealed class TopicActivityReader(BoardDatabase database, TopicDirectory directory, TimeProvider time)
{
    /// <summary>The maximum number of listed participants of a topic.</summary>
    public const int MaxParticipants = 4;

    /// <summary>How long a name is cached. It changes only if an earlier account with the same name arrives after a partition. One
    /// minute.</summary>
    private static readonly TimeSpan NameCacheDuration = TimeSpan.FromMinutes(1);

    /// <summary>How long it is remembered that an account has not arrived on this node yet. 2 s.</summary>
    private static readonly TimeSpan MissingCacheDuration = TimeSpan.FromSeconds(2);

    /// <summary>The maximum number of cached topics, about 2 KB each, and of cached names.</summary>
    private const int MaxKnown = 10_000;

    /// <summary>Without participants, because their names can change when the topic does not.</summary>
    private readonly BoundedCache<Guid, TopicActivity> _known = new(MaxKnown, time);

    /// <summary>The displayed names of authors; null if the account has not arrived yet.</summary>
    private readonly BoundedCache<Guid, string?> _names = new(MaxKnown, time);

    private readonly SharedWork<SequenceKey<(Guid Topic, long Version)>, Dictionary<Guid, TopicActivity>> _reading = new();

    /// <summary>The results of <see cref="RecentAsync"/>.</summary>
    private readonly BoundedCache<Guid, IReadOnlyList<(Guid Id, Guid Author)>> _recent = new(MaxKnown, time);

    private readonly SharedWork<SequenceKey<(Guid Topic, long Version)>, ILookup<Guid, (Guid Id, Guid Author)>> _readingRecent = new();

    /// <summary>Only <see cref="TopicActivity.Recent"/> of each topic. After a new post, this costs much less than <see cref="OfAsync"/>,
    /// which counts the posts.</summary>
    public async Task<IReadOnlyDictionary<Guid, IReadOnlyList<(Guid Id, Guid Author)>>> RecentAsync(
        IEnumerable<Guid> topics,
        CancellationToken cancel
    )
    {
        var table = await directory.CurrentAsync(cancel);
        var found = new Dictionary<Guid, IReadOnlyList<(Guid Id, Guid Author)>>();
        var missing = new List<(Guid Topic, long Version)>();
        foreach (var topic in topics)
        {
            var version = table.VersionOf(topic);
            if (_recent.Find(topic, version) is { } recent)
                found[topic] = recent.Value;
            else
                missing.Add((topic, version));
        }
        if (missing.Count == 0)
            return found;
        var read = await _readingRecent.RunAsync(
            new([.. missing]),
            () => database.ReadAsync(c => Latest(c, missing.ConvertAll(t => t.Topic))),
            cancel
        );
        foreach (var (topic, version) in missing)
            _recent.Put(topic, found[topic] = [.. read[topic]], version);
        return found;
    }

    /// <summary>The activity of these topics. Topics without public posts are left out.</summary>
    public async Task<IReadOnlyDictionary<Guid, TopicActivity>> OfAsync(IReadOnlyCollection<Guid> topics, CancellationToken cancel)
    {
        // The versions are read first. So a change during the query makes the result outdated, never the other way round.
        var table = await directory.CurrentAsync(cancel);
        var versions = topics.Distinct().ToDictionary(t => t, table.VersionOf);
        var found = new Dictionary<Guid, TopicActivity>();
        foreach (var (topic, version) in versions)
            if (_known.Find(topic, version) is { } known)
                found[topic] = known.Value;
        List<Guid> missing = [.. versions.Keys.Where(t => !found.ContainsKey(t))];
        if (missing.Count > 0)
            foreach (var (topic, activity) in await ReadAsync(missing, versions, cancel))
            {
                found[topic] = activity;
                _known.Put(topic, activity, versions[topic]);
            }
        return await WithParticipantsAsync(found, cancel);
    }

    private async Task<Dictionary<Guid, TopicActivity>> ReadAsync(
        List<Guid> topics,
        Dictionary<Guid, long> versions,
        CancellationToken cancel
    )
    {
        var latest = (await RecentAsync(topics, cancel)).Where(t => t.Value.Count > 0).ToDictionary();
        return await _reading.RunAsync(
            new([.. topics.Select(t => (t, versions[t]))]),
            async () => (await database.ReadAsync(c => Read(c, latest))).ToDictionary(t => t.Key, t => t.Value()),
            cancel
        );
    }

    private async Task<Dictionary<Guid, TopicActivity>> WithParticipantsAsync(
        Dictionary<Guid, TopicActivity> topics,
        CancellationToken cancel
    )
    {
        var authors = topics.ToDictionary(t => t.Key, t => t.Value.Recent.Select(p => p.Author).Distinct().Take(MaxParticipants).ToList());
        var names = await NamesAsync([.. authors.Values.SelectMany(a => a).Distinct()], cancel);
        return topics.ToDictionary(
            t => t.Key,
            t => t.Value with { Participants = [.. authors[t.Key].Select(a => new RecentAuthor(a, names[a]))] }
        );
    }

    private async Task<Dictionary<Guid, string>> NamesAsync(IReadOnlyCollection<Guid> accounts, CancellationToken cancel)
    {
        var version = database.Rows.Number;
        var names = new Dictionary<Guid, string?>();
        foreach (var account in accounts)
            if (_names.Find(account, version) is { } known && known.Age < (known.Value is null ? MissingCacheDuration : NameCacheDuration))
                names[account] = known.Value;
        List<Guid> missing = [.. accounts.Where(a => !names.ContainsKey(a))];
        if (missing.Count > 0)
        {
            var read = await database.ReadAsync(c => Names(c, missing), cancel);
            foreach (var account in missing)
            {
                names[account] = read.GetValueOrDefault(account);
                _names.Put(account, names[account], version);
            }
        }
        return names.ToDictionary(n => n.Key, n => n.Value ?? AccountName.DisplayName(null, n.Key, false));
    }

    /// <summary>The results parse Markdown when they are called, so that no thread of the database does it.</summary>
    private static Dictionary<Guid, Func<TopicActivity>> Read(
        DbConnection connection,
        Dictionary<Guid, IReadOnlyList<(Guid Id, Guid Author)>> latest
    )
    {
        var counts = latest
            .Where(t => t.Value.Count < TopicActivity.MaxRecent)
            .ToDictionary(t => t.Key, t => (Posts: t.Value.Count, First: t.Value[^1].Id));
        foreach (var (topic, count) in Counts(connection, [.. latest.Keys.Where(t => !counts.ContainsKey(t))]))
            counts[topic] = count;
        var texts = Beginnings(connection, [.. counts.Values.Select(c => c.First).Concat(latest.Values.Select(p => p[0].Id)).Distinct()]);
        return counts.ToDictionary(
            c => c.Key,
            Func<TopicActivity> (c) => () => new(c.Value.Posts, [], ExcerptOf(c.Value.First), ExcerptOf(latest[c.Key][0].Id), latest[c.Key])
        );

        Excerpt ExcerptOf(Guid post) => texts.TryGetValue(post, out var text) ? Excerpt.Of(text) : Excerpt.Empty;
    }

    private static Dictionary<Guid, (int Posts, Guid First)> Counts(DbConnection connection, List<Guid> topics)
    {
        if (topics.Count == 0)
            return [];
        var parameters = new DynamicParameters();
        var each = topics.Select(
            (topic, i) =>
            {
                parameters.Add($"t{i}", Ids.Bytes(topic));
                return $"(SELECT c.topic_id, COUNT(*), MIN(c.id) FROM (SELECT p.topic_id, p.id FROM {PostReader.Table} "
                    + $"WHERE p.topic_id = @t{i} AND {PostReader.IsPublic} ORDER BY p.id LIMIT {TopicActivity.MaxCounted}) c "
                    + "GROUP BY c.topic_id)";
            }
        );
        return connection
            .Query<(byte[] Topic, long Posts, byte[] First)>(string.Join(" UNION ALL ", each), parameters)
            .ToDictionary(r => Ids.Of(r.Topic), r => ((int)r.Posts, Ids.Of(r.First)));
    }

    /// <summary>The latest posts of each topic, latest first.</summary>
    private static ILookup<Guid, (Guid Id, Guid Author)> Latest(DbConnection connection, List<Guid> topics)
    {
        var parameters = new DynamicParameters();
        var each = topics.Select(
            (topic, i) =>
            {
                parameters.Add($"t{i}", Ids.Bytes(topic));
                return $"(SELECT p.topic_id, p.id, p.author_id FROM {PostReader.Table} WHERE p.topic_id = @t{i} AND {PostReader.IsPublic} "
                    + $"ORDER BY p.id DESC LIMIT {TopicActivity.MaxRecent})";
            }
        );
        return connection
            .Query<(byte[] Topic, byte[] Id, byte[] Author)>(string.Join(" UNION ALL ", each), parameters)
            .Select(p => (Topic: Ids.Of(p.Topic), Id: Ids.Of(p.Id), Author: Ids.Of(p.Author)))
            .OrderByDescending(p => p.Id)
            .ToLookup(p => p.Topic, p => (p.Id, p.Author));
    }

    /// <summary>The displayed names of the accounts that have arrived.</summary>
    private static Dictionary<Guid, string> Names(DbConnection connection, List<Guid> accounts) =>
        connection
            .Query<(byte[] Id, string Name, long Shared)>(
                $"SELECT a.id, a.name, {Folding.HasEarlier("account", "a", "name_key")} FROM account a WHERE a.id IN @accounts",
                new { accounts = accounts.Select(Ids.Bytes) }
            )
            .ToDictionary(r => Ids.Of(r.Id), r => AccountName.DisplayName(r.Name, Ids.Of(r.Id), r.Shared != 0));

    /// <summary>The beginnings of these posts. Deleted posts are left out.</summary>
    private static Dictionary<Guid, string> Beginnings(DbConnection connection, List<Guid> posts)
    {
        if (posts.Count == 0)
            return [];
        var changed = PostRevisions.Of(connection, posts);
        return connection
            .Query<(byte[] Id, string Body)>(
                $"SELECT id, LEFT(body, {Excerpt.SourceLength}) FROM post WHERE id IN @posts",
                new { posts = posts.Select(Ids.Bytes) }
            )
            .Select(r => (Id: Ids.Of(r.Id), r.Body, State: changed.GetValueOrDefault(Ids.Of(r.Id), PostState.AsWritten)))
            .Where(p => p.State.Deleted is null)
            .ToDictionary(p => p.Id, p => p.State.Edit?.Body ?? p.Body);
    }
}
