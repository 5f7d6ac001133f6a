using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;
using Dapper;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>Asks boards of <see cref="OldTopics"/> for another page with each request, in turns.</summary>
/// <param name="large">A filled board with ten times the posts, which gets only requests for topics; null for none.</param>
/// <param name="only">Parts of the names of the kinds that are measured; empty for all.</param>
internal sealed class OldPagesRun(BoardPair pair, MeasuredBoard? large, int rounds, int seconds, IReadOnlyList<string> only)
{
    public const int Connections = 32,
        Members = 12;

    /// <summary>The number of the first member. Those before have written most of the posts.</summary>
    private const int FirstMember = 100;

    /// <summary>The runtime optimizes code only after it has run for a while. Later kinds share most of it with the first.</summary>
    private const int FirstWarmUpSeconds = 15,
        WarmUpSeconds = 5;

    /// <summary>So long after requests from other addresses, a board slows one that asks for very much.</summary>
    private static readonly TimeSpan AfterSignIn = TimeSpan.FromSeconds(10);

    private static readonly Kind[] Kinds =
    [
        new(OldPagesNumbers.Topics + ", guests", AsMembers: false, Topics),
        new(OldPagesNumbers.Topics + ", members", AsMembers: true, Topics),
        new("profiles, guests", AsMembers: false, samples => samples.People.Select(person => $"/u/{person}")),
        new("later pages of lists, guests", AsMembers: false, samples => samples.Topics.Skip(100).Select(topic => $"/?before={topic}")),
        new("searches, guests", AsMembers: false, _ => Enumerable.Range(100, 5900).Select(n => $"/search?q={GeneratedText.WordAt(n)}")),
    ];

    public async Task<OldPagesNumbers> RunAsync(TextWriter progress, CancellationToken cancel)
    {
        var kinds = Array.FindAll(Kinds, k => only.Count == 0 || only.Any(part => k.Name.Contains(part, StringComparison.Ordinal)));
        if (kinds.Length == 0)
            throw new MeasurementException("No kind of request has such a name.");
        var (sides, results) = (await StartAsync(cancel), new List<OldPageKind>());
        await Task.Delay(AfterSignIn, cancel);
        foreach (var kind in kinds)
        {
            var asked = kind.Name.StartsWith(OldPagesNumbers.Topics, StringComparison.Ordinal) ? sides : sides[..2];
            var warmUp = results.Count == 0 ? FirstWarmUpSeconds : WarmUpSeconds;
            var turns = await asked.TakeTurnsAsync(
                rounds,
                s => TurnAsync(s, kind, seconds, cancel),
                s => TurnAsync(s, kind, warmUp, cancel)
            );
            results.Add(new(kind.Name, turns[0], turns[1], turns.ElementAtOrDefault(2)));
            await progress.WriteLineAsync(string.Join('\n', results[^1].Rows()));
        }
        var pool = await pair.Board.SqlAsync(c => c.ExecuteScalar<long>("SELECT @@innodb_buffer_pool_size DIV 1048576"), cancel);
        return new(pair.Board.Size.Topics, pool, results);
    }

    private static IEnumerable<string> Topics(BoardSamples samples) => samples.Topics.Select(topic => $"/t/{topic}");

    /// <summary>Forgets what the members of an earlier run have read. The board must not run.</summary>
    /// <returns>Their password.</returns>
    private static async Task<string> ResetMembersAsync(MeasuredBoard board, CancellationToken cancel)
    {
        var forget = $"SET sql_log_bin = 0; DELETE FROM read_mark WHERE node <> {BoardRows.Origin}; SET sql_log_bin = 1";
        await board.SqlAsync(c => c.Execute(forget), cancel);
        return await board.AddPasswordsAsync(FirstMember + (2 * Members), cancel);
    }

    private static async Task<List<string>> SignInAsync(string url, int first, string password, CancellationToken cancel)
    {
        var cookies = new List<string>();
        foreach (var number in Enumerable.Range(first, Members))
        {
            using var browser = new Browser(url, TimeSpan.FromMinutes(1));
            await browser.SignInAsync($"person{number}", password, cancel, address: $"192.0.2.{number}");
            cookies.Add(browser.CookieHeader);
        }
        return cookies;
    }

    /// <summary>Each board has its own members, so that none finds the read marks of another.</summary>
    private async Task<List<Side>> StartAsync(CancellationToken cancel)
    {
        var password = await ResetMembersAsync(pair.Board, cancel);
        await pair.StartAsync(cancel);
        List<Side> sides =
        [
            new(pair.Board, pair.Url, pair.Board.Node.Running(["web"])[0].Pid, await SignInAsync(pair.Url, FirstMember, password, cancel)),
            new(pair.Board, pair.ReleaseUrl, pair.ReleasePid, await SignInAsync(pair.ReleaseUrl, FirstMember + Members, password, cancel)),
        ];
        if (large is null)
            return sides;
        password = await ResetMembersAsync(large, cancel);
        await large.StartAsync(withSearch: false, cancel);
        var url = large.Node.Settings.Web.Url;
        return [.. sides, new(large, url, large.Node.Running(["web"])[0].Pid, await SignInAsync(url, FirstMember, password, cancel))];
    }

    /// <summary>Each turn goes on in the same shuffled round of all addresses.</summary>
    private async Task<OldPageTurn> TurnAsync(Side side, Kind kind, int length, CancellationToken cancel)
    {
        string[] paths = [.. kind.Paths(side.Board.Samples)];
        new Random(side.Url == pair.ReleaseUrl ? 1 : 2).Shuffle(paths);
        var script = Wrk.Walking(paths, side.Asked, kind.AsMembers ? side.Cookies : []);
        var server = side.Board.Node.Running(["mysql"])[0].Pid;
        await pair.RestAsync(large is null ? [] : [large.Node.Running(["web"])[0].Pid], cancel);
        var (web, database, statements) = (Milliseconds(side.Pid), Milliseconds(server), await StatementsAsync());
        var result = await Wrk.RunAsync(side.Url, script, Connections, length, cancel);
        side.Asked += result.Requests + (2 * Connections);
        return new(
            result.Rate,
            result.P99,
            (Milliseconds(side.Pid) - web) / result.Requests,
            (Milliseconds(server) - database) / result.Requests,
            (double)(await StatementsAsync() - statements) / result.Requests,
            Memory(side.Pid),
            Memory(server)
        );

        Task<long> StatementsAsync() =>
            side.Board.SqlAsync(c => c.QuerySingle<(string, long Value)>("SHOW GLOBAL STATUS LIKE 'Com_select'").Value, cancel);

        static double Milliseconds(int pid) => ProcessUsage.TryRead(pid)!.CpuTicks * 1000.0 / ProcessUsage.TicksPerSecond;

        static long Memory(int pid) => ProcessUsage.KilobytesOf(pid, "smaps_rollup", "Pss") / 1024;
    }

    private sealed record Kind(string Name, bool AsMembers, Func<BoardSamples, IEnumerable<string>> Paths);

    private sealed record Side(MeasuredBoard Board, string Url, int Pid, List<string> Cookies)
    {
        public long Asked { get; set; }
    }
}
