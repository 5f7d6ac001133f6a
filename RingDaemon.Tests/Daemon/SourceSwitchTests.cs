using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;
using Connect.Simulator.Network;
using Xunit;

namespace Connect.RingDaemon.Tests.Daemon;

public sealed class SourceSwitchTests
{
    private static readonly ServerAddress There = new("127.0.0.1", 3306);

    [Fact]
    public async Task A_change_of_source_includes_the_number_of_missing_transactions()
    {
        var server = new FakeServer
        {
            Position = GtidSet.Parse(Engine.MariaDB, "1-1-40,2-2-1000"),
            Status = new(There, true, false, true, 0, null, 0),
        };
        var theirs = GtidSet.Parse(Engine.MariaDB, "1-1-40,2-2-8000,3-3-500");
        using var peers = new Peers(_ => new Standing(
            new(theirs, GtidSet.Empty(Engine.MariaDB), new(Engine.MariaDB, "MariaDB 10.11.19", 2, "2"))
        ));
        var facts = SimulatedNode.FactsOf("n2") with { MysqlHost = There.Host, MysqlPort = There.Port, Engine = Engine.MariaDB };
        var change = new SourceSwitch(
            server,
            peers,
            new Account("replica", "secret"),
            tls: false,
            new FakeAudit(),
            new DecisionCounts(),
            TimeProvider.System
        );
        var ended = await change.ApplyAsync(
            new RingEffect.PointAt(new Member(facts, 1, Liveness.Alive), "it is before me"),
            server.Identity,
            server.Status,
            TestContext.Current.CancellationToken
        );
        Assert.Null(ended.Refusal);
        Assert.Equal(7500, server.Lacking);
    }

    /// <summary>Its log was reset, and its daemon has not noticed that yet.</summary>
    [Fact]
    public async Task A_member_whose_server_lacks_what_its_daemon_reports_is_no_source()
    {
        var server = new FakeServer
        {
            Position = GtidSet.Parse(Engine.MariaDB, "1-1-40"),
            Status = new(There, true, false, true, 0, null, 0),
        };
        var none = GtidSet.Empty(Engine.MariaDB);
        using var peers = new Peers(_ => new Standing(new(none, none, new(Engine.MariaDB, "MariaDB 10.11.19", 2, "2"))));
        var facts = SimulatedNode.FactsOf("n2") with { MysqlHost = There.Host, MysqlPort = There.Port, Floor = "1-1-30" };
        var change = new SourceSwitch(server, peers, new("r", "r"), tls: false, new FakeAudit(), new(), TimeProvider.System);
        var ended = await change.ApplyAsync(
            new RingEffect.PointAt(new Member(facts, 1, Liveness.Alive), "it is before me"),
            server.Identity,
            server.Status,
            TestContext.Current.CancellationToken
        );
        Assert.Equal((true, false), (ended.BlamesMember, ended.LogsPurged));
        Assert.Contains("lacks 1-1-30", ended.Refusal, StringComparison.Ordinal);
    }

