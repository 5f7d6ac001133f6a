using Connect.Node.Database;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Health;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;
using Connect.RingDaemon.Tests.Ring;
using Xunit;

namespace Connect.RingDaemon.Tests.Daemon;

/// <summary>The decisions of a node, in virtual time. The node is n3 of n1, n2, n3.</summary>
public class AgentCoreTests
{
    private static readonly OperatorRequests None = new(false, false);
    private static readonly View Three = Members.View("n1 n2 n3");

    private AgentCore _n3 = new("n3", new RingTimings());
    private readonly List<AgentEffect> _effects = [];
    private TimeSpan _now = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_node_joins_compares_its_data_with_the_others_and_serves()
    {
        Assert.Null(Done<AgentEffect.Announce>(new AgentInput.ViewChanged(Members.View("n1 n2 n3"), Complete: true))); // not joined yet
        Tell(new AgentInput.Joined(null, null));
        Assert.Null(Find<AgentEffect.Compare>()); // its server was not checked yet
        Tell(Server(null));
        Assert.False(Find<AgentEffect.AllowWrites>()!.Wanted);
        Assert.Null(Pointed()); // its server may have an old copy, which must not replicate
        Assert.Equal(["n1", "n2"], Find<AgentEffect.Compare>()!.Others.Select(m => m.Name));
        Tell(new AgentInput.WritesChanged(false, Done: true), new AgentInput.Tick());
        Assert.Null(Find<AgentEffect.Compare>()); // one comparison at a time
        Tell(Compared(done: false));
        Assert.Equal("n2", Pointed());
        Tell(new AgentInput.SourceChanged(new("n2", null, false)), Server("n2"), Compared(done: true));
        Assert.Equal(Phase.Serving, Find<AgentEffect.Announce>()!.Phase);
        Assert.True(Find<AgentEffect.AllowWrites>()!.Wanted);
        Assert.False(_n3.Report.Writable); // its server does not accept writes yet
        Tell(new AgentInput.WritesChanged(true, Done: true));
        Assert.True(_n3.Report.Writable);
        Assert.False(_n3.Report.Serving); // no node replicates from it yet
        Assert.Equal(TrafficState.Maintenance, Balanced("n3"));
        Tell(new AgentInput.ViewChanged(FollowedBy("n1", "n1 n2 n3"), Complete: true));
        Tell(new AgentInput.BoardChecked(true));
        Assert.True(_n3.Report.Serving);
    }

    [Fact]
    public void A_node_without_running_replication_does_not_serve_even_if_it_has_all_data()
    {
        Tell(
            new AgentInput.Joined(null, null),
            new AgentInput.ViewChanged(Members.View("n1 n2 n3"), Complete: true),
            Server(null),
            Compared(done: true)
        );
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Assert.NotNull(Find<AgentEffect.Compare>()); // so it compares again
    }

    [Fact]
    public void No_source_is_chosen_while_expected_members_may_still_answer()
    {
        Tell(new AgentInput.Joined(null, null), Server(null), new AgentInput.ViewChanged(Members.View("n2 n3"), Complete: false));
        Assert.Null(Find<AgentEffect.Compare>());
        Assert.Null(After(3.9));
        After(0.6); // four seconds are enough
        Tell(Compared(done: false));
        Assert.Equal("n2", Pointed());
    }

    [Fact]
    public void A_server_that_lost_transactions_does_a_resync_and_joins_again()
    {
        Tell(
            new AgentInput.Joined(null, null),
            new AgentInput.ViewChanged(Members.View("n1 n2~ n3"), Complete: true),
            Server("n1"),
            Compared(done: false, Lost)
        );
        Assert.Equal((Phase.Resyncing, "it lost 3 transactions"), (_n3.Report.Phase, _n3.Report.Why));
        var resync = Find<AgentEffect.Resync>()!;
        Assert.Equal("n1", resync.Donor?.Name); // n2 is nearer, but it is still catching up
        Assert.Equal(Lost, resync.Damage);
        Assert.Null(Done<AgentEffect.Resync>(new AgentInput.Tick())); // one at a time
        Assert.Null(After(3)); // and no source is chosen meanwhile
        Tell(new AgentInput.ResyncEnded(new(null, Mine)));
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Tell(Server(null), Compared(done: false));
        Assert.Equal("n1", Pointed());
        Tell(new AgentInput.SourceChanged(new("n1", null, false)), Server("n1"), Compared(done: true));
        Assert.Equal(Phase.Serving, _n3.Report.Phase);
    }

    [Fact]
    public void A_server_that_was_changed_by_hand_waits_for_the_end_of_its_maintenance_and_for_a_member_that_has_the_rows()
    {
        Serving();
        Tell(new AgentInput.RequestsChanged(new(Maintenance: true, Leave: false)));
        Assert.Null(Done<AgentEffect.Resync>(new AgentInput.Damaged(new(DamageKind.ChangedByHand, "a dump was loaded"))));
        Assert.Equal(Phase.Resyncing, _n3.Report.Phase);
        Tell(new AgentInput.ViewChanged(Members.View("n1! n2! n3"), Complete: true));
        After(90);
        Assert.Null(Done<AgentEffect.Resync>(new AgentInput.RequestsChanged(None)));
        Assert.Equal("n1", Done<AgentEffect.Resync>(new AgentInput.ViewChanged(Members.View("n1 n2! n3"), Complete: true))?.Donor?.Name);
    }

    [Fact]
    public void No_node_may_catch_up_from_the_part_of_the_log_whose_rows_were_copied()
    {
        Serving();
        Tell(new AgentInput.Damaged(Lost), new AgentInput.ResyncEnded(new(null, Mine, Donors)));
        var announced = Find<AgentEffect.Announce>()!;
        Assert.Equal((Phase.Joining, $"{Donors}"), (announced.Phase, Find<AgentEffect.SaveHistory>()!.History.Gaps));
        var facts = (Three.Find("n3")!.Facts with { Engine = Donors.Engine }).With(new(GtidSet.Empty(Donors.Engine), 0), announced.Gaps);
        Assert.False(RetentionFloor.Lacking(facts, GtidSet.Parse(Donors.Engine, "1-1-5,2-2-8")).IsEmpty);
        Assert.True(RetentionFloor.Lacking(facts, Donors).IsEmpty);
        Tell(Server("n2"));
        Assert.Equal("1-1-7,2-2-9", Done<AgentEffect.Announce>(new AgentInput.RowsCopied(GtidSet.Parse(Donors.Engine, "1-1-7")))!.Gaps);
    }

