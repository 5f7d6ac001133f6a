using System.Collections.Immutable;
using Connect.Node.Settings;
using Connect.RingDaemon.Membership;

namespace Connect.Simulator.Ring;

/// <summary>From a seed to a story: how large the ring is, what its network is like, and what breaks when.</summary>
internal static class StoryDraw
{
    private static readonly TimeSpan Quiet = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LongestPeace = TimeSpan.FromSeconds(3);

    /// <param name="seed">Decides everything.</param>
    /// <param name="fewest">Smallest ring.</param>
    /// <param name="most">Largest ring.</param>
    public static Story Of(ulong seed, int fewest, int most)
    {
        // A stream of its own: the noise of the run, drawn from the same seed, does not repeat it.
        var chance = new Prng(seed ^ 0x53544F5259);
        var story = new Story
        {
            Seed = seed,
            Nodes = fewest + chance.Below(most - fewest + 1),
            Engine = chance.Below(2) == 0 ? Engine.MariaDB : Engine.MySQL,
            Acknowledge = OneOf(chance, Acknowledgement.All, Acknowledgement.One, Acknowledgement.Zone, Acknowledgement.Zone),
            Latency = TimeSpan.FromMilliseconds(2 + chance.Below(20)),
            UnevenLinks = chance.Below(2) == 0,
            Loss = OneOf(chance, 0, 0.01, 0.01, 0.05, 0.2),
            Duplicates = OneOf(chance, 0, 0, 0.01, 0.1),
            Zones = 1 + chance.Below(3),
            Skew = chance.Below(3) == 0 ? TimeSpan.FromHours(1) : TimeSpan.Zero,
            // A stream of its own: what older seeds draw besides stays what it was.
            Minority = new Prng(seed ^ 0x4D494E4F52495459).Below(4) == 0 ? MinorityPolicy.ReadOnly : MinorityPolicy.Writable,
            SecondSource = HasSecondSource(seed),
        };
        return story with { Faults = Faults(chance, story) };
    }

    /// <summary>
    /// Nothing but pauses of a second or less, of daemons, servers and whole nodes, each over before the next: none of them may move
    /// anybody.
    /// </summary>
    public static Story ShortPauses(ulong seed)
    {
        var (story, chance) = Pausing(seed);
        var faults = ImmutableArray.CreateBuilder<Fault>();
        for (var at = Quiet; at < story.Lasts - LongestPeace; at += Whole(TimeSpan.FromSeconds(1.5) + chance.Within(LongestPeace)))
            faults.Add(Pause(chance, story, at, TimeSpan.FromMilliseconds(200) + chance.Within(TimeSpan.FromMilliseconds(800))));
        return story with { Faults = faults.ToImmutable() };
    }

    /// <summary>One pause of 2 to 15 s: when the paused node is back the others move once at most.</summary>
    public static Story OneLongPause(ulong seed)
    {
        var (story, chance) = Pausing(seed);
        return story with
        {
            Faults =
            [
                Pause(chance, story, Quiet + TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(2) + chance.Within(TimeSpan.FromSeconds(13))),
            ],
        };
    }

    /// <summary>One server that comes and goes, again and again.</summary>
    public static Story Flapping(ulong seed)
    {
        var (story, chance) = Pausing(seed);
        var node = $"n{1 + chance.Below(story.Nodes)}";
        return story with
        {
            Faults =
            [
                .. Enumerable.Range(0, 3).Select(i => new Fault(Quiet + (TimeSpan.FromSeconds(9) * i), "flap-server", node) { Amount = 6 }),
            ],
        };
    }

    /// <summary>A node is away while all others but one purge their logs, and comes back: it goes to one who still has them.</summary>
    public static Story Purges(ulong seed)
    {
        var (story, chance) = Pausing(seed);
        var (away, keeps) = (1 + chance.Below(story.Nodes), 1 + chance.Below(story.Nodes - 1));
        if (keeps == away)
            keeps = story.Nodes;
        var purges = Enumerable
            .Range(1, story.Nodes)
            .Where(n => n != away && n != keeps)
            .Select(n => new Fault(TimeSpan.FromSeconds(9), "purge-logs", $"n{n}"));
        return story with
        {
            PostEvery = TimeSpan.FromMilliseconds(100),
            Faults =
            [
                new(TimeSpan.FromSeconds(3), "kill-node", $"n{away}"),
                .. purges,
                new(TimeSpan.FromSeconds(21), "recover", $"n{away}"),
            ],
        };
    }

