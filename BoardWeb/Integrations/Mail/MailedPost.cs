using System.Net;
using System.Text;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Files;
using MimeKit.Text;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>
/// A post for places outside of the board, as HTML and as text. It is made from the HTML of the page, of which only the listed elements
/// stay. So it loads nothing: pictures and players become links. What the page hides until a click is left out.
/// </summary>
public sealed class MailedPost
{
    private const string Cell = " style=\"padding:4px 8px;border:1px solid #d5d7d4\"";

    /// <summary>The elements that stay, with their attributes.</summary>
    private static readonly Dictionary<string, string> Kept = new(
        "em strong del code sup sub ul ol li thead tbody tr h3 h4 h5 h6".Split(' ').Select(name => KeyValuePair.Create(name, ""))
    )
    {
        ["p"] = " dir=\"auto\" style=\"margin:8px 0\"",
        ["blockquote"] = " style=\"margin:8px 0;padding:1px 12px;background:#f4f4f2;color:#565c5e\"",
        ["pre"] = " dir=\"ltr\" style=\"padding:8px;background:#f4f4f2;font-size:14px;white-space:pre-wrap\"",
        ["table"] = " style=\"border-collapse:collapse\"",
        ["th"] = Cell,
        ["td"] = Cell,
    };

    private readonly StringBuilder _html = new();
    private readonly IndentedText _text = new();

    /// <summary>The next number of each open list; null for bullets.</summary>
    private readonly Stack<long?> _lists = new();

    private readonly HtmlTokenizer _tokens;
    private readonly string? _home;
    private readonly string? _address;
    private readonly string _linkStyle;

    /// <summary>The open link and the text in it.</summary>
    private (string Address, string Words)? _link;
    private bool _keepsLines;

    private MailedPost(HtmlTokenizer tokens, string? home, string? address, string linkStyle) =>
        (_tokens, _home, _address, _linkStyle) = (tokens, home, address, linkStyle);

    public string Html => _html.ToString();

    public string Text => _text.ToString();

    /// <summary>Each line is marked as a quote, so that no post can pass for the lines of the board around it.</summary>
    public string Quoted => string.Join('\n', Text.Split('\n').Select(line => $"> {line}".TrimEnd()));

    /// <param name="home">The address of the board; null for a text without any links.</param>
    /// <param name="address">The full address of the post, for what only the board can show; null if it has none.</param>
    /// <param name="color">That of links; null for the default of the reader's program.</param>
    public static MailedPost Of(
        string markdown,
        string? home,
        string? address,
        string? color = null,
        bool formulas = false,
        Repository? repository = null
    )
    {
        using var reader = new StringReader(MarkdownText.ToHtml(markdown, null, formulas, repository));
        var linkStyle = color is null ? "" : $" style=\"color:{WebUtility.HtmlEncode(color)}\"";
        var post = new MailedPost(new(reader) { DecodeCharacterReferences = true }, home, address, linkStyle);
        while (post._tokens.ReadNextToken(out var token))
        {
            if (token is HtmlDataToken data)
                post.Write(data.Data);
            else if (token is HtmlTagToken { IsEndTag: true } end)
                post.Close(end.Name);
            else if (token is HtmlTagToken tag)
                post.Open(tag);
        }
        return post;
    }

    private static string? ValueOf(HtmlTagToken tag, string name) => tag.Attributes.FirstOrDefault(a => a.Name == name)?.Value;

    private static bool HasClass(HtmlTagToken tag, string name) => ValueOf(tag, "class")?.Split(' ').Contains(name) == true;

    private void Open(HtmlTagToken tag)
    {
        switch (tag.Name)
        {
            case "details" when HasClass(tag, "spoiler"):
                Skip(tag.Name);
                OpenElement("p", tag);
                Replace(T["Letter.Spoiler"], _address);
                Close("p");
                break;
            case var _ when HasClass(tag, "spoiler"):
                Skip(tag.Name);
                Replace(T["Letter.Spoiler"], _address);
                break;
            case "svg" or "button":
            case "a" when HasClass(tag, "footnote-backref"):
                Skip(tag.Name);
                break;
            case "span" when HasClass(tag, "player"):
                var source = Skip(tag.Name) ?? "";
                Replace(FileKind.IsVideoName(source) ? T["Letter.Video"] : T["Letter.Audio"], Full(source) ?? _address);
                break;
            // Many mail programs ignore the style that would keep spaces.
            case "span" when HasClass(tag, "as-typed") && _tokens.ReadNextToken(out var next) && next is HtmlDataToken spaces:
                _html.AppendJoin("", spaces.Data.Select(space => space == '\t' ? "&emsp;&emsp;" : "&nbsp;"));
                _text.Write(spaces.Data);
                break;
            case "img":
                Replace(T["Letter.Picture", ValueOf(tag, "alt")], Full(ValueOf(tag, "src")));
                break;
            case "input":
                Write(tag.Attributes.Any(a => a.Name == "checked") ? "☑" : "☐");
                break;
            case "a":
                BeginLink(Full(ValueOf(tag, "href")));
                break;
            case "br":
                _html.Append("<br>");
                _text.EndLine();
                break;
            case "hr":
                _html.Append("<hr>");
                _text.Write("* * *");
                _text.EndParagraph();
                break;
            default:
                OpenElement(tag.Name == "summary" ? "p" : tag.Name, tag);
                break;
        }
    }

