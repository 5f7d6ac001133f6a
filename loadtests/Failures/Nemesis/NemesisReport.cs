using System.Net;
using System.Text;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>The HTML page of a nemesis run: one file without scripts or external resources.</summary>
public static class NemesisReport
{
    private const string Style = """
        body {
          font: 15px/1.5 system-ui, sans-serif; margin: 2rem auto; max-width: 1240px; padding: 0 1rem; color: #1c2024; background: #fff
        }
        table { border-collapse: collapse; margin: 1rem 0; width: 100% }
        th, td { text-align: left; padding: .25rem .6rem; border-bottom: 1px solid #e3e6ea; vertical-align: top }
        td.n, th.n { text-align: right; font-variant-numeric: tabular-nums }
        .bad { color: #b3261e; font-weight: 600 }
        .good { color: #1b7f3b }
        svg { width: 100%; height: auto; font: 11px system-ui, sans-serif }
        .scroll { overflow-x: auto }
        code { font-size: .92em }
        details { margin: 1rem 0 }
        @media (prefers-color-scheme: dark) {
          body { color: #e6e8eb; background: #15181c }
          th, td { border-color: #333a42 }
          .bad { color: #ff8a80 }
          .good { color: #7ddc97 }
          svg { background: #fff }
        }
        """;

    /// <summary>The complete page.</summary>
    public static string Page(string title, Provenance provenance, NemesisNumbers n)
    {
        var violations = n.Violations.Select(violation => $"<p class='bad'>Violation: {Text(violation)}</p>");
        var machine = provenance.Machine;
        string[] counts = ["times", "healed", "lost", "diverged", "not healthy", "by operator", "heal min, s", "median", "max"];
        var faults = $"{Heads("#", "at, s")}<th>kind</th><th>story</th>{Heads("heal, s", "201", "202", "failed")}<th>notes</th>";
        return $"""
            <!doctype html>
            <html lang="en"><head><meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{Text(title)}</title><style>{Style}</style></head><body>
            <h1>{Text(title)}</h1>
            {string.Concat(violations.DefaultIfEmpty("<p class='good'>No violation.</p>"))}
            <p>{n.Faults.Count} faults in {LengthOf(n)} on {n.RingNodes.Count} nodes, {Text(n.Engine)};
            {n.Acknowledged:#,0} posts acknowledged with 201, {n.Faults.Sum(f => f.Pending):#,0} with 202,
            {n.Faults.Sum(f => f.Unknown):#,0} never answered, {n.Faults.Sum(f => f.FailedRequests):#,0} requests failed;
            {n.Revoked:#,0} rights revoked. Seed {n.Options.Seed}, faults {n.Options.First} to {n.Options.First + n.Faults.Count - 1}.</p>
            {Table($"<th>target</th>{Heads("limit", "measured")}", n.Verdicts.Select(RowOf))}
            <p>{n.Traffic}</p>
            <h2>Timeline</h2>
            <div class="scroll">{TimelineSvg.Of(n)}</div>
            <h2>Kinds of faults</h2>
            {Table($"<th>kind</th><th>what breaks</th>{Heads(counts)}", n.Kinds.Select(RowOf))}
            <h2>Every fault</h2>
            <details><summary>{n.Faults.Count} faults</summary>{Table(faults, n.Faults.Select(RowOf))}</details>
            <h2>Source</h2>
            <ul><li><code>{Text(provenance.Command)}</code></li>
            <li>commit {Text(provenance.Commit)}, {provenance.At:yyyy-MM-dd HH:mm} UTC,
            load average before {provenance.LoadBefore:0.00}</li>
            <li>{Text(machine.Processor)}, {machine.Cores} cores, {machine.MemoryMegabytes} MB, kernel {Text(machine.Kernel)};
            {Text(machine.System)}; {Text(machine.Runtime)}; {Text(machine.Haproxy)}</li>
            <li>The load generator, the load balancer and all nodes ran on this machine; each node has its own network namespace.
            How to read this page: docs/internals/nemesis.md</li></ul>
            </body></html>
            """;
    }

    /// <summary>A short version in Markdown, for the page beside the JSON file.</summary>
    public static string Body(NemesisNumbers n)
    {
        var body = new StringBuilder(
            $"{n.Faults.Count} faults in {LengthOf(n)}, {n.RingNodes.Count} nodes, {n.Engine}, "
                + $"seed {n.Options.Seed}. Acknowledged with 201: {n.Acknowledged}; with 202: {n.Faults.Sum(f => f.Pending)}; "
                + $"never answered: {n.Faults.Sum(f => f.Unknown)}. Rights revoked: {n.Revoked}.\n\n"
        );
        foreach (var violation in n.Violations)
            body.Append($"**Violation:** {violation}\n\n");
        if (n.Traffic.Length > 0)
            body.Append($"{n.Traffic}\n\n");
        return body
            + MarkdownTable.Of(
                n.Kinds,
                "fault | times | healed | lost | diverged | not healthy | by operator | heal min, s | median | max",
                k =>
                    $"{k.Kind}: {k.What} | {k.Times} | {k.Healed} | {k.Lost} | {k.Diverged} | {k.NotWhole} | {k.ByOperator} "
                    + $"| {k.MinHeal:0.0} | {k.MedianHeal:0.0} | {k.MaxHeal:0.0}"
            );
    }

    private static string LengthOf(NemesisNumbers n) => $"{TimeSpan.FromSeconds(n.Seconds):h\\:mm\\:ss}";

    private static string Table(string heads, IEnumerable<string> rows) =>
        $"<table>{string.Concat(rows.Prepend(heads).Select(cells => $"<tr>{cells}</tr>\n"))}</table>";

    private static string Heads(params string[] ofNumbers) => string.Concat(ofNumbers.Select(head => $"<th class='n'>{head}</th>"));

    private static string RowOf(Verdict v) => $"<td>{Text(v.Target)}</td>{Cell(v.Limit)}{Cell(v.Measured, v.Passed ? "good" : "bad")}";

    private static string RowOf(KindCount k) =>
        $"<td>{k.Kind}</td><td>{Text(k.What)}</td>{Cell(k.Times)}{Cell(k.Healed)}{Zero(k.Lost)}{Zero(k.Diverged)}{Zero(k.NotWhole)}"
        + $"{Cell(k.ByOperator)}{Cell(k.MinHeal)}{Cell(k.MedianHeal)}{Cell(k.MaxHeal)}";

    private static string RowOf(FaultResult f)
    {
        List<string> notes = [.. f.Died.Select(part => $"{part} ended unexpectedly"), .. f.Notes];
        if (f.Violation.Length > 0)
            notes.Add($"VIOLATION: {f.Violation}");
        return $"{Cell(f.Number)}{Cell(f.Began)}<td>{f.Kind}</td><td>{Text(f.Story)}</td>"
            + $"{Cell(f.HealSeconds)}{Cell(f.Acknowledged)}{Cell(f.Pending)}{Cell(f.FailedRequests)}"
            + $"<td class='{(f.Violation.Length > 0 ? "bad" : "")}'>{Text(string.Join("; ", notes))}</td>";
    }

    private static string Cell(double? number, string style = "") => $"<td class='n {style}'>{number:0.##}</td>";

    private static string Zero(int count) => Cell(count, count == 0 ? "" : "bad");

    private static string Text(string text) => WebUtility.HtmlEncode(text);
}
