using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Dapper;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A search result.</summary>
/// <param name="Title">The title of the topic.</param>
/// <param name="Excerpt">The matching part of the text as safe HTML.</param>
public sealed record SearchHit(PostView Post, string Title, string Excerpt);

/// <summary>A page of results, newest first, or the reason why the search failed.</summary>
/// <param name="Next">The cursor of the next page; null at the end.</param>
public sealed record SearchResult(IReadOnlyList<SearchHit> Hits, Guid? Next, string? Fault)
{
    public static SearchResult Empty { get; } = new([], null, null);
}

/// <summary>
/// Searches posts. The results of the index are checked in the database, so hidden, deleted and held posts are never shown or counted.
/// </summary>
public sealed class BoardSearch(
    SearchIndexer indexer,
    BoardDatabase database,
    PostReader posts,
    DecisionReader decisions,
    ChannelReader channels,
    TopicDirectory directory,
    AccountReader accounts,
    MergedAccounts merged,
    IEnumerable<ISearchFilter> topicFilters
)
{
    public const int PageSize = 20;

    /// <summary>The deadline of a search. 1 s.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The maximum number of index queries for a page. If most results are hidden, the page ends early with a link to the next one.
    /// </summary>
    private const int MaxLoads = 5;

    /// <summary>The number of private conversations that a search covers: the latest ones of the user.</summary>
    private const int MaxConversations = 200;

    /// <summary>In filters, the name of the channel that stands for private conversations. Other searches do not cover them.</summary>
    private const string Messages = "messages";

    /// <summary>In filters, the name of the user who searches.</summary>
    private const string Me = "me";

    /// <summary>False while the index does not contain all posts yet.</summary>
    public bool IsComplete => indexer.IsComplete;

    /// <summary>What the filters of features do, for the search page.</summary>
    public IEnumerable<string> Hints => topicFilters.Select(filter => filter.Hint);

    /// <summary>As <see cref="SearchQuery.Parse"/>, with the filters of features.</summary>
    public (SearchQuery? Query, string? Fault) Parse(string? text, SearchFilters filters) =>
        SearchQuery.Parse(text, filters, topicFilters.Select(filter => filter.Name));

    /// <summary>Finds the channels and people of filters.</summary>
    /// <returns>The scope, or an error if one of them does not exist.</returns>
    public async Task<(SearchScope? Scope, string? Fault)> ScopeAsync(
        SearchFilters filters,
        Guid? topic,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var (inside, by) = (new List<Guid>(), new List<Guid>());
        IReadOnlyList<Guid>? conversations = null;
        foreach (var slug in filters.Channels)
        {
            if (await channels.FindAsync(slug.ToLowerInvariant(), user, cancel) is { } channel)
                inside.Add(channel.Id);
            else if (slug == Messages && Identity.AccountOf(user) is not null)
                conversations =
                [
                    .. (await directory.CurrentAsync(cancel)).ConversationsOf(Viewer.Of(user), null, MaxConversations).Select(p => p.Topic),
                ];
            else
                return (null, T["SearchNoChannel", slug]);
        }
        foreach (var name in filters.Authors)
        {
            var found = await accounts.NamedAsync(name, cancel);
            if (
                (
                    found.Count > 0 ? found[0].Id
                    : name == Me ? Identity.AccountOf(user)
                    : null
                )
                is not { } account
            )
                return (null, T["SearchNoPerson", name]);
            by.AddRange(WithParts(merged.Resolve(account)));
        }
        List<Guid>? topics = null;
        foreach (var (name, value) in filters.Others)
        {
            var matching = await topicFilters.First(filter => filter.Name == name).TopicsAsync(value, user, cancel);
            topics = [.. topics?.Intersect(matching) ?? matching];
        }
        return (new(topic, inside, by, filters.From, filters.Until, conversations) { Topics = topics }, null);
    }

    /// <summary>
    /// The newest posts of an author before a cursor, for profile pages. It applies the same permissions as a search. Each excerpt is the
    /// beginning of the post.
    /// </summary>
    /// <param name="before">The <see cref="SearchResult.Next"/> of the previous page; null for the first page.</param>
    public Task<SearchResult> WrittenByAsync(Guid author, Guid? before, int limit, ClaimsPrincipal user, CancellationToken cancel) =>
        FindAsync(SearchQuery.Everything, new(null, [], WithParts(author)), before, limit, user, cancel);

    /// <summary>The newest matching posts before a cursor.</summary>
    /// <param name="before">The <see cref="SearchResult.Next"/> of the previous page; null for the first page.</param>
    public async Task<SearchResult> FindAsync(
        SearchQuery query,
        SearchScope scope,
        Guid? before,
        int limit,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        if (indexer.Index is not { } index)
            return new([], null, indexer.Fault);
        using var soon = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        soon.CancelAfter(Deadline);
        var hits = new List<(PostView Post, string Title)>();
        var more = true;
        for (var attempt = 0; attempt < MaxLoads && more && hits.Count <= limit; attempt++)
        {
            List<Guid> found;
            try
            {
                found = await new MatchFinder(index, database, directory.Known, Viewer.Of(user)).FindAsync(
                    query,
                    scope,
                    before,
                    limit + 1,
                    soon.Token
                );
            }
            catch (Exception e) when (e is OperationCanceledException && !cancel.IsCancellationRequested || e is ObjectDisposedException)
            {
                return new([], null, T["SearchTooSlow"]);
            }
            more = found.Count > limit;
            if (found.Count == 0)
                break;
            hits.AddRange(await VisibleAsync(found, scope, user, cancel));
            before = found[^1];
        }
        Guid? next =
            hits.Count > limit ? hits[limit - 1].Post.Id
            : more && before is { } last ? WithoutRandomPart(last)
            : null;
        if (hits.Count > limit)
            hits.RemoveRange(limit, hits.Count - limit);
        return new([.. hits.Select(h => new SearchHit(h.Post, h.Title, ExcerptOf(h.Post)))], next, null);

        string ExcerptOf(PostView post)
        {
            cancel.ThrowIfCancellationRequested(); // each excerpt parses a whole post
            return SearchExcerpt.Of(query, post.Body);
        }
    }

    private List<Guid> WithParts(Guid account) => [account, .. merged.PartsOf(account)];

    /// <summary>A cursor at the same place. The last match can be a post that the user cannot see, so its id must not be
    /// shown.</summary>
    private static Guid WithoutRandomPart(Guid post)
    {
        Span<byte> bytes = stackalloc byte[16];
        post.TryWriteBytes(bytes, bigEndian: true, out _);
        bytes[9..].Clear();
        return new(bytes, bigEndian: true);
    }

    /// <param name="scope">The index may still have the earlier channel of a topic.</param>
    private async Task<IEnumerable<(PostView Post, string Title)>> VisibleAsync(
        List<Guid> found,
        SearchScope scope,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var read = await posts.FindAsync(found, user, cancel);
        var topics = await database.ReadAsync(
            c =>
            {
                var ids = read.Values.Select(p => p.Topic).Distinct().ToList();
                if (ids.Count == 0)
                    return [];
                var states = decisions.Of(c, ids);
                return c.Query<(byte[] Id, string Title, byte[] Channel)>(
                        "SELECT id, title, channel_id FROM topic WHERE id IN @ids",
                        new { ids = ids.Select(Ids.Bytes) }
                    )
                    .Select(t => (Id: Ids.Of(t.Id), t.Title, Channel: Ids.Of(t.Channel)))
                    .Where(t => IsVisible(states.GetValueOrDefault(t.Id, SubjectState.Empty), t.Channel))
                    .ToDictionary(t => t.Id, t => states.GetValueOrDefault(t.Id)?.Text(DecisionProperty.Title) ?? t.Title);
            },
            cancel
        );
        return found
            .Select(read.GetValueOrDefault)
            .OfType<PostView>()
            .Where(p => !p.IsDeleted && (!p.IsHeld || (scope.WithRemoved && p.IsRemoved)) && topics.ContainsKey(p.Topic))
            .Select(p => (p, topics[p.Topic]));

        bool IsVisible(SubjectState topic, Guid opened) =>
            (!topic.Is(DecisionProperty.Hidden) || Identity.MayModerate(user))
            && (opened != Conversations.Channel || scope.Topic is not null || scope.Conversations is not null)
            && (
                scope.Channels.Count == 0
                || scope.Channels.Contains(DecisionProperty.ChannelOf(topic.Text(DecisionProperty.Channel), opened))
            );
    }
}
