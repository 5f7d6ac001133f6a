using Connect.Node.Settings;
using Connect.RingDaemon.Membership;

namespace Connect.Simulator.Ring;

/// <summary>All bugs that can be planted. A test checks that each one is found.</summary>
internal static class PlantedBugs
{
    public static IReadOnlyList<PlantedBug> All { get; } =
    [
        // Gossip.
        new("accused-not-told", "suspect and dead members get no gossip, so they cannot refute")
        {
            FoundBy = ["false-bridge"],
            Within = 5,
            Draw = StoryDraw.ShortPauses,
            Membership = o => o with { InformSuspects = false },
        },
        new("incarnation-reused", "a suspected member refutes with the same incarnation instead of a higher one")
        {
            FoundBy = ["packet-storm"],
            Within = 20,
            Membership = o => o with { RaisesIncarnation = false },
        },
        new("short-suspicion", "a suspected member has only 0.6 s to refute")
        {
            FoundBy = ["false-bridge"],
            Within = 40,
            Draw = StoryDraw.ShortPauses,
            Membership = o => o with { SuspicionMultiplier = 2, SuspicionMaximumFactor = 1 },
        },
        new("acts-on-suspicion", "a suspected member is treated as dead and has no time to refute")
        {
            FoundBy = ["false-bridge"],
            Within = 5,
            Draw = StoryDraw.ShortPauses,
            Sees = (view, _) => Each(view, m => m.Liveness == Liveness.Suspect ? m with { Liveness = Liveness.Unreachable } : m),
        },
        // Sources.
        new("no-hold-down", "a node returns to a nearer source at once, even if that source has failed often")
        {
            FoundBy = ["circles"],
            Within = 10,
            Draw = StoryDraw.Flapping,
            Ring = o => o with { FailbackAfter = TimeSpan.Zero, LongestHoldDown = TimeSpan.Zero },
        },
        new("objection-for-ever", "a member that refused once is never used as a source again")
        {
            FoundBy = ["ring-open", "divergence"],
            Within = 40,
            Ring = o => o with { ObjectionHolds = TimeSpan.FromDays(1) },
        },
        new("filter-before-agreement", "each node plans with only some of the members, so the plans do not fit together")
        {
            FoundBy = ["circles", "never-formed"],
            Within = 10,
            Sees = (view, me) =>
                view with
                {
                    Members = [.. view.Members.Where(m => m.Name == me || m.Facts.Source is null || m.Facts.Source == me)],
                },
        },
        new("bad-links-ignored", "broken links are not reported to other members")
        {
            FoundBy = ["link-open"],
            Within = 5,
            Draw = StoryDraw.OneCutLink,
            Sees = (view, _) => Each(view, m => m with { Facts = m.Facts with { Unreached = NameList.None } }),
        },
        new("large-packets-not-probed", "links are checked only with small packets, so a source that makes no progress is kept")
        {
            FoundBy = ["stalled-link"],
            Within = 1,
            Draw = StoryDraw.WrongMtu,
            ProbesWithSmallPackets = true,
        },
        // Clocks.
        new("machine-clock-used", "posts get the time of their machine, also if it has just jumped")
        {
            FoundBy = ["wrong-time"],
            Within = 1,
            Draw = ShortStep,
            UsesMachineClock = true,
        },
        new("clocks-not-compared", "a node takes a step of its clock that lasts, without asking the members")
        {
            FoundBy = ["wrong-time"],
            Within = 1,
            Draw = LastingStep,
            ComparesNoClocks = true,
        },
        // Partitions.
        new("counts-the-living", "dead members are not counted, so each side of a partition has a majority")
        {
            FoundBy = ["both-sides-write"],
            Within = 10,
            Draw = StoryDraw.Partitions,
            Sees = (view, _) => view with { Members = [.. view.Members.Where(m => m.Liveness != Liveness.Unreachable)] },
        },
        // Positions.
        new("position-not-merged", "a replica continues with the next transaction of its new source and skips missing ones")
        {
            FoundBy = ["out-of-order", "ring-open", "divergence", "served-too-early"],
            Within = 5,
            Server = new() { BeginsAtTheEnd = true },
        },
        new("duplicates-executed", "a replica executes transactions again that it already has")
        {
            FoundBy = ["applied-twice"],
            Within = 3,
            Server = new() { ExecutesDuplicates = true },
        },
        new("purge-not-checked", "the purged logs of a source are not checked")
        {
            FoundBy = ["hopeless-source"],
            Within = 5,
            Draw = StoryDraw.Purges,
            IgnoresPurged = true,
        },
        new("lost-tail-not-checked", "a server that has lost some of its own transactions continues as if nothing were missing")
        {
            FoundBy = ["served-too-early", "origin-reused"],
            Within = 3,
            Draw = OldBackup,
            MissesLostTail = true,
        },
        // The second source.
        new("channels-do-not-wait", "two channels apply the same transaction at the same time")
        {
            FoundBy = ["applied-twice"],
            Within = 1,
            Draw = TwoSources,
            Server = new() { ChannelsDoNotWait = true },
        },
        new("second-source-overtakes", "the second channel leaves large transactions to the first, and applies later ones")
        {
            FoundBy = ["out-of-order"],
            Within = 1,
            Draw = TwoSources,
            Server = new() { SecondOvertakes = true },
        },
        new("second-source-filters", "the second channel counts large transactions as executed without their rows")
        {
            FoundBy = ["divergence"],
            Within = 1,
            Draw = TwoSources,
            Server = new() { SecondFilters = true },
        },
        // Serving and leaving.
        new("serves-at-once", "a node serves before it has caught up")
        {
            FoundBy = ["served-too-early"],
            Within = 20,
            ServesAtOnce = true,
        },
        new("opens-before-compared", "a server accepts writes before its daemon has compared it with the others")
        {
            FoundBy = ["origin-reused"],
            Within = 3,
            Draw = SwappedDisk,
            Server = new() { BeginsOpen = true },
        },
        new("mending-does-not-save", "a resync does not save rows that only this node has")
        {
            FoundBy = ["divergence"],
            Within = 3,
            Draw = OldBackupOfItsOwn,
            ResyncsWithoutSaving = true,
        },
        new("waits-for-joining", "a joining node also waits for data that only another joining node has")
        {
            FoundBy = ["ring-open"],
            Within = 2,
            Draw = TwoReturn,
            Trusts = m => m.Facts.Phase == Phase.Joining ? m with { Facts = m.Facts with { Phase = Phase.Serving } } : m,
        },
        new("leaves-undrained", "a node leaves without checking that another one has all of its data")
        {
            FoundBy = ["left-with-posts"],
            Within = 10,
            Draw = Backlog,
            LeavesAtOnce = true,
        },
        new("counted-at-receive", "a copy counts for an acknowledgement when it is received, not when it is executed")
        {
            FoundBy = ["lost-post"],
            Within = 3,
            Draw = BacklogAndLostDisk,
            Server = new() { CountsReceived = true },
            CountsNumbers = true,
        },
        new("counted-by-number", "a copy counts if the GTID is known, even if the row is missing")
        {
            FoundBy = ["lost-post"],
            Within = 3,
            Draw = ResetAndLostDisk,
            CountsNumbers = true,
        },
        new("zones-ignored", "a copy in the same zone counts for an acknowledgement")
        {
            FoundBy = ["lost-with-zone"],
            Within = 3,
            Draw = StoryDraw.ZoneOutage,
            IgnoresZones = true,
        },
        new("deleted-rows-copied", "a resync saves the rows of a snapshot that the ring has deleted since")
        {
            FoundBy = ["deletion-undone"],
            Within = 1,
            Draw = StoryDraw.Snapshot,
            CopiesDeletedRows = true,
        },
        new("doubtful-rights-copied", "a row that grants a right is copied although no node knows whether it was deleted")
        {
            FoundBy = ["deletion-undone"],
            Within = 1,
            Draw = ForgottenDeletion,
            CopiesDoubtfulRights = true,
        },
        new("reset-not-noticed", "a server whose binary log was reset continues and uses its GTIDs again")
        {
            FoundBy = ["divergence", "ring-open"],
            Within = 3,
            Draw = ResetLog,
            MissesReset = true,
        },
    ];

