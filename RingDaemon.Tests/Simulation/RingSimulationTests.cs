using Connect.RingDaemon.Replication;
using Connect.Simulator;
using Connect.Simulator.Ring;
using Xunit;

namespace Connect.RingDaemon.Tests.Simulation;

/// <summary>Simulates whole rings with random faults. Each run needs a thread of its own, because a test's synchronisation context would
/// move the simulation's asynchronous code. The runs use every core and the thread pool, so other tests wait.</summary>
[Collection("quiet"), Trait("Run", "slow")]
public class RingSimulationTests
{
    /// <summary>The number of random stories of each kind. <c>scripts/test --all</c> sets it to 300.</summary>
    private static readonly int StoryCount = int.Parse(
        Environment.GetEnvironmentVariable("CONNECT_SIMULATED_STORIES") ?? "50",
        System.Globalization.CultureInfo.InvariantCulture
    );

    /// <summary>For kinds whose stories differ little.</summary>
    private static readonly int FewStories = StoryCount / 5;

    [Fact]
    public Task Random_faults_lose_no_acknowledged_post_and_leave_no_ring_open() => PlayAsync(seeds: 3 * StoryCount);

    [Fact, Trait("Run", "all")]
    public Task Two_thousand_random_stories_lose_no_acknowledged_post_and_leave_no_ring_open() => PlayAsync(seeds: 2000);

    [Theory]
    [InlineData("yes", true)]
    [InlineData("no", false)]
    public Task Only_a_second_source_takes_a_row_past_a_frozen_server_before_that_is_detected(string setting, bool arrives) =>
        Task.Run(
            () =>
            {
                var ring = new SimulatedRing(StoryText.Read($"nodes 3; second-source {setting}"), new());
                Assert.True(ring.Found());
                ring.Run(TimeSpan.FromSeconds(5));
                var (last, frozen) = (ring["n3"].Server, ring["n3"].Server.Source!);
                frozen.Freeze();
                frozen.Source!.Write(row: 1, _ => { });
                ring.Run(TimeSpan.FromMilliseconds(100));
                Assert.Equal((arrives, null), (last.Disk.Rows.Contains(1), ring.Violation));
            },
            TestContext.Current.CancellationToken
        );

    [Fact]
    public Task A_node_warns_that_it_has_no_second_source_while_its_first_one_has_a_filter() =>
        Task.Run(
            () =>
            {
                var ring = new SimulatedRing(StoryText.Read("nodes 3; second-source yes"), new());
                Assert.True(ring.Found());
                ring["n3"].Server.Replica.Filter = ReplicationFilter.BoardAndAccounts;
                ring["n3"].Server.Second.Reset();
                ring.Run(TimeSpan.FromSeconds(5));
                Assert.Contains("has a filter", Assert.Single(ring["n3"].SecondSourceWarnings).Reason, StringComparison.Ordinal);
            },
            TestContext.Current.CancellationToken
        );

    private static async Task PlayAsync(int seeds)
    {
        var sizes = new HashSet<int>();
        var batch = await Task.Run(
            () => SimulationBatch.Play(seeds, i => StoryDraw.Of((ulong)i + 1, 2, 5), new(), r => sizes.Add(r.Story.Nodes)),
            TestContext.Current.CancellationToken
        );
        AssertNone(batch.Broken);
        Assert.True(batch.Acknowledged > 100 * seeds); // enough posts were made
        Assert.Equal([2, 3, 4, 5], sizes.Order());
    }

