using System.Net;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.LoadTests.ScenarioFiles;
using Connect.LoadTests.ScenarioFiles.Running;
using Connect.LoadTests.Scenarios;
using Dapper;

namespace Connect.LoadTests.Performance.Day;

/// <summary>Runs <c>examples/day.yaml</c> on the boards of a prepared pair in turns.</summary>
/// <param name="firstRate">Visits per second in the warm-up and in the first turn.</param>
/// <param name="seconds">Of a turn, unless it needs more for <see cref="MinVisits"/>.</param>
internal sealed class DayRun(BoardPair pair, int people, double firstRate, int seconds, TextWriter progress)
{
    /// <summary>They send about 500 requests. With far fewer, a p99 would hold by chance.</summary>
    private const int MinVisits = 200;

    private const int WarmUpSeconds = 30;

    /// <summary>Not counted, because the first visits of a turn have not reached their later steps.</summary>
    private static readonly TimeSpan LeadIn = TimeSpan.FromSeconds(2);

    private readonly Dictionary<BoardSide, Crowd> _crowds = [];
    private long _visits;

    /// <param name="rounds">Null for one turn of this checkout. A board whose limit is not found gets up to twice as many.</param>
    /// <param name="alone">The release gets no turns.</param>
    public async Task<DayNumbers> RunAsync(int? rounds, bool alone, CancellationToken cancel)
    {
        var (file, ofRelease) = await ScenariosAsync(cancel);
        await pair.StartAsync(cancel);
        using var boards = new BoardSwitch(pair);
        BoardSide[] sides = rounds is null || alone ? [boards.Checkout] : [boards.Checkout, boards.Release];
        List<DayTurn>[] turns =
        [
            [],
            [],
        ];
        try
        {
            foreach (var side in sides)
            {
                await progress.WriteLineAsync($"{side.Name} (process {side.Web.Pid}): signing {file.People} members in, and warming up");
                await boards.ToAsync(side, cancel);
                var visits = side == boards.Release ? ofRelease : file;
                var crowd = _crowds[side] = new(visits, new(side.Url, null, pair.Ring), IPAddress.Parse("127.0.1.1"));
                await crowd.PrepareAsync(Load(crowd, firstRate, seconds, 0), cancel);
                await TurnAsync(side, firstRate, WarmUpSeconds, seed: -1, givesUp: false, cancel);
            }
            await progress.WriteLineAsync($"Measuring: {DayTurn.Head}");
            foreach (var (round, index, side) in sides.InTurns(2 * rounds ?? 1))
            {
                var rate = DayNumbers.NextRate(firstRate, turns[index].ConvertAll(turn => turn.Holds));
                if (rate < DayNumbers.MinRate || (round >= rounds && DayNumbers.HasLimit(turns[index])))
                    continue;
                await boards.ToAsync(side, cancel);
                await _crowds[side].ReopenPagesAsync(cancel);
                var length = Math.Max(seconds, (int)(MinVisits / rate));
                turns[index].Add(await TurnAsync(side, rate, length, round, givesUp: rounds is not null, cancel));
            }
            var lost = 0;
            foreach (var (side, crowd) in _crowds)
                lost += (await FileLoad.CompareAsync(new(side.Url, null, pair.Ring), crowd.Posts, cancel)).Lost.Count;
            return new(pair.Board.Size.Posts, file.People!.Value, turns[0], turns[1], lost);
        }
        finally
        {
            foreach (var crowd in _crowds.Values)
                crowd.Dispose();
        }
    }

    /// <summary>Each turn goes on with the next members.</summary>
    private Scenario Load(Crowd crowd, double rate, int length, int seed) =>
        Scenario
            .Create("day", context => crowd.RunAsync(context with { Number = Interlocked.Increment(ref _visits) }))
            .WithStepsAsRequests()
            .WithMaxInFlight(FileLoad.MaxInFlight)
            .WithMaxLateness(BoardLoad.MaxLateness)
            .WithWarmUp(LeadIn)
            .WithLoad(LoadSimulation.InjectRandom(rate, LeadIn + TimeSpan.FromSeconds(length), seed));

