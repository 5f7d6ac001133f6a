using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Messages;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>The unread posts of a topic.</summary>
/// <param name="First">The id of the first one.</param>
/// <param name="Count">Their number, at most <see cref="Unread.MaxCounted"/>.</param>
public readonly record struct UnreadPosts(Guid First, int Count)
{
    /// <param name="missed">As <see cref="ReaderTopic.Missed"/>. They come before the others.</param>
    internal UnreadPosts With(IReadOnlyList<PostEntry>? missed) =>
        missed is [_, ..] ? new(missed.MinBy(post => post.Date)!.Id, Math.Min(Count + missed.Count, Unread.MaxCounted)) : this;
}

/// <summary>The unread posts among the latest posts that a reader can see.</summary>
/// <param name="Topics">The number of topics with unread posts.</param>
/// <param name="Channels">The number of unread posts by channel, with those of its subchannels. Channels without any are left
/// out.</param>
/// <param name="Conversations">The number of unread ones among the latest <see cref="Unread.MaxConversations"/> private
/// conversations.</param>
/// <param name="HasNext">There are unread posts, perhaps only older ones.</param>
public sealed record UnreadSummary(int Topics, IReadOnlyDictionary<Guid, int> Channels, int Conversations = 0, bool HasNext = false)
{
    public static readonly UnreadSummary Empty = new(0, new Dictionary<Guid, int>());
}

