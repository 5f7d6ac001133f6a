using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Ring;
using Dapper;

namespace Connect.LoadTests.Performance.Day;

/// <summary>A board behind its load balancer.</summary>
internal sealed record BoardSide(string Name, string Url, RingProcess Web, RingProcess Balancer);

/// <summary>Gives the release of a started pair its own load balancer, and lets only one of the two boards run.</summary>
internal sealed class BoardSwitch : IDisposable
{
    private const string OpenWrites = "SELECT COUNT(*) FROM information_schema.innodb_trx WHERE trx_rows_locked + trx_rows_modified > 0";

    private readonly BoardPair _pair;
    private readonly ChildProcess _balancer;

    public BoardSwitch(BoardPair pair)
    {
        var (ring, board) = (pair.Ring, new Uri(pair.ReleaseUrl));
        var own = RingProcess.Find(Path.Combine(ring.Folder, "haproxy", "haproxy.pid"))
            ?? throw new MeasurementException($"The ring in {ring.Folder} has no running HAProxy.");
        var (bind, file) = ($"{board.Host}:{board.Port - 1}", Path.Combine(ring.Folder, "haproxy", "release.cfg"));
        var sockets = Path.GetDirectoryName(ring.BalancerSocket);
        var text = File.ReadAllText(Path.Combine(pair.Programs, "config", "haproxy.cfg"))
            .Replace("%SOCKET%", $"'{sockets}/old.sock'")
            .Replace("%ONCE_SOCKET%", $"'unix@{sockets}/old1.sock'")
            .Replace("%BIND%", bind)
            .Replace("%COOKIE_KEY%", "release")
            .Replace("%ERROR_PAGE%", "unavailable")
            .Replace("%SERVERS%", $"  server n1 {board.Authority} check")
            .Replace("%FREE_SLOTS%", "");
        File.WriteAllText(file, text);
        _pair = pair;
        _balancer = pair.StartLike(own, "release-haproxy.log", new FileInfo($"/proc/{own.Pid}/exe").LinkTarget!, "-db", "-f", file);
        Checkout = new("this checkout", ring.BoardUrl, pair.Board.Node.Process("web")!, own);
        Release = new(Path.GetFileName(pair.Programs), $"http://{bind}", new(pair.ReleasePid, 0), new(_balancer.Pid, 0));
    }

    public BoardSide Checkout { get; }

    public BoardSide Release { get; }

    /// <summary>Freezes the other board, and waits until this one has read and indexed all that the other has written.</summary>
    public async Task ToAsync(BoardSide side, CancellationToken cancel)
    {
        var (other, search) = (side == Release ? Checkout : Release, $"/search?q={BoardRows.LastWord}");
        await _pair.RestAsync(cancel);
        await Poll.UntilAsync($"{other.Name} is frozen outside a transaction", FreezeAsync, cancel);
        Send(side, KillSignal.Continue);
        foreach (var path in (string[])["/health/ready", "/", search])
            await Poll.UntilAsync($"{side.Url}{path} answers", () => _pair.Board.AnswersAsync(side.Url + path, cancel), cancel);
        await _pair.RestAsync(cancel);
        using var guest = new Browser(side.Url, TimeSpan.FromMinutes(1));
        await Poll.UntilAsync($"the search index of {side.Name} is complete", IsIndexedAsync, cancel);

        // Both boards write the heartbeat of one node, so a lock of the frozen one would stop the other.
        async Task<bool> FreezeAsync()
        {
            Send(other, KillSignal.Stop);
            if (await _pair.Board.SqlAsync(c => c.ExecuteScalar<int>(OpenWrites), cancel) == 0)
                return true;
            Send(other, KillSignal.Continue);
            return false;
        }

        async Task<bool> IsIndexedAsync() =>
            await guest.TextAsync(search, cancel) is var page
            && page.Contains("<mark>", StringComparison.Ordinal)
            && !page.Contains("still building", StringComparison.Ordinal);
    }

    public void Dispose()
    {
        Send(Checkout, KillSignal.Continue);
        _balancer.Dispose();
    }

    /// <summary>The ring's load balancer keeps running, because the daemon needs its answers.</summary>
    private void Send(BoardSide side, KillSignal signal)
    {
        side.Web.Send(signal);
        if (side == Release)
            side.Balancer.Send(signal);
    }
}
