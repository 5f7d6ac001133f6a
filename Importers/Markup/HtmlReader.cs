using System.Net;
using System.Text.RegularExpressions;
using MimeKit.Text;

namespace Connect.Importers.Markup;

/// <summary>Reads HTML. Comments, scripts and hidden elements are left out. Unknown elements keep their text.</summary>
internal static partial class HtmlReader
{
    /// <param name="readText">Adds running text to the tree.</param>
    public static void Read(MarkupTree tree, string html, Action<string> readText)
    {
        using var reader = new StringReader(html);
        // No script runs. ScriptingEnabled only leaves the content of <noscript> unparsed.
        var tokens = new HtmlTokenizer(reader) { DecodeCharacterReferences = true, ScriptingEnabled = true };
        while (tokens.ReadNextToken(out var token))
        {
            if (token is HtmlTagToken tag)
                ReadTag(tree, tag.Name.ToLowerInvariant(), tag.IsEndTag, tag.IsEmptyElement, name => ValueOf(tag, name));
            else if (token is HtmlDataToken data and not HtmlScriptDataToken)
                readText(data.Data);
        }
    }

    /// <summary>Reads a single tag, such as <c>&lt;a href="/"&gt;</c>.</summary>
    public static void ReadTag(MarkupTree tree, string tag) =>
        ReadTag(tree, NameOf(tag), tag[1] == '/', tag[^2] == '/', name => Attribute(tag, name));

    /// <param name="name">In lower case.</param>
    public static void ReadTag(MarkupTree tree, string name, bool isEnd, bool isEmpty, Func<string, string?> attribute)
    {
        isEmpty |= name is "br" or "hr" or "img" or "input" or "meta" or "link" or "source" or "col" or "wbr" or "area" or "base";
        if (name == "body")
            tree.Close("head");
        if (!isEnd)
            Open(tree, name, attribute);
        if (isEnd || isEmpty)
            tree.Close(name);
        // These get no node: they are often unclosed or deeply nested, and would use up the depth.
        if (name is "p" or "div" || (name == "summary" && isEnd))
            tree.Add(new(MarkupKind.ParagraphBreak));
    }

    /// <summary>The name of a tag in lower case.</summary>
    public static string NameOf(string tag) => Name().Match(tag).Value.ToLowerInvariant();

    /// <summary>Browsers do not show the content of these elements.</summary>
    public static bool IsInvisible(string name) => name is "script" or "style" or "head" or "title" or "template" or "noscript" or "svg";

    /// <summary>The value of an attribute in a tag; null if it is missing.</summary>
    public static string? Attribute(string tag, string name)
    {
        if (name.Length > 0 && tag.Contains(name, StringComparison.OrdinalIgnoreCase))
            for (var found = AnyAttribute().Match(tag); found.Success; found = found.NextMatch())
                if (found.Groups["name"].ValueSpan.Equals(name, StringComparison.OrdinalIgnoreCase))
                    return WebUtility.HtmlDecode(found.Groups["value"].Value);
        return null;
    }

    private static void Open(MarkupTree tree, string name, Func<string, string?> attribute)
    {
        var isHidden = IsInvisible(name) || attribute("hidden") is not null || NotDisplayed().IsMatch(attribute("style") ?? "");
        var node = isHidden ? null : NodeOf(tree, name, attribute);
        if ((node is null && !Structure().IsMatch(name)) || name == "iframe")
            tree.Unconverted($"<{name}>", !isHidden && attribute("src") is { } source ? $"<{name} src=\"{source}\">" : $"<{name}>");
        if (isHidden)
            tree.Hide(name);
        else
            tree.Open(name, node);
    }

    private static string? ValueOf(HtmlTagToken tag, string name) =>
        tag.Attributes.FirstOrDefault(a => a.Name.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } found ? found.Value ?? "" : null;