    /// <summary>After RESET MASTER, new posts get GTIDs that the other servers have already seen, so they skip them.</summary>
    [Fact]
    public void A_server_whose_log_is_reset_is_closed_and_gets_a_new_identity()
    {
        Serving();
        Tell(Server("n2", new(3, 5000, 40)), Server("n2", new(3, 5900, 42)), Server("n2", new(4, 300, 42)));
        Assert.Null(_n3.Report.Condition.Damage);
        Tell(Server("n2", new(1, 900, 2)));
        Assert.Equal((Phase.Resyncing, false), (_n3.Report.Phase, _n3.Report.Writable));
        Assert.False(Find<AgentEffect.AllowWrites>()!.Wanted);
        var resync = Find<AgentEffect.Resync>()!;
        Assert.True(resync.Damage.RetiresIdentity);
        Assert.Equal("n2", resync.Donor?.Name);
        // The resync also resets the log.
        Tell(
            new AgentInput.WritesChanged(false, Done: true),
            Server(null, new(1, 200, 0)),
            new AgentInput.ResyncEnded(new(null, Mine with { ServerId = 9, Origin = "9" }))
        );
        Assert.NotNull(Find<AgentEffect.RepairAll>());
        Tell(Server(null, new(1, 100, 0)) with { Identity = Mine with { ServerId = 9, Origin = "9" } });
        Assert.Null(_n3.Report.Condition.Damage);
    }

    [Fact]
    public void A_log_that_was_reset_while_no_daemon_ran_is_noticed_by_the_next_one()
    {
        Tell(new AgentInput.Joined(null, new(Mine, 0, [], new LogEnd(3, 5000, 0))), new AgentInput.ViewChanged(Three, Complete: true));
        Tell(Server(null, new(1, 300, 0)));
        Assert.Equal(DamageKind.LogReset, _n3.Report.Condition.Damage?.Kind);
    }

    [Theory]
    [InlineData(1, DamageKind.LogReset)]
    [InlineData(2, null)] // after a crash
    public void A_longer_log_with_fewer_transactions_was_reset_if_its_file_is_the_same(int file, DamageKind? damage)
    {
        Tell(new AgentInput.Joined(null, new(Mine, 0, [], new LogEnd(1, 200, 0, FromFirst: 50))));
        Tell(Server(null, new(file, 900, 0, FromFirst: 3)));
        Assert.Equal(damage, _n3.Report.Condition.Damage?.Kind);
    }

    /// <summary>Copying the data to a new node resets its log.</summary>
    [Fact]
    public void A_log_reset_before_a_node_has_joined_is_no_damage()
    {
        var before = Server(null, new(2, 400, 0));
        Pass(1);
        Tell(new AgentInput.Joined(null, ServerHistory.First(Mine)), before, Server(null, new(1, 300, 0)));
        Assert.Null(_n3.Report.Condition.Damage);
    }

    /// <summary>A resync would copy all rows, and throw away the binary log with a statement that other nodes still need.</summary>
    [Theory]
    [InlineData(0, Phase.Resyncing)] // its source has sent the transactions, and it has skipped them
    [InlineData(50, Phase.Joining)] // an ALTER TABLE is running
    public void A_server_that_applies_a_long_statement_needs_no_resync(double lagSeconds, Phase expected)
    {
        Tell(new AgentInput.Joined(null, null), new AgentInput.ViewChanged(Three, Complete: true));
        for (var seconds = 0; seconds < 90; seconds += 10, Pass(10))
            Tell(
                Server("n2") with
                {
                    Replica = Follows("n2") with { LagSeconds = lagSeconds },
                },
                new AgentInput.Compared(new(Done: false, null, Missing: 5, 0, Sent: true))
            );
        Assert.Equal(expected, _n3.Report.Phase);
    }

    /// <summary>Some of the copied rows may be in no binary log except the donor's.</summary>
    [Fact]
    public void A_resync_is_complete_when_the_server_has_reached_the_position_of_its_donor()
    {
        Tell(
            new AgentInput.Joined(null, null),
            new AgentInput.ViewChanged(Three, Complete: true),
            Server("n2"),
            Compared(done: false, Lost)
        );
        Tell(new AgentInput.ResyncEnded(new(null, Mine, Donors)));
        Assert.Equal(Donors, Done<AgentEffect.Compare>(Server(null))!.Gaps);
        Tell(Compared(done: false));
        Assert.Null(Find<AgentEffect.ResyncCompleted>());
        Assert.Equal(Donors, Find<AgentEffect.Compare>()!.Gaps);
        Tell(new AgentInput.SourceChanged(new("n2", null, false)), Server("n2"));
        Assert.NotNull(Done<AgentEffect.ResyncCompleted>(Compared(done: true)));
        Assert.Equal(Phase.Serving, _n3.Report.Phase);
    }

    /// <summary>Its server can be an older copy, from before it had reached them.</summary>
    [Fact]
    public void The_next_daemon_must_reach_the_gaps_too()
    {
        Tell(new AgentInput.Joined(null, ServerHistory.First(Mine) with { Gaps = $"{Donors}" }));
        Tell(new AgentInput.ViewChanged(Three, Complete: true));
        Assert.Equal(Donors, Done<AgentEffect.Compare>(Server(null))!.Gaps);
    }

    [Fact]
    public void A_reset_before_the_first_check_after_a_resync_is_noticed()
    {
        Serving();
        Tell(new AgentInput.Damaged(Lost), new AgentInput.ResyncEnded(new(null, Mine, Donors) { Log = new(1, 300, 1) }));
        Tell(Server(null, new(1, 300, 0)));
        Assert.Equal(DamageKind.LogReset, _n3.Report.Condition.Damage?.Kind);
    }