    /// <summary>The usual faults, and somebody who resets servers' logs meanwhile.</summary>
    public static Story Resets(ulong seed)
    {
        var (story, chance) = (Of(seed, 2, 5), new Prng(seed ^ 0x5245534554));
        var resets = Enumerable
            .Range(0, 1 + chance.Below(3))
            .Select(_ => new Fault(
                Whole(Quiet + chance.Within(story.Lasts - Quiet)),
                FaultKinds.ResetLog,
                $"n{1 + chance.Below(story.Nodes)}"
            ));
        return story with { Faults = [.. story.Faults.Concat(resets).OrderBy(f => f.At)] };
    }

    /// <summary>The usual faults, and somebody who locks tables, stops appliers, and deletes rows that others then change.</summary>
    public static Story Administrator(ulong seed)
    {
        var (story, chance) = (Of(seed, 2, 5), new Prng(seed ^ 0x41444D494E));
        var careless = Enumerable
            .Range(0, 2 + chance.Below(4))
            .Select(_ => new Fault(
                Whole(Quiet + chance.Within(story.Lasts - Quiet)),
                OneOf(chance, FaultKinds.LockTables, FaultKinds.StopReplica, FaultKinds.BreakApplier),
                $"n{1 + chance.Below(story.Nodes)}"
            ))
            .Select(f => f with { Lasts = Whole(chance.Within(FaultKinds.Find(f.Kind).Longest)) });
        return story with { Faults = [.. story.Faults.Concat(careless).OrderBy(f => f.At)] };
    }

    /// <summary>Three faults, one after the other, that no operator repairs: hangs, and silences that are none. Each has the time for the
    /// longest wait before a restart.</summary>
    public static Story Hangs(ulong seed)
    {
        var (story, chance) = (Of(seed, 2, 4), new Prng(seed ^ 0x48414E4753));
        var (turn, silence) = (TimeSpan.FromSeconds(100), TimeSpan.FromSeconds(60));
        string[] harmless = [HangFaults.PauseMachines, HangFaults.RecoverSlowly, HangFaults.OverloadServer, HangFaults.StallDisk];
        List<Fault> faults = [];
        for (var at = Quiet; at < 3 * turn; at += turn)
        {
            var node = $"n{1 + chance.Below(story.Nodes)}";
            var hang = new Fault(at, OneOf(chance, HangFaults.HangServer, HangFaults.HangDaemon), node);
            faults.AddRange(
                chance.Below(5) switch
                {
                    0 => [hang],
                    1 => [new(at, "maintain", node) { Lasts = silence }, hang with { At = at + Quiet }],
                    2 => Enumerable.Range(1, story.Nodes).Select(n => new Fault(at, HangFaults.BreakAccounts, $"n{n}")).ToArray(),
                    3 => [new(at, FaultKinds.LockTables, node) { Lasts = silence }],
                    _ => [new(at, OneOf(chance, harmless), node) { Lasts = silence }],
                }
            );
        }
        return story with { RestartAfter = 12, Loss = 0.01, Lasts = 3 * turn, PostEvery = TimeSpan.FromSeconds(1), Faults = [.. faults] };
    }

    /// <summary>One link that is cut for a minute, one way or both, in a ring that can be closed without it.</summary>
    public static Story OneCutLink(ulong seed)
    {
        var (story, chance) = Pausing(seed);
        story = story with { Nodes = 4 + chance.Below(3), Zones = 1 + chance.Below(3), Lasts = TimeSpan.FromSeconds(100) };
        var node = 1 + chance.Below(story.Nodes);
        var other = 1 + (node + chance.Below(story.Nodes - 1)) % story.Nodes;
        var cut = new Fault(Quiet + Quiet, OneOf(chance, FaultKinds.CutPair, FaultKinds.CutOneWay), $"n{node}")
        {
            Other = $"n{other}",
            Lasts = TimeSpan.FromSeconds(60),
        };
        return story with { Faults = [cut] };
    }

