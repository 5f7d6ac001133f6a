using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>What the answer to a request must be.</summary>
internal sealed class Checks
{
    private readonly List<(FileNode Node, Func<Answer, Values, bool> Passes)> _checks = [];
    private readonly int[] _statuses = [];

    /// <param name="node">Null accepts all answers with a status from 200 to 299.</param>
    public Checks(FileNode? node, Names names)
    {
        if (node is null)
            return;
        var section = new Section(node, "status", "contains", "not-contains", "json", "html", "headers");
        _statuses = [.. section["status"]?.List().Select(status => status.WholeNumber(100, 599)) ?? []];
        foreach (var text in section["contains"]?.List() ?? [])
            Add(text, (answer, expected) => answer.Contains(expected));
        foreach (var text in section["not-contains"]?.List() ?? [])
            Add(text, (answer, unexpected) => !answer.Contains(unexpected));
        foreach (var pair in section["json"]?.Map() ?? [])
        {
            var path = new JsonPath(pair.Key, pair);
            Add(pair, (answer, expected) => path.Find(answer.Json).Any(json => JsonPath.TextOf(json) == expected));
        }
        foreach (var pair in section["headers"]?.Map() ?? [])
            Add(pair, (answer, expected) => answer.Header(pair.Key).Any(value => value.Contains(expected, StringComparison.Ordinal)));
        if (section["html"] is { } html)
        {
            foreach (var item in html.IsEmpty ? [html] : html.List())
            {
                var selector = Extraction.Selector(item);
                _checks.Add((item, (answer, _) => answer.Html.QuerySelector(selector) is not null));
            }
        }

        void Add(FileNode value, Func<Answer, string, bool> passes)
        {
            var expected = new Template(value, names);
            _checks.Add((value, (answer, values) => passes(answer, expected.Text(values))));
        }
    }

    public bool Accepts(int status) => _statuses.Length == 0 ? status is >= 200 and < 300 : _statuses.Contains(status);

    /// <summary>The first check of the content that fails; null if all pass. It names no value, because it goes into the report.</summary>
    public string? Fault(Answer answer, Values values) =>
        _checks
            .Where(check => !check.Passes(answer, values))
            .Select(check => $"line {check.Node.Line}: the check '{TextFile.OneLine(check.Node.Key)}' failed")
            .FirstOrDefault();
}
