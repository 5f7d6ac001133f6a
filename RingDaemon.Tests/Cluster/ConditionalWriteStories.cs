using Connect.Cli.Local;
using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Ring;
using Connect.Node;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>]
public sealed class MariaDbConditionalWriteStories(MariaDbRing ring) : ConditionalWriteStories(ring);

[Collection<MySqlRing>, Trait("Run", "all")]
public sealed class MySqlConditionalWriteStories(MySqlRing ring) : ConditionalWriteStories(ring);

/// <summary>Eight clients increase one counter through the load balancer.</summary>
public abstract class ConditionalWriteStories(TestRing ring)
{
    private const int Clients = 8;

    /// <summary>Only ends a story that hangs.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(10);

    [Fact, Trait("Run", "all"), Trait("Needs", "idle machine")]
    public async Task Eight_clients_count_to_2000_through_the_load_balancer()
    {
        await ring.BeginAsync();
        using var counter = await SharedCounter.CreateAsync(ring);
        await Task.WhenAll(
            Enumerable
                .Range(0, Clients)
                .Select(async _ =>
                {
                    for (var i = 0; i < 2000 / Clients; i++)
                        await counter.AddAsync(ring.Balancer);
                })
        );
        Assert.Equal(2000, await counter.EverywhereAsync(ring, 2000));
        Assert.Empty(await counter.ConflictsAsync(ring.Balancer));
    }

    /// <summary>Requests wait for the lock on n1, because it has the first name.</summary>
    [Theory, Trait("Run", "all"), Trait("Needs", "idle machine")]
    [InlineData("n1", Signal.Kill, 2000)]
    [InlineData("n2", Signal.Kill, 200)]
    [InlineData("n1", Signal.Stop, 200)]
    [InlineData("n3", Signal.Stop, 200)]
    public async Task No_acknowledged_increment_is_lost_while_a_node_fails_and_returns(string node, Signal signal, int increments)
    {
        await ring.BeginAsync();
        using var counter = await SharedCounter.CreateAsync(ring);
        using var stop = new CancellationTokenSource();
        var clients = Task.WhenAll(Enumerable.Range(0, Clients).Select(_ => CountAsync()));
        try
        {
            await MoreAsync(increments / 2);
            await ring.KillAsync(node, Target.Node, signal);
            await MoreAsync(increments / 4);
            await ring.Local.StartAsync(node, SilentProgress.Instance, Deadline, TestContext.Current.CancellationToken);
            await MoreAsync(increments / 4);
        }
        finally
        {
            await stop.CancelAsync();
            await clients;
        }
        await ring.HealthyAsync();
        await ring.EqualAsync();

        var values = counter.Acknowledged.Select(change => change.Value).ToList();
        Assert.Distinct(values);
        var value = await counter.EverywhereAsync(ring, values.Max());
        Assert.InRange(value, values.Count, values.Count + counter.Uncertain);
        var conflicts = await counter.ConflictsAsync(ring.BoardOf(node));
        Assert.Empty(conflicts.Intersect(counter.Acknowledged.Select(change => change.Revision)));
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"{values.Count} acknowledged, {counter.Uncertain} uncertain, {conflicts.Count} in conflict; the counter is {value}."
        );

        Task CountAsync() =>
            Eventually.IsTrueAsync(
                async () =>
                {
                    await counter.TryAddAsync(ring.Balancer);
                    return stop.IsCancellationRequested;
                },
                deadline: 4 * Deadline
            );

        Task MoreAsync(int more)
        {
            var goal = counter.Acknowledged.Count + more;
            return Eventually.IsTrueAsync(
                () => counter.Acknowledged.Count >= goal || clients.IsCompleted,
                () => $"{counter.Acknowledged.Count} of {goal} increments",
                deadline: Deadline
            );
        }
    }
}

public sealed class NamespacedRingOfThree() : TestRing(Engine.MariaDB, namespaces: true);

/// <summary>Conditional changes on both sides of a partition. It needs root for network namespaces.</summary>
[Collection("rings with wires"), Trait("Part", "networks"), Trait("Run", "slow")]
public sealed class MinorityWriteStories(NamespacedRingOfThree ring) : IClassFixture<NamespacedRingOfThree>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_partition_gives_a_conflict_unless_the_collection_requires_a_majority()
    {
        await ring.HealthyAsync();
        using SharedCounter open = await SharedCounter.CreateAsync(ring),
            strict = await SharedCounter.CreateAsync(ring, requireMajority: true);
        var (larger, smaller, wires) = (ring.BoardOf("n2"), ring.BoardOf("n1"), new Wires(RingUnderTest.Open(ring.Folder)));
        try
        {
            await wires.CutBothAsync("n1", "n2", Cancel);
            await wires.CutBothAsync("n1", "n3", Cancel);
            await Eventually.IsTrueAsync(async () =>
            {
                var (status, body) = await strict.TryAddAsync(smaller);
                Assert.False(status is 200 or 202, "The smaller side has saved a conditional change.");
                return $"{body?["detail"]}".Contains("only with a majority", StringComparison.Ordinal);
            });
            await open.AddAsync(smaller);
            foreach (var counter in new[] { open, open, strict })
                await counter.AddAsync(larger);
        }
        finally
        {
            await wires.MendAsync(Cancel);
        }
        await ring.HealthyAsync();
        await ring.EqualAsync();

        await open.EverywhereAsync(ring, 2);
        await strict.AddAsync(smaller);
        await strict.EverywhereAsync(ring, 2);
        var lost = Assert.Single(await open.ConflictsAsync(smaller));
        foreach (var board in ring.Names.Select(ring.BoardOf))
        {
            Assert.Equal([lost], await open.ConflictsAsync(board));
            Assert.Empty(await strict.ConflictsAsync(board));
        }
    }
}
