using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages;

/// <summary>Searches the whole board or one topic, with filters. It reads the words as a <see cref="Question"/>.</summary>
[Uses(SharedResource.Searches)]
public sealed class SearchModel(
    BoardSearch search,
    RankedSearch ranked,
    ItemSearch items,
    NameSearch names,
    TopicReader topics,
    ChannelReader channels,
    PageTheme theme
) : BoardPage
{
    /// <summary>A result names so many of the words that it lacks.</summary>
    public const int MaxMissing = 5;

    public string? Q { get; private set; }

    /// <summary>The slug of a channel; empty for all.</summary>
    public string? Channel { get; private set; }

    /// <summary>The name of an author; empty for all.</summary>
    public string? Author { get; private set; }

    /// <summary>The first and the last day, as <c>2026-05-01</c>; empty without a limit.</summary>
    public string? Since { get; private set; }

    public string? Until { get; private set; }

    [BindProperty(Name = "solved", SupportsGet = true)]
    public bool OnlySolved { get; set; }

    [BindProperty(Name = "titles", SupportsGet = true)]
    public bool InTitles { get; set; }

    /// <summary>False searches only for the words as they were typed.</summary>
    [BindProperty(SupportsGet = true)]
    public bool? Typos { get; set; }

    /// <summary>The topic to search; null for the whole board.</summary>
    public TopicView? Topic { get; private set; }

    public IReadOnlyList<ChannelView> Channels { get; private set; } = [];

    /// <summary>The order that was chosen; empty for the default.</summary>
    public string? Order { get; private set; }

    /// <summary>Null until the input is valid.</summary>
    public SearchQuery? Query { get; private set; }

    /// <summary>Without words, or in one topic, there is nothing to rank.</summary>
    public bool HasOrders => Query is { Wanted.Count: > 0 } && Topic is null && string.IsNullOrEmpty(Kind);

    /// <summary>The best topics come first, with one result each.</summary>
    public bool IsRanked { get; private set; }

    public SearchResult? Result { get; private set; }

    /// <summary>Of the topics of the results.</summary>
    public IReadOnlyDictionary<Guid, int> Replies { get; private set; } = new Dictionary<Guid, int>();

    /// <summary>The topics of the results that have an accepted answer.</summary>
    public HashSet<Guid> Solved { get; private set; } = [];

    /// <summary>The words with a dash before them, if the page <see cref="IgnoresDashes"/>; otherwise empty.</summary>
    public string Excluded { get; private set; } = "";

    /// <summary>A result has all words only without the dashes, so they are taken for the options of a pasted command.</summary>
    public bool IgnoresDashes => Excluded.Length > 0;

    /// <summary>The form for a new topic with the search as its title; null if the search is no question to the board.</summary>
    public string? NewTopicAddress =>
        HasOrders && Fault is null && !theme.ShowsConversations
            ? QueryHelpers.AddQueryString(
                Channels.Any(each => each.HasSlug(Channel)) ? $"/c/{Channel}/new" : "/new-topic",
                "title",
                TitleOf(Query!)
            )
            : null;

    /// <summary>The same search in the user's conversations; null if a post has all words, or if the search names its place.</summary>
    public string? MessagesAddress { get; private set; }

    /// <summary>The channels, people and pages, which come first.</summary>
    public IReadOnlyList<FoundName> Names { get; private set; } = [];

    /// <summary>The other results that are no posts.</summary>
    public IReadOnlyList<FoundItems> Others { get; private set; } = [];

    /// <summary>Only results of this kind of <see cref="Others"/> are shown; empty for all.</summary>
    public string? Kind { get; private set; }

    public string? Fault { get; private set; }

    public bool IsIncomplete { get; private set; }

    public string Hint => string.Join(' ', search.Hints.Prepend(T["SearchHint"]));

    /// <summary>The address of this search with other parameters. Null leaves one out.</summary>
    public string AddressWith(params ReadOnlySpan<(string Name, object? Value)> changed)
    {
        var parameters = new Dictionary<string, string?>
        {
            ["q"] = Q,
            ["topic"] = Topic?.Id.ToString(),
            ["channel"] = Channel,
            ["author"] = Author,
            ["since"] = Since,
            ["until"] = Until,
            ["order"] = Order,
            ["solved"] = OnlySolved ? "true" : null,
            ["titles"] = InTitles ? "true" : null,
            ["typos"] = Typos == false ? "false" : null,
        };
        foreach (var (name, value) in changed)
        {
            parameters[name] = value?.ToString();
            // These continue the results. Another order or filter is a new search, in which the exclusion may hold.
            if (IgnoresDashes && name is ("before" or "after" or "topic") && value is not null)
                parameters["q"] = Query!.TextWithoutDashes;
        }
        return QueryHelpers.AddQueryString("/search", parameters);
    }

    /// <param name="before">The cursor of the newest posts, or of a kind.</param>
    /// <param name="after">The cursor of the best topics.</param>
    public async Task<IActionResult> OnGetAsync(
        string? q,
        Guid? topic,
        string? channel,
        string? author,
        string? since,
        string? until,
        string? kind,
        string? order,
        Guid? before,
        string? after,
        CancellationToken cancel
    )
    {
        (Q, Channel, Author, Since, Until, Kind, Order) = (q, channel, author, since, until, kind, order);
        if (topic is { } id && (Topic = await topics.FindAsync(id, User, cancel)) is null)
            return NotFound();
        theme.ShowsConversations = Topic is { IsConversation: true };
        Channels = await channels.AllAsync(User, cancel);
        var (filters, invalid) = SearchFilters.Of(Channel, Author, Since, Until);
        Fault = invalid?.Fault ?? items.KindFault(kind) ?? RankedSearch.OrderFault(order) ?? RankedSearch.CursorFault(after);
        if (filters is null || Fault is not null)
            return FormWithErrors();
        filters = filters with { InTitles = InTitles, Others = OnlySolved ? [SearchFilters.Solved] : [] };
        (var query, Fault) = search.Parse(Q, filters);
        if (query is null)
            return Fault is null ? Page() : FormWithErrors();
        (var scope, Fault) = await search.ScopeAsync(query.Filters, Topic?.Id, User, cancel);
        if (scope is null)
            return FormWithErrors();
        theme.ShowsConversations |= scope.Conversations is not null;
        var hasPosts = string.IsNullOrEmpty(kind);
        (Query, Result) = (query, SearchResult.Empty);
        // Filters like is:solved choose topics, so each is listed once. With an author, the posts are what was asked for.
        var choosesTopics = query.Filters is { Authors.Count: 0 } and ({ Others.Count: > 0 } or { Excluded.Others.Count: > 0 });
        var asksForTopics = HasOrders || order == RankedSearch.Best || choosesTopics;
        IsRanked = asksForTopics && Topic is null && hasPosts && order != RankedSearch.Newest && before is null;
        if (hasPosts)
            query = await FindPostsAsync(query, scope, before, RankCursor.Of(after), cancel);
        if (after is null)
            Others = await items.FindAsync(query, scope, (kind, before, BoardSearch.PageSize), User, cancel);
        if (HasOrders && after is null && before is null)
            Names = await names.FindAsync(query, User, cancel);
        Fault = Result.Fault;
        var isAnywhere = scope is { Topic: null, Topics: null, Conversations: null, Channels.Count: 0 };
        if (Me is not null && isAnywhere && hasPosts && after is null && before is null && Result.Hits.All(hit => hit.Missing != 0))
            MessagesAddress = AddressWith(("q", $"in:{BoardSearch.Messages} {Q}"));
        IsIncomplete = Fault is null && ((hasPosts && !search.IsComplete) || Others.Any(others => !others.Complete));
        return Fault is null ? Page() : FormWithErrors(StatusCodes.Status503ServiceUnavailable);
    }

    private static string TitleOf(SearchQuery query)
    {
        var text = string.Join(' ', query.Typed.Where(each => !each.IsUnwanted).Select(each => each.Term.Text));
        const int MaxTitle = PostRules.MaxTitle;
        return text.Length <= MaxTitle ? text : text[..(char.IsLowSurrogate(text[MaxTitle]) ? MaxTitle - 1 : MaxTitle)];
    }

    /// <returns>The query for the rest of the page. It has no dashes if the page <see cref="IgnoresDashes"/>.</returns>
    private async Task<SearchQuery> FindPostsAsync(
        SearchQuery query,
        SearchScope scope,
        Guid? before,
        RankCursor? after,
        CancellationToken cancel
    )
    {
        // The link to further posts of a topic lists those that its result has counted.
        var matchesSome = IsRanked || (Topic is not null && Order == RankedSearch.Best);
        Result = await FindAsync(query, matchesSome);
        var mayBeCommand =
            Result is { Fault: null, Query.Unwanted: { Count: > 0 } unwanted }
            && !unwanted.Any(term => term.IsExact)
            && Result.Hits.All(hit => hit.Missing != 0);
        if (mayBeCommand && before is null && after is null && search.Parse(query.TextWithoutDashes, query.Filters).Query is { } literal)
        {
            var other = await FindAsync(literal, matchesSome);
            // A result with all words can rank below the first page.
            if (other.Hits.Any(hit => hit.Missing == 0) && await FindAsync(query, some: false) is { Fault: null, Hits.Count: 0 })
            {
                Excluded = string.Join(", ", Result.Query.Unwanted.Select(term => term.Text).Distinct());
                (Result, query) = (other, literal);
            }
        }
        List<Guid> found = [.. Result.Hits.Select(hit => hit.Post.Topic).Distinct()];
        Replies = await ranked.RepliesAsync(found, cancel);
        Solved = [.. (await ranked.AnswersAsync(found, cancel)).Keys];
        return query;

        Task<SearchResult> FindAsync(SearchQuery typed, bool some)
        {
            var question = Question.Of(typed, some, Typos != false);
            return IsRanked
                ? ranked.FindAsync(question, scope, after, BoardSearch.PageSize, User, cancel)
                : search.FindAsync(question, scope, before, BoardSearch.PageSize, User, cancel);
        }
    }
}
