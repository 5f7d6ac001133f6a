using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;
using Connect.RingDaemon.Tests.Ring;

namespace Connect.RingDaemon.Tests.Daemon;

public sealed class CatchUpTests
{
    private const int Missed = 12_000;

    [Theory]
    [InlineData(0, 100)]
    [InlineData(20, 100)]
    [InlineData(80, 100)]
    public async Task A_node_is_level_before_it_serves(int written, int applied) =>
        Assert.InRange(await LackingAtEndAsync(written, applied), 0, 10);

    [Theory]
    [InlineData(97, 100)]
    [InlineData(100, 100)]
    [InlineData(150, 100)]
    public async Task A_flood_that_never_lets_a_node_become_level_does_not_keep_it_out(int written, int applied) =>
        Assert.True(await LackingAtEndAsync(written, applied) > 10);

    /// <summary>The node is at 5. It has the rows up to its gaps, but only their transactions can take them to other nodes.</summary>
    [Theory]
    [InlineData("n1", 5, 5, true, null)]
    [InlineData("n1!", 5, 5, true, null)]
    [InlineData("n1", 8, 8, false, null)]
    [InlineData("n1", 5, 8, false, DamageKind.LogsPurged)]
    [InlineData("n1!", 8, 8, false, DamageKind.LogsPurged)]
    public async Task A_node_reaches_its_gaps_or_needs_another_resync(string other, int has, int gaps, bool done, DamageKind? damage)
    {
        using var peers = new Peers(_ => new Source { Last = has });
        var catchUp = new CatchUp(new FakeServer { Position = UpTo(5) }, peers);
        var others = Members.View(other).TrustworthyExcept("n2").ToArray();
        var result = await catchUp.LookAsync(others, "n1", "2", UpTo(gaps), [], TestContext.Current.CancellationToken);
        Assert.Equal((done, damage), (result!.Done, result.Damage?.Kind));
    }

    /// <summary>The node is at 5, and its gaps end at 8. n1 is at <paramref name="has"/>, or does not answer if that is 0. n3 is at
    /// 5.</summary>
    [Theory]
    [InlineData("n1", 0, "", null)]
    [InlineData("n1", 0, "n1", null)]
    [InlineData("n1", 8, "n1", null)]
    [InlineData("n1 n3~", 8, "n1", null)]
    [InlineData("n1", 5, "n1", DamageKind.LogsPurged)]
    [InlineData("n1 n3", 0, "", DamageKind.LogsPurged)]
    [InlineData("n1 n3", 8, "n1", DamageKind.LogsPurged)]
    [InlineData("n1~", 8, "", DamageKind.LogsPurged)]
    [InlineData("n1~", 0, "", DamageKind.LogsPurged)]
    public async Task A_node_waits_while_a_serving_member_may_still_send_its_gaps(string others, int has, string apart, DamageKind? damage)
    {
        using var peers = new Peers(facts => new Source { Last = facts.Name == "n1" ? has : 5 });
        var catchUp = new CatchUp(new FakeServer { Position = UpTo(5) }, peers);
        var result = await catchUp.LookAsync(
            Members.View(others).Members,
            "n1",
            "9",
            UpTo(8),
            [apart],
            TestContext.Current.CancellationToken
        );
        Assert.Equal((false, damage), (result!.Done, result.Damage?.Kind));
    }

    /// <summary>Between two comparisons, n1 writes so many transactions, and the node applies at most so many.</summary>
    /// <returns>What the node lacks when the comparison says that it is done.</returns>
    private static async Task<long> LackingAtEndAsync(int written, int applied)
    {
        var (server, source) = (new FakeServer(), new Source { Last = Missed });
        using var peers = new Peers(_ => source);
        var catchUp = new CatchUp(server, peers);
        var (others, has) = (Members.View("n1").Members, 1L);
        for (var look = 0; look < 2_000; look++)
        {
            server.Position = UpTo(has);
            var result = await catchUp.LookAsync(others, "n1", origin: "2", null, [], TestContext.Current.CancellationToken);
            Assert.Null(result!.Damage);
            if (result.Done)
            {
                Assert.True(has >= Missed);
                return source.Last - has;
            }
            source.Last += written;
            has = Math.Min(source.Last, has + applied);
        }
        throw new InvalidOperationException("The node never serves.");
    }

    private static GtidSet UpTo(long last) => GtidSet.Parse(Engine.MariaDB, $"1-1-{last}");

    private sealed class Source : IPeerServer
    {
        /// <summary>0 if it does not answer.</summary>
        public long Last { get; set; }

        public Task<PeerPosition> PositionAsync(TimeSpan deadline, CancellationToken cancel = default) =>
            Last == 0
                ? throw new DatabaseUnavailableException("no answer")
                : Task.FromResult(
                    new PeerPosition(UpTo(Last), GtidSet.Empty(Engine.MariaDB), new(Engine.MariaDB, "MariaDB 10.11.19", 1, "1"))
                );

        public Task<(LinkFinding Finding, GtidSet? Executed)> ProbeAsync(TimeSpan deadline, CancellationToken cancel = default) =>
            throw new NotSupportedException();

        public Task<GtidSet> WaitForAsync(GtidSet position, TimeSpan timeout, CancellationToken cancel = default) =>
            throw new NotSupportedException();

        public Task<PeerCopies> CopiesAsync(
            GtidSet position,
            IReadOnlyCollection<RowKey> rows,
            TimeSpan timeout,
            CancellationToken cancel = default
        ) => throw new NotSupportedException();

        public void Dispose() { }
    }
}
