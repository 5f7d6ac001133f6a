using System.Text.RegularExpressions;
using Connect.BoardWeb.Tests.Access;
using Connect.Cli.Local;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>A line of <c>attempts.txt</c>, which explains its parts.</summary>
/// <param name="Call">The method and the address.</param>
internal sealed partial record Attempt(int Weight, string Who, string[] Marks, string Call, string Body)
{
    public static IReadOnlyList<Attempt> All { get; } = Read("attempts.txt");

    /// <summary>The heading above it.</summary>
    public string Theme { get; private init; } = "";

    /// <summary>The lines that follow while each is accepted.</summary>
    public List<Attempt> Sequel { get; private init; } = [];

    /// <summary>One for each alternative of its method and address.</summary>
    public IEnumerable<Attempt> Calls => Expand(Call).Select(call => this with { Call = call });

    public static List<Attempt> Read(string file) =>
        Parse(File.ReadAllText(Path.Combine(Programs.Repository, "BoardWeb.Tests/Histories/Acting", file)));

    public static List<Attempt> Parse(string lines)
    {
        var (all, theme) = (new List<Attempt>(), "");
        foreach (var line in Continuation().Replace(lines, "").Split('\n'))
        {
            if (line.StartsWith("## ", StringComparison.Ordinal))
                theme = line[3..];
            if (line is "" or ['#', ..])
                continue;
            if (Line().Match(line) is not { Success: true, Groups: var parts })
                throw new FormatException($"This is no attempt: {line}");
            var who = parts["who"].Value.Split(',');
            var weight = int.TryParse(parts["weight"].Value, out var number) ? number : 1;
            var attempt = new Attempt(weight, who[0], who[1..], $"{parts["method"]} {parts["address"]}", parts["body"].Value);
            (line[0] == '+' ? all[^1].Sequel : all).Add(attempt with { Theme = theme });
        }
        return all;
    }

    /// <summary>All texts that the alternatives in this one stand for.</summary>
    public static IEnumerable<string> Expand(string text) =>
        Alternatives().Match(text) is { Success: true } found
            ? found.Groups[1].Value.Split('|').SelectMany(one => Expand(text[..found.Index] + one + text[(found.Index + found.Length)..]))
            : [text];

    public static string Choose(string text, Random random) =>
        Alternatives().IsMatch(text)
            ? Choose(Alternatives().Replace(text, found => random.GetItems(found.Groups[1].Value.Split('|'), 1)[0]), random)
            : text;

    public static string RouteOf(string call) => RouteTable.KeyOf(call.Split(' ')[0], Values.Hole().Replace(call.Split(' ')[1], "{}"));

    public bool Is(string mark) => Marks.Contains(mark);

    [GeneratedRegex(@"^((?<weight>\d+|\+) +)?(?<who>\S+) +(?<method>\S+) +(?<address>\S+) *(?<body>.*)$")]
    private static partial Regex Line();

    [GeneratedRegex(@"\n +")]
    private static partial Regex Continuation();

    [GeneratedRegex(@"<([^<>]*)>")]
    private static partial Regex Alternatives();
}
