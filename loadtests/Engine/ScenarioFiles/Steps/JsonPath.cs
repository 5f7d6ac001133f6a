using System.Text.Json;
using System.Text.RegularExpressions;
using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>The names, indexes and wildcards of JSONPath (RFC 9535), like <c>$.items[*].id</c>. The <c>$.</c> can be left out.</summary>
internal sealed partial class JsonPath
{
    private readonly List<Func<JsonElement, IEnumerable<JsonElement>>> _segments = [];

    /// <param name="node">For the line of a mistake.</param>
    public JsonPath(string path, FileNode node)
    {
        var rest = path switch
        {
            ['$', ..] => path[1..],
            ['.' or '[', ..] => path,
            _ => "." + path,
        };
        var segments = Segment().Matches(rest);
        if (segments.Sum(segment => segment.Length) != rest.Length)
            throw node.Mistake($"'{path}' is not a JSON path like $.id, $.items[0].id, $.items[*].id or $['a b'].");
        foreach (var groups in segments.Select(segment => segment.Groups))
        {
            var (name, index) = (groups["name"].Value, groups["index"].Success ? int.Parse(groups["index"].Value) : (int?)null);
            if (groups["name"].Success)
                _segments.Add(json => json.ValueKind == JsonValueKind.Object && json.TryGetProperty(name, out var value) ? [value] : []);
            else if (index is { } place)
                _segments.Add(json => Item(json, place));
            else
                _segments.Add(Children);
        }
    }

    public static IEnumerable<JsonElement> Children(JsonElement json) =>
        json.ValueKind switch
        {
            JsonValueKind.Array => json.EnumerateArray(),
            JsonValueKind.Object => json.EnumerateObject().Select(property => property.Value),
            _ => [],
        };

    /// <summary>The content of a string; the JSON of anything else.</summary>
    public static string TextOf(JsonElement json) => json.ValueKind == JsonValueKind.String ? json.GetString()! : json.GetRawText();

    public IEnumerable<JsonElement> Find(JsonElement root)
    {
        IEnumerable<JsonElement> found = root.ValueKind == JsonValueKind.Undefined ? [] : [root];
        return _segments.Aggregate(found, (before, segment) => before.SelectMany(segment));
    }

    /// <param name="place">Counted from the end if it is negative.</param>
    private static IEnumerable<JsonElement> Item(JsonElement json, int place)
    {
        var length = json.ValueKind == JsonValueKind.Array ? json.GetArrayLength() : 0;
        var index = place < 0 ? length + place : place;
        return index >= 0 && index < length ? [json[index]] : [];
    }

    [GeneratedRegex("""\G(?:\.(?<name>[\w-]+)|\['(?<name>[^']*)'\]|\["(?<name>[^"]*)"\]|\[(?<index>-?[0-9]{1,9})\]|\[\*\]|\.\*)""")]
    private static partial Regex Segment();
}
