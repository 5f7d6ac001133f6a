using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Cli;
using Xunit;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class WriteFaultTests
{
    private static readonly RingCommands Commands = RingCommands.InFolder("/r");

    private static readonly HeartbeatFault Locked = new("Lock wait timeout exceeded (Waiting for backup lock)", 20)
    {
        Cause = ProblemCause.Lock,
    };

    [Fact]
    public void The_session_that_has_been_idle_since_posts_fail_is_named_with_the_command_that_ends_it()
    {
        var problem = Explain(Locked, [Session(5, "root", 1), Session(7, "backup", 21), Session(8, "connect_board", 20)]);
        Assert.Equal(
            "Lock wait timeout exceeded (Waiting for backup lock). "
                + "Probably the lock is held by session 7 (backup@10.0.0.9, idle for 21.0 s). "
                + "It can also be session 5 (root@10.0.0.9)",
            problem!.Reason
        );
        Assert.Equal("./connect sql n2 'KILL 7' --data /r", problem.Fix);
        SuggestedCommand.AssertWorks(problem.Fix);
    }

    [Fact]
    public void A_transaction_that_locks_rows_comes_first_and_its_statement_is_shown_without_data()
    {
        var update = Session(5, "app", 2) with
        {
            Statement = "UPDATE post SET body='secret' WHERE id=17",
            TransactionSeconds = 300,
            LockedRows = 3,
        };
        var problem = Explain(Locked, [Session(7, "root", 20), update]);
        Assert.Contains(
            "session 5 (app@10.0.0.9, running for 2.0 s: UPDATE post SET body=? WHERE id=?, transaction open for 300.0 s, 3 rows locked)",
            problem!.Reason,
            StringComparison.Ordinal
        );
        Assert.Equal("./connect sql n2 'KILL 5' --data /r", problem.Fix);
    }

    [Fact]
    public void Sessions_that_wait_for_the_lock_themselves_do_not_hold_it() =>
        Assert.Null(Explain(Locked, [Session(5, "app", 20) with { State = "Waiting for backup lock" }, Session(1, "system user", 900)]));

    [Theory]
    [InlineData(true, false, false, "read_only is ON", "SET GLOBAL read_only = OFF")]
    [InlineData(true, true, false, "super_read_only is ON", "SET GLOBAL read_only = OFF")]
    [InlineData(false, false, true, "offline_mode is ON", "SET GLOBAL offline_mode = OFF")]
    public void A_setting_that_somebody_changed_is_named(bool readOnly, bool super, bool offline, string reason, string fix)
    {
        var seen = new WriteObstacles(readOnly, super, offline, 151, []);
        var problem = WriteFault.Explain("n2", new("error", 3), seen, Commands, [])!;
        Assert.StartsWith(reason, problem.Reason, StringComparison.Ordinal);
        Assert.Contains(fix, problem.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void The_account_that_uses_up_the_connections_is_named()
    {
        var problem = Explain(
            new("Too many connections", 3) { Cause = ProblemCause.NoConnections },
            [Session(1, "app", 1), Session(2, "app", 1), Session(3, "root", 1)]
        );
        Assert.Equal("all 3 connections of the database server are in use, 2 of them by app", problem!.Reason);
        Assert.Contains("SET GLOBAL max_connections = 6", problem.Fix, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unknown_error_is_left_as_it_is() =>
        Assert.Null(Explain(new("Table 'blocked_address' doesn't exist", 3), [Session(1, "app", 1)]));

    [Theory]
    [InlineData("INSERT INTO t VALUES ('it''s', 0xAB, 1.5, \"x\")", "INSERT INTO t VALUES (?, ?, ?, ?)")]
    [InlineData("ALTER USER a IDENTIFIED BY 'cut off by the serv", "ALTER USER a IDENTIFIED BY ?")]
    [InlineData("SELECT /* password=x */ 1 -- more\n FROM t1", "SELECT ? FROM t1")]
    public void A_statement_is_shown_without_its_data(string sql, string shape) => Assert.Equal(shape, StatementShape.Of(sql));

    private static RingProblem? Explain(HeartbeatFault fault, ServerSession[] sessions) =>
        WriteFault.Explain("n2", fault, new(false, false, false, 3, sessions), Commands, ["connect_board"]);

    private static ServerSession Session(long id, string user, double seconds) => new(id, user, "10.0.0.9", "", seconds, null, null, 0);
}
