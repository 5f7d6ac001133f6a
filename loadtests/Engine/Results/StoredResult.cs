using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Connect.LoadTests.Results;

/// <summary>A stored measurement: command, machine, verdicts and all measured values.</summary>
/// <param name="Name">Also the name of the files.</param>
/// <param name="Title">The title of the page.</param>
/// <param name="Void">Reasons why the results are not valid; empty if they are.</param>
/// <param name="Numbers">All measured values.</param>
public sealed record StoredResult(
    string Name,
    string Title,
    Provenance Provenance,
    IReadOnlyList<Verdict> Verdicts,
    IReadOnlyList<string> Void,
    object Numbers
)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping, // these files are not embedded in pages
    };

    /// <summary>0 if every target was met, 1 if one was not, 3 if the measurement is void.</summary>
    [JsonIgnore]
    public int ExitCode =>
        Void.Count > 0 ? 3
        : Verdicts.All(v => v.Passed) ? 0
        : 1;

    /// <summary>Writes NAME.json and NAME.md.</summary>
    /// <param name="folder">Created if it is missing.</param>
    /// <param name="body">The part of the page below the verdicts.</param>
    public void Save(string folder, string body)
    {
        SaveJson(folder);
        File.WriteAllText(Path.Combine(folder, Name + ".md"), Page(body));
    }

    /// <summary>Writes NAME.json.</summary>
    /// <param name="folder">Created if it is missing.</param>
    public void SaveJson(string folder)
    {
        Directory.CreateDirectory(folder);
        File.WriteAllText(Path.Combine(folder, Name + ".json"), JsonSerializer.Serialize(this, Json) + "\n");
    }

    /// <summary>A result that is not valid meets and misses no target.</summary>
    public string WordFor(Verdict verdict, string met, string missed)
    {
        if (Void.Count > 0)
            return "not valid";
        return verdict.Passed ? met : missed;
    }

    /// <summary>The part of the page above the body.</summary>
    public string Head()
    {
        var page = new StringBuilder($"# {Title}\n\n");
        foreach (var reason in Void)
            page.Append($"**Void:** {reason}.\n\n");
        if (Verdicts.Count > 0)
            page.Append("| target | limit | measured | |\n| --- | ---: | ---: | --- |\n");
        foreach (var v in Verdicts)
        {
            var limit = v.AtLeast ? v.LimitText() : $"{v.Limit:0.##}";
            page.Append($"| {v.Target} | {limit} | {v.MeasuredText()} | {WordFor(v, "pass", "**fail**")} |\n");
        }
        return page.ToString();
    }

    public string Page(string body)
    {
        var p = Provenance;
        var page = new StringBuilder($"{Head()}\n{body.TrimEnd()}\n\n## Source\n\n");
        page.Append($"- `{p.Command}`\n- commit {p.Commit}\n- {p.At:yyyy-MM-dd HH:mm} UTC; load average before: {p.LoadBefore:0.00}\n");
        page.Append(
            $"- {p.Machine.Processor}, {p.Machine.Cores} cores, {p.Machine.MemoryMegabytes} MB, kernel {p.Machine.Kernel}; "
                + $"{p.Machine.System}; {p.Machine.Runtime}; {p.Machine.Haproxy}\n"
        );
        page.Append("- The load generator, the load balancer and all nodes ran on this machine.\n");
        page.Append(
            $"- Raw numbers: [{Name}.json]({Name}.json). "
                + $"This page was created by `loadtests`; how each number is measured: [loadtests/README.md](../../loadtests/README.md)\n"
        );
        return page.ToString();
    }
}