    /// <summary>The identity may belong to a member that cannot be reached.</summary>
    [Fact]
    public void A_server_with_an_identity_that_its_daemon_did_not_set_needs_a_resync()
    {
        Tell(new AgentInput.Joined(null, ServerHistory.First(Mine)), new AgentInput.ViewChanged(Three, Complete: true));
        Tell(Server(null) with { Identity = Mine with { Version = "MariaDB 11.4.1" } });
        Assert.Null(_n3.Report.Condition.Damage); // an upgrade
        Tell(Server(null) with { Identity = Mine with { ServerId = 9, Origin = "9" } });
        Assert.Equal(DamageKind.SharedIdentity, Find<AgentEffect.Resync>()?.Damage.Kind);
    }

    [Fact]
    public void The_identity_after_a_resync_is_saved_at_once_and_is_no_damage()
    {
        var renewed = Mine with { ServerId = 9, Origin = "9" };
        Tell(new AgentInput.Joined(Lost, ServerHistory.First(Mine)), new AgentInput.ViewChanged(Three, Complete: true), Server(null));
        Assert.NotNull(Find<AgentEffect.Resync>());
        Tell(new AgentInput.ResyncEnded(new(null, renewed)));
        Assert.Equal(["3"], Find<AgentEffect.SaveHistory>()?.History.Retired);
        Tell(Server(null) with { Identity = renewed });
        Assert.Null(_n3.Report.Condition.Damage);
        Tell(Server(null)); // an old backup
        Assert.NotNull(_n3.Report.Condition.Damage);
    }

    [Fact]
    public void A_failed_resync_is_repeated_and_the_damage_remains_until_one_succeeds()
    {
        Tell(
            new AgentInput.Joined(null, null),
            new AgentInput.ViewChanged(Members.View("n1 n2 n3"), Complete: true),
            Server("n2"),
            Compared(done: false, Lost)
        );
        Tell(new AgentInput.ResyncEnded(new("n2 did not send all of its rows", null)));
        Assert.Equal(Phase.Resyncing, _n3.Report.Phase);
        Assert.Contains("n2 did not send all of its rows", _n3.Report.Why, StringComparison.Ordinal);
        Tell(Compared(done: true)); // the result of an earlier comparison
        Assert.Equal(Phase.Resyncing, _n3.Report.Phase);
        Pass(4.9);
        Assert.Null(Done<AgentEffect.Resync>(new AgentInput.Tick()));
        Pass(0.2);
        Assert.NotNull(Done<AgentEffect.Resync>(new AgentInput.Tick()));
        Tell(new AgentInput.ResyncEnded(new("again", null)));
        Assert.NotNull(Done<AgentEffect.Resync>(new AgentInput.Rejoin())); // an operator can start it at once
    }

    [Fact]
    public void A_daemon_that_ended_during_a_resync_repeats_it_before_it_serves()
    {
        Tell(new AgentInput.Joined(Lost, null), new AgentInput.ViewChanged(Members.View("n1 n2 n3"), Complete: true));
        Assert.Equal(Phase.Resyncing, Find<AgentEffect.Announce>()!.Phase);
        Tell(Server(null));
        Assert.NotNull(Find<AgentEffect.Resync>());
        Assert.False(_n3.Report.Writable);
    }

    [Fact]
    public void Without_a_serving_member_a_resync_waits()
    {
        Tell(
            new AgentInput.Joined(null, null),
            new AgentInput.ViewChanged(Members.View("n1~ n2~ n3"), Complete: true),
            Server("n2"),
            Compared(done: false, Lost)
        );
        Assert.Equal(Phase.Resyncing, _n3.Report.Phase);
        Assert.Null(Find<AgentEffect.Resync>());
        Assert.NotNull(Done<AgentEffect.Resync>(new AgentInput.ViewChanged(Members.View("n1 n2~ n3"), Complete: true)));
    }

    [Fact]
    public void With_purged_logs_a_node_waits_five_seconds_for_a_member_that_still_has_them()
    {
        var purged = new Damage(DamageKind.LogsPurged, "everybody has purged them");
        Tell(
            new AgentInput.Joined(null, null),
            new AgentInput.ViewChanged(Members.View("n1 n2 n3"), Complete: true),
            Server("n2"),
            Compared(done: false, purged)
        );
        Pass(4.9);
        Tell(Compared(done: false, purged));
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Tell(Compared(done: false), Compared(done: false, purged)); // a member had them for a moment, so the time starts again
        Pass(4.9);
        Tell(Compared(done: false, purged));
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Pass(0.2);
        Tell(Compared(done: false, purged));
        Assert.Equal(Phase.Resyncing, _n3.Report.Phase);
    }

    [Fact]
    public void A_serving_node_without_a_source_that_has_its_logs_compares_its_data_again()
    {
        Serving();
        Tell(
            new AgentInput.ViewChanged(FollowedBy("n1", "n1! n2 n3"), Complete: true),
            new AgentInput.SourceChanged(new("n2", "it has purged those logs", BlamesMember: true, LogsPurged: true))
        );
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Assert.NotNull(Find<AgentEffect.Compare>());
    }

    [Fact]
    public void A_joining_node_whose_position_no_source_accepts_copies_rows_after_fifteen_seconds()
    {
        Tell(new AgentInput.Joined(null, null), new AgentInput.ViewChanged(Members.View("n1 n2 n3"), Complete: true), Server(null));
        var refused = new AgentInput.SourceChanged(new("n2", "the position is unknown", BlamesMember: true, LogsPurged: true));
        Tell(Compared(done: false), refused);
        Pass(14.9);
        Tell(refused);
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Pass(0.2);
        Tell(refused);
        Assert.Equal(Phase.Resyncing, _n3.Report.Phase);
    }

    [Fact]
    public void A_joining_node_that_one_member_sends_everything_goes_on_although_a_nearer_one_refuses_it()
    {
        Tell(new AgentInput.Joined(null, null), new AgentInput.ViewChanged(Members.View("n1 n2 n3"), Complete: true), Server(null));
        for (var i = 0; i < 10; i++)
        {
            Tell(new AgentInput.SourceChanged(new("n2", "it has purged those logs", BlamesMember: true, LogsPurged: true)));
            Tell(new AgentInput.SourceChanged(new("n1", null, BlamesMember: false)), Compared(done: false));
            Pass(4);
        }
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
    }

