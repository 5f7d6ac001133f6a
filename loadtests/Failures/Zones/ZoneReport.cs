using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;

namespace Connect.LoadTests.Failures.Zones;

/// <summary>The results of all outages.</summary>
/// <param name="Posts">All posts with status 201 or 202, compared with all nodes after the last outage.</param>
public sealed record ZoneReport(IReadOnlyList<ZoneOutage> Outages, LedgerVerdict Posts)
{
    private const double TargetSeconds = 5;
    private const string Headings = "zone | power off, s | its 201 | its 202 | missing | can post, s | no wait, s | failed requests";

    public IReadOnlyList<Verdict> Verdicts() =>
        [
            new("acknowledged posts that the other zone lacked", 0, Outages.Sum(o => o.Missing)),
            new(
                "longest time until people could post, s",
                TargetSeconds,
                Outages.Any(o => o.CanPost is null) ? null : Outages.Max(o => o.CanPost)
            ),
            new("posts that are lost or doubled in the end", 0, Posts.Lost.Count + Posts.Doubled.Count),
        ];

    /// <summary>An outage in which the zone had acknowledged nothing proves nothing.</summary>
    public IReadOnlyList<string> Void() =>
        [
            .. Outages
                .Index()
                .Where(o => o.Item.Acknowledged == 0)
                .Select(o => $"in outage {o.Index + 1}, the zone had acknowledged no post"),
        ];

    public string Body()
    {
        var canPost = Summary.Of(Outages.Select(o => o.CanPost).OfType<double>());
        var noWait = Summary.Of(Outages.Select(o => o.NoWait).OfType<double>());
        return $"""
            - {Outages.Count} outages of a zone with two of four nodes, and {Posts.Acknowledged:N0} posts with status 201 or 202.
            - People could post after {canPost.P50:0.0} s (median), and {canPost.Max:0.0} s at most.
            - Posts no longer waited for the failed zone after {noWait.P50:0.0} s (median), and {noWait.Max:0.0} s at most.

            ## Outages

            {MarkdownTable.Of(Outages, Headings, Row)}
            """;
    }

    private static string Row(ZoneOutage o) =>
        $"{o.Zone} | {o.Power:0.0} | {o.Acknowledged} | {o.Pending} | {o.Missing} "
        + $"| {o.CanPost:0.0} | {o.NoWait:0.0} | {o.FailedRequests.Count}";
}
