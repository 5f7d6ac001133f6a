using Connect.LoadTests.Results;

namespace Connect.LoadTests.OtherSystems.SecondSource;

/// <summary>The results of all rings, as a table.</summary>
/// <param name="During">The seconds of each load.</param>
/// <param name="FileSystem">The kind of file system with the data.</param>
public sealed record SecondSourceReport(int During, string FileSystem, IReadOnlyList<SourceNumbers> Rings)
{
    public IReadOnlyList<Verdict> Verdicts() =>
        [
            new("acknowledged rows that a server lacks", 0, Rings.Sum(r => r.Missing)),
            new("rings in which replication failed", 0, Rings.Count(r => r.Problems.Count > 0)),
        ];

    public string Body()
    {
        var table = new MarkdownTable<SourceNumbers>(Rings, Title);
        table.Row("processor time of all servers for a row, µs", r => WithChange(r, n => n.ProcessorMicroseconds));
        table.Row("traffic for a row, bytes", r => WithChange(r, n => n.Bytes));
        table.Row($"rows per second until all servers have them, {SecondSourceRun.Clients} clients", r => WithChange(r, n => n.Rate));
        table.Row("pause of the data flow while a server is frozen, s", r => r.Freeze?.DataFlow.ToString());
        table.Row("acknowledged rows that a server lacks", r => r.Missing is null ? null : $"{r.Missing:N0} of {r.Acknowledged:N0}");
        table.Row("replication", r => r.Problems.Count == 0 ? "worked" : "**failed**");
        var problems = Rings.SelectMany(r => r.Problems.Select(p => $"- **{Title(r)}:** {p.ReplaceLineEndings(" ")}\n"));
        return $"""
            {table}
            - Three servers without daemons and boards replicate in a ring. Each transaction inserts one row. The data is on {FileSystem}.
            - Processor time and traffic were measured at {SecondSourceRun.ConstantRate} rows per second. Each load took {During} s.
            - A transaction that is applied twice would stop replication with a duplicate key.
            {string.Concat(problems)}
            """;
    }

    private static string Title(SourceNumbers ring) => $"{ring.Engine}, {(ring.Sources == 1 ? "one source" : "two sources")}";

    private string? WithChange(SourceNumbers ring, Func<SourceNumbers, double?> value)
    {
        var withOne = Rings.Where(r => r.Engine == ring.Engine && r.Sources < ring.Sources).Select(value).FirstOrDefault();
        return value(ring) / withOne is { } ratio
            ? $"{value(ring):N0} ({(int)Math.Round((ratio - 1) * 100):+0;-0} %)"
            : value(ring)?.ToString("N0");
    }
}