    /// <summary>Stories in which earlier versions broke a rule.</summary>
    [Theory]
    [InlineData(
        "seed 3; nodes 3; engine MySQL; latency 0.005; loss 0; duplicates 0; uneven-links no; zones 1; skew 0; lasts 32; post-every 0.2; "
            + "at 2.525 kill-daemon n3; at 9.904 reset-log n1; at 10.055 kill-server n2"
    )]
    [InlineData(
        "seed 1; nodes 4; engine MySQL; latency 0.013; loss 0; lasts 28.318; post-every 1; at 2.430 isolate n3 for 2.334; "
            + "at 5.834 lose-machine n3; at 20.171 cut-one-way n2 n1 for 7.147; at 23.085 kill-daemon n1"
    )]
    [InlineData(
        "seed 110; nodes 3; loss 0; lasts 14.728; post-every 1; at 2.664 lose-machine n2; at 6.835 isolate n1 for 6.893; at 11.073 leave n3"
    )]
    [InlineData("seed 2; nodes 4; loss 0; lasts 7.267; post-every 1; at 4.279 flap-server n2 of 2; at 4.629 cut n2 n4 for 1.638")]
    [InlineData(
        "seed 3; nodes 4; engine MySQL; loss 0; lasts 32; post-every 1; at 8.044 leave n2; at 21.539 share-identity n3 n2; "
            + "at 26.389 restore-backup n1 for 0.100; at 28.249 maintain n4 for 5.407; at 31.861 leave n4"
    )]
    [InlineData(
        "seed 3; nodes 3; engine MySQL; latency 0.005; loss 0.2; lasts 13.930; post-every 1; at 3.441 lose-machine n1; "
            + "at 5.965 restore-backup n2 for 6.965; at 7.981 leave n3"
    )]
    [InlineData(
        "seed 1; nodes 3; engine MySQL; latency 0.009; loss 0.05; duplicates 0; uneven-links no; lasts 15.103; post-every 1; "
            + "acknowledge All; at 5.381 cut-one-way n1 n2 for 3.026; at 7.462 purge-logs n2; at 10.496 kill-daemon n1; "
            + "at 12.695 recover n1; at 14.003 isolate n1 for 0.100"
    )]
    [InlineData(
        "seed 3; nodes 4; engine MariaDB; latency 0.013; loss 0; duplicates 0.01; uneven-links yes; lasts 29.851; post-every 0.2; "
            + "acknowledge All; at 4.531 freeze-node n1 for 2.150; at 6.066 kill-server n3; at 11.391 freeze-node n1 for 0.995; "
            + "at 13.038 cut-before n2 for 2.796; at 13.482 kill-node n4; at 14.173 maintain n2 for 5.225; "
            + "at 15.915 cut-one-way n2 n4 for 0.100; at 16.734 slow-disk n2 for 8.989; "
            + "at 25.172 restore-backup n1 for 3.679; at 26.089 leave n2"
    )]
    [InlineData(
        "seed 2; nodes 2; engine MySQL; latency 0.017; loss 0; duplicates 0.01; uneven-links no; zones 1; lasts 25.475; post-every 0.2; "
            + "at 5.994 cut-one-way n1 n2 for 2.020; at 15.505 restore-backup n1 for 2.516; at 19.702 power-loss n1 for 0.100; "
            + "at 24.475 share-identity n1 n2"
    )]
    [InlineData(
        "seed 3; nodes 2; engine MySQL; latency 0.005; loss 0; duplicates 0; uneven-links no; zones 1; lasts 32; post-every 1; "
            + "at 17.830 restore-backup n1 for 0.518; at 22.263 power-loss n1 for 1.411; at 27.657 recover n1; "
            + "at 31.830 share-identity n1 n2"
    )]
    [InlineData(
        "seed 4743; nodes 4; engine MariaDB; latency 0.008; loss 0; duplicates 0; uneven-links no; zones 1; lasts 32; post-every 0.2; "
            + "at 19.787 restore-backup n2 for 0.641; at 21.474 restore-backup n4 for 9.475; at 24.283 leave n1; at 27.907 recover n2; "
            + "at 28.596 flap-daemon n4 of 1; at 29.997 restore-backup n3 for 0.738; at 31.530 share-identity n2 n3"
    )]
    [InlineData(
        "seed 22494; nodes 4; engine MariaDB; latency 0.005; loss 0; duplicates 0; uneven-links no; zones 1; lasts 30.835; "
            + "post-every 0.2; at 3.212 kill-daemon n3; at 12.228 lose-disk n2; at 13.233 leave n4; at 27.319 share-identity n1 n3; "
            + "at 29.835 share-identity n2 n4"
    )]
    [InlineData(
        "seed 37734; nodes 5; engine MySQL; latency 0.005; loss 0; duplicates 0; uneven-links no; zones 1; lasts 15.264; post-every 1; "
            + "at 4.079 leave n5; at 7.138 cut-before n5 for 7.126; at 9.001 join n2; at 13.912 join n4"
    )]
    [InlineData(
        "seed 2; nodes 5; engine MySQL; latency 0.013; loss 0.05; duplicates 0; uneven-links no; zones 1; skew 0.000; lasts 23.794; "
            + "post-every 0.200; acknowledge One; minority Writable; at 2.298 freeze-server n3 for 2.193; "
            + "at 3.860 cut-one-way n5 n1 for 7.394; at 5.811 lose-machine n5; at 7.333 restore-backup n1 for 1.358; "
            + "at 7.812 kill-in-change n3 for 2.834 of 4; at 8.033 slow-disk n3 for 2.194; at 10.201 share-identity n3 n5; "
            + "at 11.192 lose-machine n2; at 14.122 cut-one-way n4 n3 for 8.307; at 14.330 step-clock n1 of 1; "
            + "at 16.055 power-loss n4 for 2.723; at 18.853 kill-in-change n5 for 3.203 of 1; "
            + "at 20.974 isolate n2 for 1.820; at 22.759 lose-disk n4"
    )]
    [InlineData(
        "seed 28573; nodes 4; engine MySQL; latency 0.015; loss 0.05; duplicates 0; uneven-links no; zones 3; skew 0.000; lasts 27.543; "
            + "post-every 0.200; acknowledge One; minority Writable; at 2.598 cut n2 n4 for 2.403; at 5.648 kill-daemon n1; "
            + "at 7.460 slow-disk n2 for 9.721; at 10.353 restore-backup n2 for 6.081; at 11.068 cut n2 n1 for 2.631; "
            + "at 12.969 power-loss n1 for 2.091; at 14.030 leave n3; at 19.247 leave n4; at 19.841 power-loss n3 for 1.212; "
            + "at 23.441 isolate n2 for 3.102"
    )]
    [InlineData(
        "seed 3; nodes 2; engine MySQL; latency 0.014; loss 0; duplicates 0; uneven-links no; zones 1; skew 0.000; lasts 14.461; "
            + "post-every 1.000; acknowledge One; minority Writable; at 6.972 power-loss n2 for 2.110; at 9.843 share-identity n2 n1; "
            + "at 10.098 restore-backup n1 for 2.221; at 13.461 lose-machine n2"
    )]
    [InlineData(
        "seed 69523; nodes 4; engine MySQL; latency 0.005; loss 0; duplicates 0; uneven-links no; zones 1; skew 0.000; lasts 30.258; "
            + "post-every 1.000; acknowledge One; minority ReadOnly; at 8.170 leave n3; at 8.631 kill-node n4; "
            + "at 15.748 leave n1; at 29.258 lose-disk n2"
    )]
    [InlineData(
        "seed 83098; nodes 3; engine MariaDB; latency 0.003; loss 0.2; duplicates 0; uneven-links no; zones 1; skew 0.000; "
            + "lasts 32.000; post-every 0.200; acknowledge One; minority Writable; at 4.844 flap-server n3 of 3; "
            + "at 7.878 share-identity n3 n2; at 9.123 kill-node n1; at 11.080 share-identity n3 n1; at 14.910 cut n1 n3 for 9.501; "
            + "at 17.769 power-loss n1 for 2.753; at 20.633 lose-disk n2; at 22.711 freeze-daemon n1 for 0.704; "
            + "at 23.089 kill-node n1; at 28.637 kill-server n3"
    )]
    [InlineData(
        "seed 1; nodes 2; engine MariaDB; latency 0.005; loss 0; lasts 14.745; post-every 1; at 6.238 lose-machine n2; "
            + "at 13.745 break-applier n2"
    )]
    // An empty backup replaced the last copy of a post.
    [InlineData(
        "seed 3286; nodes 3; engine MariaDB; latency 0.011; loss 0; uneven-links yes; acknowledge All; minority ReadOnly; "
            + "at 3.001 flap-server n2 of 5; at 4.555 slow-disk n3 for 1.149; at 5.706 kill-node n1; at 6.815 rejoin n1; "
            + "at 8.522 power-loss n2 for 1.921; at 10.184 lose-disk n2; at 10.482 flap-daemon n2 of 2; at 11.495 purge-logs n1; "
            + "at 12.471 kill-server n1; at 14.796 slow-apply n3 for 2.345; at 15.256 join n1; at 17.434 restore-backup n2 for 7.774; "
            + "at 17.651 rejoin n2; at 19.509 lose-disk n1; at 21.389 freeze-server n1 for 2.145; at 21.485 flap-daemon n2 of 4; "
            + "at 21.872 lose-disk n1; at 22.453 cut-before n1 for 7.601; at 23.544 lose-disk n3; at 25.261 kill-server n1; "
            + "at 27.005 recover n1; at 27.277 cut-one-way n2 n3 for 7.114; at 27.403 power-loss n3 for 1.145; "
            + "at 28.923 cut-before n3 for 9.307; at 31.041 recover n1; at 31.269 share-identity n1 n2"
    )]
    // A repaired server had rows that were in no log, because their donor lost its disk and no other node was left.
    [InlineData(
        "seed 8139; nodes 5; engine MySQL; latency 0.013; loss 0.05; skew 3600.000; acknowledge One; "
            + "at 2.298 freeze-server n3 for 2.193; at 3.095 flap-server n2 of 1; at 3.860 cut-one-way n5 n1 for 7.394; "
            + "at 5.811 lose-machine n5; at 7.333 restore-backup n1 for 1.358; at 7.812 kill-in-change n3 for 2.834 of 4; "
            + "at 8.033 slow-disk n3 for 8.778; at 10.201 share-identity n3 n5; at 10.846 restore-backup n2 for 0.265; "
            + "at 11.192 lose-machine n2; at 11.958 freeze-server n1 for 2.241; at 14.122 cut-one-way n4 n3 for 8.307; "
            + "at 14.330 step-clock n1 of 14; at 16.055 power-loss n4 for 2.723; at 18.853 kill-in-change n5 for 6.406 of 2; "
            + "at 20.539 restore-backup n3 for 2.049; at 20.797 rejoin n5; at 20.974 isolate n2 for 3.641; "
            + "at 21.485 kill-in-change n1 for 7.738 of 3; at 22.759 lose-disk n4; at 23.090 kill-node n2; "
            + "at 24.109 slow-disk n1 for 6.960; at 25.150 share-identity n3 n4; at 26.277 freeze-daemon n4 for 4.394; "
            + "at 26.933 join n4; at 29.578 step-clock n4 of 30"
    )]
    // A node caught up from a reset log whose daemon was paused.
    [InlineData(
        "seed 592; nodes 4; engine MariaDB; latency 0.013; loss 0; uneven-links yes; acknowledge One; minority ReadOnly; "
            + "at 4.355 recover n2; at 6.840 purge-logs n2; at 8.494 flap-server n3 of 2; at 9.786 freeze-daemon n1 for 1.436; "
            + "at 10.152 step-clock n3 of 19; at 10.514 reset-log n1; at 12.686 lose-disk n3; at 15.522 maintain n2 for 3.628; "
            + "at 15.586 freeze-server n2 for 2.001; at 16.032 cut-one-way n1 n2 for 7.875; at 17.982 recover n4; "
            + "at 19.561 freeze-node n1 for 5.967; at 20.198 kill-daemon n4; at 21.817 recover n4; at 22.854 purge-logs n3; "
            + "at 22.907 kill-node n4; at 25.133 lose-disk n3; at 27.414 power-loss n4 for 0.762; at 29.287 reset-log n4; "
            + "at 30.061 kill-node n3; at 30.276 cut-one-way n4 n3 for 9.598; at 30.493 freeze-node n2 for 5.784; "
            + "at 31.361 kill-daemon n1"
    )]
    // Two nodes with one server id were admitted at the same time, and the later name served first.
    [InlineData(
        "seed 248; nodes 3; engine MySQL; latency 0.009; loss 0.2; duplicates 0; uneven-links yes; zones 3; skew 0; lasts 32; "
            + "post-every 0.200; acknowledge Zone; at 3.652 freeze-node n1 for 1.626; at 6.363 lose-disk n1; at 7.343 stop-replica n2; "
            + "at 7.894 cut-one-way n2 n3 for 5.743; at 8.532 freeze-node n1 for 1.007; at 10.995 isolate n3 for 3.901; "
            + "at 12.029 leave n1; at 13.363 recover n3; at 13.862 break-applier n3; at 14.259 break-applier n1; "
            + "at 14.661 advance-clock n1 for 15.501 of 17; at 15.613 kill-in-change n3 for 3.241 of 4; at 17.910 stop-replica n2; "
            + "at 18.185 lose-machine n2; at 19.674 flap-server n2 of 2; at 20.644 isolate n1 for 0.964; at 21.778 share-identity n3 n2; "
            + "at 22.089 stop-replica n1; at 22.495 lose-disk n2; at 24.088 freeze-daemon n2 for 3.823; "
            + "at 26.533 power-loss n2 for 0.264; at 28.351 share-identity n1 n2; at 28.889 leave n3; at 30.386 join n1"
    )]
    // Both serve with one server id during a partition. Afterwards, the one that keeps it skips the posts of the other.
    [InlineData(
        "seed 1; nodes 4; engine MySQL; lasts 60; post-every 0.200; at 2 cut-before n3 for 40; at 12 clone-identity n3 n1; at 13 recover n3"
    )]
    // n2 copies rows from n3, whose log is then reset. When no other node serves, n2 is the first by name.
    [InlineData(
        "seed 335; nodes 5; engine MariaDB; latency 0.015; uneven-links yes; zones 2; acknowledge All; at 2.992 kill-server n1; "
            + "at 5.078 freeze-server n1 for 2.834; at 6.567 cut n5 n3 for 6.300; at 8.173 flap-daemon n4 of 3; at 8.941 reset-log n2; "
            + "at 10.266 cut n3 n4 for 9.139; at 13.043 step-clock n3 of 11; at 14.449 advance-clock n4 for 3.012 of 7; "
            + "at 14.983 isolate n5 for 1.879; at 16.246 isolate n1 for 0.144; at 18.435 freeze-node n5 for 1.915; "
            + "at 18.517 slow-disk n2 for 9.885; at 19.849 reset-log n3; at 21.527 step-clock n2 of 44; "
            + "at 23.627 drop-large-one-way n5 n2 for 7.220; at 23.918 purge-logs n4; at 24.111 kill-node n1; "
            + "at 26.540 freeze-node n4 for 4.434; at 28.811 lose-machine n4; at 29.793 lose-disk n5; "
            + "at 30.676 cut-one-way n2 n1 for 6.275; at 31.468 purge-logs n5"
    )]
    // n5 took n2 as its source just after a reset, and got another post under a GTID that the others had.
    [InlineData(
        "seed 548; nodes 5; engine MySQL; latency 0.014; uneven-links yes; zones 2; at 3.705 rejoin n3; "
            + "at 5.714 slow-apply n5 for 1.983; at 8.134 cut-before n2 for 5.815; at 8.890 reset-log n2; "
            + "at 11.110 restore-backup n3 for 2.687; at 11.294 flap-server n5 of 6; at 12.243 cut n5 n1 for 2.202; "
            + "at 13.044 freeze-node n3 for 0.617; at 15.951 drop-large n4 for 6.604; at 16.119 maintain n3 for 0.238; "
            + "at 17.430 purge-logs n3; at 18.136 flap-server n4 of 5; at 18.261 purge-logs n5; "
            + "at 20.854 advance-clock n5 for 13.545 of 29; at 21.542 reset-log n2; at 23.563 flap-server n5 of 5; "
            + "at 25.652 reset-log n2; at 26.081 lose-machine n2; at 27.564 recover n5; at 29.881 drop-large-one-way n4 n1 for 0.831; "
            + "at 31.423 cut n3 n1 for 1.974"
    )]
    // A log was reset again before the first check after its resync.
    [InlineData(
        "seed 2499; nodes 3; engine MariaDB; latency 0.008; zones 2; acknowledge All; at 3.030 recover n2; "
            + "at 5.136 slow-apply n3 for 9.355; at 6.331 kill-server n2; at 7.850 kill-daemon n1; at 8.635 delete-rows n3 of 2; "
            + "at 11.522 cut n2 n3 for 7.336; at 11.752 rejoin n3; at 14.735 cut-one-way n2 n1 for 0.902; "
            + "at 15.713 isolate n2 for 4.596; at 15.818 reset-log n3; at 18.499 slow-disk n3 for 5.078; "
            + "at 20.282 cut-one-way n1 n3 for 4.195; at 21.843 cut-one-way n3 n1 for 5.314; at 24.490 isolate n1 for 7.349; "
            + "at 26.700 cut-one-way n1 n3 for 8.234; at 28.238 slow-disk n3 for 6.783; at 28.446 reset-log n3; "
            + "at 28.782 slow-apply n3 for 8.707; at 29.708 kill-daemon n2; at 30.712 cut n2 n1 for 8.764; at 31.711 leave n3"
    )]
    // n1 got the identity of n2 after its need for a resync had been found, and kept it.
    [InlineData(
        "seed 226755612; nodes 2; engine MariaDB; latency 0.005; loss 0; duplicates 0; uneven-links no; zones 1; skew 0; lasts 21.553; "
            + "post-every 0.2; acknowledge Zone; at 6.064 isolate n1 for 6.854; at 9.162 restore-backup n2 for 9.779; "
            + "at 11.928 purge-logs n2; at 14.799 freeze-node n1 for 5.754; at 15.399 share-identity n1 n2"
    )]
    // While its daemon was down, a reset server replicated more transactions than it had before, so the reset was not noticed.
    [InlineData(
        "seed 320587816; nodes 4; engine MySQL; latency 0.017; loss 0.2; duplicates 0.01; uneven-links yes; zones 2; lasts 30.489; "
            + "post-every 0.2; acknowledge Zone; second-source yes; at 3.771 freeze-daemon n1 for 1.661; at 5.641 kill-daemon n4; "
            + "at 22.493 reset-log n4; at 29.489 delete-rows n4 of 1"
    )]
    // The donor of a new node failed before their first gossip, so that node took itself for a ring of one.
    [InlineData(
        "seed 320606017; nodes 2; engine MariaDB; latency 0.005; lasts 26.315; post-every 1; acknowledge Zone; at 10.890 lose-disk n1; "
            + "at 14.087 recover n1; at 14.447 kill-node n2; at 25.315 lose-disk n1"
    )]
    // Rows were deleted on a node without its daemon. Its log was purged, and the only replica that had the deletion was restored.
    [InlineData(
        "seed 320607127; nodes 5; engine MariaDB; latency 0.005; lasts 32; post-every 1; acknowledge Zone; second-source yes; "
            + "at 4.639 leave n1; at 8.799 kill-in-change n3 for 7.213 of 1; at 11.365 kill-daemon n5; "
            + "at 13.165 restore-backup n5 for 6.481; at 17.787 delete-rows n3 of 1; at 25.644 share-identity n4 n2; "
            + "at 27.619 purge-logs n3"
    )]
    // The news that its server's port was open carried an old state of replication, so n2 set the same source again.
    [InlineData("seed 320631416; nodes 3; engine MySQL; latency 0.014; uneven-links yes; lasts 1; post-every 1; acknowledge Zone")]
    // n4 returns while broken links keep n3 out of the ring.
    [InlineData("nodes 4; engine MySQL; at 16.683 drop-large n3 for 19.016; at 23.823 kill-node n4")]
    // n2 served alone with rows of a donor that had lost its disk, and its next daemon did not know that.
    [InlineData(
        "nodes 3; post-every 0.050; lasts 20; at 1 kill-node n2; at 4 purge-logs n1; at 4 purge-logs n3; at 5 recover n2; "
            + "at 10.750 kill-node n1; at 11.190 lose-disk n3; at 17 kill-daemon n2"
    )]
    // A new node was refused for its clock, and the simulated operator did not set it.
    [InlineData(
        "seed 5000644; nodes 3; engine MySQL; latency 0.016; loss 0.2; duplicates 0.01; uneven-links yes; zones 3; "
            + "minority ReadOnly; second-source yes; at 3.333 lose-disk n3; at 3.559 recover n3; at 4.222 leave n3; "
            + "at 6.806 power-loss n3 for 2.839; at 7.062 reset-log n3; at 9.257 freeze-server n3 for 0.149; "
            + "at 10.215 slow-apply n2 for 8.520; at 11.327 lose-zone n3 for 2.192; at 11.454 step-clock n1 of 17; "
            + "at 12.885 reset-log n3; at 12.986 lose-disk n3; at 13.422 kill-node n3; at 13.948 recover n3; "
            + "at 14.603 flap-daemon n1 of 5; at 16.098 freeze-daemon n1 for 0.553; at 16.866 reset-log n3; "
            + "at 17.600 slow-disk n2 for 5.370; at 18.862 drop-large n2 for 9.779; at 21.432 slow-disk n2 for 1.260; "
            + "at 21.820 leave n3; at 24.269 slow-disk n2 for 9.697; at 25.133 freeze-daemon n2 for 0.497; "
            + "at 25.338 flap-server n1 of 4; at 28.011 lose-disk n3; at 29.034 maintain n3 for 0.220; at 30.674 lose-zone n2 for 0.368; "
            + "at 30.882 restore-backup n2 for 3.517"
    )]
    // n1 skipped rows in a reset log, and was down during the repair that followed.
    [InlineData(
        "seed 7000991; nodes 3; engine MariaDB; latency 0.014; uneven-links yes; acknowledge All; at 2.440 recover n3; "
            + "at 4.069 recover n2; at 6.630 cut-before n1 for 3.268; at 9.238 power-loss n3 for 0.783; at 11.758 kill-node n3; "
            + "at 12.690 slow-disk n1 for 9.497; at 14.714 kill-in-change n3 for 1.060 of 3; at 15.377 slow-apply n1 for 8.447; "
            + "at 16.705 recover n3; at 18.708 slow-disk n1 for 4.787; at 18.725 reset-log n3; at 21.373 kill-node n1; "
            + "at 22.679 kill-node n2; at 23.036 maintain n1 for 2.929; at 25.693 maintain n3 for 0.642; "
            + "at 28.199 power-loss n3 for 2.116; at 31.206 kill-server n1; at 31.450 lose-zone n3 for 1.087"
    )]
    // The log of a new node was reset, and was longer than before at the next check.
    [InlineData(
        "seed 7001054; nodes 4; engine MariaDB; latency 0.011; duplicates 0.01; zones 3; at 3.842 recover n2; "
            + "at 5.727 power-loss n4 for 2.519; at 7.165 flap-server n1 of 3; at 7.348 kill-in-change n1 for 1.417 of 3; "
            + "at 9.717 lose-zone n4 for 4.316; at 12.404 kill-daemon n4; at 12.462 power-loss n4 for 2.850; "
            + "at 14.956 advance-clocks n3 for 16.499 of 1; at 15.628 kill-in-change n3 for 7.875 of 2; at 15.877 cut n2 n4 for 2.694; "
            + "at 16.444 lose-disk n3; at 18.338 flap-server n3 of 4; at 19.510 recover n1; at 22.550 kill-daemon n1; "
            + "at 25.566 freeze-daemon n1 for 4.912; at 26.387 advance-clock n2 for 1.923 of 3; at 26.474 cut-before n4 for 9.399; "
            + "at 27.165 cut-before n4 for 7.511; at 28.443 cut-one-way n4 n3 for 5.908; at 28.755 flap-server n2 of 3; "
            + "at 29.173 reset-log n3; at 30.466 power-loss n2 for 2.946"
    )]
    // The log of n2 was reset between the check of its next source and the change.
    [InlineData(
        "seed 7100415; nodes 2; engine MySQL; latency 0.019; loss 0.2; uneven-links yes; zones 2; acknowledge One; "
            + "second-source yes; at 4.050 isolate n2 for 4.767; at 5.584 kill-node n1; at 6.287 cut-before n1 for 1.579; "
            + "at 8.387 join n1; at 9.431 slow-disk n2 for 8.793; at 9.584 join n2; at 9.938 reset-log n2; at 10.274 reset-log n2; "
            + "at 11.144 delete-rows n1 of 4; at 13.528 leave n1; at 14.866 leave n2; at 16.953 delete-rows n2 of 2; "
            + "at 18.946 recover n2; at 20.298 lose-disk n1; at 20.940 reset-log n1; at 21.395 join n1; "
            + "at 22.414 cut-before n2 for 2.749; at 24.809 cut-before n2 for 1.387; at 27.311 freeze-node n1 for 1.173; "
            + "at 30.283 recover n1; at 30.979 kill-in-change n1 for 8.056 of 3"
    )]
    // A reset was first noticed as lost transactions, and no donor was there.
    [InlineData(
        "seed 7201860; nodes 4; engine MySQL; latency 0.004; loss 0.2; zones 3; skew 3600.000; acknowledge All; minority ReadOnly; "
            + "at 5.023 kill-in-change n4 for 7.640 of 3; at 6.275 recover n3; at 6.518 slow-apply n1 for 8.481; "
            + "at 9.141 freeze-daemon n3 for 4.009; at 9.866 rejoin n3; at 10.989 lose-machine n2; at 12.162 reset-log n4; "
            + "at 12.302 delete-rows n2 of 2; at 13.055 recover n1; at 13.460 drop-large n3 for 12.590; at 15.945 rejoin n4; "
            + "at 17.050 reset-log n3; at 18.761 recover n1; at 19.038 lose-machine n4; at 20.261 reset-log n4; "
            + "at 20.736 share-identity n1 n4; at 23.029 freeze-daemon n1 for 0.882; at 23.731 advance-clock n4 for 5.911 of 29; "
            + "at 26.446 lose-zone n1 for 6.437; at 27.822 drop-large-one-way n4 n3 for 7.132; "
            + "at 29.618 drop-large-one-way n3 n2 for 19.682"
    )]
    // A repair copied posts to n4 whose transactions only a dead node had.
    [InlineData(
        "seed 7300664; nodes 5; engine MySQL; latency 0.020; loss 0; acknowledge All; second-source yes; "
            + "at 4.113 drop-large-one-way n1 n2 for 0.499; at 4.197 reset-log n5; at 6.745 cut-one-way n3 n4 for 9.817; "
            + "at 7.103 isolate n2 for 6.841; at 9.814 slow-apply n1 for 3.001; at 11.525 freeze-daemon n2 for 0.149; "
            + "at 13.407 kill-server n1; at 13.977 delete-rows n5 of 4; at 15.645 reset-log n2; at 16.539 drop-large n5 for 14.161; "
            + "at 18.283 freeze-node n1 for 3.364; at 19.356 drop-large n4 for 2.773; at 22.059 kill-server n3; "
            + "at 22.746 delete-rows n5 of 4; at 25.362 rejoin n2; at 26.330 freeze-node n2 for 4.192; at 27.597 maintain n2 for 1.511; "
            + "at 27.751 kill-server n5; at 28.245 reset-log n2; at 29.340 cut-before n2 for 6.871; at 31.096 kill-daemon n1"
    )]
    // A new node copied the data of n2 just after a reset, with posts that only n2 had.
    [InlineData(
        "seed 360969261; nodes 5; engine MySQL; latency 0.019; duplicates 0.01; uneven-links yes; zones 3; acknowledge One; "
            + "minority ReadOnly; second-source yes; at 4.074 join n2; at 4.532 isolate n2 for 9.194; at 6.730 cut n4 n1 for 8.836; "
            + "at 7.839 maintain n3 for 3.501; at 10.256 advance-clocks n3 for 5.388 of 4; at 11.384 reset-log n2; at 11.713 join n2; "
            + "at 13.243 kill-daemon n2; at 15.203 lose-zone n5 for 1.961; at 16.933 advance-clock n1 for 12.697 of 5; "
            + "at 17.366 slow-apply n5 for 9.576; at 19.294 flap-daemon n2 of 2; at 21.170 kill-node n5; at 22.475 recover n2; "
            + "at 23.146 reset-log n1; at 24.835 maintain n5 for 2.439; at 27.650 isolate n2 for 9.640; at 30.462 rejoin n3; "
            + "at 31.993 reset-log n3"
    )]
    // A log was reset just before the end of the faults, and the time for its resync was too short.
    [InlineData(
        "seed 752376872; nodes 2; engine MySQL; latency 0.011; uneven-links yes; zones 3; second-source yes; "
            + "at 4.508 flap-server n1 of 2; at 6.061 restore-backup n1 for 8.635; at 6.390 delete-rows n2 of 2; at 8.297 leave n2; "
            + "at 9.874 delete-rows n1 of 4; at 10.397 reset-log n1; at 10.783 advance-clock n2 for 8.998 of 26; "
            + "at 11.828 cut n2 n1 for 0.352; at 14.279 delete-rows n1 of 1; at 16.302 delete-rows n2 of 1; at 17.095 lose-disk n1; "
            + "at 17.566 delete-rows n2 of 2; at 17.900 delete-rows n2 of 2; at 18.495 freeze-node n2 for 5.743; at 21.222 recover n1; "
            + "at 22.653 maintain n1 for 3.967; at 23.572 freeze-node n2 for 1.867; at 26.185 delete-rows n2 of 3; "
            + "at 28.229 delete-rows n1 of 4; at 30.338 drop-large n2 for 7.574; at 31.790 reset-log n2"
    )]
    // Two nodes each kept their own time, because the ages of these times differed by about 2 s.
    [InlineData(
        "seed 752379249; nodes 2; engine MySQL; latency 0.003; loss 0.2; duplicates 0; uneven-links yes; zones 3; skew 0.000; "
            + "lasts 32.000; post-every 0.200; acknowledge All; minority Writable; second-source yes; at 3.120 recover n1; "
            + "at 4.233 drop-large-one-way n2 n1 for 4.533; at 5.097 cut-before n2 for 3.399; "
            + "at 5.499 advance-clocks n1 for 19.657 of 19; at 6.196 slow-apply n1 for 5.856; at 8.663 flap-server n2 of 4; "
            + "at 9.175 reset-log n2; at 9.409 share-identity n1 n2; at 10.856 rejoin n2; at 11.222 advance-clock n2 for 7.442 of 8; "
            + "at 12.178 share-identity n1 n2; at 15.033 share-identity n2 n1; at 17.855 cut n2 n1 for 3.039; "
            + "at 19.152 maintain n2 for 2.431; at 20.771 join n1; at 21.335 leave n2; at 21.625 step-clock n2 of 19; "
            + "at 22.197 drop-large n1 for 8.550; at 23.383 power-loss n1 for 1.836; at 25.056 slow-disk n2 for 6.529; "
            + "at 25.514 cut-before n1 for 3.474; at 27.551 flap-daemon n1 of 6; at 29.714 step-clock n1 of 16"
    )]
    [InlineData(
        "seed 752371245; nodes 3; engine MariaDB; latency 0.017; loss 0.01; duplicates 0.01; uneven-links no; zones 2; "
            + "skew 3600.000; lasts 32.000; post-every 0.200; acknowledge All; minority Writable; second-source yes; "
            + "at 3.987 step-clock n2 of 31; at 6.416 join n1; at 6.565 purge-logs n3; at 8.142 flap-daemon n2 of 1; "
            + "at 10.285 recover n1; at 10.938 delete-rows n1 of 1; at 12.360 cut-one-way n1 n3 for 0.271; "
            + "at 12.787 freeze-node n3 for 4.951; at 13.003 freeze-server n1 for 2.450; at 13.539 leave n2; at 14.614 leave n3; "
            + "at 16.997 purge-logs n1; at 17.541 share-identity n2 n3; at 18.641 power-loss n2 for 2.499; at 19.420 purge-logs n1; "
            + "at 21.179 step-clock n2 of 55; at 21.859 purge-logs n1; at 24.248 freeze-node n1 for 4.527; "
            + "at 25.075 power-loss n3 for 1.260; at 25.262 cut n1 n3 for 4.073; at 27.392 lose-machine n2; at 30.340 cut n3 n2 for 4.242"
    )]
    // One node is cut off at the moment when another one returns to the majority.
    [InlineData(
        "seed 514024724; nodes 5; engine MySQL; latency 0.011; loss 0; duplicates 0; uneven-links no; zones 2; skew 0.000; "
            + "lasts 60.000; post-every 0.200; acknowledge One; minority ReadOnly; second-source yes; at 2.000 isolate n4 for 23.887; "
            + "at 27.441 isolate n5 for 28.064; at 54.088 kill-server n2 for 0.496; at 55.505 isolate n1 for 33.971"
    )]
    public async Task A_story_that_broke_a_rule_no_longer_does(string story) =>
        Assert.Null((await Task.Run(() => RingSimulation.Run(StoryText.Read(story)), TestContext.Current.CancellationToken)).Violation);