    [Fact]
    public void A_server_accepts_writes_only_while_its_node_serves_and_after_a_new_check()
    {
        Serving();
        Tell(new AgentInput.ServerChecked(_now, ReplicaStatus.None, "it refuses connections", Mine));
        Assert.False(_n3.Report.Writable);
        Assert.Null(Find<AgentEffect.AllowWrites>()); // the server does not answer
        Tell(Server("n2"));
        Assert.False(Find<AgentEffect.AllowWrites>()!.Wanted); // it may be open, because a silent server may not have restarted
        Tell(new AgentInput.WritesChanged(false, Done: true), Compared(done: true));
        Assert.True(Find<AgentEffect.AllowWrites>()!.Wanted);
        Tell(new AgentInput.WritesChanged(true, Done: false));
        Assert.Null(Find<AgentEffect.AllowWrites>());
        Pass(0.5);
        Assert.True(Done<AgentEffect.AllowWrites>(new AgentInput.Tick())!.Wanted); // repeated until it succeeds
        Tell(
            new AgentInput.ServerChecked(_now, ReplicaStatus.None, "it refuses connections", Mine),
            new AgentInput.WritesChanged(true, Done: true),
            Server("n2")
        );
        Assert.False(_n3.Report.Writable); // this result is about the earlier process
    }

    [Theory]
    [InlineData("n1 n2 n3", true)] // the later name needs a new identity
    [InlineData("n1~ n2 n3", true)] // both are joining
    [InlineData("n1! n2 n3", true)] // an identity is not taken over from a dead member
    public void Of_two_servers_with_the_same_identity_one_gets_a_new_one(string members, bool yields)
    {
        var view = Members.View(members);
        var twin = view.Find("n1")!;
        view = view with { Members = view.Members.Replace(twin, twin with { Facts = twin.Facts with { ServerId = Mine.ServerId } }) };
        Tell(new AgentInput.Joined(null, null), new AgentInput.ViewChanged(view, Complete: true), Server(null));
        Assert.Equal(yields ? Phase.Resyncing : Phase.Joining, _n3.Report.Phase);
        Assert.Equal(yields, Find<AgentEffect.Resync>() is { Damage.Kind: DamageKind.SharedIdentity });
    }

    /// <summary>Two nodes with one server id can be admitted at the same time. The joining one skips the posts of the other.</summary>
    [Theory]
    [InlineData("n1 n2 n3~ n4", Phase.Resyncing)]
    [InlineData("n1 n2 n3~ n4~", Phase.Joining)]
    public void A_joining_node_leaves_its_server_id_to_a_later_name_that_serves(string members, Phase expected)
    {
        var view = Members.View(members);
        var twin = view.Find("n4")!;
        view = view with { Members = view.Members.Replace(twin, twin with { Facts = twin.Facts with { ServerId = Mine.ServerId } }) };
        Tell(new AgentInput.Joined(null, ServerHistory.First(Mine)), new AgentInput.ViewChanged(view, Complete: true), Server(null));
        Assert.Equal(expected, _n3.Report.Phase);
    }

    [Theory]
    [InlineData(true, Phase.Joining)]
    [InlineData(false, Phase.Resyncing)]
    public void A_node_that_has_just_served_gives_its_server_id_up_only_if_the_later_name_keeps_it(bool otherYields, Phase expected)
    {
        Serving();
        Tell(new AgentInput.Rejoin(), SharedWithN4("n1 n2 n3~ n4", Phase.Serving));
        After(2);
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Tell(SharedWithN4("n1 n2 n3~ n4", otherYields ? Phase.Resyncing : Phase.Serving));
        After(4);
        Assert.Equal(expected, _n3.Report.Phase);
    }

    [Theory]
    [InlineData(true, Phase.Serving)]
    [InlineData(false, Phase.Resyncing)]
    public void The_node_that_keeps_a_shared_server_id_goes_on_serving_unless_it_has_skipped_transactions(bool hasAll, Phase expected)
    {
        Serving();
        Assert.Null(Done<AgentEffect.Compare>(SharedWithN4("n1 n2 n3 n4", Phase.Serving)));
        Assert.NotNull(Done<AgentEffect.Compare>(SharedWithN4("n1 n2 n3 n4", Phase.Resyncing)));
        var result = new AgentInput.Compared(new CatchUpResult(hasAll, null, hasAll ? 0 : 3, 0, Sent: !hasAll));
        Assert.Equal(hasAll, Done<AgentEffect.Compare>(result) is null);
        After(61);
        Assert.Equal(Phase.Serving, _n3.Report.Phase);
        Tell(Server("n2"), result);
        Assert.Equal(expected, _n3.Report.Phase);
    }

    [Fact]
    public void A_serving_node_keeps_its_identity_if_a_new_node_has_the_same()
    {
        Serving();
        var view = FollowedBy("n1", "n1 n2~ n3");
        var twin = view.Find("n2")!;
        Tell(
            new AgentInput.ViewChanged(
                view with
                {
                    Members = view.Members.Replace(twin, twin with { Facts = twin.Facts with { Origin = Mine.Origin } }),
                },
                Complete: true
            )
        );
        Assert.Equal(Phase.Serving, _n3.Report.Phase);
    }

    [Fact]
    public void During_a_resync_a_server_is_no_source_and_its_copies_do_not_count()
    {
        Serving();
        var view = FollowedBy("n1", "n1 n2 n3");
        var patient = view.Find("n2")!;
        Tell(
            new AgentInput.ViewChanged(
                view with
                {
                    Members = view.Members.Replace(patient, patient with { Facts = patient.Facts with { Phase = Phase.Resyncing } }),
                },
                Complete: true
            )
        );
        Assert.Equal("n1", _pointed);
        Assert.Equal(["n1"], Find<AgentEffect.SetPeers>()!.Usable.Select(m => m.Name));
    }

    [Fact]
    public void If_the_predecessors_server_ends_the_node_changes_its_source_and_the_load_balancer()
    {
        Serving();
        Tell(Found(Part.Mysql, Finding.Refused));
        Assert.Equal("n1", Pointed());
        Assert.Equal("n2", Find<AgentEffect.RemoveFromTraffic>()!.Member);
        Assert.Null(Find<AgentEffect.HardEvidence>()); // its daemon may still run
        Tell(Found(Part.Daemon, Finding.Refused));
        Assert.Equal("n2", Find<AgentEffect.HardEvidence>()!.Member);
    }

