using System.Data.Common;
using System.Globalization;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Markdig.Helpers;
using Markdig.Parsers;
using Markdig.Syntax.Inlines;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>
/// Parses mentions: <c>@name</c>, <c>@"name with spaces"</c>, or <c>@name~ab12</c> if several accounts have the same name. A mention cannot
/// follow a letter, a digit or another character that can be part of an email address. Code and links are parsed first. In scripts without
/// spaces, the name can be followed directly by other words (<see cref="Mentions.Candidates"/>).
/// </summary>
internal sealed class MentionParser : InlineParser
{
    /// <summary>A name, its suffix (<c>~ab12</c>) and one more character, so that too long names are detected.</summary>
    private const int MaxNamed = AccountName.MaxLength + 5 + 1;

    public MentionParser() => OpeningCharacters = [.. Mentions.AtSigns];

    public override bool Match(InlineProcessor processor, ref StringSlice slice)
    {
        var text = slice.Text.AsSpan(slice.Start, slice.Length);
        if (Read(text, slice.PeekCharExtra(-1)) is not var (name, key, length))
            return false;
        var start = processor.GetSourcePosition(slice.Start, out var line, out var column);
        processor.Inline = new MentionInline(text[0] + name, key)
        {
            Unlinked = Mentions.KeyOf(name) is null ? text[..length].ToString() : text[0] + name,
            Span = new(start, start + length - 1),
            Line = line,
            Column = column,
        };
        slice.Start += length;
        return true;
    }

    /// <summary>The mention with which a text begins, and its number of characters; null if there is none.</summary>
    /// <param name="text">It begins with one of <see cref="Mentions.AtSigns"/>.</param>
    public static (string Name, string Key, int Length)? Read(ReadOnlySpan<char> text, char before)
    {
        if (Scripts.IsInWord(before) || before is '.' or '_' or '%' or '+' or '-' or '/' || Mentions.AtSigns.Contains(before))
            return null;
        if (Named(text[1..], out var length) is not { } name || Mentions.KeyOf(name, text[1] == '"') is not { } key)
            return null;
        length++;
        var isAddress = length < text.Length && Mentions.AtSigns.Contains(text[length]);
        return isAddress ? null : (name, key, length);
    }

    /// <param name="length">The number of characters, including quotes.</param>
    private static string? Named(ReadOnlySpan<char> text, out int length)
    {
        length = 0;
        if (text.Length > 0 && text[0] == '"')
        {
            var end = text[1..Math.Min(text.Length, MaxNamed + 1)].IndexOf('"');
            if (end < 1)
                return null;
            length = end + 2;
            return text.Slice(1, end).ToString();
        }
        text = text[..Math.Min(text.Length, MaxNamed)];
        length = AccountName.LengthAtStart(text);
        if (length < text.Length && text[length] == '~')
            do length++;
            while (length < text.Length && char.IsAsciiLetterOrDigit(text[length]));
        if (length > AccountName.MaxLength && Scripts.IsWithoutSpaces(text[AccountName.MaxLength]))
            length = AccountName.MaxLength;
        while (length > 0 && !AccountName.CanEndWith(text[length - 1]))
            length--; // punctuation after the name
        return length == 0 ? null : text[..length].ToString();
    }
}

/// <summary>A mention in a parsed text. It is replaced by a link or plain text before rendering.</summary>
/// <param name="shown">The displayed text.</param>
/// <param name="key">See <see cref="Mentions.KeyOf"/>.</param>
internal sealed class MentionInline(string shown, string key) : LeafInline
{
    public string Shown => shown;

    public string Key => key;

    /// <summary>The text if nobody has the name. What only an imported person can be called keeps its quotes.</summary>
    public string Unlinked { get; init; } = "";
}

/// <summary>Finds the accounts that are mentioned in a text.</summary>
public static class Mentions
{
    /// <summary>The sign before a name: in ASCII, and in full and small width, which keyboards for Chinese and Japanese produce.</summary>
    internal const string AtSigns = "@＠﹫";

    /// <summary>The maximum number of people and groups that a text can mention: enough for a team. Each gets a row.</summary>
    public const int MaxPeople = 50;

    /// <summary>The number of names in one query. A pasted log can have thousands that mean nobody.</summary>
    private const int NamesAtOnce = 100;

    /// <summary>Stands before the key of a group where it is stored with those of people. No name of a person begins like this.</summary>
    public const string OfGroup = "@";