    [Fact]
    public async Task Pauses_of_up_to_a_second_change_no_source() => await Hold(StoryDraw.ShortPauses);

    [Fact]
    public async Task A_paused_node_that_returns_changes_other_sources_at_most_once() => await Hold(StoryDraw.OneLongPause);

    [Fact, Trait("Run", "all")]
    public async Task A_server_that_fails_repeatedly_is_used_again_after_increasing_delays() => await Hold(StoryDraw.Flapping);

    [Fact]
    public async Task A_node_whose_missing_logs_were_purged_replicates_from_a_member_that_has_them() => await Hold(StoryDraw.Purges);

    /// <summary>Members publish which logs they have purged, so no node has to ask or try in vain.</summary>
    [Fact]
    public async Task A_member_that_has_purged_the_needed_logs_is_skipped_without_an_attempt()
    {
        var told = await Task.Run(
            () =>
                Enumerable
                    .Range(1, 40)
                    .AsParallel()
                    .Select(i => RingSimulation.Run(StoryDraw.Purges((ulong)i), new() { Tells = true }).Told)
                    .ToArray(),
            TestContext.Current.CancellationToken
        );
        Assert.DoesNotContain(told.SelectMany(t => t), line => line.Contains("has purged those logs", StringComparison.Ordinal));
        Assert.InRange(
            told.Count(t => t.Any(line => line.Contains("was skipped: its logs no longer contain", StringComparison.Ordinal))),
            10,
            40
        );
    }

