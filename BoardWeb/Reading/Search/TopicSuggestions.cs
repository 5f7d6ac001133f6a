using System.Security.Claims;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A topic or a <see cref="FoundName"/> that a page suggests while somebody types.</summary>
/// <param name="Title">Safe HTML, with the matching words in <c>mark</c> elements.</param>
/// <param name="Channel">Its title; empty for a private conversation. For a name, its kind.</param>
public sealed record SuggestedTopic(string Url, string Title, string Channel);

/// <summary>Suggests names and titles for a search, from memory, and similar topics for a new title.</summary>
public sealed class TopicSuggestions(
    BoardSearch search,
    RankedSearch ranked,
    NameSearch nameSearch,
    TopicTitles titles,
    TopicDirectory directory,
    ChannelReader channels,
    BoardSettingsReader board
)
{
    private const int MaxForSearch = 7,
        MaxNames = 4,
        MaxSimilar = 5;

    /// <summary>A similar topic needs this part of the best one's score.</summary>
    private const double MinShare = 0.5;

    /// <summary>The names, and then the titles, that match a search that is being typed. None if it is not valid yet.</summary>
    public Task<List<SuggestedTopic>> ForSearchAsync(string typed, ClaimsPrincipal user, CancellationToken cancel) =>
        MatchingAsync(typed, withNames: true, user, cancel);

    /// <summary>The topics with all of these words in their titles, or else the similar ones. The last word can be unfinished.</summary>
    public async Task<List<SuggestedTopic>> ForWordsAsync(string typed, ClaimsPrincipal user, CancellationToken cancel) =>
        await MatchingAsync(WithoutSyntax(typed), withNames: false, user, cancel) is [_, ..] titled
            ? titled
            : await SimilarToAsync(typed, user, cancel);

    /// <summary>In a title, quotes, dashes, stars and colons mean nothing.</summary>
    private static string WithoutSyntax(string title) => string.Concat(title.Select(sign => SearchQuery.IsSyntax(sign) ? ' ' : sign));

    private async Task<List<SuggestedTopic>> MatchingAsync(string typed, bool withNames, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (
            search.Parse(typed, SearchFilters.None).Query is not { Wanted: [.., var last] } query
            || (await search.ScopeAsync(query.Filters, null, user, cancel)).Scope is not { } scope
        )
            return [];
        // The page with the field can have the own CSS, which must get no words of conversations.
        if (scope.Conversations is not null && board.Current.Look.Css is not null)
            return [];
        List<SuggestedTopic> named = [];
        if (withNames)
            foreach (var name in (await nameSearch.FindAsync(query, user, cancel)).Take(MaxNames))
                named.Add(new(name.Url, NameSearch.Marked(query, name), name.Details));
        if (!char.IsWhiteSpace(typed[^1]) && typed[^1] != '"')
            query = query with { Wanted = [.. query.Wanted.SkipLast(1), last.OrBegun()] };
        var shown = new List<TopicEntry>();
        foreach (var some in TopicTitles.WithAllTerms(await FindAsync(query, scope, user, cancel), query, scope).Chunk(MaxForSearch))
        {
            await scope.ConfirmAsync(some.Select(topic => topic.Id), cancel);
            shown.AddRange(some.Where(topic => scope.HasTopic(topic.Id)));
            if (shown.Count >= MaxForSearch)
                break;
        }
        return [.. named, .. await DescribeAsync(shown.Take(MaxForSearch), query, user, cancel)];
    }

    /// <summary>The best topics for the meaningful words of a new title. None while the index is not available.</summary>
    public async Task<List<SuggestedTopic>> SimilarToAsync(string title, ClaimsPrincipal user, CancellationToken cancel)
    {
        var typed = SearchQuery.Parse(WithoutSyntax(title)).Query ?? SearchQuery.Everything;
        if (Question.MeaningfulTerms(typed, splits: true, isOwnLanguage: true).Used is not [_, ..] terms)
            return [];
        var query = typed with { Wanted = terms, MatchesSome = true };
        var best = (await ranked.FindAsync(query, SearchScope.Everything, null, MaxSimilar, user, cancel)).Hits;
        var similar = best.Where(hit => hit.Score >= MinShare * best[0].Score).Select(hit => directory.Known.ListedEntryOf(hit.Post.Topic));
        return await DescribeAsync(similar.OfType<TopicEntry>(), query, user, cancel);
    }

    private async Task<List<TitleMatch>> FindAsync(SearchQuery query, SearchScope scope, Viewer viewer, CancellationToken cancel)
    {
        await directory.CurrentAsync(cancel);
        var gate = new SearchGate(directory, viewer with { OnlyPublished = true });
        return await titles.FindAsync(query, scope with { Gate = gate }, cancel);
    }

    private async Task<List<SuggestedTopic>> DescribeAsync(
        IEnumerable<TopicEntry> topics,
        SearchQuery query,
        Viewer viewer,
        CancellationToken cancel
    )
    {
        var names = (await channels.AllAsync(viewer, cancel)).ToDictionary(channel => channel.Id, channel => channel.FullTitle);
        return
        [
            .. topics.Select(topic => new SuggestedTopic(
                TopicAddress.Of(topic.Id, topic.Title),
                SearchExcerpt.OfPlainText(query, topic.Title, inAnyLanguage: true),
                names.GetValueOrDefault(topic.Channel, "")
            )),
        ];
    }
}