    private void OpenElement(string name, HtmlTagToken tag)
    {
        var numbering = name == "li" ? "value" : "start";
        long? start = long.TryParse(ValueOf(tag, numbering), out var first) ? first : null;
        if (Kept.TryGetValue(name, out var attributes))
            _html.Append($"<{name}{attributes}{(start is null ? "" : $" {numbering}=\"{start}\"")}>");
        _keepsLines |= name == "pre" || HasClass(tag, "as-typed");
        switch (name)
        {
            case "ul" or "ol":
                _lists.Push(name == "ol" ? start ?? 1 : null);
                break;
            case "li":
                _lists.TryPop(out var number);
                _lists.Push((number = start ?? number) + 1);
                var mark = number is null ? "- " : $"{number}. ";
                _text.Indent(mark, new(' ', mark.Length));
                break;
            case "blockquote":
                _text.Indent("", "> ");
                break;
            case "th" or "td":
                _text.Write("| ");
                break;
            case "sup":
                _text.Write("[");
                break;
        }
    }

    private void Close(string name)
    {
        if (name == "summary")
        {
            Skip("details");
            Write(" ");
            Replace(T["Letter.Folded"], _address);
            name = "p";
        }
        if (Kept.ContainsKey(name))
            _html.Append($"</{name}>");
        switch (name)
        {
            case "a":
                EndLink();
                break;
            case "li":
                _text.Unindent();
                break;
            case "blockquote":
                _text.Unindent();
                _text.EndParagraph();
                break;
            case "ul" or "ol":
                if (_lists.TryPop(out _) && _lists.Count == 0)
                    _text.EndParagraph();
                break;
            case "th" or "td":
                _text.Write(" ");
                break;
            case "sup":
                _text.Write("]");
                break;
            case "tr":
                _text.EndLine();
                break;
            case "p" or "pre" or "table" or "div" or "figure" or "h3" or "h4" or "h5" or "h6":
                _keepsLines = false;
                _text.EndParagraph();
                break;
        }
    }

    /// <summary>Reads to the end of an element.</summary>
    /// <returns>The first <c>src</c> in it.</returns>
    private string? Skip(string name)
    {
        string? source = null;
        for (var depth = 1; depth > 0 && _tokens.ReadNextToken(out var token); )
        {
            if (token is not HtmlTagToken tag)
                continue;
            source ??= ValueOf(tag, "src");
            if (tag.Name == name)
                depth += tag.IsEndTag ? -1 : 1;
        }
        return source;
    }

    private void Write(string words)
    {
        var encoded = WebUtility.HtmlEncode(words);
        _html.Append(_keepsLines ? encoded.ReplaceLineEndings("<br>") : encoded);
        _text.Write(_keepsLines ? words : words.Replace("\n", "", StringComparison.Ordinal));
        if (_link is { } link)
            _link = (link.Address, link.Words + words);
    }

    /// <summary>Names what an email cannot show. Inside of a link, that link stays.</summary>
    private void Replace(string words, string? address)
    {
        var isInLink = _link is not null;
        if (!isInLink)
            BeginLink(address);
        Write($"[{words}]");
        if (!isInLink)
            EndLink();
    }

    private void BeginLink(string? address)
    {
        if (address is null)
            return;
        _link = (address, "");
        _html.Append($"<a href=\"{WebUtility.HtmlEncode(address)}\"{_linkStyle}>");
    }

    private void EndLink()
    {
        if (_link is not { } link)
            return;
        _html.Append("</a>");
        if (link.Address != link.Words && link.Address != $"mailto:{link.Words}")
            _text.Write($" <{link.Address}>");
        _link = null;
    }

    /// <summary>Null for a place in the page, such as a footnote.</summary>
    private string? Full(string? address) =>
        address switch
        {
            _ when _home is null => null,
            ['/', ..] => _home + address,
            not null when LinkAddress.HasScheme(address) => address,
            _ => null,
        };
}
