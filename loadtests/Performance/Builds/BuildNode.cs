using Connect.LoadTests.Harness;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Ring;
using Connect.LoadTests.Scenarios;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Performance.Builds;

/// <summary>One node of a build on a copy of a kept board. It has its own database server, daemon and load balancer.</summary>
internal sealed class BuildNode(Build build, KeptBoard board) : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60),
        IndexTimeout = TimeSpan.FromMinutes(30);

    /// <summary>One client of a closed load sends more requests than the load balancer usually allows an address.</summary>
    private readonly TemporaryRing _temporary = new()
    {
        Environment = new(build.Environment) { ["CONNECT_MAX_REQUESTS_PER_ADDRESS"] = "100000" },
    };

    private RingUnderTest _ring = null!;
    private Database? _server;
    private int[] _pids = [];
    private long _ownStatements;

    public Build Build => build;

    public KeptBoard Board => board;

    public LoadTarget Target => new(_ring.BoardUrl, _ring.BoardToken, _ring);

    /// <exception cref="MeasurementException">The node did not start.</exception>
    public async Task StartAsync(int port, CancellationToken cancel)
    {
        await board.CopyToAsync(_temporary.Folder, port, cancel);
        _ring = await _temporary.StartAsync(board.Engine, 1, port, cancel);
        _server = _ring.Nodes[0].OpenDatabase((int)Timeout.TotalSeconds);
        var parts = _ring.Nodes[0].Running(["web", "mysql", "daemon"]);
        var balancer = RingProcess.Find(Path.Combine(_ring.Folder, "haproxy/haproxy.pid"))
            ?? throw new MeasurementException($"The load balancer of {build.Name} is not running.");
        _pids = [.. parts.Select(part => part.Pid), balancer.Pid];
        Console.WriteLine($"{build.Name} runs on {_ring.BoardUrl}; its board is process {parts[0].Pid}");
        using var guest = new Browser(_ring.BoardUrl, Timeout);
        var search = $"/search?q={BoardRows.LastWord}";
        if (!await Poll.WithinAsync(IndexTimeout, TimeSpan.FromSeconds(1), IsIndexedAsync, cancel))
            throw new MeasurementException($"{build.Name} did not index its posts in {IndexTimeout.TotalMinutes:0} minutes.");

        async Task<bool> IsIndexedAsync() =>
            await guest.Http.SucceedsAsync(search, cancel)
            && await guest.TextAsync(search, cancel) is var page
            && page.Contains("<mark>", StringComparison.Ordinal)
            && !page.Contains("still building", StringComparison.Ordinal);
    }

    /// <summary>In ms, since the start.</summary>
    /// <exception cref="MeasurementException">A program has ended.</exception>
    public ByProgram ProcessorTime() =>
        Each(pid => ProcessorClock.Of(pid) ?? throw new MeasurementException($"Process {pid} of {build.Name} has ended."));

    /// <summary>Pss in MiB.</summary>
    public ByProgram Memory() => Each(pid => ProcessUsage.KilobytesOf(pid, "smaps_rollup", "Pss") / 1024.0);

    /// <summary>Those that the database server has received since its start, without the ones of this method.</summary>
    public async Task<long> StatementsAsync(CancellationToken cancel) =>
        await _server!.RunAsync(c => c.QuerySingle<(string, long Value)>("SHOW GLOBAL STATUS LIKE 'Questions'").Value, Timeout, cancel)
        - ++_ownStatements;

    /// <summary>The bytes that the board has sent to the load balancer since the start.</summary>
    public double BytesSent() => new BalancerSocket(_ring.BalancerSocket).Traffic().Values.Sum(node => node.BytesOut);

    /// <summary>The share of the generated posts that are in channels for moderators.</summary>
    public Task<double> HiddenShareAsync(CancellationToken cancel) =>
        _server!.RunAsync(
            c =>
                c.ExecuteScalar<double>(
                    $"""
                    SELECT SUM(p.posts * (d.id IS NOT NULL)) / SUM(p.posts)
                    FROM (SELECT topic_id, COUNT(*) AS posts FROM post GROUP BY topic_id) p
                      STRAIGHT_JOIN topic t ON t.id = p.topic_id JOIN channel c ON c.id = t.channel_id AND c.node = {BoardRows.Origin}
                      LEFT JOIN decision d ON d.subject_id = c.id AND d.property = 'audience' AND d.value = 'moderators'
                    """
                ),
            Timeout,
            cancel
        );

    public ValueTask DisposeAsync()
    {
        _server?.Dispose();
        return _temporary.DisposeAsync();
    }

    private ByProgram Each(Func<int, double> read) => new(read(_pids[0]), read(_pids[1]), read(_pids[2]), read(_pids[3]));
}
