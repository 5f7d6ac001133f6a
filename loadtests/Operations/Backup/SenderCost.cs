using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;
using Connect.Node.Settings;

namespace Connect.LoadTests.Operations.Backup;

/// <summary>The posts per second of one node in each turn, without the continuous backup and with it.</summary>
/// <param name="SenderPercent">All processor time of the sender, as a share of the machine's time under load.</param>
public sealed record SenderCost(IReadOnlyList<double> Without, IReadOnlyList<double> With, double SenderPercent, double SenderMegabytes)
{
    /// <summary>A turn is as long as the time between two pieces.</summary>
    private const int TurnSeconds = 5,
        WarmUpSeconds = 20,
        Writers = 64;

    private const string Text = "A short reply of one or two sentences, as most replies are. It mentions nobody and has no link.";

    /// <exception cref="MeasurementException">A post failed, or is not in the backup.</exception>
    public static async Task<SenderCost> MeasureAsync(int rounds, int port, CancellationToken cancel)
    {
        await using var temporary = new TemporaryRing();
        var ring = await temporary.StartAsync(Engine.MariaDB, 1, port, cancel);
        using var target = new FolderTarget(ring.Nodes[0]);
        await target.StepAsync(cancel);
        using var http = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        await PostAsync(WarmUpSeconds);
        await target.StepAsync(cancel);

        var (without, with, before) = (new List<double>(), new List<double>(), target.SenderSeconds);
        for (var round = 0; round < rounds; round++)
        {
            target.Freeze();
            without.Add(await PostAsync(TurnSeconds));
            target.Continue();
            with.Add(await PostAsync(TurnSeconds));
            await target.StepAsync(cancel);
        }
        var share = (target.SenderSeconds - before) / (2 * rounds * TurnSeconds * Environment.ProcessorCount);
        await Task.Delay(TimeSpan.FromSeconds(TurnSeconds + 1), cancel); // for the last piece
        await target.RestoreAsync(cancel);
        return new(without, with, 100 * share, target.SenderPeakMegabytes);

        async Task<double> PostAsync(int seconds)
        {
            var url = $"{ring.Nodes[0].Settings.Web.Url}/api/v1/topics/{(await BoardTopic.CreateAsync(http, "Posts", cancel)).Id}/posts";
            return (await Wrk.RunAsync(url, Wrk.Posting(ring.BoardToken, Text), Writers, seconds, cancel)).Rate;
        }
    }

    public IReadOnlyList<Verdict> Verdicts() =>
        [new("posts per second with the continuous backup ÷ without", 0.9, With.Sum() / Without.Sum()) { AtLeast = true }];

    public string Body() =>
        $"""
            {MarkdownTable.Of("posts per second | mean | turns", Row("without", Without), Row("with the continuous backup", With))}
            {Writers} clients post on one node as fast as they can, in turns of {TurnSeconds} s. The sender is frozen in every other turn.
            In the next one it sends the posts of that turn, as it would under a steady load. The target is a folder on
            {RunSeries.FileSystem}. A restore at the end had all posts.

            For the posts of all turns, the sender used {SenderPercent:0.0} % of the machine's time, and at most {SenderMegabytes:0} MB.
            """;

    private static string Row(string name, IReadOnlyList<double> turns) =>
        $"{name} | {turns.Average():N0} | {string.Join(" ", turns.Select(rate => $"{rate:N0}"))}";
}