    /// <summary>
    /// Nothing but cut networks, in rings whose smaller side becomes read-only: halves and single nodes, long enough to be noticed, one
    /// after the other, and now and then a daemon or a machine that dies or sleeps meanwhile.
    /// </summary>
    public static Story Partitions(ulong seed)
    {
        var chance = new Prng(seed ^ 0x5041525449);
        var story = new Story
        {
            Seed = seed,
            Nodes = 2 + chance.Below(5),
            Engine = chance.Below(2) == 0 ? Engine.MariaDB : Engine.MySQL,
            Latency = TimeSpan.FromMilliseconds(2 + chance.Below(20)),
            UnevenLinks = chance.Below(2) == 0,
            Loss = OneOf(chance, 0, 0.01, 0.05),
            Zones = 1 + chance.Below(3),
            Acknowledge = Acknowledgement.One, // so that a side without another zone acknowledges posts too
            Minority = MinorityPolicy.ReadOnly,
            SecondSource = HasSecondSource(seed),
            Lasts = TimeSpan.FromSeconds(60),
        };
        var faults = ImmutableArray.CreateBuilder<Fault>();
        for (var at = Quiet; at < story.Lasts - LongestPeace; )
        {
            var lasts = Whole(TimeSpan.FromSeconds(22) + chance.Within(TimeSpan.FromSeconds(14))); // longer than both sides need to notice
            faults.Add(new(at, OneOf(chance, "cut-before", "isolate"), $"n{1 + chance.Below(story.Nodes)}") { Lasts = lasts });
            if (chance.Below(2) == 0)
                faults.Add(
                    new(
                        at + Whole(chance.Within(lasts)),
                        OneOf(chance, "kill-daemon", "kill-node", "kill-server", FaultKinds.FreezeDaemon),
                        $"n{1 + chance.Below(story.Nodes)}"
                    )
                    {
                        Lasts = Whole(chance.Within(LongestPeace)),
                    }
                );
            at += lasts + Whole(chance.Within(LongestPeace));
        }
        return story with { Faults = [.. faults.Where(f => f.At < story.Lasts).OrderBy(f => f.At)] };
    }

    /// <summary>Nothing but clocks that jump, on one node or on all, and also at the same time.</summary>
    public static Story WrongClocks(ulong seed)
    {
        var (story, chance) = Pausing(seed);
        story = story with { Nodes = 2 + chance.Below(4), Lasts = TimeSpan.FromSeconds(45) };
        var steps = Enumerable
            .Range(0, 1 + chance.Below(3))
            .Select(_ => OneOf(chance, FaultKinds.AdvanceClock, FaultKinds.AdvanceClock, FaultKinds.AdvanceClocks, FaultKinds.StepClock))
            .Select(kind => Drawn(chance, story, FaultKinds.Find(kind), Whole(Quiet + chance.Within(story.Lasts / 2))));
        return story with { Faults = [.. steps.OrderBy(f => f.At)] };
    }

    /// <summary>One zone loses its network, and up to 10 s later its power.</summary>
    public static Story ZoneOutage(ulong seed)
    {
        var (story, chance) = Pausing(seed);
        story = story with
        {
            Nodes = 4 + chance.Below(3),
            Zones = 2 + chance.Below(2),
            Lasts = TimeSpan.FromSeconds(20),
            PostEvery = TimeSpan.FromMilliseconds(100),
        };
        return story with { Faults = [Drawn(chance, story, FaultKinds.Find(FaultKinds.LoseZone), Quiet + Quiet)] };
    }

    /// <summary>The links of one node lose large packets for a minute.</summary>
    public static Story WrongMtu(ulong seed)
    {
        var (story, chance) = Pausing(seed);
        var drop = new Fault(Quiet + Quiet, FaultKinds.DropLarge, $"n{1 + chance.Below(story.Nodes)}") { Lasts = TimeSpan.FromSeconds(60) };
        return story with { Lasts = TimeSpan.FromSeconds(66), Faults = [drop] };
    }

