using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Operations.Up;

/// <summary>One ring, from an empty folder to its removal.</summary>
/// <param name="UpSeconds">The duration of the command.</param>
/// <param name="FirstPageMs">The duration of the first request through the load balancer.</param>
/// <param name="DownSeconds">The duration of <c>down --wipe</c>.</param>
/// <param name="Left">Processes and files that were not removed.</param>
public sealed record UpRound(
    int Number,
    double UpSeconds,
    double FirstPageMs,
    int FirstPageStatus,
    double DownSeconds,
    IReadOnlyList<string> Left
);

/// <summary>All rounds of a measurement.</summary>
public sealed record UpNumbers(string Engine, int RingSize, IReadOnlyList<UpRound> Rounds)
{
    public IReadOnlyList<Verdict> Verdicts =>
        [
            new(
                "from the command to a running ring (maximum), s",
                Engine == "mysql" ? 40 : 20,
                Rounds.Count > 0 ? Rounds.Max(r => r.UpSeconds + r.FirstPageMs / 1000) : null
            ),
            new("rings whose first page was not 200", 0, Rounds.Count(r => r.FirstPageStatus != 200)),
            new("processes and folders left after down --wipe", 0, Rounds.Sum(r => r.Left.Count)),
        ];

    public string Body()
    {
        var up = Summary.Of(Rounds.Select(r => r.UpSeconds));
        return $"{RingSize} nodes on {Engine}, {Rounds.Count} times from an empty folder; the programs were already built. "
            + $"Up: median {up.P50:0.0} s, longest {up.Max:0.0} s.\n\n## Each start\n\n"
            + MarkdownTable.Of(Rounds, "# | up, s | first page, ms | status | down --wipe, s | left over", RowOf);

        static string RowOf(UpRound r) =>
            $"{r.Number} | {r.UpSeconds:0.0} | {r.FirstPageMs:0} | {r.FirstPageStatus} | {r.DownSeconds:0.0} "
            + $"| {string.Join("; ", r.Left.DefaultIfEmpty("nothing"))}";
    }
}

/// <summary>Measures how long the commands need to start and remove a ring.</summary>
public static class UpRun
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(4);

    /// <param name="path">An absolute one.</param>
    public static async Task<UpNumbers> RunAsync(string engine, int size, int rounds, string path, int port, CancellationToken cancel)
    {
        if (Directory.Exists(path) && Directory.EnumerateFileSystemEntries(path).Any())
            throw new MeasurementException($"{path} is not empty; this measurement needs an empty folder.");
        await ConnectCommand.RunAsync(Timeout, cancel, "--help"); // builds the program first, which is not part of the measurement
        var done = new List<UpRound>();
        string[] start = ["up", "--engine", engine, "--nodes", $"{size}", "--data", path, "--port", $"{port}", "--detach"];
        string[] wipe = ["down", "--wipe", "--data", path];
        try
        {
            for (var number = 1; number <= rounds; number++)
            {
                var up = await ConnectCommand.RunAsync(Timeout, cancel, start);
                var (status, page) = await GetAsync($"http://127.0.0.1:{port}/", cancel);
                var down = await ConnectCommand.RunAsync(Timeout, cancel, wipe);
                List<string> left = [.. RingLeftovers.Of(path), .. Directory.Exists(path) ? Directory.GetFileSystemEntries(path) : []];
                done.Add(new(number, up / 1000, page, status, down / 1000, left));
                Console.WriteLine(
                    $"{engine} {number}/{rounds}: up {up / 1000:0.0} s, first page {status} after {page:0} ms, "
                        + $"down {down / 1000:0.0} s, left over: {left.Count}"
                );
            }
        }
        finally
        {
            if (done.Count < rounds)
                await ConnectCommand.CleanUpAsync(wipe);
        }
        return new(engine, size, done);
    }

    private static async Task<(int Status, double Milliseconds)> GetAsync(string url, CancellationToken cancel)
    {
        using var http = PlainHttp.Connect(TimeSpan.FromSeconds(10));
        var began = Clock.Now;
        try
        {
            using var answer = await http.GetAsync(url, cancel);
            return ((int)answer.StatusCode, Clock.Milliseconds(began, Clock.Now));
        }
        catch (Exception e) when (e is HttpRequestException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            return (0, Clock.Milliseconds(began, Clock.Now));
        }
    }
}