    [Fact, Trait("Run", "all")]
    public async Task A_ring_of_four_or_more_closes_around_a_cut_link_and_restores_its_order_afterwards() =>
        await Hold(StoryDraw.OneCutLink);

    [Fact, Trait("Run", "all")]
    public async Task A_reset_of_servers_logs_loses_no_acknowledged_post() => await Hold(StoryDraw.Resets);

    /// <summary>The other nodes cannot apply what n2 has. One of the resets comes just before n2 asks them.</summary>
    [Fact]
    public async Task A_node_does_not_leave_with_posts_that_a_reset_took_out_of_its_position()
    {
        const string Story =
            "nodes 3; engine MySQL; zones 1; lasts 16; at 3 lock-tables n1 for 8; at 3 lock-tables n3 for 8; at 4.5 leave n2";
        Assert.All(await ResetAtEachTenthAsync(Story, 65, 77), told =>
            Assert.Equal((1, 1), (Count(told, "n2: stop serving"), Count(told, "n2: has left")))
        );
    }

    /// <summary>The second reset comes during the resync after the first one, just after it, or later.</summary>
    [Fact]
    public async Task A_reset_just_after_a_resync_is_found()
    {
        var runs = await ResetAtEachTenthAsync("nodes 3; engine MySQL; zones 1; lasts 10; at 2 reset-log n2", 45, 60);
        Assert.Equal((1, 2), (Count(runs[0], "n2: stop serving"), Count(runs[^1], "n2: stop serving")));
    }

