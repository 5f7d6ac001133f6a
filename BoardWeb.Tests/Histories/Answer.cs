using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Tests.Histories;

internal sealed partial record Answer(int Status, string Location, string Body)
{
    /// <summary>A field of a JSON answer.</summary>
    public string this[string field] => $"{JsonNode.Parse(Body)![field]}";

    /// <summary>What was created: a form leads to it, and the API names it.</summary>
    public string Id => Location.Length > 0 && Status == 302 ? Location[^36..] : this["id"];

    public bool IsRefusal => Status >= 400 || Location.Contains("returnUrl=");

    /// <summary>The headers by which a client can tell that something has changed.</summary>
    public string Validators { get; init; } = "";

    public string Comparable => $"{Status} {Location} {WithoutNoise(Body)}";

    public string Whole => $"{Status} {Location} {Body} {Validators}";

    /// <summary>Without the parts that do not come from rows.</summary>
    public static string WithoutNoise(string text) => NotFromRows().Replace(text, "…");

    /// <summary>The first group of a pattern that must be in the body.</summary>
    public string Find(string pattern) =>
        Regex.Match(Body, pattern) is { Success: true } found
            ? found.Groups[1].Value
            : throw new InvalidOperationException($"{pattern} is not in this answer: {Status} {Location} {Around(Body, 0)}");

    /// <summary>The reason in the body of a refusal, for a log.</summary>
    public static string ErrorIn(string body) =>
        body.Contains("<html", StringComparison.Ordinal)
            ? string.Join(
                ' ',
                Regex
                    .Matches(body, "(?:<h1|error|role=\"alert)[^<>]*>(?:\\s*<[^/][^>]*>)*([^<]+)")
                    .Select(text => text.Groups[1].Value.Trim())
            )
            : Around(body[Math.Max(0, body.IndexOf("\"status", StringComparison.Ordinal))..], 0);

    public static string Around(string text, int index) =>
        Regex.Replace(text[Math.Max(0, index - 200)..Math.Min(text.Length, index + 200)], @"\s+", " ");

    [GeneratedRegex(
        """
            CfDJ8[\w-]+                             # encrypted with a random salt
            | "FormKey"\ value="\w+                 # random
            | "Place"\ value="[\w-]+\.\w+           # random: the draft of a new form
            | challenge&quot;:&quot;[\w-]+          # random: for a passkey
            | --node\ http://[\d.:]+                # the board's own daemon, in a command
            | through\ 127\.0\.0\.1:\d+             # the board's own mail server, and its port in the form
            | name="Port"[^>]*
            | "traceId":"[\w-]+                     # random
            | data-after="[^"]*                     # where a live stream begins, which depends on the clock
            | "position":"[^"]*                     # the same for a drawing
            | "waitMilliseconds":\d+                # until the next pixel
            | "ring":"[\w-]+","at":"[^"]*           # the time of an export
            | >(now|\d+\ min)</time>                # the exact time is in the attribute
            """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex NotFromRows();
}
