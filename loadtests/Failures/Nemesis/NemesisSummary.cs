using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>Combines several runs: creates a folder's <c>nemesis.md</c> from every <c>nemesis-*.json</c> in it.</summary>
public static class NemesisSummary
{
    private sealed record Entry(string Engine, string Kind, double? Heal, bool Lost, bool Diverged, bool Violation, bool ByOperator)
    {
        public double? Leave { get; init; }

        public double? Return { get; init; }

        public Diagnosis? Diagnosis { get; init; }
    }

    /// <returns>The page in Markdown.</returns>
    /// <exception cref="MeasurementException">The folder has no results.</exception>
    public static string Of(string folder)
    {
        string[] files = Directory.Exists(folder) ? [.. Directory.EnumerateFiles(folder, "nemesis-*.json").Order()] : [];
        if (files.Length == 0)
            throw new MeasurementException($"There is no nemesis-*.json in {folder}.");
        var runs = files.Select(f => (Name: Path.GetFileNameWithoutExtension(f), Json: JsonNode.Parse(File.ReadAllText(f))!)).ToList();
        var numbers = runs.ConvertAll(run => run.Json["numbers"]!);
        var entries = numbers.SelectMany(n => n["faults"]!.AsArray().Select(fault => EntryOf((string)n["engine"]!, fault!))).ToList();
        string[] engines = [.. entries.Select(e => e.Engine).Distinct().Order()];
        const string RunHeadings = "run | commit | from, UTC | length | nodes | faults | 201 | 202 | never answered | violation";
        const string KindHeadings = "lost | diverged | other violation | by operator | heal min, s | median | max";
        return $"""
            # Nemesis: all runs together

            {MarkdownTable.Of(runs, RunHeadings, run => RunRow(run.Name, run.Json["provenance"]!, run.Json["numbers"]!))}
            {entries.Count} faults in {numbers.Sum(n => (double)n["seconds"]!) / 3600:0.00} hours.

            {MarkdownTable.Of(FaultKinds.All, $"fault | {string.Join(" | ", engines)} | {KindHeadings}", k => KindRow(k, entries, engines))}
            {TrafficLoss.Describe(entries.Select(e => e.Leave).OfType<double>(), entries.Select(e => e.Return).OfType<double>())}

            {Diagnoses(entries)}
            """;
    }

    private static string RunRow(string name, JsonNode provenance, JsonNode numbers)
    {
        var faults = numbers["faults"]!.AsArray();
        int Sum(string field) => faults.Sum(f => (int)f![field]!);
        return $"[{name}]({name}.md) | {((string)provenance["commit"]!)[..8]} | {(DateTimeOffset)provenance["at"]!:yyyy-MM-dd HH:mm} "
            + $"| {TimeSpan.FromSeconds((double)numbers["seconds"]!):h\\:mm\\:ss} | {numbers["ringNodes"]!.AsArray().Count} "
            + $"| {faults.Count} | {Sum("acknowledged")} | {Sum("pending")} | {Sum("unknown")} "
            + $"| {((string)numbers["violation"]! is { Length: > 0 } bad ? bad : "none")}";
    }

    private static string KindRow(FaultKind kind, List<Entry> entries, string[] engines)
    {
        var of = entries.Where(e => e.Kind == kind.Name).ToArray();
        var heal = Summary.Of(of.Select(e => e.Heal).OfType<double>());
        return $"{kind.Name}: {kind.What} | {string.Join(" | ", engines.Select(engine => of.Count(e => e.Engine == engine)))} "
            + $"| {of.Count(e => e.Lost)} | {of.Count(e => e.Diverged)} "
            + $"| {of.Count(e => e is { Violation: true, Lost: false, Diverged: false })} | {of.Count(e => e.ByOperator)} "
            + (heal.Count == 0 ? "| - | - | -" : $"| {heal.Min:0.0} | {heal.P50:0.0} | {heal.Max:0.0}");
    }

    private static string Diagnoses(List<Entry> entries) =>
        MarkdownTable.Of(
            entries.Where(e => e.Diagnosis is not null).GroupBy(e => e.Kind, e => e.Diagnosis!).OrderBy(kind => kind.Key),
            "fault | named by status | repaired, and named in the audit log | not named | longest time, s | example",
            kind =>
                $"{kind.Key} | {kind.Count(d => d is { Seconds: not null, InAuditLog: false })} | {kind.Count(d => d.InAuditLog)} "
                + $"| {kind.Count(d => d.Seconds is null)} | {kind.Max(d => d.Seconds):0.0} | {kind.MinBy(d => d.Text.Length)!.Text}"
        );

    private static Entry EntryOf(string engine, JsonNode fault) =>
        new(
            engine,
            (string)fault["kind"]!,
            (double?)fault["healSeconds"],
            fault["lost"]!.AsArray().Count + fault["doubled"]!.AsArray().Count > 0,
            fault["diverged"]!.AsArray().Count > 0,
            ((string)fault["violation"]!).Length > 0,
            (bool)fault["byOperator"]!
        )
        {
            Leave = (double?)fault["traffic"]?["leaveSeconds"],
            Return = (double?)fault["traffic"]?["returnSeconds"],
            Diagnosis = fault["diagnosis"].Deserialize<Diagnosis>(JsonSerializerOptions.Web),
        };
}