    /// <summary>The repair copies rows from n1 to n3, whose replication is stopped. Then n1 loses its disk, so no log has them.</summary>
    [Fact]
    public async Task A_node_that_the_repair_after_a_reset_left_out_gets_the_rows_by_comparing()
    {
        var story = StoryText.Read(
            "nodes 3; zones 1; post-every 0.050; lasts 14; at 5.100 reset-log n2; at 7.600 stop-replica n3; at 8.800 lose-disk n1"
        );
        var result = await Task.Run(() => RingSimulation.Run(story, new() { Tells = true }), TestContext.Current.CancellationToken);
        Assert.Null(result.Violation);
        Assert.Contains(result.Told, line => line.EndsWith("n2: copied 8 rows from n3", StringComparison.Ordinal));
    }

    [Fact, Trait("Run", "all")]
    public async Task Locked_tables_and_stopped_appliers_lose_no_post_and_the_ring_closes_again() => await Hold(StoryDraw.Administrator);

    [Fact]
    public async Task With_minority_readonly_at_most_one_side_accepts_posts_and_all_do_after_healing() => await Hold(StoryDraw.Partitions);

    [Fact]
    public async Task Clocks_that_jump_give_no_post_a_wrong_time_and_change_no_source() => await Hold(StoryDraw.WrongClocks, FewStories);

