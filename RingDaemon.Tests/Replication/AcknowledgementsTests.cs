using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Replication.Acknowledgement;
using Connect.RingDaemon.Ring;
using Microsoft.Extensions.Time.Testing;
using Level = Connect.Node.Settings.Acknowledgement;

namespace Connect.RingDaemon.Tests.Replication;

/// <summary>Uses simulated peers. Each executes transactions only as far as the test says.</summary>
public sealed class AcknowledgementsTests : IAsyncDisposable
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(50);

    private readonly Dictionary<string, SimulatedPeer> _peers = new()
    {
        ["b"] = new(),
        ["c"] = new(),
        ["d"] = new(),
    };
    private readonly Acknowledgements _acknowledgements;

    public AcknowledgementsTests() => _acknowledgements = new(Engine.MariaDB, peer => _peers[peer.Name]);

    [Fact]
    public async Task A_single_node_and_the_level_local_need_no_copy()
    {
        _acknowledgements.SetAlive([], alone: true);
        Assert.Equal((true, 0, 0), Short3(await _acknowledgements.WaitAsync(At(1), Level.All, Long)));
        Alive("b");
        Assert.Equal((true, 0, 0), Short3(await _acknowledgements.WaitAsync(At(1), Level.Local, Long)));
    }

    [Fact]
    public async Task With_only_dead_members_a_copy_stays_pending_without_a_wait()
    {
        Assert.Equal((false, 0, 1), Short3(await _acknowledgements.WaitAsync(At(1), Level.One, Long))); // the members are not known yet
        Alive();
        Assert.Equal((false, 0, 1), Short3(await _acknowledgements.WaitAsync(At(1), Level.One, Long)));
        Assert.Equal((false, 0, 1), Short3(await _acknowledgements.WaitAsync(At(1), Level.All, Long)));
    }

    [Fact]
    public async Task Level_one_waits_for_the_first_copy_and_level_all_for_the_last()
    {
        Alive("b", "c");
        var one = _acknowledgements.WaitAsync(At(1), Level.One, Long);
        var all = _acknowledgements.WaitAsync(At(1), Level.All, Long);
        _peers["c"].Reach(1);
        Assert.Equal(["c"], (await one).Holders);
        Assert.False(all.IsCompleted);
        _peers["b"].Reach(1);
        Assert.Equal((true, 2, 2), Short3(await all));
    }

    [Fact]
    public async Task One_answer_of_a_peer_acknowledges_all_earlier_writes()
    {
        Alive("b");
        var waiting = Enumerable.Range(1, 100).Select(i => _acknowledgements.WaitAsync(At(i), Level.One, Long)).ToList();
        _peers["b"].Reach(100);
        Assert.All(await Task.WhenAll(waiting), r => Assert.True(r.Satisfied));
        Assert.InRange(_peers["b"].Asked, 1, 3);
        var asked = _peers["b"].Asked;
        Assert.True((await _acknowledgements.WaitAsync(At(50), Level.All, Long)).Satisfied);
        Assert.Equal(asked, _peers["b"].Asked);
        Assert.Equal(0, _acknowledgements.Outstanding);
    }

    [Fact]
    public async Task A_wait_that_times_out_returns_the_members_that_have_a_copy()
    {
        Alive("b", "c");
        _peers["b"].Reach(1);
        Assert.True((await _acknowledgements.WaitAsync(At(1), Level.One, Long)).Satisfied);
        var result = await _acknowledgements.WaitAsync(At(1), Level.All, Short);
        Assert.Equal((false, 1, 2), Short3(result));
        Assert.Equal(["b"], result.Holders);
        using var cancelled = new CancellationTokenSource(Short);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _acknowledgements.WaitAsync(At(9), Level.One, Long, cancelled.Token));
        Assert.Equal(0, _acknowledgements.Outstanding);
    }

    [Fact]
    public async Task A_wait_continues_if_the_last_peer_fails_and_another_one_joins()
    {
        Alive("b");
        var waiting = _acknowledgements.WaitAsync(At(1), Level.One, Long);
        Alive();
        Assert.False(waiting.IsCompleted); // a copy was required when the wait began
        Alive("c");
        _peers["c"].Reach(1);
        Assert.Equal(["c"], (await waiting).Holders);

        Alive("d");
        var lonely = _acknowledgements.WaitAsync(At(2), Level.One, Short);
        Alive();
        Assert.Equal((false, 0, 1), Short3(await lonely));
    }

    [Fact]
    public async Task Level_all_waits_for_the_members_that_are_alive_now()
    {
        Alive("b", "c");
        var waiting = _acknowledgements.WaitAsync(At(1), Level.All, Long);
        _peers["b"].Reach(1);
        Alive("b");
        Assert.Equal((true, 1, 1), Short3(await waiting));

        var second = _acknowledgements.WaitAsync(At(2), Level.All, Long);
        Alive("b", "d");
        _peers["b"].Reach(2);
        _peers["d"].Reach(2);
        Assert.Equal((true, 2, 2), Short3(await second));
    }

    /// <summary>After a reset of the writer's log, its next write has a number that all others have executed before.</summary>
    [Fact, Trait("Run", "slow")]
    public async Task A_copy_counts_only_if_the_row_exists_there()
    {
        Alive("b", "c");
        _peers["b"].Reach(100);
        _peers["c"].Reach(100);
        var post = new RowKey("post", Guid.NewGuid());
        _peers["b"].Lacks.Add(post.Id);
        var missing = new TaskCompletionSource<(string, RowKey)>();
        _acknowledgements.RowMissing += (peer, row) => missing.TrySetResult((peer, row));
        AckResult? both = null;
        await Eventually.IsTrueAsync(async () =>
        {
            both = await _acknowledgements.WaitAsync(At(1), [post], Level.All, TimeSpan.FromSeconds(1));
            return both.Copies > 0;
        });
        Assert.Equal((false, 1, 2), Short3(both!));
        Assert.Equal(["c"], both!.Holders);
        Assert.Equal(("b", post), await missing.Task.WaitAsync(Long, TestContext.Current.CancellationToken));
        Assert.True((await _acknowledgements.WaitAsync(At(1), [new("post", Guid.NewGuid())], Level.All, Long)).Satisfied);
        Assert.Equal(["c"], (await _acknowledgements.WaitAsync(At(1), [post], Level.One, Long)).Holders);
    }

    [Fact]
    public async Task Rows_of_several_writes_are_looked_up_in_one_query()
    {
        Alive("b");
        RowKey[] rows = [.. Enumerable.Range(1, 100).Select(_ => new RowKey("post", Guid.NewGuid()))];
        var first = _acknowledgements.WaitAsync(At(1), [rows[0]], Level.One, Long);
        await Eventually.IsTrueAsync(() => Task.FromResult(_peers["b"].Asked == 1));
        var waiting = rows.Select((row, i) => _acknowledgements.WaitAsync(At(i + 1), [row], Level.One, Long)).ToList();
        _peers["b"].Reach(100);
        Assert.All(await Task.WhenAll([first, .. waiting]), r => Assert.True(r.Satisfied));
        Assert.Equal(2, _peers["b"].Asked);
    }

    /// <summary>During an upgrade, the peer's account may lack the right to look up rows.</summary>
    [Fact]
    public async Task A_peer_that_cannot_look_up_rows_is_judged_by_its_position()
    {
        Alive("b");
        _peers["b"].MayTellRows = false;
        _peers["b"].Reach(1);
        Assert.True((await _acknowledgements.WaitAsync(At(1), [new("post", Guid.NewGuid())], Level.One, Long)).Satisfied);
    }

    [Fact]
    public async Task A_peer_whose_query_failed_is_asked_again()
    {
        Alive("b");
        _peers["b"].FailOnce();
        var waiting = _acknowledgements.WaitAsync(At(1), Level.One, Long);
        _peers["b"].Reach(1);
        Assert.True((await waiting).Satisfied);
    }

    [Fact]
    public async Task The_number_of_waiting_writes_is_limited()
    {
        Alive("b");
        var waiting = Enumerable
            .Range(1, Acknowledgements.MaxOutstanding)
            .Select(i => _acknowledgements.WaitAsync(At(i), Level.One, Long))
            .ToList();
        Assert.Equal((false, 0, 1), Short3(await _acknowledgements.WaitAsync(At(9999), Level.One, Long)));
        await _acknowledgements.DisposeAsync();
        Assert.All(await Task.WhenAll(waiting), r => Assert.False(r.Satisfied));
    }

    [Fact]
    public async Task The_quickest_peer_is_asked_alone_until_it_is_late_and_all_race_again_each_second()
    {
        var time = new FakeTimeProvider();
        await using var timed = await WithQuickestPeerBAsync(time);
        _peers["b"].Reach(2);
        _peers["c"].Reach(3);
        Assert.Equal(["b"], (await timed.WaitAsync(At(2), [new("post", Guid.NewGuid())], Level.One, Long)).Holders);

        var late = timed.WaitAsync(At(3), [new("post", Guid.NewGuid())], Level.One, Long);
        await Eventually.IsTrueAsync(() => Task.FromResult(_peers["b"].Asked == 3));
        Assert.Equal(1, _peers["c"].Asked);
        time.Advance(Acknowledgements.HeadStart);
        Assert.Equal(["c"], (await late).Holders);

        time.Advance(Acknowledgements.RaceEvery);
        _peers["b"].Reach(4);
        Assert.Equal(["b"], (await timed.WaitAsync(At(4), Level.One, Long)).Holders);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_others_are_asked_at_once_if_the_quickest_peer_is_gone_or_lacks_the_row(bool isGone)
    {
        await using var timed = await WithQuickestPeerBAsync(new());
        var post = new RowKey("post", Guid.NewGuid());
        _peers["c"].Reach(2);
        _peers["b"].Lacks.Add(post.Id);
        var waiting = timed.WaitAsync(At(2), [post], Level.One, Long);
        if (isGone)
            timed.SetAlive(Peers("c"), alone: false);
        else
            _peers["b"].Reach(2);
        Assert.Equal(["c"], (await waiting).Holders);
    }

    [Fact]
    public async Task Level_zone_waits_for_a_copy_in_another_zone_and_level_one_does_not()
    {
        InZones("east", "b east", "c west");
        _peers["b"].Reach(1);
        var zone = _acknowledgements.WaitAsync(At(1), Level.Zone, Long);
        Assert.Equal((true, 1, 1), Short3(await _acknowledgements.WaitAsync(At(1), Level.One, Long)));
        var late = await _acknowledgements.WaitAsync(At(1), Level.Zone, Short);
        Assert.Equal((false, 1, false), (late.Satisfied, late.Copies, late.NoOtherZone));
        Assert.False(zone.IsCompleted);
        _peers["c"].Reach(1);
        Assert.Equal((true, 2, 1), Short3(await zone));
    }

    /// <summary>The clock stands still, so no wait can end by a timeout.</summary>
    [Fact]
    public async Task Without_another_zone_a_wait_ends_with_the_copy_in_the_own_zone_and_is_not_satisfied()
    {
        await using var timed = new Acknowledgements(Engine.MariaDB, peer => _peers[peer.Name], new FakeTimeProvider());
        var rule = new ZoneRule("east", ["east", "west"]);
        timed.SetAlive(Zoned("b east", "c west"), alone: false, rule);
        _peers["b"].Reach(1);
        var begun = timed.WaitAsync(At(1), Level.Zone, Long);
        timed.SetAlive(Zoned("b east"), alone: false, rule);
        var later = timed.WaitAsync(At(2), Level.Zone, Long);
        Assert.Equal((false, 1, 1), Short3(await begun.WaitAsync(Long)));
        Assert.False(later.IsCompleted);
        _peers["b"].Reach(2);
        Assert.True(await later.WaitAsync(Long) is { Satisfied: false, Holders: ["b"], NoOtherZone: true });

        // The peer in the own zone was the quickest, but must get no head start now.
        timed.SetAlive(Zoned("b east", "d west"), alone: false, rule);
        _peers["d"].Reach(3);
        Assert.True((await timed.WaitAsync(At(3), Level.Zone, Long).WaitAsync(Long)).Satisfied);
    }

    [Fact]
    public async Task A_node_without_a_zone_waits_for_two_zones()
    {
        InZones(null, "b east", "c east", "d west");
        _peers["b"].Reach(1);
        _peers["c"].Reach(1);
        Assert.False((await _acknowledgements.WaitAsync(At(1), Level.Zone, Short)).Satisfied);
        _peers["d"].Reach(1);
        Assert.True((await _acknowledgements.WaitAsync(At(1), Level.Zone, Long)).Satisfied);
    }

    public async ValueTask DisposeAsync() => await _acknowledgements.DisposeAsync();

    private static GtidSet At(long sequence) => GtidSet.Parse(Engine.MariaDB, $"1-1-{sequence}");

    private static (bool, int, int) Short3(AckResult result) => (result.Satisfied, result.Copies, result.Wanted);

    private static AckPeer[] Peers(params string[] names) =>
        [.. names.Select(name => new AckPeer(name, new ServerAddress("127.0.0.1", 1), name))];

    private static AckPeer[] Zoned(params string[] peers) =>
        [.. peers.Select(peer => peer.Split(' ')).Select(peer => Peers(peer[0])[0] with { Zone = peer[1] })];

    private void InZones(string? own, params string[] peers) =>
        _acknowledgements.SetAlive(Zoned(peers), alone: false, new(own, ["east", "west"]));

    private void Alive(params string[] names) => _acknowledgements.SetAlive(Peers(names), alone: false);

    private async Task<Acknowledgements> WithQuickestPeerBAsync(FakeTimeProvider time)
    {
        var timed = new Acknowledgements(Engine.MariaDB, peer => _peers[peer.Name], time);
        timed.SetAlive(Peers("b", "c"), alone: false);
        var first = timed.WaitAsync(At(1), Level.One, Long);
        await Eventually.IsTrueAsync(() => Task.FromResult(_peers["b"].Asked == 1 && _peers["c"].Asked == 1));
        _peers["b"].Reach(1);
        await first;
        return timed;
    }

    private sealed class SimulatedPeer : IPeerServer
    {
        private readonly Lock _gate = new();
        private TaskCompletionSource _moved = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private GtidSet _executed = GtidSet.Empty(Engine.MariaDB);
        private int _failures;
        private int _asked;

        /// <summary>Rows that this peer does not have, although its position includes them.</summary>
        public HashSet<Guid> Lacks { get; } = [];

        public bool MayTellRows { get; set; } = true;

        public int Asked => Volatile.Read(ref _asked);

        public void Reach(long sequence)
        {
            lock (_gate)
            {
                _executed = At(sequence);
                _moved.TrySetResult();
                _moved = new(TaskCreationOptions.RunContinuationsAsynchronously);
            }
        }

        public void FailOnce() => _failures = 1;

        public Task<(LinkFinding Finding, GtidSet? Executed)> ProbeAsync(TimeSpan deadline, CancellationToken cancel = default) =>
            throw new NotSupportedException();

        public Task<PeerPosition> PositionAsync(TimeSpan deadline, CancellationToken cancel = default) => throw new NotSupportedException();

        public async Task<GtidSet> WaitForAsync(GtidSet position, TimeSpan timeout, CancellationToken cancel = default)
        {
            Interlocked.Increment(ref _asked);
            if (Interlocked.Exchange(ref _failures, 0) == 1)
                throw new DatabaseUnavailableException("played");
            Task moved;
            lock (_gate)
            {
                if (_executed.Contains(position))
                    return _executed;
                moved = _moved.Task;
            }
            // It has no time-out, so that the number of questions does not depend on the speed of the machine.
            await moved.WaitAsync(cancel);
            lock (_gate)
                return _executed;
        }

        public async Task<PeerCopies> CopiesAsync(
            GtidSet position,
            IReadOnlyCollection<RowKey> rows,
            TimeSpan timeout,
            CancellationToken cancel = default
        )
        {
            var executed = await WaitForAsync(position, timeout, cancel);
            lock (_gate)
                return new(executed, MayTellRows ? rows.Select(row => row.Id).Where(id => !Lacks.Contains(id)).ToHashSet() : null);
        }

        public void Dispose() { }
    }
}
