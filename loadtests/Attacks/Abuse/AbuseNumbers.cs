using Connect.LoadTests.Load;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Attacks.Abuse;

/// <summary>What the other people and the attacker saw during one or several attacks.</summary>
/// <param name="Reads">The time from the planned start of each read to its end, in ms.</param>
/// <param name="Steps">The duration of each kind of read, in ms.</param>
/// <param name="FailedReads">The number of each failure.</param>
/// <param name="Posts">As <paramref name="Reads"/>.</param>
/// <param name="FailedPosts">Requests that got no acknowledgement, also if a repeated one got it.</param>
/// <param name="Answers">How often the attacker got each answer.</param>
/// <param name="MissingRefusal">An answer that the attacker should have got; null if there is none.</param>
public sealed record AbuseRound(
    string Name,
    string Description,
    double Seconds,
    Summary Reads,
    IReadOnlyDictionary<string, Summary> Steps,
    IReadOnlyDictionary<string, int> FailedReads,
    Summary Posts,
    int FailedPosts,
    IReadOnlyDictionary<string, int> Answers,
    string? MissingRefusal
)
{
    /// <summary>A row of the table in the report.</summary>
    public string Row() =>
        $"{Name} | {Seconds:0} | {Reads.Count} | {Reads.P50:0} | {Reads.P99:0} | {List(FailedReads)} "
        + $"| {Posts.Count} | {Posts.P99:0} | {FailedPosts} | {List(Answers)}"
        + (MissingRefusal is null ? "" : $"; **never {MissingRefusal}**");

    private static string List(IReadOnlyDictionary<string, int> counts) =>
        counts.Count == 0 ? "none" : string.Join(", ", counts.Select(c => $"{c.Key} × {c.Value:n0}"));
}

/// <summary>The result of all attacks.</summary>
/// <param name="Lost">Acknowledged posts of the other people that a node lacks at the end.</param>
public sealed record AbuseNumbers(IReadOnlyList<AbuseRound> Rounds, IReadOnlyList<SecurityCheck> Checks, int Lost)
{
    public const string Headings =
        "attack | seconds | reads | median, ms | p99, ms | failed reads | posts | p99, ms | failed posts | answers to the attacker";

    private const int MaxP99Milliseconds = 300;

    public IReadOnlyList<Verdict> Verdicts =>
        [
            new("p99 of other people's reads during the worst attack, ms", MaxP99Milliseconds, Rounds.Max(r => r.Reads.P99)),
            new("failed reads of other people", 0, Rounds.Sum(r => r.FailedReads.Values.Sum())),
            new("failed posts of other people", 0, Rounds.Sum(r => r.FailedPosts)),
            new("acknowledged posts that are missing on a node", 0, Lost),
            new("attacks that must be refused and were not", 0, Rounds.Count(r => r.MissingRefusal is not null)),
            new("answers 429 without Retry-After", 0, Rounds.Sum(r => r.Answers.GetValueOrDefault(Attacker.WithoutRetryAfter))),
            new("internal errors (500) that the attacker caused", 0, Rounds.Sum(r => r.Answers.GetValueOrDefault("500"))),
            new("checks of sessions and passwords that failed", 0, Checks.Count(c => !c.Holds)),
        ];

    public string Body() =>
        $"One address attacks. People at other addresses read {Bystanders.ReadsPerSecond} times and post "
        + $"{Bystanders.PostsPerSecond} times a second.\n\n## Each attack\n\n"
        + string.Join(
            '\n',
            MarkdownTable.Of(Rounds, Headings, r => r.Row()),
            MarkdownTable.Of(Rounds, "attack | what the attacker does", r => $"{r.Name} | {r.Description}"),
            MarkdownTable.Of(Checks, "check | result", c => $"{c.Claim} | {(c.Holds ? "pass" : "**fail**")}")
        );
}
