using System.Text;
using System.Text.Encodings.Web;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Creates excerpts of search results with the matching words marked.</summary>
public static class SearchExcerpt
{
    /// <summary>The maximum length in characters: about three lines.</summary>
    private const int MaxLength = 220;

    /// <summary>The number of characters before the first marked word.</summary>
    private const int Before = 40;

    /// <summary>Of a long post, only so many characters before and after the first match are used. A page has many results.</summary>
    private const int Around = 2000;

    /// <summary>
    /// The part of a post with the most matching words, as safe HTML without Markdown signs. Its beginning if the query has no words.
    /// </summary>
    /// <param name="body">The text in Markdown.</param>
    public static string Of(SearchQuery query, string body, bool formulas = false)
    {
        if (query.Wanted.Count == 0 && Excerpt.Of(body, formulas).Text is { Length: > 0 } beginning)
            return Html(beginning);
        return OfPlainText(query, Excerpt.PlainText(SourceOf(query, Spoilers.Remove(body, formulas)), formulas));
    }

    /// <summary>The same for a post. What it has besides its text, such as the place of an event, comes first if it matches.</summary>
    public static string OfPost(SearchQuery query, PostView post, DateTimeOffset now)
    {
        var details = post.Details.OfType<IDetailInWords>().SelectMany(detail => detail.InWords(now));
        var matching = details.Where(line => Marks(query, line).Count > 0).Take(1).Select(line => OfPlainText(query, line));
        return string.Join(" · ", matching.Append(Of(query, post.ShownBody, post.ShowsFormulas)).Where(part => part.Length > 0));
    }

    /// <summary>As <see cref="Of"/>, for a text that is not Markdown.</summary>
    /// <param name="inAnyLanguage">Marks the word forms of all languages, which <see cref="ShortTexts"/> finds.</param>
    public static string OfPlainText(SearchQuery query, string text, bool inAnyLanguage = false)
    {
        var marks = Marks(query, text, inAnyLanguage);
        var (start, end) = Part(text, marks);
        var html = new StringBuilder(start > 0 ? "…" : "");
        var at = start;
        foreach (var (from, to) in marks.Where(m => m.Start >= start && m.End <= end))
        {
            html.Append(Html(text[at..from])).Append("<mark>").Append(Html(text[from..to])).Append("</mark>");
            at = to;
        }
        return html.Append(Html(text[at..end])).Append(end < text.Length ? "…" : "").ToString();
    }

    /// <summary>The whole text if it is short, or if it has only other forms of the words.</summary>
    private static string SourceOf(SearchQuery query, string body)
    {
        if (body.Length <= 4 * Around)
            return body;
        var found = query.Wanted.Select(term => body.IndexOf(string.Join(' ', term.Words), StringComparison.OrdinalIgnoreCase));
        if (found.Where(at => at >= 0).DefaultIfEmpty(-1).Min() is not (>= 0 and var first))
            return body;
        var part = body[Math.Max(0, first - Around)..Math.Min(body.Length, first + Around)];
        // The match may be inside another word or in the address of a link.
        return Marks(query, Excerpt.PlainText(part)).Count > 0 ? part : body;
    }

    /// <summary>The places of the matching words, in order and without overlaps.</summary>
    private static List<(int Start, int End)> Marks(SearchQuery query, string text, bool inAnyLanguage = false)
    {
        var (marks, words) = (new List<(int Start, int End)>(), SearchWords.Of(text));
        var (languages, pieces) = (inAnyLanguage ? SearchLanguage.Any : SearchLanguage.MaskOf(words), IndexedPieces.Of(text, words));
        foreach (var term in query.Wanted.SelectMany(t => t.Alternatives.Prepend(t)))
        {
            marks.AddRange(PlacesOf(term, words, languages));
            if (!term.IsExact)
                marks.AddRange(PlacesOf(term, pieces.Joined, languages).Concat(PlacesOf(term, pieces.Pieces, languages)));
            if (term.Parts is { } parts)
                marks.AddRange(PlacesOf(term, pieces.Runs, languages).Concat(PlacesOfParts(parts, words, pieces, languages)));
        }
        marks.Sort();
        var separate = new List<(int Start, int End)>();
        foreach (var mark in marks)
        {
            if (separate.Count > 0 && mark.Start < separate[^1].End)
                separate[^1] = (separate[^1].Start, Math.Max(separate[^1].End, mark.End));
            else
                separate.Add(mark);
        }
        return separate;
    }