    /// <summary>A node leaves while the others have not applied all of its transactions.</summary>
    private static Story Backlog(ulong seed) =>
        Told(seed, "nodes 3; post-every 0.050; lasts 14; at 1 slow-apply n2 for 12; at 1 slow-apply n3 for 12; at 7 leave n1");

    /// <summary>A disk is lost while the others have received its transactions but not applied them.</summary>
    private static Story BacklogAndLostDisk(ulong seed) =>
        Told(seed, "nodes 3; post-every 0.050; lasts 14; at 1 slow-apply n2 for 12; at 1 slow-apply n3 for 12; at 7 lose-disk n1");

    /// <summary>Two nodes write while they are isolated, stop, and return together, each with its own rows. Two other nodes serve, so no
    /// node replicates from those that return.</summary>
    private static Story TwoReturn(ulong seed) =>
        Told(
            seed,
            "nodes 4; post-every 0.050; lasts 16; at 3 isolate n3 for 5; at 3 isolate n4 for 5; at 5 kill-node n3; at 5 kill-node n4; "
                + "at 10 recover n3; at 10 recover n4"
        );

    private static Story TwoSources(ulong seed) =>
        Told(seed, "nodes 3; second-source yes; post-every 0.050; lasts 10; at 4 freeze-server n2 for 0.900; at 6 slow-apply n3 for 1");

