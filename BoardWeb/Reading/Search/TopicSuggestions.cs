using System.Collections.Frozen;
using System.Security.Claims;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Languages;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>A topic or a <see cref="FoundName"/> that a page suggests while somebody types.</summary>
/// <param name="Title">Safe HTML, with the matching words in <c>mark</c> elements.</param>
/// <param name="Channel">Its title; empty for a private conversation. For a name, its kind.</param>
public sealed record SuggestedTopic(string Url, string Title, string Channel);

/// <summary>Suggests topics by their titles, from memory, and for a search also names.</summary>
public sealed class TopicSuggestions(
    BoardSearch search,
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

    /// <summary>Many titles have these words, besides the <see cref="SearchLanguage.CommonWords"/>. They are folded.</summary>
    private static readonly FrozenSet<string> Fillers = (
        "by me no up us any all how why who when where which does did has had will would should could from about into there your our "
        + "again against still also just only very too now then than yet here some its these those been were after before anyone please "
        + "wieder gegen schon nur sehr jetzt dann als hier nach vor uber aus kein keine diese dieser dieses jemand bitte "
        + "am an es um ob du was wer wo wann warum welche welcher welches kann gibt einen einem einer des zum zur vom beim oder mein meine"
    )
        .Split(' ')
        .ToFrozenSet();

    /// <summary>The names, and then the titles, that match a search that is being typed. None if it is not valid yet.</summary>
    public async Task<List<SuggestedTopic>> ForSearchAsync(string typed, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (
            search.Parse(typed, SearchFilters.None).Query is not { Wanted: [.., var last] } query
            || (await search.ScopeAsync(query.Filters, null, user, cancel)).Scope is not { } scope
        )
            return [];
        // The page with the field can have the own CSS, which must get no words of conversations.
        if (scope.Conversations is not null && board.Current.Look.Css is not null)
            return [];
        var named = (await nameSearch.FindAsync(query, user, cancel))
            .Take(MaxNames)
            .Select(name => new SuggestedTopic(name.Url, NameSearch.Marked(query, name), name.Details))
            .ToList();
        if (!char.IsWhiteSpace(typed[^1]) && typed[^1] != '"')
            query = query with { Wanted = [.. query.Wanted.SkipLast(1), last.OrBegun()] };
        var found = await FindAsync(query, scope, user, cancel);
        return [.. named, .. await DescribeAsync(TopicTitles.WithAllTerms(found, query, scope).Take(MaxForSearch), query, user, cancel)];
    }

    /// <summary>The topics whose titles share the most words with this one. A word counts more if few visible titles have it.</summary>
    public async Task<List<SuggestedTopic>> SimilarToAsync(string title, ClaimsPrincipal user, CancellationToken cancel)
    {
        var words = SearchWords.Of(title);
        var languages = SearchLanguage.Of(words).Append(LanguageTag.LanguageOf(Language.Current)).ToList();
        var terms = MeaningfulWords(words, languages).Distinct().Take(SearchQuery.MaxTerms);
        var query = SearchQuery.Everything with { Wanted = [.. terms.Select(term => TermOf(term.Split(' ')))] };
        var found = await FindAsync(query, SearchScope.Everything, user, cancel);
        var weights = query.Wanted.Select((_, term) => 1 / Math.Log2(2 + found.Count(match => Has(match, term)))).ToList();
        var needed = MinShare * found.Select(ScoreOf).DefaultIfEmpty().Max();
        var best = found
            .Where(match => ScoreOf(match) >= needed)
            .OrderByDescending(ScoreOf)
            .ThenBy(match => match.Words)
            .ThenByDescending(match => match.Topic.Id);
        return await DescribeAsync(best.Take(MaxSimilar).Select(match => match.Topic), query, user, cancel);

        // In some other language, "plant" is a form of "plan".
        SearchTerm TermOf(string[] parts) => new(parts, true, false) { Forms = parts is [var word] ? new(word, languages) : null };

        double ScoreOf(TitleMatch match) => weights.Where((_, term) => Has(match, term)).Sum();

        static bool Has(TitleMatch match, int term) => (match.Terms & 1 << term) != 0;
    }

    /// <summary>In scripts without spaces, each two letters that follow each other stand for a word.</summary>
    private static IEnumerable<string> MeaningfulWords(IReadOnlyList<SearchWord> words, List<string> languages)
    {
        var common = SearchLanguage.All.Where(l => languages.Contains(l.Code)).SelectMany(l => l.CommonWords.Split(' ')).ToHashSet();
        for (var i = 0; i < words.Count; i++)
        {
            var word = words[i].Text;
            if (word.Length > 1 && !common.Contains(word) && !Fillers.Contains(word))
                yield return word;
            else if (word.Length == 1 && i + 1 < words.Count && words[i + 1].Start == words[i].End)
                yield return $"{word} {words[i + 1].Text}";
        }
    }

    private async Task<List<TitleMatch>> FindAsync(SearchQuery query, SearchScope scope, Viewer viewer, CancellationToken cancel)
    {
        await directory.CurrentAsync(cancel);
        var gate = new SearchGate(directory, viewer with { OnlyPublished = true });
        return await titles.FindAsync(query, scope with { Gate = gate }, among: null, cancel);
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