    [Fact]
    public void A_killed_predecessor_is_reported_with_its_latest_incarnation()
    {
        Serving();
        Tell(new AgentInput.ViewChanged(FollowedBy("n1", "n1 n2 n3").With("n2", incarnation: 7), Complete: true));
        Tell(Found(Part.Mysql, Finding.Refused), Found(Part.Daemon, Finding.Refused));
        Assert.Equal(7UL, Find<AgentEffect.HardEvidence>()!.Incarnation);
    }

    [Fact]
    public void If_the_predecessors_server_is_silent_the_node_changes_its_source_without_a_suspicion()
    {
        Serving();
        Tell(Found(Part.Mysql, Finding.Silent), Found(Part.Daemon, Finding.Silent));
        Assert.Equal("n1", _pointed);
        Assert.Null(Find<AgentEffect.HardEvidence>());
        Assert.Null(Find<AgentEffect.RemoveFromTraffic>());
    }

    [Fact]
    public void A_restarted_daemon_changes_no_source()
    {
        Serving();
        Tell(Found(Part.Daemon, Finding.Refused), Found(Part.Daemon, Finding.Up));
        Assert.Null(_pointed);
    }

    [Fact]
    public void The_nearest_alive_predecessor_is_watched_and_its_answers_prove_that_it_is_alive()
    {
        Serving();
        Assert.Equal("n2", _watched);
        Assert.Equal("n2", Done<AgentEffect.SignOfLife>(new AgentInput.Tick())!.Member);
        Tell(new AgentInput.ViewChanged(Members.View("n1 n2! n3"), Complete: true));
        Assert.Equal("n1", _watched);
        Assert.Null(Done<AgentEffect.SignOfLife>(new AgentInput.Tick())); // n1 was not checked yet
    }

    [Fact]
    public void Checks_that_began_before_the_last_change_of_source_are_ignored()
    {
        Serving();
        var before = _now;
        Pass(0.1);
        Tell(Found(Part.Mysql, Finding.Refused));
        Tell(new AgentInput.SourceChanged(new("n1", null, false)));
        Tell(new AgentInput.ServerChecked(before, Follows("n2"), null, Mine)); // began before the change and ended after it
        Assert.Null(Pointed());
        Tell(Server("n1"));
        Assert.Equal("n1", _n3.Report.Source);
    }

    [Fact]
    public void A_node_stops_serving_when_its_server_fails_and_compares_again_when_it_returns()
    {
        Serving();
        var gone = new AgentInput.ServerChecked(_now, ReplicaStatus.None, "it refuses connections", Mine);
        Assert.NotNull(Done<AgentEffect.ForgetGoal>(gone));
        Assert.False(Find<AgentEffect.Announce>()!.MysqlUp);
        Assert.Equal(TrafficState.Maintenance, Balanced("n3"));
        Assert.NotNull(Done<AgentEffect.Compare>(Server(null)));
    }

    [Fact]
    public void A_node_that_was_paused_for_two_seconds_compares_itself_before_it_serves_again()
    {
        Serving();
        Assert.Null(After(1.9));
        Assert.Equal(Phase.Serving, _n3.Report.Phase);
        Pass(2.1);
        Assert.NotNull(Done<AgentEffect.Compare>(new AgentInput.Tick()));
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Tell(Compared(done: true));
        Assert.Equal(Phase.Serving, _n3.Report.Phase);
    }

    /// <summary>Otherwise each could count the copies of the other one, and both would leave.</summary>
    [Fact]
    public void Of_two_leaving_nodes_the_first_by_name_waits_for_a_node_that_stays()
    {
        Serving();
        Tell(new AgentInput.RequestsChanged(new(Maintenance: false, Leave: true)), Leaving("n2", "n1 n2 n3"));
        Pass(2.6);
        Assert.Equal(["n1", "n2"], Done<AgentEffect.CheckCopy>(Server("n2"))!.Others.Select(m => m.Name)); // n2 leaves later
        Tell(new AgentInput.CopyChecked(Elsewhere: false), Leaving("n4", "n3 n4"));
        Assert.Null(Done<AgentEffect.CheckCopy>(new AgentInput.Tick()));
        Assert.Null(Done<AgentEffect.Leave>(new AgentInput.CopyChecked(Elsewhere: true))); // the answer to the previous question

        static AgentInput.ViewChanged Leaving(string name, string members)
        {
            var view = Members.View(members);
            return new(
                view with
                {
                    Members = [.. view.Members.Select(m => m.Name == name ? m with { Facts = m.Facts with { Phase = Phase.Leaving } } : m)],
                },
                Complete: true
            );
        }
    }

    /// <summary>Its view is empty at first. That does not mean that no other member exists.</summary>
    [Fact]
    public void A_leaving_node_whose_daemon_starts_again_first_finds_the_members_that_stay()
    {
        Tell(new AgentInput.RequestsChanged(new(Maintenance: false, Leave: true)), Server("n2"));
        Assert.Null(After<AgentEffect.CheckCopy>(3)); // it has not joined yet
        Tell(new AgentInput.Joined(null, ServerHistory.First(Mine)));
        Tell(new AgentInput.ViewChanged(Members.View("n3"), Complete: false, KnowsSeeds: false), Server("n2"));
        Assert.Null(After<AgentEffect.CheckCopy>(3)); // it has lost its list of members
        Assert.Contains("daemon:join", _n3.Report.Why, StringComparison.Ordinal);
        Tell(new AgentInput.ViewChanged(Three with { Remembered = ["n1", "n2"] }, Complete: false), Server("n2"));
        Assert.Null(After<AgentEffect.CheckCopy>(3)); // they may have left meanwhile
        var ask = Done<AgentEffect.CheckCopy>(new AgentInput.ViewChanged(Three with { Remembered = ["n1"] }, Complete: false));
        Assert.Equal(["n2"], ask!.Others.Select(m => m.Name));
        Assert.NotNull(Done<AgentEffect.Leave>(new AgentInput.CopyChecked(Elsewhere: true)));
    }