    private static Story OldBackup(ulong seed) =>
        Told(seed, "nodes 3; post-every 0.050; lasts 16; at 3 restore-backup n2 for 4; at 8 recover n2");

    /// <summary>The backup contains rows that were written while the node was isolated.</summary>
    private static Story OldBackupOfItsOwn(ulong seed) =>
        Told(seed, "nodes 3; post-every 0.050; lasts 18; at 3 isolate n2 for 10; at 4.500 restore-backup n2 for 3; at 8 recover n2");

    private static Story ShortStep(ulong seed) => Told(seed, "nodes 3; post-every 0.100; lasts 12; at 4 advance-clock n2 for 5 of 30");

    private static Story LastingStep(ulong seed) => Told(seed, "nodes 3; post-every 0.100; lasts 26; at 4 advance-clock n2 for 20 of 30");

    /// <summary>The nodes that have seen a deletion get new disks, one after the other. Then a snapshot returns.</summary>
    private static Story ForgottenDeletion(ulong seed) =>
        Told(
            seed,
            "nodes 3; post-every 0.100; lasts 40; at 3 restore-backup n3 for 4; at 4 delete-rows n1 of 4; at 8 lose-disk n1; "
                + "at 9 recover n1; at 22 lose-disk n2; at 23 recover n2; at 36 recover n3"
        );

    private static Story ResetLog(ulong seed) => Told(seed, "nodes 3; post-every 0.050; lasts 14; at 5 reset-log n2");

    /// <summary>The disk is lost before a daemon has checked the server.</summary>
    private static Story ResetAndLostDisk(ulong seed) =>
        Told(seed, "nodes 3; post-every 0.010; lasts 14; at 5 reset-log n2; at 5.300 lose-disk n2");

    private static Story SwappedDisk(ulong seed) =>
        Told(seed, "nodes 3; post-every 0.010; lasts 12; at 3 swap-backup n2 for 4; at 9 kill-server n2");

    private static Story Told(ulong seed, string story) =>
        StoryText.Read(story) with
        {
            Seed = seed,
            Engine = seed % 2 == 0 ? Engine.MySQL : Engine.MariaDB,
        };

    private static View Each(View view, Func<Member, Member> change) => view with { Members = [.. view.Members.Select(change)] };
}
