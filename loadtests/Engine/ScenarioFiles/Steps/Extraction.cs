using System.Text.Json;
using System.Text.RegularExpressions;
using AngleSharp.Dom;
using AngleSharp.Html.Dom;
using AngleSharp.Html.Parser;
using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>An entry of <c>take</c>: finds the value of a variable in an answer.</summary>
internal sealed class Extraction
{
    /// <summary>Ends a pattern that tries too many ways.</summary>
    private static readonly TimeSpan RegexTimeout = TimeSpan.FromSeconds(2);

    private readonly Func<Answer, IEnumerable<string>> _find;
    private readonly Regex? _regex;
    private readonly Pick _pick;

    /// <param name="node">A JSON path, or a map that says where the value is.</param>
    public Extraction(FileNode node)
    {
        (Name, Line) = (Names.Of(node), node.Line);
        if (node.Pairs is null)
        {
            _find = FromJson(node);
            return;
        }
        var section = new Section(node, "json", "html", "attribute", "header", "regex", "pick");
        _pick = section["pick"]?.Choice<Pick>() ?? Pick.First;
        _regex = section["regex"] is { } pattern ? RegexOf(pattern) : null;
        var source = section.OneOf("json", "html", "header");
        if (source != "html" && section["attribute"] is { } attribute)
            throw attribute.Mistake("'attribute' needs 'html'.");
        _find = source switch
        {
            "json" => FromJson(section.Required("json")),
            "html" => FromHtml(Selector(section.Required("html")), section["attribute"]?.Label()),
            "header" => FromHeader(section.Required("header").Label()),
            _ when _regex is not null => answer => [answer.Text],
            _ => throw node.Mistake($"'{Name}' needs one of: json, html, header, regex."),
        };
    }

    private enum Pick
    {
        First,
        Last,
        Random,
    }

    public string Name { get; }

    public long Line { get; }

    /// <summary>A valid CSS selector.</summary>
    public static string Selector(FileNode node)
    {
        if (node.IsEmpty)
            throw node.Mistake($"'{node.Key}' is empty. Put a selector that begins with # in quotes, because # begins a comment.");
        try
        {
            using var empty = new HtmlParser().ParseDocument("");
            empty.QuerySelector(Fixed(node));
            return node.Text();
        }
        catch (DomException)
        {
            throw node.Mistake($"'{node.Text()}' is not a CSS selector.");
        }
    }

    /// <returns>Null if the answer has no such value.</returns>
    public string? From(Answer answer, Random random)
    {
        var found = _find(answer);
        if (_regex is not null)
            found = found.SelectMany(text => _regex.Matches(text)).Select(match => match.Groups[match.Groups.Count > 1 ? 1 : 0].Value);
        return _pick switch
        {
            Pick.First => found.FirstOrDefault(),
            Pick.Last => found.LastOrDefault(),
            _ => found.ToList() is [_, ..] all ? all[random.Next(all.Count)] : null,
        };
    }

    private static string Fixed(FileNode node) =>
        node.Text().Contains("${", StringComparison.Ordinal) ? throw node.Mistake($"'{node.Key}' cannot have variables.") : node.Text();

    private static Regex RegexOf(FileNode node)
    {
        try
        {
            return new(Fixed(node), RegexOptions.None, RegexTimeout);
        }
        catch (ArgumentException e)
        {
            throw node.Mistake(e.Message);
        }
    }

    private static Func<Answer, IEnumerable<string>> FromJson(FileNode node)
    {
        var path = new JsonPath(Fixed(node), node);
        return answer => path.Find(answer.Json).Where(json => json.ValueKind != JsonValueKind.Null).Select(JsonPath.TextOf);
    }

    private static Func<Answer, IEnumerable<string>> FromHeader(string name) => answer => answer.Header(name);

    private static Func<Answer, IEnumerable<string>> FromHtml(string selector, string? attribute) =>
        answer => answer.Html.QuerySelectorAll(selector).Select(element => ValueOf(element, attribute)).OfType<string>();

    private static string? ValueOf(IElement element, string? attribute)
    {
        if (attribute is not null)
            return element.GetAttribute(attribute);
        return element is IHtmlInputElement input ? input.Value : element.TextContent.Trim();
    }
}