    [Fact]
    public void The_last_node_may_leave_when_all_others_have_left()
    {
        Serving();
        var left = Three with { Members = [.. Three.Members.Select(m => m.Name == "n3" ? m : m with { Liveness = Liveness.Left })] };
        Tell(
            new AgentInput.RequestsChanged(new(Maintenance: false, Leave: true)),
            new AgentInput.ViewChanged(Members.View("n1! n2! n3"), Complete: false)
        );
        Assert.Null(After<AgentEffect.CheckCopy>(3));
        Assert.Empty(Done<AgentEffect.CheckCopy>(new AgentInput.ViewChanged(left, Complete: false))!.Others);
    }

    [Fact]
    public void A_node_leaves_after_its_last_writes_when_another_node_has_all_of_its_data()
    {
        Serving();
        Tell(new AgentInput.RequestsChanged(new(Maintenance: false, Leave: true)));
        Assert.False(_n3.Report.Writable);
        Assert.Equal(TrafficState.Drain, Balanced("n3"));
        Assert.Null(Find<AgentEffect.CheckCopy>()); // the board may still complete a write
        Pass(2.6);
        Assert.NotNull(Done<AgentEffect.CheckCopy>(Server("n2")));
        Tell(new AgentInput.CopyChecked(Elsewhere: false));
        Assert.NotNull(Find<AgentEffect.CheckCopy>());
        Assert.Null(Find<AgentEffect.Leave>());
        Assert.NotNull(Done<AgentEffect.Leave>(new AgentInput.CopyChecked(Elsewhere: true)));
        Assert.Null(Done<AgentEffect.Leave>(new AgentInput.Tick())); // once
    }

    /// <summary>Its position does not show which rows it has.</summary>
    [Fact]
    public void A_node_that_needs_a_resync_does_not_ask_whether_another_has_all_of_its_data()
    {
        Serving();
        Tell(new AgentInput.RequestsChanged(new(Maintenance: true, Leave: false)), new AgentInput.Damaged(Lost));
        Pass(2.6);
        Assert.Null(Done<AgentEffect.CheckCopy>(Server("n2")));
    }

    [Fact]
    public void After_maintenance_a_node_compares_its_data_again()
    {
        Serving();
        Tell(new AgentInput.RequestsChanged(new(Maintenance: true, Leave: false)));
        Pass(2.6);
        Tell(Server("n2"), new AgentInput.CopyChecked(Elsewhere: true));
        Assert.Equal(Phase.Maintenance, _n3.Report.Phase);
        Tell(new AgentInput.RequestsChanged(None));
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Assert.NotNull(Find<AgentEffect.Compare>());
    }

    [Fact]
    public void A_rejoin_restarts_replication_and_ends_the_pause_after_a_failed_resync()
    {
        Serving();
        var stop = Done<AgentEffect.ChangeSource>(new AgentInput.Rejoin());
        Assert.IsType<RingEffect.StopReplication>(stop!.Change);
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Tell(new AgentInput.SourceChanged(new(null, null, false)));
        Assert.Equal("n2", Pointed());
    }

    [Fact]
    public void A_node_that_rejoins_stays_out_of_service_until_its_source_is_set_again()
    {
        Serving();
        Tell(new AgentInput.Rejoin(), Server("n2"), Compared(done: true)); // the check has overtaken the stop
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Tell(new AgentInput.SourceChanged(new("n2", null, false)), Server("n2"), Compared(done: true)); // so has an earlier change
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Tell(new AgentInput.SourceChanged(new(null, null, false)), Compared(done: true));
        Assert.Equal(Phase.Joining, _n3.Report.Phase);
        Tell(new AgentInput.SourceChanged(new("n2", null, false)), Server("n2"), Compared(done: true));
        Assert.Equal(Phase.Serving, _n3.Report.Phase);
    }

    [Fact]
    public void If_only_this_node_cannot_reach_a_server_the_link_is_broken_until_it_has_worked_for_a_while()
    {
        Serving();
        Tell(Found(Part.Mysql, Finding.Silent));
        Assert.Equal("n1", _pointed); // its server is skipped at once
        Assert.Equal(NameList.None, Done<AgentEffect.Announce>(new AgentInput.SourceChanged(new("n1", null, false)))!.Unreached);
        After(3.8);
        Assert.Equal(NameList.None, Find<AgentEffect.Announce>()!.Unreached); // a member that dies silently is no broken link
        List<string> watched = [];
        for (var i = 0; i < 5; i++)
        {
            After(0.1);
            watched.AddRange(_effects.OfType<AgentEffect.ProbeLink>().Select(probe => probe.Member.Name));
        }
        Assert.Equal(["n2"], Find<AgentEffect.Announce>()!.Unreached.Names);
        Assert.Equal(["n1", "n2"], watched);
        Tell(new AgentInput.LinkProbed("n2", LinkFinding.Works));
        After(9.8);
        Assert.Equal(["n2"], Find<AgentEffect.Announce>()!.Unreached.Names);
        After(0.4);
        Assert.Equal(NameList.None, Find<AgentEffect.Announce>()!.Unreached);
    }

    [Fact]
    public void A_source_whose_large_packets_are_lost_is_replaced_until_its_link_has_worked_for_a_while()
    {
        Serving();
        AgentInput.LinkProbed Lossy(string member) => new(member, member == "n2" ? LinkFinding.LosesLargePackets : LinkFinding.Works);
        // Each new connection reads the same part of the log again.
        Assert.Equal(["n1"], Replicate(10, (source, i) => (source == "n2" ? "1-1-1" : $"1-1-{i}", $"{i % 2}"), Lossy));
        Assert.True(Assert.Single(_n3.Report.BrokenLinks) is { Member: "n2", LosesLargePackets: true, Answers: false });
        Assert.Empty(Replicate(60, Flows, Lossy));
        Assert.Empty(Replicate(9, Flows, member => new(member, LinkFinding.Works)));
        Assert.Equal(["n2"], Replicate(60, Flows, member => new(member, LinkFinding.Works)));
        Assert.Empty(_n3.Report.BrokenLinks);
    }

    [Theory]
    [InlineData("a quiet ring, or a locked applier", false, false, LinkFinding.Works, false)]
    [InlineData("a long catch-up", true, true, LinkFinding.LosesLargePackets, true)]
    [InlineData("one large transaction", false, true, LinkFinding.LosesLargePackets, true)]
    public void A_source_is_kept_while_it_sends_or_nothing_is_awaited(string _, bool gtids, bool bytes, LinkFinding finding, bool awaited)
    {
        Serving();
        Assert.Empty(Replicate(600, (_, i) => ($"1-1-{(gtids ? i : 1)}", $"{(bytes ? i : 1), 9}"), m => new(m, finding, awaited)));
        Assert.Empty(_n3.Report.BrokenLinks);
    }