    [Fact]
    public async Task The_other_zones_have_every_acknowledged_post_of_a_zone_that_fails() => await Hold(StoryDraw.ZoneOutage, FewStories);

    [Fact]
    public async Task The_ring_closes_without_a_node_whose_links_lose_large_packets() => await Hold(StoryDraw.WrongMtu, FewStories);

    [Fact]
    public async Task A_node_that_goes_back_to_a_snapshot_brings_no_deleted_row_back() => await Hold(StoryDraw.Snapshot, FewStories);

    /// <summary>The larger side must keep accepting posts. Of two halves, this is the one with n1.</summary>
    [Theory]
    [InlineData("nodes 3; minority readonly; lasts 30; at 4 isolate n3 for 24", 0.9)]
    [InlineData("nodes 3; minority readonly; lasts 30; at 4 isolate n1 for 24", 0.9)]
    [InlineData("nodes 4; minority readonly; lasts 30; at 4 cut-before n3 for 24", 0.9)]
    [InlineData("nodes 2; minority readonly; lasts 30; at 4 isolate n2 for 24", 0)] // n1 accepts posts but cannot confirm a copy
    public async Task The_larger_side_keeps_accepting_posts(string story, double share)
    {
        var result = await Task.Run(() => RingSimulation.Run(StoryText.Read(story)), TestContext.Current.CancellationToken);
        Assert.Null(result.Violation);
        Assert.True(result.Posted > 100 && result.Acknowledged >= share * result.Posted, $"{result.Acknowledged} of {result.Posted}");
    }

