using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Tests.Histories.Model;
using Connect.Cli.Local;

namespace Connect.BoardWeb.Tests.Histories.Leaks;

/// <summary>Fills the lines of <c>reading-routes.txt</c> with things that one reader sees, sees partly, and does not see.</summary>
internal sealed partial class ReadingRoutes(StoredRows rows, VisibleRows visible, Random random)
{
    /// <summary>How many things of each sort a line with <c>*</c> gets.</summary>
    private const int Several = 4;

    public static IReadOnlyList<string> Lines { get; } = LinesOf("reading-routes.txt");

    /// <summary>The lines of a list in this folder, without comments.</summary>
    public static List<string> LinesOf(string file) =>
        [.. File.ReadLines(Path.Combine(Programs.Repository, "BoardWeb.Tests/Histories", file)).Where(line => line is [not '#', ..])];

    public IEnumerable<(string Route, string Address)> Addresses()
    {
        var things = rows.All.SelectMany(ThingsIn).ToLookup(thing => thing.Kind);
        foreach (var line in Lines.Where(line => line[0] != '-'))
        {
            var route = line.TrimStart('*');
            var address = route.Replace("{", "").Replace("}", "").Replace("$month", $"{DateTime.UtcNow:yyyy-MM}");
            var kind = Value().Matches(address).Select(value => value.Value[1..]).LastOrDefault(name => name is not ("name" or "image"));
            if (kind is null)
                yield return (route, address);
            else
                foreach (var thing in Some([.. things[kind]], line[0] == '*' ? Several : 1))
                    yield return (route, Value().Replace(address, value => Uri.EscapeDataString(thing.Values[value.Value[1..]])));
        }
    }

    private static string Id(string hex) => $"{Guid.Parse(hex)}";

    [GeneratedRegex(@"\$[a-z]+")]
    private static partial Regex Value();

    /// <summary>From different topics, so that a crowd of posts does not displace the others.</summary>
    private IEnumerable<Thing> Some(Thing[] things, int count)
    {
        random.Shuffle(things);
        return things
            .GroupBy(thing => thing.Sort)
            .SelectMany(sort => sort.DistinctBy(thing => thing.Topic ?? thing.Values[thing.Kind]).Take(count));
    }

    private IEnumerable<Thing> ThingsIn(Row row)
    {
        var sort = visible.Of(row) is { } seen ? (bool?)(seen == row) : null;
        var words = BoardModel.Word().Matches($"{row["title"]} {row["body"]} {row["value"]} {row["choices"]}").Select(word => word.Value);
        (string Name, string Value)[][] things =
        [
            ValuesOf(row),
            .. words.SelectMany(word => new (string, string)[][] { [("word", word)], [("prefix", word[..^1])] }),
        ];
        return things
            .Where(values => values.Length > 0)
            .Select(values => new Thing(values[0].Name, sort, row.Table == "post" ? row["topic_id"] : null, values.ToDictionary()));
    }

    /// <summary>The first value says what kind of thing the row is.</summary>
    private (string Name, string Value)[] ValuesOf(Row row) =>
        (row.Table, row["property"], row["collection"].Split(':')) switch
        {
            ("account", _, _) => [("person", Id(row["id"]))],
            ("channel", _, _) => [("slug", row["slug"])],
            ("topic", _, _) => [("topic", Id(row["id"]))],
            ("post", _, _) => [("post", Id(row["id"])), ("topic", Id(row["topic_id"]))],
            ("poll", _, _) => [("poll", Id(row["post_id"]))],
            ("topic_event", _, _) => [("event", Id(row["post_id"]))],
            ("topic_tag", _, _) when row["name"] != "" => [("tag", row["name"])],
            ("file", _, _) => [("file", Id(row["id"])), ("name", row["name"])],
            ("decision", "group" or "drawing", _) => [(row["property"], Id(row["subject_id"]))],
            ("decision", "kind", _) => [(row["value"], SlugOf(row["subject_id"]))],
            ("document", _, _) when row["body"] == "" => [],
            ("document", _, ["board", "collections"]) => [("collection", row["doc_key"])],
            ("document", _, [var collection]) => [("document", row["doc_key"]), ("collection", collection)],
            ("document", _, ["rides", var channel]) => [("ride", row["doc_key"]), ("rides", SlugOf(channel))],
            ("document", _, ["gallery", var channel]) =>
            [
                ("picture", row["doc_key"]),
                ("gallery", SlugOf(channel)),
                ("image", ImageOf(row)),
            ],
            _ => [],
        };

    private string SlugOf(string channel) => rows.Find("channel", channel)!["slug"];

    private string ImageOf(Row picture) =>
        Id(rows.Find("file", $"{JsonNode.Parse(picture["body"])!["file"]}".Replace("-", ""))!["content_id"]);

    /// <param name="Sort">True if its row is visible, false if texts in it are hidden, and null if all of it is.</param>
    private sealed record Thing(string Kind, bool? Sort, string? Topic, Dictionary<string, string> Values);
}