    private static IEnumerable<(int Start, int End)> PlacesOf(SearchTerm term, IReadOnlyList<SearchWord> words, int languages)
    {
        if (words.Count == 0)
            yield break;
        var found = term.Forms?.Among(words.Select(word => word.Text)) ?? [];
        var forms = found.Where(form => (form.Languages & languages) != 0).Select(form => form.Form).ToHashSet();
        for (var i = 0; i + term.Words.Count <= words.Count; i++)
            if (forms.Contains(words[i].Text) || IsAt(term, words, i))
                yield return (words[i].Start, words[i + term.Words.Count - 1].End);
    }

    /// <summary>A compound is marked as a whole.</summary>
    private static IEnumerable<(int Start, int End)> PlacesOfParts(
        TermParts parts,
        IReadOnlyList<SearchWord> words,
        IndexedPieces pieces,
        int languages
    )
    {
        foreach (var compounds in parts.Compounds)
        foreach (var word in words.Concat(pieces.Runs))
            if ((compounds.LanguagesOf(word.Text) & languages) != 0)
                yield return (word.Start, word.End);
        foreach (var split in parts.Splits.Where(split => (split.Languages & languages) != 0))
        {
            var found = split.Phrases.Select(PlacesOfPhrase);
            if (found.All(places => places.Any()))
                foreach (var place in found.SelectMany(places => places))
                    yield return place;
        }

        IEnumerable<(int Start, int End)> PlacesOfPhrase(IReadOnlyList<string> phrase)
        {
            var term = new SearchTerm(phrase, IsExact: true, IsBeginning: false);
            return new[] { words, pieces.Joined, pieces.Runs }.SelectMany(some => PlacesOf(term, some, languages));
        }
    }

    private static bool IsAt(SearchTerm term, IReadOnlyList<SearchWord> words, int place)
    {
        for (var i = 0; i < term.Words.Count; i++)
        {
            var (wanted, word) = (term.Words[i], words[place + i].Text);
            var isEqual =
                term.IsBeginning && i == term.Words.Count - 1 ? word.StartsWith(wanted, StringComparison.Ordinal) : word == wanted;
            if (!isEqual)
                return false;
        }
        return true;
    }

    private static (int Start, int End) Part(string text, List<(int Start, int End)> marks)
    {
        var start = 0;
        if (text.Length > MaxLength && marks.Count > 0)
        {
            var first = FirstOfMost(marks);
            start = Math.Max(0, Math.Min(first.Start - Before, text.Length - MaxLength));
            start = AtWord(text, start, first.Start);
        }
        var end = Math.Min(text.Length, start + MaxLength);
        if (end < text.Length && text.LastIndexOf(' ', end, MaxLength / 2) is > 0 and var space)
            end = space;
        return (start, end < text.Length && char.IsLowSurrogate(text[end]) ? end - 1 : end);
    }

    /// <summary>The mark after which most other marks fit into an excerpt.</summary>
    private static (int Start, int End) FirstOfMost(List<(int Start, int End)> marks)
    {
        var (best, most, end) = (0, 0, 0);
        for (var first = 0; first < marks.Count; first++)
        {
            while (end < marks.Count && marks[end].End <= marks[first].Start + MaxLength - Before)
                end++;
            if (end - first > most)
                (best, most) = (first, end - first);
        }
        return marks[best];
    }

    /// <summary>The first start of a word from here; texts without spaces can start anywhere, but not inside a character.</summary>
    private static int AtWord(string text, int start, int limit)
    {
        if (start == 0)
            return 0;
        var space = text.IndexOf(' ', start, limit - start);
        if (space >= 0)
            return space + 1;
        return char.IsLowSurrogate(text[start]) ? start + 1 : start;
    }

    private static string Html(string text) => HtmlEncoder.Default.Encode(text);
}