/// <summary>
/// Finds unread posts: those of other users that no read mark of the topic or of its channel covers, and that are later than the creation
/// of the account. So new users do not start with years of unread posts. Muted topics and posts of ignored people are never unread.
/// </summary>
public sealed class Unread(
    BoardDatabase database,
    TopicDirectory directory,
    ReaderTopics reader,
    TopicActivityReader activity,
    PostRanges ranges,
    IgnoredPeople ignoring,
    Inbox inbox,
    RowDates dates,
    Versions versions
)
{
    /// <summary>The number of latest posts that <see cref="SummaryAsync"/> counts.</summary>
    public const int MaxRecent = 500;

    /// <summary>The highest number of unread posts of a topic that is counted.</summary>
    public const int MaxCounted = 100;

    /// <summary>The number of latest private conversations that <see cref="SummaryAsync"/> counts.</summary>
    public const int MaxConversations = 20;

    /// <summary>The number of topics that are compared with the read marks in one query.</summary>
    private const int TopicsAtOnce = 500;

    /// <summary>The maximum number of topics that <see cref="TopicsAsync"/> compares, latest activity first.</summary>
    private const int MaxCompared = 20 * TopicsAtOnce;

    /// <summary>The maximum number of topics that <see cref="AnyAsync"/> compares, because every page asks it.</summary>
    private const int MaxOffered = 2 * TopicsAtOnce;

    /// <summary>The number of unread topics that <see cref="AnyAsync"/> looks for, because one of them may not count.</summary>
    private const int OfferedTopics = 2;

    /// <summary>The number of latest topics that are compared first for each wanted one.</summary>
    private const int LatestPerTopic = 10;

    /// <summary>8 MiB: the full lists of 1,500 readers, and the size of each of their topics.</summary>
    private const int MaxListedBytes = 8 << 20,
        ListedBytes = 110;

    /// <summary>Up to <see cref="OfferedTopics"/> unread topics of each reader.</summary>
    private readonly Cache<Viewer, List<(TopicPlace Topic, UnreadPosts Posts)>> _offered = ForReaders<List<(TopicPlace, UnreadPosts)>>(
        versions,
        directory,
        ignoring
    );

    private readonly Cache<Viewer, UnreadSummary> _summaries = ForReaders<UnreadSummary>(versions, directory, ignoring);

    /// <summary>The latest <see cref="MaxRecent"/> posts by topic, for up to 64 values of <see cref="TopicSight.Key"/>. After a new post,
    /// all readers need them again.</summary>
    private readonly Cache<string, Dictionary<Guid, LatestOfTopic>> _latest = new(64, versions, (_, _) => directory.VersionOfAll);

    /// <summary>The unread posts after a reader's mark, if no <see cref="PostRanges"/> has them. About 8 MB.</summary>
    private readonly Cache<AfterMark, Counted> _counted = new(25_000, versions, (key, _) =>
        Math.Max(directory.VersionOf(key.Topic), ignoring.VersionOf(key.Account))
    );

    /// <summary>The list that each reader saw last. People return to a list, and open pages load it again.</summary>
    private readonly Cache<Guid, Listed> _listed = new(MaxListedBytes, versions, (account, listed) =>
        Math.Max(listed.Topics.Max(topic => directory.VersionOf(topic.Id)), VersionOfReader(versions, ignoring, account))
    )
    {
        SizeOf = listed => ListedBytes * (listed.Topics.Count + listed.Begun.Count + 2),
        ChecksOnce = true,
    };

    /// <summary>The unread posts of each of these topics. Topics without unread posts are left out.</summary>
    public Task<Dictionary<Guid, UnreadPosts>> OfAsync(Guid account, IReadOnlyCollection<TopicView> topics, CancellationToken cancel) =>
        OfAsync(account, [.. topics.Select(t => new Candidate(t.Id, t.Channel, t.LastPost))], int.MaxValue, countsAll: true, cancel);

    /// <summary>The same for the topic of a page; null if there are none. Mostly the page has them all.</summary>
    /// <param name="state">From <see cref="StateAsync"/>.</param>
    public async ValueTask<UnreadPosts?> OfPageAsync(
        Guid account,
        TopicView topic,
        ReaderTopic state,
        PostPage page,
        CancellationToken cancel
    )
    {
        if (state.Level == NotificationLevel.Mute)
            return null;
        var after = new AfterMark(account, topic.Id, state.Mark, state.MovedMark);
        var needsMore = page.HasLater || (page.HasEarlier && page.Posts is [var first, ..] && first.Id > state.Mark) || after.HasMoved;
        UnreadPosts found = default;
        if (topic.LastPost > state.Mark)
            found =
                needsMore || topic.IsHeld
                    ? (await AfterAsync(account, [after], 1, countsAll: true, cancel)).GetValueOrDefault(topic.Id)
                    : (await OnPageAsync(after, page, cancel)).GetValueOrDefault();
        if (state.Missed is { } missed)
            found = found.With(Without(await ignoring.OfAsync(account, cancel), missed));
        return found.Count > 0 ? found : null;
    }

    /// <summary>The same for the rows of a list, which must not be empty, and what is left of those that the reader has begun.</summary>
    internal async ValueTask<(IReadOnlyDictionary<Guid, UnreadPosts> Posts, IReadOnlyDictionary<Guid, UnreadPosts> Begun)> OfListAsync(
        Guid account,
        IReadOnlyList<TopicView> topics,
        CancellationToken cancel
    )
    {
        var tree = (await directory.CurrentAsync(cancel)).Tree;
        var (since, candidates) = (versions.Now, topics.Select(t => new Candidate(t.Id, t.Channel, t.LastPost)).ToList());
        if (_listed.TryGet(account, out var known) && known.Tree == tree && known.Topics.SequenceEqual(candidates))
            return (known.Posts, known.Begun);
        var posts = await OfAsync(account, candidates, int.MaxValue, countsAll: true, cancel);
        var begun = await RestOfBegunAsync(account, topics, cancel);
        _listed.Put(account, new(candidates, tree, posts, begun), since);
        return (posts, begun);
    }

    /// <summary>The first post after <see cref="ReaderTopic.StoppedAt"/>; null if there is none. Mostly the page has it.</summary>
    internal async ValueTask<Guid?> NextOfBegunAsync(
        Guid account,
        TopicView topic,
        ReaderTopic state,
        PostPage page,
        CancellationToken cancel
    )
    {
        if (state.StoppedAt is not { } mark || topic.Id >= account)
            return null;
        var after = new AfterMark(account, topic.Id, mark, state.MovedMark);
        var reachesMark = !page.HasEarlier || (page.Posts is [var first, ..] && first.Id <= mark);
        if (reachesMark && !after.HasMoved && !topic.IsHeld && await OnPageAsync(after, page, cancel) is { } shown)
            return shown.First;
        return (await RestOfBegunAsync(account, [topic], cancel)).TryGetValue(topic.Id, out var rest) ? rest.First : null;
    }

    private async ValueTask<UnreadPosts?> OnPageAsync(AfterMark after, PostPage page, CancellationToken cancel)
    {
        List<(Guid, Guid)> posts = [.. page.Posts.Where(p => !p.IsHeld && !p.IsDeleted).Select(p => (p.Id, p.StoredAuthor)).Reverse()];
        return After(after, posts, await ignoring.OfAsync(after.Account, cancel)).Unread is { Count: > 0 } unread ? unread : null;
    }

    /// <summary>The posts after <see cref="ReaderTopic.StoppedAt"/>, for those of the topics that have any.</summary>
    private async ValueTask<Dictionary<Guid, UnreadPosts>> RestOfBegunAsync(
        Guid account,
        IReadOnlyList<TopicView> topics,
        CancellationToken cancel
    )
    {
        if (topics.Where(topic => topic.Id < account).ToList() is not [_, ..] older)
            return [];
        var states = await reader.InOrderAsync(account, older.ConvertAll(t => new TopicInChannel(t.Id, t.Channel)), cancel);
        List<AfterMark> begun = [];
        foreach (var (topic, state) in older.Zip(states))
            if (state.StoppedAt is { } mark && mark < topic.LastPost)
                begun.Add(new(account, topic.Id, mark, state.MovedMark));
        return begun.Count == 0 ? [] : await AfterAsync(account, begun, int.MaxValue, countsAll: true, cancel);
    }

    /// <summary>The unread posts of these conversations, also those of ignored people.</summary>
    internal Task<Dictionary<Guid, UnreadPosts>> OfEverybodyAsync(Guid account, List<TopicPlace> conversations, CancellationToken cancel) =>
        OfAsync(account, conversations.ConvertAll(Candidate.OfConversation), int.MaxValue, countsAll: false, cancel, ignores: false);

    /// <summary>The posts of others after the marks of these followed topics. Topics without any are left out.</summary>
    internal Task<Dictionary<Guid, UnreadPosts>> OfNewsAsync(Guid account, IEnumerable<NewestPost> news, CancellationToken cancel) =>
        AfterAsync(account, [.. news.Select(n => new AfterMark(account, n.Topic, n.Mark, n.MovedMark))], int.MaxValue, true, cancel);

    /// <summary>The unread posts among the latest <see cref="MaxRecent"/> posts that the user can see in channels.</summary>
    public async Task<UnreadSummary> SummaryAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        if (Viewer.Of(user) is not { Account: { } account } viewer)
            return UnreadSummary.Empty;
        await directory.CurrentAsync(cancel);
        return await _summaries.GetAsync(viewer, () => SummarizeAsync(user, account, CancellationToken.None), cancel);
    }

    private async Task<UnreadSummary> SummarizeAsync(ClaimsPrincipal user, Guid account, CancellationToken cancel)
    {
        var (table, viewer) = (directory.Known, Viewer.Of(user));
        var conversations = await ConversationsAsync(user, cancel);
        var ignored = await ignoring.OfAsync(account, cancel);
        var sight = table.SightOf(viewer, _ => true);
        var posts = await _latest.GetAsync(sight.Key, () => LatestByTopicAsync(viewer, sight), cancel);
        var ignores = !ignored.IsEmpty;
        var topics = new List<Candidate>(posts.Count);
        foreach (var (id, latest) in table.Places(posts.Keys, viewer))
            if (posts[id] is var topic && CountAfter(topic, Guid.Empty, 1) > 0)
                topics.Add(new(id, topic.Channel, latest));
        var (notRead, missed) = await NotReadAsync(account, topics, cancel);
        var merged = await CountedAsync(notRead.Where(t => t.HasMoved), cancel);
        var (unread, channels) = (0, new Dictionary<Guid, int>());
        foreach (var each in notRead)
        {
            var topic = posts[each.Topic];
            var count = each.HasMoved ? merged[each].Posts.Count : CountAfter(topic, each.Mark, MaxRecent);
            if (missed?.GetValueOrDefault(each.Topic) is { } late)
                count += Without(ignored, late).Count;
            if (count == 0)
                continue;
            unread++;
            foreach (var channel in topic.WithParent)
                channels[channel] = channels.GetValueOrDefault(channel) + count;
        }
        var hasNext = unread > 0 || conversations.Count > 0 || await AnyInChannelsAsync(user, null, cancel);
        return new(unread, channels, conversations.Count, hasNext);

        int CountAfter(LatestOfTopic latest, Guid mark, int most)
        {
            var found = 0;
            foreach (var (date, author) in latest.Posts)
                if (date > mark && author != account && !(ignores && ignored.Contains(author)) && ++found == most)
                    break;
            return found;
        }
    }

    /// <summary>Without conversations. Posts that the reader may not see take no place.</summary>
    private async Task<Dictionary<Guid, LatestOfTopic>> LatestByTopicAsync(Viewer viewer, TopicSight sight)
    {
        var (table, counted) = (directory.Known, 0);
        var posts = directory.Posts.Published.Select(Latest);
        if (counted < MaxRecent && directory.Posts.Published.Begin != Guid.Empty)
        {
            var topics = table.Recent(viewer, null, MaxRecent).Select(t => t.Topic).Where(topic => Shows(topic) == true);
            posts.AddRange(await directory.Posts.OlderAsync([.. topics], MaxRecent - counted));
        }
        var found = new Dictionary<Guid, LatestOfTopic>();
        foreach (var topic in posts.GroupBy(p => p.Topic, p => (dates.Of(p.Id), p.Author)))
            if (table.ChannelOf(topic.Key) is var channel)
                found[topic.Key] = new(channel, [.. table.Tree.WithParent(channel)], [.. topic]);
        return found;

        bool? Shows(Guid topic) => sight.Shows(table.NumberOf(topic));

        // Topics without a class, such as held ones, are checked for each reader.
        IEnumerable<PostEntry> Latest(IEnumerable<PostEntry> all)
        {
            foreach (var post in all.Where(p => p.IsPublic).TakeWhile(_ => counted < MaxRecent))
            {
                var isShown = Shows(post.Topic);
                counted += isShown == true ? 1 : 0;
                if (isShown ?? table.ListedEntryOf(post.Topic) is { People: null })
                    yield return post;
            }
        }
    }

    private static List<PostEntry> Without(IgnoreList ignored, IReadOnlyList<PostEntry> posts) =>
        [.. posts.Where(post => !ignored.Contains(post.Author))];

    /// <summary>What the account has done about a topic.</summary>
    public async Task<ReaderTopic> StateAsync(Guid account, TopicView topic, CancellationToken cancel) =>
        (await reader.InOrderAsync(account, [new(topic.Id, topic.Channel)], cancel))[0];

    /// <summary>The unread ones among the latest <see cref="MaxConversations"/> private conversations, latest activity first.</summary>
    public async Task<List<(TopicPlace Topic, UnreadPosts Posts)>> ConversationsAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        if (Identity.AccountOf(user) is not { } account)
            return [];
        await directory.CurrentAsync(cancel);
        var latest = await inbox.LatestAsync(Viewer.Of(user), null, MaxConversations, cancel);
        if (latest.Count == 0)
            return [];
        var posts = await OfAsync(account, latest.ConvertAll(Candidate.OfConversation), int.MaxValue, countsAll: true, cancel);
        return [.. latest.Where(p => posts.ContainsKey(p.Topic)).Select(p => (p, posts[p.Topic]))];
    }

    /// <summary>True if the user has unread posts in a channel or conversation. Only the topics with the latest posts count.</summary>
    /// <param name="except">A topic that does not count; null if all count.</param>
    public async Task<bool> AnyAsync(ClaimsPrincipal user, Guid? except, CancellationToken cancel) =>
        await AnyInChannelsAsync(user, except, cancel) || (await ConversationsAsync(user, cancel)).Exists(c => c.Topic.Topic != except);

    private async Task<bool> AnyInChannelsAsync(ClaimsPrincipal user, Guid? except, CancellationToken cancel)
    {
        if (Viewer.Of(user) is not { Account: not null } viewer)
            return false;
        await directory.CurrentAsync(cancel);
        var found = await _offered.GetAsync(
            viewer,
            () => TopicsAsync(user, null, OfferedTopics, MaxOffered, countsAll: false, default),
            cancel
        );
        return found.Exists(t => t.Topic.Topic != except);
    }

    /// <summary>The topics with unread posts, latest activity first, and these posts.</summary>
    /// <param name="before">The newest post of the last topic on the previous page; null for the first page.</param>
    public async Task<List<(TopicPlace Topic, UnreadPosts Posts)>> TopicsAsync(
        ClaimsPrincipal user,
        Guid? before,
        int limit,
        CancellationToken cancel
    ) => Identity.AccountOf(user) is null ? [] : await TopicsAsync(user, before, limit, MaxCompared, countsAll: true, cancel);

    /// <param name="most">The maximum number of topics that are compared.</param>
    /// <param name="countsAll">False if it only matters which topics have unread posts.</param>
    private async Task<List<(TopicPlace Topic, UnreadPosts Posts)>> TopicsAsync(
        ClaimsPrincipal user,
        Guid? before,
        int limit,
        int most,
        bool countsAll,
        CancellationToken cancel
    )
    {
        var found = new List<(TopicPlace, UnreadPosts)>();
        var account = Identity.AccountOf(user)!.Value;
        var table = await directory.CurrentAsync(cancel);
        var lowest = await reader.LowestMarkAsync(account, cancel);
        // Most unread topics are among the latest ones.
        var size = Math.Min(LatestPerTopic * limit, TopicsAtOnce);
        for (var compared = 0; compared < most; (compared, size) = (compared + size, TopicsAtOnce))
        {
            var some = table.Recent(user, before, size);
            var newer = some.TakeWhile(t => t.Latest > lowest).ToList();
            if (newer.Count > 0)
            {
                var posts = await OfAsync(
                    account,
                    [.. newer.Select(t => new Candidate(t.Topic, table.ChannelOf(t.Topic), t.Latest))],
                    limit,
                    countsAll,
                    cancel
                );
                found.AddRange(newer.Where(t => posts.ContainsKey(t.Topic)).Select(t => (t, posts[t.Topic])));
            }
            if (found.Count >= limit || newer.Count < size)
                break;
            before = some[^1].Latest;
        }
        return found.Count > limit ? found[..limit] : found;
    }

    /// <param name="limit">The maximum number of topics whose posts are counted, in the given order.</param>
    /// <param name="countsAll">If false, a number can be too low. Then most topics need no query.</param>
    private async Task<Dictionary<Guid, UnreadPosts>> OfAsync(
        Guid account,
        List<Candidate> topics,
        int limit,
        bool countsAll,
        CancellationToken cancel,
        bool ignores = true
    )
    {
        var (notRead, missed) = await NotReadAsync(account, topics, cancel);
        var found = await AfterAsync(account, notRead, limit, countsAll, cancel, ignores);
        if (missed is null)
            return found;
        var ignored = ignores ? await ignoring.OfAsync(account, cancel) : IgnoreList.Empty;
        foreach (var (topic, late) in missed)
            if (found.GetValueOrDefault(topic).With(Without(ignored, late)) is { Count: > 0 } all)
                found[topic] = all;
        return found;
    }

    private async Task<Dictionary<Guid, UnreadPosts>> AfterAsync(
        Guid account,
        List<AfterMark> topics,
        int limit,
        bool countsAll,
        CancellationToken cancel,
        bool ignores = true
    )
    {
        var found = new Dictionary<Guid, UnreadPosts>();
        var ignored = ignores ? await ignoring.OfAsync(account, cancel) : IgnoreList.Empty;
        // Some candidates have only new posts of the reader. So this can need more than one query.
        foreach (var some in topics.Chunk(Math.Min(limit, TopicsAtOnce)))
        {
            if (found.Count >= limit)
                break;
            var recent = await activity.RecentAsync(some.Select(t => t.Topic), cancel);
            var longer = new List<AfterMark>();
            foreach (var topic in some)
            {
                var (later, unread) = After(topic, recent[topic.Topic].Posts, ignored);
                if (topic.HasMoved || (later == TopicActivity.MaxRecent && (countsAll || unread.Count == 0)))
                    longer.Add(topic with { Ignores = ignores });
                else if (unread.Count > 0)
                    found[topic.Topic] = unread;
            }
            longer = await AddFromRangesAsync(found, longer, isBeginning: false, ignored, cancel);
            longer = await AddFromRangesAsync(found, longer, isBeginning: true, ignored, cancel);
            if (longer.Count == 0)
                continue;
            foreach (var (key, counted) in (await CountedAsync(longer, cancel)).Where(c => c.Value.Posts.Count > 0))
                found[key.Topic] = counted.Posts;
        }
        return found;
    }

    /// <returns>The topics whose unread posts are not all in that range.</returns>
    private async ValueTask<List<AfterMark>> AddFromRangesAsync(
        Dictionary<Guid, UnreadPosts> found,
        List<AfterMark> topics,
        bool isBeginning,
        IgnoreList ignored,
        CancellationToken cancel
    )
    {
        // A reader whose mark is older than the topic needs its beginning.
        if (topics.FindAll(t => !t.HasMoved && (isBeginning || t.Mark >= t.Topic)) is not [_, ..] tried)
            return topics;
        var known = await ranges.OfAsync(tried.Select(t => new TopicEnd(t.Topic, isBeginning)), cancel);
        var rest = new List<AfterMark>();
        foreach (var topic in topics)
            if (!known.TryGetValue(new(topic.Topic, isBeginning), out var range) || Within(range, topic, ignored) is not { } unread)
                rest.Add(topic);
            else if (unread.Count > 0)
                found[topic.Topic] = unread;
        return rest;
    }

    /// <summary>Null if posts outside of the range can count.</summary>
    private UnreadPosts? Within(PostRange range, AfterMark topic, IgnoreList ignored)
    {
        if (range.From > topic.Mark)
            return null;
        var (first, count, ignores) = (Guid.Empty, 0, !ignored.IsEmpty);
        foreach (var (post, author) in range.Posts)
        {
            if (post <= topic.Mark || dates.Of(post) <= topic.Mark || author == topic.Account || (ignores && ignored.Contains(author)))
                continue;
            if (++count == 1 || dates.PlaceOf(post, topic.Topic) < dates.PlaceOf(first, topic.Topic))
                first = post;
            if (count == MaxCounted)
                break;
        }
        return count == MaxCounted || range.IsOpenEnded ? new UnreadPosts(first, count) : null;
    }

    /// <summary>The number of these posts after the mark, and the unread ones among them.</summary>
    /// <param name="recent">Latest first.</param>
    private (int Later, UnreadPosts Unread) After(AfterMark topic, List<(Guid Id, Guid Author)> recent, IgnoreList ignored)
    {
        var (later, unread, ignores) = (0, default(UnreadPosts), !ignored.IsEmpty);
        for (; later < recent.Count && recent[later].Id > topic.Mark; later++)
            if (
                recent[later] is var (post, author)
                && dates.Of(post) > topic.Mark
                && author != topic.Account
                && !(ignores && ignored.Contains(author))
            )
                unread = new(post, unread.Count + 1);
        return (later, unread);
    }

    /// <summary>The topics that can have unread posts, in the given order, with the reader's marks. Muted topics are left out.</summary>
    /// <returns>Also the <see cref="ReaderTopic.Missed"/> posts by topic; null if there are none.</returns>
    private async Task<(List<AfterMark> Topics, Dictionary<Guid, IReadOnlyList<PostEntry>>? Missed)> NotReadAsync(
        Guid account,
        List<Candidate> topics,
        CancellationToken cancel
    )
    {
        if (topics.Count == 0)
            return ([], null);
        var states = await reader.InOrderAsync(account, topics.ConvertAll(t => new TopicInChannel(t.Id, t.Channel)), cancel);
        var found = new List<AfterMark>(topics.Count);
        Dictionary<Guid, IReadOnlyList<PostEntry>>? missed = null;
        for (var i = 0; i < states.Length; i++)
        {
            var (topic, state) = (topics[i], states[i]);
            if (state.Level == NotificationLevel.Mute || (topic.Latest <= state.Mark && state.Missed is null))
                continue;
            found.Add(new(account, topic.Id, state.Mark, state.MovedMark));
            if (state.Missed is { } late)
                (missed ??= [])[topic.Id] = late;
        }
        return (found, missed);
    }

    /// <param name="topics">Of one call.</param>
    private Task<Dictionary<AfterMark, Counted>> CountedAsync(IEnumerable<AfterMark> topics, CancellationToken cancel) =>
        _counted.GetAllAsync(topics, CountAsync, cancel);

    private async Task<Dictionary<AfterMark, Counted>> CountAsync(List<AfterMark> topics)
    {
        var (since, found) = (versions.Now, new Dictionary<AfterMark, Counted>());
        var ignored = topics[0].Ignores ? await ignoring.OfAsync(topics[0].Account, default) : IgnoreList.Empty;
        foreach (var topic in topics)
            if (WithNewPosts(topic, ignored) is { } counted)
                found[topic] = counted with { Since = since };
        if (topics.FindAll(t => !found.ContainsKey(t)) is [_, ..] missing)
            foreach (var (topic, counted) in await database.ReadAsync(c => Count(c, missing, ignored)))
                found[topic] = counted with { Since = since };
        return found;
    }

    /// <summary>The last count, with the posts that have arrived since. Null if it needs a query.</summary>
    private Counted? WithNewPosts(AfterMark topic, IgnoreList ignored)
    {
        if (
            _counted.Last(topic) is not { } earlier
            || ignoring.VersionOf(topic.Account) > earlier.Since
            || directory.AddedSince(topic.Topic, earlier.Since) is not { } added
        )
            return null;
        var ((first, count), last, _) = earlier;
        added.RemoveAll(p => p.Id <= topic.Mark || dates.Of(p.Id) <= topic.Mark || p.Author == topic.Account || ignored.Contains(p.Author));
        foreach (var post in added.Select(p => p.Id).Order())
        {
            if (post == last || (count == MaxCounted && post >= first))
                continue;
            // It is not known whether the query has counted it, or whether it was read in another topic.
            if (post < last || post <= topic.MovedMark)
                return null;
            if (++count == 1)
                first = post;
            last = post;
        }
        return earlier with { Posts = new(first, count), Last = last };
    }

    private Dictionary<AfterMark, Counted> Count(DbConnection connection, List<AfterMark> topics, IgnoreList ignored)
    {
        var parameters = new Dictionary<string, object?>
        {
            ["account"] = Ids.Bytes(topics[0].Account),
            ["ignored"] = ignored.Parameter,
            ["horizon"] = Ids.Bytes(dates.Horizon),
        };
        var first = dates.Any ? $"RIGHT(MIN(CONCAT({dates.Sql("u.post")}, u.post)), 16)" : "MIN(u.post)";
        var each = topics.Select(
            (topic, i) =>
            {
                parameters.Add($"t{i}", Ids.Bytes(topic.Topic));
                parameters.Add($"m{i}", Ids.Bytes(topic.Mark));
                parameters.Add($"v{i}", Ids.Bytes(topic.MovedMark));
                return $"""
                    (SELECT {i}, {first}, MAX(u.post), COUNT(*) FROM (
                      SELECT p.topic_id, p.id AS post FROM {PostSql.Public.From} WHERE p.topic_id = @t{i} AND p.id > @m{i}
                        AND p.author_id <> @account AND p.author_id NOT IN @ignored AND (p.node <> {ImportedRow.Origin} OR p.id > @v{i})
                        AND {dates.Sql("p.id")} > @m{i} AND {PostSql.Public.Condition}
                      ORDER BY p.id LIMIT {MaxCounted}) u GROUP BY u.topic_id)
                    """;
            }
        );
        var found = connection
            .QueryOnce<(int Index, byte[] First, byte[] Last, long Count)>(string.Join(" UNION ALL ", each), parameters)
            .ToDictionary(r => topics[r.Index], r => new Counted(new(Ids.Of(r.First), (int)r.Count), Ids.Of(r.Last), 0));
        return topics.ToDictionary(t => t, t => found.GetValueOrDefault(t) ?? new(default, Guid.Empty, 0));
    }

    /// <summary>For 10,000 readers. A value depends on all posts, and on the marks, levels and ignored people of its reader.</summary>
    private static Cache<Viewer, T> ForReaders<T>(Versions versions, TopicDirectory directory, IgnoredPeople ignoring) =>
        new(10_000, versions, (viewer, _) => Math.Max(directory.VersionOfAll, VersionOfReader(versions, ignoring, viewer.Account!.Value)));

    private static long VersionOfReader(Versions versions, IgnoredPeople ignoring, Guid account) =>
        Math.Max(versions.Of(account, CoreTables.ReadMark, CoreTables.UnreadMark, CoreTables.Attention), ignoring.VersionOf(account));

    /// <param name="Last">The highest counted post.</param>
    /// <param name="Since">The time of the versions before they were counted.</param>
    private sealed record Counted(UnreadPosts Posts, Guid Last, long Since);

    private sealed record LatestOfTopic(Guid Channel, Guid[] WithParent, (Guid Date, Guid Author)[] Posts);

    private sealed record Listed(
        List<Candidate> Topics,
        ChannelTree Tree,
        Dictionary<Guid, UnreadPosts> Posts,
        Dictionary<Guid, UnreadPosts> Begun
    );

    private readonly record struct Candidate(Guid Id, Guid Channel, Guid Latest)
    {
        public static Candidate OfConversation(TopicPlace place) => new(place.Topic, Conversations.Channel, place.Latest);
    }

    private readonly record struct AfterMark(Guid Account, Guid Topic, Guid Mark, Guid MovedMark, bool Ignores = true)
    {
        /// <summary>Some posts after the mark were read in another topic. Only a query can tell which.</summary>
        public bool HasMoved => MovedMark > Mark;
    }
}