    /// <summary>The filter with which the server gets past the transaction; null if no filter helps.</summary>
    [Theory, Trait("Run", "slow")]
    [InlineData(ReplicationFilter.BoardAndAccounts)]
    [InlineData(ReplicationFilter.BoardOnly)]
    [InlineData(null)]
    public async Task A_transaction_that_cannot_be_applied_is_passed_with_the_mildest_filter(ReplicationFilter? helps)
    {
        var fails = new ReplicaStatus(There, true, false, false, null, "no table t", 1146) { CannotApply = "no table t" };
        var server = new FakeServer { Status = fails };
        server.Filtered = filter =>
            server.Status =
                filter == helps ? new(There, true, false, true, 0, null, 0) { Filter = filter } : fails with { Filter = filter };
        var same = new PeerPosition(server.Position, server.Position, new(Engine.MariaDB, "MariaDB 10.11.19", 2, "2"));
        using var peers = new Peers(_ => new Standing(same));
        var change = new SourceSwitch(
            server,
            peers,
            new Account("replica", "secret"),
            tls: false,
            new FakeAudit(),
            new DecisionCounts(),
            TimeProvider.System
        );
        var facts = SimulatedNode.FactsOf("n2") with { MysqlHost = There.Host, MysqlPort = There.Port, Engine = Engine.MariaDB };
        var ended = await change.ApplyAsync(
            new RingEffect.PointAt(new Member(facts, 1, Liveness.Alive), "it was interrupted"),
            server.Identity,
            server.Status,
            TestContext.Current.CancellationToken
        );
        Assert.Equal((helps is null, helps ?? ReplicationFilter.BoardOnly), (ended.CannotApply, server.Status.Filter));
        Assert.Equal(helps == ReplicationFilter.BoardAndAccounts ? "no table t" : null, change.IgnoresBecause);
    }

    [Fact]
    public async Task A_source_whose_rows_do_not_fit_because_of_its_tables_is_blamed_instead_of_the_own_server()
    {
        var server = new FakeServer { Status = new(There, true, false, false, null, "bigint", 1677) { CannotApply = "bigint" } };
        using var peers = new Peers(_ => new Standing(
            new(server.Position, server.Position, new(Engine.MariaDB, "MariaDB 10.11.19", 2, "2"))
        ));
        var change = new SourceSwitch(server, peers, new("replica", "secret"), tls: false, new FakeAudit(), new(), TimeProvider.System)
        {
            WrongTablesOf = (_, _) => Task.FromResult<string?>("column node is bigint"),
        };
        var source = new Member(SimulatedNode.FactsOf("n2") with { Engine = Engine.MariaDB }, 1, Liveness.Alive);
        var ended = await change.ApplyAsync(
            new RingEffect.PointAt(source, "it was interrupted"),
            server.Identity,
            server.Status,
            TestContext.Current.CancellationToken
        );
        Assert.Equal((true, false), (ended.BlamesMember, ended.CannotApply));
    }

    [Fact]
    public async Task Ignoring_other_schemas_is_recorded_after_it_has_succeeded()
    {
        var (server, audit) = (new FakeServer(), new FakeAudit());
        using var peers = new Peers(_ => throw new NotSupportedException());
        var change = new SourceSwitch(
            server,
            peers,
            new Account("replica", "secret"),
            tls: false,
            audit,
            new DecisionCounts(),
            TimeProvider.System
        );
        server.Filtered = _ => throw new DatabaseUnavailableException("it is busy");
        await change.IgnoreForeignAsync("a long change", TestContext.Current.CancellationToken);
        Assert.Equal("failed: this node's database server: it is busy", audit.Outcome);
        var before = "";
        server.Filtered = _ => before = audit.Outcome;
        await change.IgnoreForeignAsync("a long change", TestContext.Current.CancellationToken);
        Assert.StartsWith("failed", before, StringComparison.Ordinal);
        Assert.Equal("only changes of the board and of accounts are applied", audit.Outcome);
    }

    private sealed class Standing(PeerPosition position) : IPeerServer
    {
        public Task<(LinkFinding Finding, GtidSet? Executed)> ProbeAsync(TimeSpan deadline, CancellationToken cancel = default) =>
            throw new NotSupportedException();

        public Task<PeerPosition> PositionAsync(TimeSpan deadline, CancellationToken cancel = default) => Task.FromResult(position);

        public Task<GtidSet> WaitForAsync(GtidSet wanted, TimeSpan timeout, CancellationToken cancel = default) =>
            Task.FromResult(position.Executed);

        public Task<PeerCopies> CopiesAsync(
            GtidSet wanted,
            IReadOnlyCollection<RowKey> rows,
            TimeSpan timeout,
            CancellationToken cancel = default
        ) => throw new NotSupportedException();

        public void Dispose() { }
    }
}