    [Fact]
    public Task Hung_programs_are_restarted_and_no_others_and_no_acknowledged_post_is_lost() => Hold(StoryDraw.Hangs, FewStories);

    /// <summary>The last node of two sees only half of the members, and not the first by name.</summary>
    [Fact]
    public async Task With_minority_readonly_the_last_node_of_two_admits_the_other_one_after_it_lost_its_data()
    {
        var story = StoryText.Read("nodes 2; minority readonly; lasts 12; at 4 lose-disk n1; at 6 recover n1");
        Assert.Null((await Task.Run(() => RingSimulation.Run(story), TestContext.Current.CancellationToken)).Violation);
    }

    /// <summary>Plays a story once for each tenth of a second in a range, with a reset of the log of n2 at that time.</summary>
    private static async Task<List<string[]>> ResetAtEachTenthAsync(string story, int first, int end)
    {
        var stories = Enumerable.Range(first, end - first).Select(at => StoryText.Read($"{story}; at {at / 10}.{at % 10} reset-log n2"));
        var results = await Task.Run(
            () => stories.Select(each => RingSimulation.Run(each, new() { Tells = true })).ToList(),
            TestContext.Current.CancellationToken
        );
        AssertNone(results.Where(result => result.Violation is not null));
        return results.ConvertAll(result => result.Told.ToArray());
    }