    /// <summary>The name that a mention means, and the page of its person or group; null if it means nobody.</summary>
    /// <param name="mentioned">The accounts and groups of one text, by key.</param>
    public static (string Name, string Address)? LinkOf(string key, IReadOnlyDictionary<string, Guid> mentioned)
    {
        foreach (var name in Candidates(key))
            if (mentioned.TryGetValue(OfGroup + name, out var group))
                return (name, Group.AddressOf(group));
            else if (mentioned.TryGetValue(name, out var person))
                return (name, $"/u/{person}");
        return null;
    }

    /// <summary>False if a text mentions nobody. This is faster than parsing it.</summary>
    public static bool MayBeIn(string text) => text.AsSpan().ContainsAny(AtSigns);

    /// <summary>The normalized name, so that different spellings match; null if the name is not valid.</summary>
    /// <param name="isQuoted">Also accepts most names of imported people.</param>
    public static string? KeyOf(string named, bool isQuoted = false)
    {
        var tilde = named.IndexOf('~', StringComparison.Ordinal);
        var (name, suffix) = tilde < 0 ? (named, "") : (named[..tilde], named[tilde..].ToLowerInvariant());
        if (suffix.Length > 0 && (suffix.Length != 5 || !suffix.Skip(1).All(char.IsAsciiHexDigit)))
            return null;
        return AccountName.Fault(name) is null || (isQuoted && MayBeImported(name)) ? AccountName.KeyOf(name) + suffix : null;
    }

    /// <summary>Texts with links, code, escapes or other formatting stay Markdown.</summary>
    private static bool MayBeImported(string name) =>
        name is { Length: > 0 and <= AccountName.MaxLength }
        && name == name.Trim()
        && name.Any(char.IsLetterOrDigit)
        && !name.Any(c => "\\*`<>/;:".Contains(c) || AtSigns.Contains(c) || char.IsControl(c))
        && !name.Any(c => char.GetUnicodeCategory(c) == UnicodeCategory.Format)
        && !name.Contains("  ", StringComparison.Ordinal)
        && !name.Contains("](", StringComparison.Ordinal);

    /// <summary>
    /// The names that a mention can mean, the longest first. In scripts without spaces between words, <c>@花子さん</c> can mean 花子さん, 花子さ,
    /// 花子 or 花. The longest name that somebody has is the mentioned one.
    /// </summary>
    /// <param name="key">See <see cref="KeyOf"/>.</param>
    public static IEnumerable<string> Candidates(string key)
    {
        yield return key;
        for (var length = key.Length - 1; length > 0; length--)
            if ((Scripts.IsWithoutSpaces(key[length]) || AccountName.IsApostrophe(key[length])) && AccountName.CanEndWith(key[length - 1]))
                yield return key[..length];
    }

    /// <summary>The accounts with these names on this node. If several have the same name, the earliest one is used.</summary>
    public static Dictionary<string, Guid> Find(DbConnection connection, IReadOnlyList<string> keys)
    {
        if (keys.Count == 0)
            return [];
        var names = keys.SelectMany(Candidates).Select(k => k.Split('~')[0]).Distinct();
        var accounts = names.Chunk(NamesAtOnce).SelectMany(some => NameQueries.Owners(connection, some)).ToLookup(a => a.Key);
        var found = new Dictionary<string, Guid>();
        foreach (var key in keys)
        foreach (var name in Candidates(key))
        {
            var account = accounts[name.Split('~')[0]].FirstOrDefault(a => a.Key == name || $"{a.Key}~{Ids.SuffixOf(a.Account)}" == name);
            if (account.Key is null)
                continue;
            found[name] = account.Account;
            break;
        }
        return found;
    }

    /// <summary>Whom each of these posts or edits mentions, as saved when they were written.</summary>
    internal static ILookup<Guid, Mentioned> Of(DbConnection connection, IReadOnlyCollection<Guid> texts)
    {
        if (texts.Count == 0)
            return Array.Empty<Mentioned>().ToLookup(person => person.Account);
        var sql = $"""
            SELECT m.text_id, IF({NameQueries.IsOpen("m.account_id")}, m.named, NULL), m.account_id, {NameQueries.Shown("a")}
            FROM mention m FORCE INDEX (by_text) LEFT JOIN account a ON a.id = m.account_id
            WHERE m.text_id IN {PreparedSql.List} AND m.kind = 'mention' ORDER BY m.id
            """;
        return connection
            .QueryAmong(sql, texts, row =>
                (Text: row.IdAt(0), Person: new Mentioned(row.TextOrNullAt(1), row.IdAt(2), row.TextOrNullAt(3)))
            )
            .ToLookup(row => row.Text, row => row.Person);
    }
}