    /// <param name="givesUp">Ends the turn when far more than 1 % of its requests were slow, so that no long queue must be awaited.</param>
    private async Task<DayTurn> TurnAsync(BoardSide side, double rate, int length, int seed, bool givesUp, CancellationToken cancel)
    {
        var (crowd, node) = (_crowds[side], pair.Board.Node);
        (string Name, int Pid)[] programs =
        [
            ("board", side.Web.Pid),
            ("database", node.Process("mysql")?.Pid ?? 0),
            ("balancer", side.Balancer.Pid),
            ("daemon", node.Process("daemon")?.Pid ?? 0),
            ("generator", Environment.ProcessId),
        ];
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var (before, began, slow) = (Ticks(), Clock.Now, 0);
        var load = await LoadRunner.RunAsync(Load(crowd, rate, length, seed).WithObserver(Observe), stop.Token);
        cancel.ThrowIfCancellationRequested();
        var all = Clock.Milliseconds(began, Clock.Now) / 1000 * ProcessUsage.TicksPerSecond * Environment.ProcessorCount;
        var shares = Ticks().Select((ticks, i) => $"{programs[i].Name} {(ticks - before[i]) * 100 / all:0}");
        var turn = new DayTurn(side.Name, rate, (double)crowd.OpenPages / crowd.Count, string.Join(", ", shares), load);
        crowd.ClosePages();
        await progress.WriteLineAsync(string.Join("\n  ", [turn.Row(), .. load.Void, .. crowd.TakeFirstErrors()]));
        return turn;

        long[] Ticks() => [.. programs.Select(program => ProcessUsage.TryRead(program.Pid)?.CpuTicks ?? 0)];

        void Observe(Sample sample)
        {
            var isSlow = sample.IterationDue > Clock.After(began, LeadIn) && sample.Latency > DayTurn.MaxMilliseconds;
            if (givesUp && isSlow && Interlocked.Increment(ref slow) == 10 + (int)(rate * length / 4))
                stop.Cancel();
        }
    }

    /// <summary>The example with the data of this board. Members are its most active people without a special role.</summary>
    private async Task<(ScenarioFile Checkout, ScenarioFile Release)> ScenariosAsync(CancellationToken cancel)
    {
        const int First = BoardRows.Follower + 1;
        var (count, random) = (Math.Min(people, pair.Board.Size.Accounts - 20), new Random(1));
        var (password, text) = (await pair.Board.AddPasswordsAsync(First + count, cancel), new GeneratedText(random));
        var sql = $"""
            SELECT t.id FROM topic t JOIN channel c ON c.id = t.channel_id
            WHERE t.node = {BoardRows.Origin} AND c.slug LIKE 'channel-%' AND c.slug <> 'channel-{BoardRows.Channels - 1}'
            """;
        var topics = await pair.Board.SqlAsync(c => c.Query<byte[]>(sql).AsList(), cancel);
        var folder = Directory.CreateTempSubdirectory("connect-day-").FullName;
        try
        {
            var example = File.ReadAllLines(Path.Combine(Provenance.Repository, "loadtests/examples/day.yaml"));
            Write("members.csv", ["name,password", .. Enumerable.Range(First, count).Select(n => $"person{n},{password}")]);
            Write("topics.csv", ["id", .. topics.Select(id => $"{new Guid(id, bigEndian: true)}")]);
            Write("posts.csv", ["title,text,word", .. Enumerable.Range(0, 5000).Select(Post)]);
            // A release from before this script marks a page as read when it sends it.
            var reports = File.Exists(Path.Combine(pair.Programs, "wwwroot/js/scrolling.js"));
            return (Read(example), Read(example.Where(line => reports || !line.Split(' ').Any(word => word is "&seen" or "*seen"))));
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        ScenarioFile Read(IEnumerable<string> lines)
        {
            Write("day.yaml", lines.Select(line => line.StartsWith("people:", StringComparison.Ordinal) ? $"people: {count}" : line));
            return ScenarioFile.Read(Path.Combine(folder, "day.yaml"));
        }

        void Write(string name, IEnumerable<string> lines) => File.WriteAllLines(Path.Combine(folder, name), lines);

        // People do not search for the hundred most usual words.
        string Post(int n) => $"{text.Sentence(6)},{text.Sentence(10 + (n % 70))},{GeneratedText.WordAt(random.Next(100, 6000))}";
    }
}