    private static int Count(string[] told, string text) => told.Count(line => line.Contains(text, StringComparison.Ordinal));

    private static Task Hold(Func<ulong, Story> draw) => Hold(draw, StoryCount);

    private static async Task Hold(Func<ulong, Story> draw, int count)
    {
        var batch = await Task.Run(
            () => SimulationBatch.Play(count, i => draw((ulong)i + 1), new()),
            TestContext.Current.CancellationToken
        );
        AssertNone(batch.Broken);
        Assert.True(batch.Acknowledged > 20 * count);
    }

    /// <summary>Prints whole violations and their stories. <c>Assert.Empty</c> would shorten them.</summary>
    private static void AssertNone(IEnumerable<SimulationResult> broken)
    {
        if (string.Join("\n\n", broken.Select(r => $"{r.Violation}\n{r.Story}")) is { Length: > 0 } message)
            Assert.Fail(message);
    }

    [Fact]
    public async Task A_seed_always_gives_the_same_run()
    {
        var first = await Task.Run(() => RingSimulation.Run(7, 2, 5, new() { Tells = true }), TestContext.Current.CancellationToken);
        var again = await Task.Run(() => RingSimulation.Run(7, 2, 5, new() { Tells = true }), TestContext.Current.CancellationToken);
        var another = await Task.Run(() => RingSimulation.Run(8, 2, 5, new() { Tells = true }), TestContext.Current.CancellationToken);
        Assert.Equal(first.Trace, again.Trace);
        Assert.Equal(first.Told, again.Told);
        Assert.NotEqual(first.Trace, another.Trace);
    }
}
