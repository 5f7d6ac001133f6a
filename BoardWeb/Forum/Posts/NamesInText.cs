using System.Data.Common;
using System.Text;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Whom a text mentions.</summary>
/// <param name="Key">The name as it was written (<see cref="Mentions.KeyOf"/>); null if the account was closed.</param>
/// <param name="Name">The current name; null for a group, or if the account has not arrived.</param>
internal sealed record Mentioned(string? Key, Guid Account, string? Name);

/// <summary>A version of a post.</summary>
/// <param name="Id">That of the post or edit with this text.</param>
/// <param name="Replied">The current name of the author of the post that it replies to; null if there is none.</param>
internal sealed record StoredText(Guid Id, Guid Post, Guid Topic, string Body, string? Replied);

/// <summary>The people whom a text names. The stored text never changes, so their current names replace the written ones when it is
/// shown.</summary>
/// <param name="People">In the order of the text.</param>
/// <param name="Headings">The names above quotes that are no longer current, each with the current one.</param>
/// <param name="Repeated">See <see cref="ClosedNames.Repeated"/>.</param>
internal sealed partial record NamesInText(
    SequenceKey<Mentioned> People,
    SequenceKey<(string Written, string Current)> Headings,
    SequenceKey<string> Repeated
)
{
    public static readonly NamesInText None = new(new([]), new([]), new([]));

    private static readonly Mentioned Somebody = new(null, Guid.Empty, null);

    /// <summary>Reads the names in these texts, and returns a function that gives those of each.</summary>
    /// <param name="showsQuotes">False saves the queries for <see cref="Headings"/>.</param>
    public static Func<StoredText, NamesInText> Of(DbConnection connection, List<StoredText> texts, bool showsQuotes = true)
    {
        var people = Mentions.Of(connection, [.. texts.Where(text => Mentions.MayBeIn(text.Body)).Select(text => text.Id)]);
        var (headings, repeated) = (
            QuoteHeadings.Of(connection, showsQuotes ? texts : []),
            ClosedNames.Repeated(connection, texts, people)
        );
        return people.Count + headings.Count + repeated.Count == 0
            ? _ => None
            : text => new(new([.. people[text.Id]]), new([.. headings[text.Id]]), new([.. repeated[text.Id]]));
    }

    /// <summary>The keys of all that looks like a mention, also in quotes and code.</summary>
    public static IEnumerable<string> KeysIn(string body) => WrittenIn(body).Select(mention => mention.Key);

    /// <summary>The mention means one of the groups or open accounts.</summary>
    public static bool IsLinked(string key, IEnumerable<Mentioned> people) =>
        Mentions.Candidates(key).Any(name => people.Any(person => person.Key == name || person.Key == Mentions.OfGroup + name));

    /// <summary>The keys of the mentions that mean closed accounts or nobody, in the order of the text.</summary>
    public static List<string> Unknown(string body, IEnumerable<Mentioned> people) =>
        [.. MarkdownText.MentionsIn(body).Where(key => !IsLinked(key, people))];

    /// <summary>The text with current names, and the accounts of its mentions for <see cref="MarkdownText"/>.</summary>
    public (string Text, IReadOnlyDictionary<string, Guid>? People) ApplyTo(string body) => ApplyTo(body, onlyClosed: false);

    /// <summary>The text as it was written, but without the names of closed accounts. It still fits into a post.</summary>
    public string WithoutClosed(string body)
    {
        var text = ApplyTo(body, onlyClosed: true).Text;
        return text == body || Encoding.UTF8.GetByteCount(text) <= PostRules.MaxBodyBytes ? text : Anonymous().Replace(text, "?");
    }

    private (string Text, IReadOnlyDictionary<string, Guid>? People) ApplyTo(string body, bool onlyClosed)
    {
        var headings = onlyClosed ? Array.FindAll(Headings.Items, name => QuoteHeadings.IsAnonymous(name.Current)) : Headings.Items;
        body = QuoteHeadings.Replace(body, headings);
        if (People.Items.Length + Repeated.Items.Length == 0)
            return (body, null);
        var (open, closed) = (
            People.Items.Where(m => m.Key is not null).DistinctBy(m => m.Key),
            People.Items.Where(m => m.Key is null).ToList()
        );
        var people = open.ToDictionary(m => m.Key!, m => m.Account);
        var renamed = open.Where(m => !onlyClosed && IsRenamed(m)).ToDictionary(m => m.Key!);
        foreach (var key in Repeated.Items)
            renamed[key] = Somebody;
        // The names of closed accounts are erased, so only the order tells which mention is whose. In doubt, none shows a name.
        var unknown = closed.Count == 0 ? [] : Unknown(body, People.Items);
        foreach (var (i, key) in unknown.Index())
            renamed[key] = unknown.Count == closed.Count ? closed[i] : Somebody;
        if (renamed.Count == 0)
            return (body, people);
        var text = Replace(body, people, renamed);
        foreach (var person in renamed.Values)
            if (person.Name is not null && Mentions.KeyOf(person.Name, isQuoted: true) is { } key)
                people[key] = person.Account;
        return (text, people);
    }

    private static bool IsRenamed(Mentioned person) =>
        person.Name is not null && Mentions.KeyOf(person.Name, isQuoted: true) is { } key && key.Split('~')[0] != person.Key!.Split('~')[0];

    private static IEnumerable<(int At, string Written, string Key, int Length)> WrittenIn(string body)
    {
        for (var at = 0; at < body.Length; at++)
        {
            if (!Mentions.AtSigns.Contains(body[at]))
                continue;
            if (MentionParser.Read(body.AsSpan(at), at == 0 ? ' ' : body[at - 1]) is not var (written, key, length))
                continue;
            yield return (at, written, key, length);
            at += length - 1;
        }
    }

    private static string Replace(string body, Dictionary<string, Guid> people, Dictionary<string, Mentioned> renamed)
    {
        var (text, copied) = (new StringBuilder(), 0);
        foreach (var (at, written, key, length) in WrittenIn(body))
        {
            var name = Mentions.LinkOf(key, people)?.Name ?? key;
            if (!renamed.TryGetValue(name, out var person))
                continue;
            // In scripts without spaces, other words can follow the name.
            text.Append(body, copied, at - copied).Append("@\"").Append(person.Name ?? NameQueries.Anonymous).Append('"');
            text.Append(written.AsSpan(Math.Min(name.Length, written.Length)));
            copied = at + length;
        }
        return text.Append(body, copied, body.Length - copied).ToString();
    }

    /// <summary>What stands for a closed account in a mention, or above a quote.</summary>
    [GeneratedRegex($@"@""{NameQueries.Anonymous}(~\w+)?""|(?<=\*\*){NameQueries.Anonymous}~\w+(?=\*\*)")]
    private static partial Regex Anonymous();
}