    [Fact]
    public void A_source_that_withholds_transactions_is_replaced_and_the_next_one_gets_twice_the_time()
    {
        Serving();
        List<string> Stuck(int seconds) => Replicate(seconds, (_, _) => ("1-1-1", ""), m => new(m, LinkFinding.Works, Awaited: true));
        Assert.Empty(Stuck(29));
        Assert.Equal(["n1"], Stuck(6));
        Assert.False(Assert.Single(_n3.Report.BrokenLinks).LosesLargePackets);
        Assert.Equal(["n2"], Stuck(60));
        Assert.Equal(["n1"], Stuck(15));
    }

    [Fact]
    public void A_source_is_kept_if_a_probe_sees_its_first_transaction_after_a_long_pause()
    {
        Serving();
        Assert.Empty(Replicate(60, (_, _) => ("1-1-1", ""), m => new(m, LinkFinding.Works)));
        Tell(new AgentInput.LinkProbed("n2", LinkFinding.Works, Awaited: true));
        Assert.Empty(_n3.Report.BrokenLinks);
    }

    [Fact]
    public void A_node_that_nobody_reaches_loses_its_traffic_at_once()
    {
        Serving();
        var view = Members.View("n1 n2 n3").Replicates("n1", "n2").Replicates("n2", "n1");
        Tell(new AgentInput.ViewChanged(view.Unreached("n1", "n3"), Complete: true));
        Assert.Equal(TrafficState.Ready, Balanced("n3"));
        Tell(new AgentInput.ViewChanged(view.Unreached("n1", "n3").Unreached("n2", "n3"), Complete: true));
        Assert.Equal(TrafficState.Maintenance, Balanced("n3"));
    }

    [Fact]
    public void A_node_waits_neither_for_the_posts_nor_for_the_copies_of_a_member_that_is_cut_off()
    {
        Serving();
        Tell(new AgentInput.ViewChanged(Three.Unreached("n2", "n1", "n3"), Complete: true));
        Assert.Equal(["n1"], Find<AgentEffect.SetPeers>()!.Usable.Select(m => m.Name));
        Assert.Equal(["n2"], Done<AgentEffect.Compare>(new AgentInput.TooFarBehind("it lags"))!.Apart);
    }

    [Fact]
    public void On_the_smaller_side_a_readonly_node_closes_its_server_and_can_still_be_read()
    {
        ServingReadOnly();
        Tell(new AgentInput.ViewChanged(Members.View("n1? n2! n3"), Complete: true));
        Assert.Null(_n3.Report.ReadOnly); // a suspected member still counts
        Tell(new AgentInput.ViewChanged(Members.View("n1! n2! n3"), Complete: true));
        Assert.False(Find<AgentEffect.AllowWrites>()!.Wanted);
        Assert.Equal("become read-only", Find<AgentEffect.Audit>()!.Action);
        Assert.Equal("it sees 1 of 3 members, fewer than a majority", _n3.Report.ReadOnly);
        // also before the server has confirmed it
        Assert.Equal((Phase.Serving, false, true), (_n3.Report.Phase, _n3.Report.Writable, _n3.Report.Serving));
        Assert.Equal(["n3"], Find<AgentEffect.SetTraffic>()!.States.Keys); // it does not set the state of other nodes
        Assert.Equal((TrafficState.Ready, true), (Balanced("n3"), Find<AgentEffect.SetTraffic>()!.Reserve));
        Tell(new AgentInput.WritesChanged(false, Done: true));
        Assert.Null(Find<AgentEffect.AllowWrites>());
        Assert.True(Done<AgentEffect.AllowWrites>(new AgentInput.ViewChanged(Members.View("n1! n2 n3"), Complete: true))!.Wanted);
        Assert.Equal("become writable", Find<AgentEffect.Audit>()!.Action);
        Assert.Equal((false, true), (_n3.Report.Writable, _n3.Report.Serving)); // it keeps its traffic while the server is opened
        Tell(new AgentInput.WritesChanged(true, Done: true));
        Assert.True(_n3.Report.Writable);
    }

    [Fact]
    public void If_the_server_cannot_be_opened_it_is_tried_again_and_the_board_writes_nothing_meanwhile()
    {
        ServingReadOnly();
        Tell(new AgentInput.ViewChanged(Members.View("n1! n2! n3"), Complete: true), new AgentInput.WritesChanged(false, Done: false));
        Assert.False(_n3.Report.Writable);
        Assert.False(After<AgentEffect.AllowWrites>(0.6)!.Wanted);
    }

    [Fact]
    public void A_daemon_that_has_just_started_accepts_no_posts_before_it_knows_which_members_are_alive()
    {
        _n3 = new("n3", new RingTimings(), Connect.Node.Settings.MinorityPolicy.ReadOnly);
        Tell(
            new AgentInput.Joined(null, null),
            new AgentInput.ViewChanged(FollowedBy("n1", "n1 n2 n3"), Complete: true),
            Server("n2"),
            Compared(done: true)
        );
        Assert.Equal(Phase.Serving, _n3.Report.Phase);
        Assert.Contains("has just started", _n3.Report.ReadOnly, StringComparison.Ordinal);
        Assert.False(_n3.Report.Serving); // visitors could not post
        Tell(new AgentInput.WritesChanged(false, Done: true));
        Assert.True(After<AgentEffect.AllowWrites>(8.1)!.Wanted);
        Assert.Null(_n3.Report.ReadOnly);
    }

    [Fact]
    public void By_default_a_node_that_sees_no_other_member_accepts_posts()
    {
        Serving();
        Tell(new AgentInput.ViewChanged(Members.View("n1! n2! n3"), Complete: true));
        Assert.Null(Find<AgentEffect.AllowWrites>());
        Assert.True(_n3.Report.Writable);
        Assert.Null(_n3.Report.ReadOnly);
    }

    private static (string Received, string ReadUpTo) Flows(string source, int step) => ($"{source}-{step}", "");

