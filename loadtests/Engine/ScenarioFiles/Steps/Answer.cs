using System.Net;
using System.Text.Json;
using AngleSharp.Html.Dom;
using AngleSharp.Html.Parser;
using Connect.Node.Files;

namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>The last answer to a request. It is parsed only if a step asks for its JSON or HTML.</summary>
/// <param name="address">After all redirects.</param>
/// <param name="headers">Of this answer, and then of the redirects before it.</param>
internal sealed class Answer(int status, Uri address, byte[] content, string? charset, IReadOnlyList<(string Name, string Value)> headers)
{
    private JsonElement? _json;

    public int Status => status;

    public Uri Address => address;

    public string Text => field ??= TextBytes.Decode(content, charset?.Trim('"') ?? "utf-8");

    public IHtmlDocument Html => field ??= new HtmlParser().ParseDocument(Text);

    /// <summary>Undefined if the answer is not JSON.</summary>
    public JsonElement Json => _json ??= ParseJson();

    public IEnumerable<string> Header(string name) =>
        headers.Where(header => header.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).Select(header => header.Value);

    /// <summary>Also finds a text whose characters the answer has escaped for HTML or JSON.</summary>
    public bool Contains(string text) =>
        Text.Contains(text, StringComparison.Ordinal)
        || (Json.ValueKind == JsonValueKind.Undefined ? [WebUtility.HtmlDecode(Text)] : Strings(Json)).Any(decoded =>
            decoded.Contains(text, StringComparison.Ordinal)
        );

    private static IEnumerable<string> Strings(JsonElement json) =>
        json.ValueKind == JsonValueKind.String ? [json.GetString()!] : JsonPath.Children(json).SelectMany(Strings);

    private JsonElement ParseJson()
    {
        if (Text.AsSpan().TrimStart() is [] or ['<', ..])
            return default;
        try
        {
            return JsonSerializer.Deserialize<JsonElement>(Text);
        }
        catch (JsonException)
        {
            return default;
        }
    }
}
