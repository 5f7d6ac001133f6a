using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>Reads the address, the headers and the content of a request. In each of them, the value of a variable stays text.</summary>
internal sealed partial class RequestReader(Names names)
{
    /// <summary>The keys that make a step a request.</summary>
    public static readonly string[] Kinds = ["get", "post", "put", "patch", "delete", "head", "submit", "listen"];

    private static readonly JsonSerializerOptions AnyCase = new(JsonSerializerDefaults.Web);

    /// <param name="kind">The one of <see cref="Kinds"/> that the step has.</param>
    /// <param name="headers">All headers of the request.</param>
    public Func<Values, Uri, Answer?, Request> Read(Section step, string kind, IReadOnlyList<(string Name, Template Value)> headers)
    {
        var node = step.Required(kind);
        var content = step.OneOf("json", "form", "body");
        if (content is not null && (kind is "get" or "head" or "listen" || (kind == "submit" && content != "form")))
            throw step.Required(content).Mistake($"'{content}' cannot be used with '{kind}'.");
        var fields = Fields(step["form"]);
        if (kind == "submit")
        {
            var selector = Extraction.Selector(node);
            return (values, _, page) => HtmlForm.Submit(page, selector, fields(values), node.Line);
        }
        if (node.Text() is not (['/', ..] or ['$', '{', ..]) or ['/', '/', ..])
            throw node.Mistake($"'{kind}' needs a path that begins with one /. Name the board on the command line, with --target.");
        var (method, address) = (HttpMethod.Parse(kind == "listen" ? "GET" : kind.ToUpperInvariant()), TemplateOfRequest(node));
        Func<Request, Values, Request> complete = content switch
        {
            "json" => JsonBody(step.Required("json")),
            "form" => (request, values) => request.WithForm(fields(values)),
            "body" => TextBody(new(step.Required("body"), names), headers),
            _ => (request, _) => request,
        };
        return (values, target, _) => complete(new(method, Request.Resolve(target, address.Address(values), node.Line)), values);
    }

    public (string Name, Template Value) Header(FileNode pair)
    {
        if (!HeaderName().IsMatch(pair.Key))
            throw pair.Mistake($"'{pair.Key}' cannot be the name of a header.");
        if (pair.Key.ToLowerInvariant() is "content-length" or "transfer-encoding")
            throw pair.Mistake($"The header {pair.Key} is set automatically.");
        return pair.Text().Trim().Any(char.IsControl)
            ? throw pair.Mistake("A header cannot have a line break or another control character.")
            : (pair.Key, TemplateOfRequest(pair));
    }

    /// <summary>In an address or a header, <c>{{name}}</c> is the variable of another tool. In a post it can be text.</summary>
    private Template TemplateOfRequest(FileNode node) =>
        OtherVariable().Match(node.Text()) is { Success: true } other
            ? throw node.Mistake($"Write a variable as ${{{other.Groups[1]}}}, not as {other}.")
            : new(node, names);

    private static Func<Request, Values, Request> TextBody(Template body, IReadOnlyList<(string Name, Template Value)> headers) =>
        (request, values) =>
        {
            var header = headers.FirstOrDefault(h => h.Name.Equals("Content-Type", StringComparison.OrdinalIgnoreCase));
            var type = header.Value?.Text(values) ?? "";
            if (type.Contains("json", StringComparison.OrdinalIgnoreCase))
                return WithJson(request, body.Escaped(values, value => JsonEncodedText.Encode(value).Value));
            var isForm = type.Contains("urlencoded", StringComparison.OrdinalIgnoreCase);
            var text = isForm ? body.Escaped(values, Uri.EscapeDataString) : body.Text(values);
            return request with { Content = () => new StringContent(text) };
        };

    private static Request WithJson(Request request, string json) =>
        request with
        {
            Content = () => new StringContent(json, null, "application/json"),
            PostText = PostTextOf(json),
        };

    private static string? PostTextOf(string json)
    {
        try
        {
            return json.StartsWith('{') ? JsonSerializer.Deserialize<NewPost>(json, AnyCase)?.Body : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>A field with a list is sent once for each value.</summary>
    private Func<Values, KeyValuePair<string, string>[]> Fields(FileNode? form)
    {
        var fields = (form?.Map() ?? [])
            .SelectMany(pair => pair.Items is null ? [pair] : pair.List())
            .Select(field => (field.Key, Value: new Template(field, names)))
            .ToArray();
        return values => [.. fields.Select(field => KeyValuePair.Create(field.Key, field.Value.Text(values)))];
    }

    private Func<Request, Values, Request> JsonBody(FileNode node)
    {
        if (node.Scalar is not null)
            throw node.Mistake("'json' needs keys with values, or a list, and no quotes around them. For JSON as a text, use 'body'.");
        var json = Json(node);
        return (request, values) => WithJson(request, json(values)!.ToJsonString());
    }

    private Func<Values, JsonNode?> Json(FileNode node)
    {
        if (node.Pairs is not null)
        {
            var pairs = node.Pairs.Select(pair => (pair.Key, Value: Json(pair))).ToArray();
            return values => new JsonObject(pairs.Select(pair => KeyValuePair.Create(pair.Key, pair.Value(values))));
        }
        if (node.Items is not null)
        {
            var items = node.Items.Select(Json).ToArray();
            return values => new JsonArray(items.Select(item => item(values)).ToArray());
        }
        var text = node.Text();
        if (node.IsPlain && text is "" or "~" or "null")
            return _ => null;
        if (node.IsPlain && (text.ToLowerInvariant() is "true" or "false" || Number().IsMatch(text)))
            return _ => JsonNode.Parse(text.ToLowerInvariant());
        if (AsNumber().Match(text) is { Success: true } match)
        {
            var variable = names.Find(match.Groups[1].Value.Trim(), node);
            return values =>
                variable.Value(values).Trim() is var number && Number().IsMatch(number)
                    ? JsonNode.Parse(number)
                    : throw new StepException(node.Line, "the value is not a number");
        }
        var template = new Template(node, names);
        return values => JsonValue.Create(template.Text(values));
    }

    [GeneratedRegex(@"^[A-Za-z0-9!#$%&'*+.^_`|~-]+\z")]
    private static partial Regex HeaderName();

    [GeneratedRegex(@"^-?(0|[1-9][0-9]*)(\.[0-9]+)?([eE][-+]?[0-9]+)?\z")]
    private static partial Regex Number();

    [GeneratedRegex(@"^\$\{([^{}]*):number\}\z")]
    private static partial Regex AsNumber();

    [GeneratedRegex(@"\{\{ *([\w.$-]+) *\}\}")]
    private static partial Regex OtherVariable();

    private sealed record NewPost(string? Body);
}