    /// <summary>Lets time pass while the server reports what it has received, probes end, and changes of the source succeed.</summary>
    /// <returns>The new sources.</returns>
    private List<string> Replicate(
        int seconds,
        Func<string, int, (string Received, string ReadUpTo)> progress,
        Func<string, AgentInput.LinkProbed> probe
    )
    {
        List<string> changes = [];
        var announced = Find<AgentEffect.Announce>()!.Unreached;
        for (var step = 0; step < 2 * seconds; step++)
        {
            Pass(0.5);
            var source = changes.LastOrDefault() ?? _n3.Report.Source!;
            var (received, readUpTo) = progress(source, step);
            var status = Follows(source) with { Received = received, ReadUpTo = readUpTo };
            var inputs = new Queue<AgentInput>([new AgentInput.Tick(), new AgentInput.ServerChecked(_now, status, null, Mine)]);
            while (inputs.TryDequeue(out var input))
            {
                Tell(input);
                foreach (var asked in _effects.OfType<AgentEffect.ProbeLink>())
                    inputs.Enqueue(probe(asked.Member.Name));
                if (Pointed() is { } next)
                {
                    changes.Add(next);
                    inputs.Enqueue(new AgentInput.SourceChanged(new(next, null, false)));
                }
                if (Find<AgentEffect.Announce>()!.Unreached is var unreached && unreached.Equals(announced))
                    continue;
                announced = unreached;
                inputs.Enqueue(
                    new AgentInput.ViewChanged(FollowedBy("n1", "n1 n2 n3").Unreached("n3", [.. unreached.Names]), Complete: true)
                );
            }
        }
        return changes;
    }

    private void ServingReadOnly()
    {
        _n3 = new("n3", new RingTimings(), Connect.Node.Settings.MinorityPolicy.ReadOnly);
        Tell(
            new AgentInput.Joined(null, null),
            new AgentInput.BoardChecked(true),
            new AgentInput.ViewChanged(FollowedBy("n1", "n1 n2 n3"), Complete: true)
        );
        After(8.1);
        Tell(Server("n2"), Compared(done: true), new AgentInput.WritesChanged(true, Done: true));
        Assert.True(_n3.Report is { Serving: true, Writable: true, ReadOnly: null }, _n3.Report.Why);
    }

    /// <summary>Lets time pass.</summary>
    /// <returns>The last effect of this type in that time.</returns>
    private T? After<T>(double seconds)
        where T : AgentEffect
    {
        T? last = null;
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end; )
        {
            Pass(0.1);
            last = Done<T>(new AgentInput.Tick()) ?? last;
        }
        return last;
    }

    private string? _pointed;
    private string? _watched;

    private static AgentInput.Compared Compared(bool done, Damage? damage = null, long written = 0) =>
        new(new CatchUpResult(done, damage, done ? 0 : 1, written));

    private static ReplicaStatus Follows(string? source) =>
        source is null
            ? ReplicaStatus.None
            : new(new(Three.Find(source)!.Facts.MysqlHost, Three.Find(source)!.Facts.MysqlPort), true, false, true, 0, null, 0);

    private static View FollowedBy(string follower, string members)
    {
        var view = Members.View(members);
        return view with
        {
            Members =
            [
                .. view.Members.Select(m =>
                    m.Name == follower ? m with { Facts = m.Facts with { Source = "n3", SourceRunning = true } } : m
                ),
            ],
        };
    }

    private static AgentInput.ViewChanged SharedWithN4(string members, Phase phase)
    {
        var view = FollowedBy("n1", members);
        var twin = view.Find("n4")!;
        var facts = twin.Facts with { ServerId = Mine.ServerId, Phase = phase };
        return new(view with { Members = view.Members.Replace(twin, twin with { Facts = facts }) }, Complete: true);
    }

    private static GtidSet Donors { get; } = GtidSet.Parse(Connect.Node.Settings.Engine.MariaDB, "1-1-5,2-2-9");

    private static Damage Lost { get; } = new(DamageKind.LostTail, "it lost 3 transactions");

    private static ServerIdentity Mine { get; } = new(Connect.Node.Settings.Engine.MariaDB, "MariaDB 10.11.19", 3, "3");

    private AgentInput.ServerChecked Server(string? source, LogEnd? log = null) => new(_now, Follows(source), null, Mine, log);

    private static AgentInput.MemberChecked Found(Part part, Finding finding) => new(Three.Find("n2")!, part, finding);

    /// <summary>A serving node: it replicates from n2, and n1 replicates from it.</summary>
    private void Serving()
    {
        Tell(
            new AgentInput.Joined(null, null),
            new AgentInput.BoardChecked(true),
            new AgentInput.ViewChanged(FollowedBy("n1", "n1 n2 n3"), Complete: true),
            Server("n2"),
            Compared(done: true),
            new AgentInput.WritesChanged(true, Done: true),
            Found(Part.Mysql, Finding.Up),
            Found(Part.Daemon, Finding.Up),
            Found(Part.Web, Finding.Up),
            new AgentInput.Tick()
        );
        Assert.True(_n3.Report.Serving, _n3.Report.Why);
        _pointed = null;
    }

    private void Pass(double seconds) => _now += TimeSpan.FromSeconds(seconds);

    /// <summary>Lets time pass.</summary>
    /// <returns>The source that it requests in that time; null if there is none.</returns>
    private string? After(double seconds)
    {
        _pointed = null;
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end; )
        {
            Pass(0.1);
            Tell(new AgentInput.Tick());
        }
        return _pointed;
    }

    private void Tell(params AgentInput[] inputs)
    {
        foreach (var input in inputs)
        {
            _effects.Clear();
            _n3.Step(_now, input, _effects);
            _pointed = Pointed() ?? _pointed;
            if (Find<AgentEffect.WatchMember>() is { } watch)
                _watched = watch.Member?.Name;
        }
    }

    private T? Done<T>(AgentInput input)
        where T : AgentEffect
    {
        Tell(input);
        return Find<T>();
    }

    private T? Find<T>()
        where T : AgentEffect => _effects.OfType<T>().LastOrDefault();

    private string? Pointed() =>
        _effects.OfType<AgentEffect.ChangeSource>().Select(e => (e.Change as RingEffect.PointAt)?.Source.Name).LastOrDefault();

    private TrafficState Balanced(string node) => Find<AgentEffect.SetTraffic>()!.States[node];
}
