using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Languages;

/// <summary>The names of languages in the form of BCP 47, which browsers use: <c>pl</c>, <c>pt-BR</c>, <c>zh-Hans</c>.</summary>
public static partial class LanguageTag
{
    /// <summary>In characters: a language, a script, a region and a variant.</summary>
    public const int MaxLength = 21;

    private static readonly string[] RightToLeftScripts = "Adlm Arab Hebr Mand Nkoo Rohg Syrc Thaa".Split(' ');

    private static readonly string[] RightToLeftLanguages =
        "aeb aii apc ar arc arq ars ary arz azb bal ckb dv fa glk he iw ks lrc mzn nqo pnb prs ps rhg sd sdh skr syr ug ur yi".Split(' ');

    /// <summary>Also reads the names of gettext, such as <c>pt_BR</c> and <c>sr@latin</c>. Null if it is not a name.</summary>
    public static string? Of(string? name)
    {
        if (name is not { Length: <= 2 * MaxLength } || Parts().Match(name.Trim().ToLowerInvariant()) is not { Success: true } match)
            return null;
        var (script, variant) = match.Groups["variant"].Value switch
        {
            "latin" => ("latn", ""),
            "cyrillic" => ("cyrl", ""),
            var other => (match.Groups["script"].Value, other),
        };
        string[] parts =
        [
            match.Groups["language"].Value,
            script.Length == 0 ? "" : char.ToUpperInvariant(script[0]) + script[1..],
            match.Groups["region"].Value.ToUpperInvariant(),
            variant,
        ];
        return string.Join('-', parts.Where(part => part.Length > 0));
    }

    public static bool IsRightToLeft(string tag) =>
        ScriptOf(tag) is { } script ? RightToLeftScripts.Contains(script) : RightToLeftLanguages.Contains(LanguageOf(tag));

    /// <summary>How well an offered language serves a reader who wants another one. Higher is better, and 0 is not at all.</summary>
    public static int Fit(string wanted, string offered)
    {
        if (wanted == offered)
            return 8;
        if (!LanguageOf(wanted.AsSpan()).SequenceEqual(LanguageOf(offered.AsSpan())))
            return 0;
        return 1 + (ScriptOf(wanted) == ScriptOf(offered) ? 4 : 0) + (wanted.StartsWith(offered + "-", StringComparison.Ordinal) ? 2 : 0);
    }

    /// <summary><c>pt</c> for <c>pt-BR</c>.</summary>
    public static string LanguageOf(string tag) => LanguageOf(tag.AsSpan()).ToString();

    private static ReadOnlySpan<char> LanguageOf(ReadOnlySpan<char> tag) => tag.IndexOf('-') is > 0 and var end ? tag[..end] : tag;

    /// <summary>For Chinese, browsers name only the region.</summary>
    private static string? ScriptOf(string tag) =>
        tag.Split('-') switch
        {
            [_, { Length: 4 } script, ..] => script,
            ["zh", "TW" or "HK" or "MO", ..] => "Hant",
            ["zh", ..] => "Hans",
            _ => null,
        };

    [GeneratedRegex(
        """
            ^(?<language>[a-z]{2,3}) ([-_](?<script>[a-z]{4}))? ([-_](?<region>[a-z]{2}|[0-9]{3}))?
            (\.[a-z0-9-]+)? ([-_@](?<variant>[a-z0-9]{5,8}))? \z
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex Parts();
}
