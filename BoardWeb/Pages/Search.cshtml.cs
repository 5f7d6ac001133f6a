using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages;

/// <summary>Searches the whole board or one topic, with filters for channel, author and date.</summary>
[Uses(SharedResource.Searches)]
public sealed class SearchModel(
    BoardSearch search,
    RankedSearch ranked,
    ItemSearch items,
    NameSearch names,
    TopicReader topics,
    ChannelReader channels,
    PageLook look
) : BoardPage
{
    public string? Q { get; private set; }

    /// <summary>The slug of a channel; empty for all.</summary>
    public string? Channel { get; private set; }

    /// <summary>The name of an author; empty for all.</summary>
    public string? Author { get; private set; }

    /// <summary>The first and the last day, as <c>2026-05-01</c>; empty without a limit.</summary>
    public string? Since { get; private set; }

    public string? Until { get; private set; }

    /// <summary>The topic to search; null for the whole board.</summary>
    public TopicView? Topic { get; private set; }

    public IReadOnlyList<ChannelView> Channels { get; private set; } = [];

    /// <summary>The order that was chosen; empty for the default.</summary>
    public string? Order { get; private set; }

    /// <summary>Null until the input is valid.</summary>
    public SearchQuery? Query { get; private set; }

    /// <summary>Without words, or in one topic, there is nothing to rank.</summary>
    public bool HasOrders => Query is { Wanted.Count: > 0 } && Topic is null && string.IsNullOrEmpty(Kind);

    /// <summary>The best topics come first, with one post each.</summary>
    public bool IsRanked { get; private set; }

    public SearchResult? Result { get; private set; }

    /// <summary>The channels, people and pages, which come first.</summary>
    public IReadOnlyList<FoundName> Names { get; private set; } = [];

    /// <summary>The other results that are no posts.</summary>
    public IReadOnlyList<FoundItems> Others { get; private set; } = [];

    /// <summary>Only results of this kind of <see cref="Others"/> are shown; empty for all.</summary>
    public string? Kind { get; private set; }

    public string? Fault { get; private set; }

    public bool IsIncomplete { get; private set; }

    public string Hint => string.Join(' ', search.Hints.Prepend(T["SearchHint"]));

    public bool HasFilters => new[] { Channel, Author, Since, Until }.Any(value => !string.IsNullOrEmpty(value));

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
        };
        foreach (var (name, value) in changed)
            parameters[name] = value?.ToString();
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
        look.ShowsConversations = Topic is { IsConversation: true };
        Channels = await channels.AllAsync(User, cancel);
        var (filters, invalid) = SearchFilters.Of(Channel, Author, Since, Until);
        Fault = invalid?.Fault ?? items.KindFault(kind) ?? RankedSearch.OrderFault(order) ?? RankedSearch.CursorFault(after);
        if (filters is null || Fault is not null)
            return FormWithErrors();
        (var query, Fault) = search.Parse(Q, filters);
        if (query is null)
            return Fault is null ? Page() : FormWithErrors();
        (var scope, Fault) = await search.ScopeAsync(query.Filters, Topic?.Id, User, cancel);
        if (scope is null)
            return FormWithErrors();
        look.ShowsConversations |= scope.Conversations is not null;
        var hasPosts = string.IsNullOrEmpty(kind);
        (Query, Result) = (query, SearchResult.Empty);
        IsRanked = HasOrders && order != RankedSearch.Newest && before is null;
        if (IsRanked)
            Result = await ranked.FindAsync(query, scope, RankCursor.Of(after), BoardSearch.PageSize, User, cancel);
        else if (hasPosts)
            Result = await search.FindAsync(query, scope, before, BoardSearch.PageSize, User, cancel);
        if (after is null)
            Others = await items.FindAsync(query, scope, (kind, before, BoardSearch.PageSize), User, cancel);
        if (HasOrders && after is null && before is null)
            Names = await names.FindAsync(query, User, cancel);
        Fault = Result.Fault;
        IsIncomplete = Fault is null && ((hasPosts && !search.IsComplete) || Others.Any(others => !others.Complete));
        return Fault is null ? Page() : FormWithErrors(StatusCodes.Status503ServiceUnavailable);
    }
}