    private static MarkupNode? NodeOf(MarkupTree tree, string name, Func<string, string?> attribute) =>
        name switch
        {
            "br" => new(MarkupKind.LineBreak),
            "hr" => new(MarkupKind.Rule),
            "b" or "strong" => new(MarkupKind.Bold),
            "i" or "em" => new(MarkupKind.Italic),
            "s" or "del" or "strike" => new(MarkupKind.Struck),
            "sup" => new(MarkupKind.Superscript),
            "sub" => new(MarkupKind.Subscript),
            "code" when tree.Current.Kind == MarkupKind.CodeBlock => SetLanguage(tree.Current, attribute("class")),
            "code" or "kbd" or "tt" or "samp" => new(MarkupKind.Code),
            "pre" => new(MarkupKind.CodeBlock),
            "a" when attribute("data-orig-href") is { } upload => new(MarkupKind.Link, url: upload),
            "div" or "source" when (attribute("data-orig-src") ?? attribute("data-video-src")) is { } upload => new(
                MarkupKind.Link,
                url: upload
            ),
            "a" when attribute("href") is { } url && !url.StartsWith('#') => new(MarkupKind.Link, url: url),
            "iframe" or "video" or "audio" or "source" when attribute("src") is { } url => new(MarkupKind.Link, url: url),
            "img" => Picture(attribute("class") ?? "", attribute("alt"), attribute("data-orig-src") ?? attribute("src")),
            "blockquote" => new(MarkupKind.Quote),
            "ul" => new(MarkupKind.List),
            "ol" => new(MarkupKind.List) { Number = BbElements.Number(attribute("start")) ?? 1 },
            "li" => new(MarkupKind.Item),
            ['h', >= '1' and <= '6'] => new(MarkupKind.Heading) { Number = name[1] - '0' },
            "table" => new(MarkupKind.Table),
            "tr" => new(MarkupKind.Row),
            "td" or "th" => new(MarkupKind.Cell, attribute("align")),
            "details" => new(MarkupKind.Section),
            "summary" => new(MarkupKind.Summary),
            "span" or "div" when attribute("class")?.Split(' ').Contains("spoiler") == true => new(MarkupKind.Spoiler),
            "input" when attribute("type") == "checkbox" => new(MarkupKind.Task, attribute("checked") is null ? " " : "x"),
            "aside" or "section" or "article" or "header" or "footer" or "center" or "figure" => new(MarkupKind.Paragraph),
            "dt" or "dd" or "caption" or "figcaption" or "address" => new(MarkupKind.Paragraph),
            _ => null,
        };

    private static MarkupNode? SetLanguage(MarkupNode code, string? classes)
    {
        code.Text = LanguageClass().Match(classes ?? "").Value;
        return null;
    }

    private static MarkupNode? Picture(string classes, string? description, string? url)
    {
        if (description is not null && (classes.Contains("emoji", StringComparison.Ordinal) || classes == "smilies"))
            return new(MarkupKind.Replaced, Emoji.OfSmiley(description) ?? description);
        return url is null || classes.Contains("avatar", StringComparison.Ordinal) ? null : new(MarkupKind.Picture, description, url);
    }

    /// <summary>Elements whose loss readers do not see.</summary>
    [GeneratedRegex(
        @"\A(?:p|div|span|a|img|code|html|head|title|meta|link|base|body|main|nav|thead|tbody|tfoot|col|colgroup|dl|picture|source|video"
            + @"|audio|track|wbr|time|label|\w+:\w+)\z"
    )]
    private static partial Regex Structure();

    [GeneratedRegex("[A-Za-z][A-Za-z0-9-]*")]
    private static partial Regex Name();

    [GeneratedRegex("""\s(?<name>[\w:-]+)(?:\s*=\s*(?:"(?<value>[^"]*)"|'(?<value>[^']*)'|(?<value>[^\s>]*)))?""")]
    private static partial Regex AnyAttribute();

    [GeneratedRegex(@"display\s*:\s*none|visibility\s*:\s*hidden", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex NotDisplayed();

    [GeneratedRegex(@"(?<=\blang(?:uage)?-)(?!auto|nohighlight)\S+")]
    private static partial Regex LanguageClass();
}
