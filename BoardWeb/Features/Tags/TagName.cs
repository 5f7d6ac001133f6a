using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Reading.Search;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>One spelling of a tag. Names that differ only in case, accents or separators have the same <see cref="Key"/>.</summary>
public sealed partial record TagName
{
    /// <summary>Signs that tell names apart, as in C, C++ and C#.</summary>
    private const string Signs = "+#&";

    /// <summary>Punctuation that people put between the words of a name, or leave out.</summary>
    private const string Separators = "-_.:'’·・";

    /// <summary>They join emoji, and shape Persian and Indic letters.</summary>
    private const string Joiners = "\u200C\u200D";

    public static readonly Guid FirstId = CoreTables.FirstTagId,
        LastId = CoreTables.LastTagId;

    private const int PrefixBytes = 6;

    private TagName(string text, string key)
    {
        byte[] id = [.. Ids.Bytes(FirstId)[..PrefixBytes], .. SHA256.HashData(Encoding.UTF8.GetBytes(key))[..(16 - PrefixBytes)]];
        (Text, Key, Id) = (text, key, Ids.Of(id));
    }

    /// <summary>It has no spaces, commas or slashes.</summary>
    public string Text { get; }

    public string Key { get; }

    /// <summary>Stands for the key in rows of the core. They are stored, so the folding of keys must not change.</summary>
    public Guid Id { get; }

    public string Address => $"/tag/{Uri.EscapeDataString(Text)}";

    /// <summary>A name in an address, a search or a row. Signs that are not allowed separate words. Null if nothing is left.</summary>
    public static TagName? Of(string? text) => Read(text ?? "").Name;

    /// <summary>Checks a name that somebody wants to give.</summary>
    /// <returns>The name, or what is wrong as a message for the user.</returns>
    public static (TagName? Name, string? Fault) Parse(string? typed)
    {
        var (name, refused) = Read(typed ?? "");
        var shown = UserText.Cut(UserText.OneLine(typed ?? ""), CoreTables.MaxTagName);
        return (name, refused) switch
        {
            (_, { } sign) => (null, T["Tags.BadSign", shown, sign.ToString()]),
            (null, _) => (null, T["Tags.NoLetter", shown]),
            ({ Text.Length: > CoreTables.MaxTagName }, _) => (null, T["Tags.TooLong", shown, CoreTables.MaxTagName]),
            _ => (name, null),
        };
    }

    /// <summary>The names in lists such as <c>tea, green tea</c> or <c>#tea #cake</c>.</summary>
    public static IEnumerable<string> Split(IEnumerable<string?> lists) =>
        lists.SelectMany(list => Between().Split(list ?? "")).Where(name => !UserText.IsInvisible(name));

    public override string ToString() => Text;

    private static (TagName? Name, Rune? Refused) Read(string typed)
    {
        var (text, refused) = (new StringBuilder(), (Rune?)null);
        foreach (var each in typed.EnumerateRunes())
        {
            var rune = each.Value is >= 0xFF01 and <= 0xFF5E ? new Rune(each.Value - 0xFEE0) : each; // full-width ASCII
            var isGap = Rune.IsWhiteSpace(rune) || rune.Value == '/' || Rune.GetUnicodeCategory(rune) == UnicodeCategory.DashPunctuation;
            if (IsMark(rune) || IsIn(Joiners, rune))
                text.Append(text.Length == 0 ? "" : rune.ToString());
            else if (!isGap && (UserText.IsInvisible(rune.ToString()) || (rune.Value == '#' && text.Length == 0)))
                continue;
            else if (!isGap && (IsLetter(rune) || IsIn(Signs + Separators, rune)))
                text.Append(rune);
            else
            {
                refused ??= isGap ? null : rune;
                text.Append(text.Length == 0 || text[^1] == '-' ? "" : "-");
            }
        }
        var name = text.ToString().TrimEnd('-', '.');
        return (name.EnumerateRunes().Any(IsLetter) ? new(name, KeyOf(name)) : null, refused);
    }

    private static string KeyOf(string name)
    {
        var key = new StringBuilder(name.StartsWith('.') ? "." : ""); // .NET is not "net"
        var isSeparated = false;
        foreach (var rune in name.EnumerateRunes().SelectMany(Folded))
        {
            var last = key.Length > 0 ? key[^1] : ' ';
            if (FoldedLetters.Combine(last, rune.Value) is { } combined)
                key[^1] = combined;
            else if (IsIn(Separators, rune))
                isSeparated = true;
            else if (!FoldedLetters.IsAccent(rune) && !IsIn(Joiners, rune))
            {
                // Version 1.10 is not version 11.0.
                key.Append(isSeparated && char.IsDigit(last) && Rune.IsDigit(rune) ? "." : "").Append(rune);
                isSeparated = false;
            }
        }
        return key.ToString();

        static IEnumerable<Rune> Folded(Rune rune) => (FoldedLetters.Of(rune, out var lower) ?? lower.ToString()).EnumerateRunes();
    }

    private static bool IsIn(string signs, Rune rune) => rune.IsBmp && signs.Contains((char)rune.Value, StringComparison.Ordinal);

    /// <summary>Also numbers and emoji.</summary>
    private static bool IsLetter(Rune rune) => Rune.IsLetter(rune) || Rune.IsNumber(rune) || (!rune.IsAscii && Rune.IsSymbol(rune));

    private static bool IsMark(Rune rune) =>
        Rune.GetUnicodeCategory(rune)
            is UnicodeCategory.NonSpacingMark
                or UnicodeCategory.SpacingCombiningMark
                or UnicodeCategory.EnclosingMark;

    [GeneratedRegex(@"[,;，；、،\n]|\s(?=#)", RegexOptions.CultureInvariant)]
    private static partial Regex Between();
}