    /// <summary>A node goes back to a snapshot from before a deletion. Sometimes all logs are purged meanwhile.</summary>
    public static Story Snapshot(ulong seed)
    {
        var (story, chance) = Pausing(seed);
        story = story with { Nodes = 2 + chance.Below(4), Lasts = TimeSpan.FromSeconds(16), PostEvery = TimeSpan.FromMilliseconds(100) };
        var restored = $"n{1 + chance.Below(story.Nodes)}";
        var purges = Enumerable
            .Range(1, OneOf(chance, 0, story.Nodes))
            .Select(n => new Fault(TimeSpan.FromSeconds(9), "purge-logs", $"n{n}"));
        return story with
        {
            Faults =
            [
                new(TimeSpan.FromSeconds(3), FaultKinds.RestoreSnapshot, restored) { Lasts = TimeSpan.FromSeconds(5) },
                Drawn(chance, story, FaultKinds.Find(FaultKinds.DeleteRows), TimeSpan.FromSeconds(4) + Whole(chance.Within(LongestPeace))),
                .. purges,
                new(TimeSpan.FromSeconds(10), "recover", restored),
            ],
        };
    }

    private static (Story Story, Prng Chance) Pausing(ulong seed)
    {
        var chance = new Prng(seed ^ 0x5041555345);
        var story = new Story
        {
            Seed = seed,
            Nodes = 3 + chance.Below(3),
            Engine = chance.Below(2) == 0 ? Engine.MariaDB : Engine.MySQL,
            Latency = TimeSpan.FromMilliseconds(2 + chance.Below(20)),
            UnevenLinks = chance.Below(2) == 0,
            Loss = OneOf(chance, 0, 0.01, 0.02),
            SecondSource = HasSecondSource(seed),
        };
        return (story, chance);
    }

    /// <summary>New rings have a second source, so three of four stories have one. Its own stream changes nothing else.</summary>
    private static bool HasSecondSource(ulong seed) => new Prng(seed ^ 0x5345434F4E44).Below(4) != 0;

    private static Fault Pause(Prng chance, Story story, TimeSpan at, TimeSpan lasts) =>
        new(at, OneOf(chance, FaultKinds.FreezeDaemon, FaultKinds.FreezeServer, FaultKinds.FreezeNode), $"n{1 + chance.Below(story.Nodes)}")
        {
            Lasts = Whole(lasts),
        };

    private static T OneOf<T>(Prng chance, params T[] choices) => choices[chance.Below(choices.Length)];

    /// <summary>What makes a world easier to understand, one thing each.</summary>
    public static IEnumerable<Func<Story, Story>> Calmer(Story of)
    {
        var plain = new Story
        {
            Seed = of.Seed,
            Nodes = of.Nodes,
            Engine = of.Engine,
        };
        yield return s => s with { Loss = 0 };
        yield return s => s with { Latency = plain.Latency };
        yield return s => s with { Duplicates = 0 };
        yield return s => s with { UnevenLinks = false };
        yield return s => s with { Zones = 1 };
        yield return s => s with { Skew = TimeSpan.Zero };
        yield return s => s with { Acknowledge = plain.Acknowledge };
        yield return s => s with { Minority = plain.Minority };
        yield return s => s with { SecondSource = false };
        yield return s => s with { PostEvery = TimeSpan.FromSeconds(1) };
    }

    /// <summary>Every one and a half seconds on average something happens.</summary>
    private static ImmutableArray<Fault> Faults(Prng chance, Story story)
    {
        var faults = ImmutableArray.CreateBuilder<Fault>();
        for (var at = Quiet; ; )
        {
            at += Whole(TimeSpan.FromMilliseconds(50) + chance.Within(LongestPeace));
            if (at >= story.Lasts)
                return faults.ToImmutable();
            faults.Add(Drawn(chance, story, FaultKinds.Draw(chance), at));
        }
    }

    private static Fault Drawn(Prng chance, Story story, FaultKind kind, TimeSpan at)
    {
        var node = 1 + chance.Below(story.Nodes);
        var other = 1 + (node + chance.Below(story.Nodes - 1)) % story.Nodes;
        return new(at, kind.Name, $"n{node}")
        {
            Other = kind.OnTwo ? $"n{other}" : null,
            Lasts = Whole(chance.Within(kind.Longest)),
            Amount = kind.Most == 0 ? 0 : 1 + chance.Below(kind.Most),
        };
    }

    /// <summary>Milliseconds can be written down exactly.</summary>
    private static TimeSpan Whole(TimeSpan time) => TimeSpan.FromMilliseconds(Math.Round(time.TotalMilliseconds));
}
