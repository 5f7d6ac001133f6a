using System.Collections.Concurrent;
using Connect.Cli.Local;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>People post through the load balancer, and send nothing twice. No request fails, and each post appears once.</summary>
[Collection<MariaDbRing>]
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class RepeatStories(MariaDbRing ring)
{
    /// <summary>More than the nodes, so that each node has a request when it fails.</summary>
    private const int People = 6;

    [Theory]
    [InlineData(Target.Node, Signal.Kill)]
    [InlineData(Target.Node, Signal.Stop)]
    [InlineData(Target.Web, Signal.Kill)]
    [InlineData(Target.Web, Signal.Stop)]
    [InlineData(Target.Mysql, Signal.Kill)]
    [InlineData(Target.Mysql, Signal.Stop)]
    [InlineData(Target.Daemon, Signal.Kill)]
    [InlineData(Target.Daemon, Signal.Stop)]
    public Task No_post_fails_when_a_part_of_a_node_fails(Target what, Signal signal) =>
        WhilePeoplePostAsync(async () =>
        {
            await ring.KillAsync("n2", what, signal);
            await ring.UntilAsync(s => s.Nodes.All(n => n.InLoadBalancer == (n.Name != "n2")), "n2 gets no traffic", from: "n1");
            await MorePostsAsync();
            await ring.StartAsync("n2");
        });

    [Fact]
    public Task Posts_wait_while_all_boards_pause() =>
        WhilePeoplePostAsync(async () =>
        {
            await Task.WhenAll(ring.Names.Select(node => ring.KillAsync(node, Target.Web, Signal.Stop)));
            await ring.UntilAsync(s => !s.Nodes.Any(n => n.InLoadBalancer), "no node gets traffic");
            var late = ring.TryPostAsync(ring.Balancer, "sent during the pause");
            await Task.WhenAll(ring.Names.Select(node => ring.KillAsync(node, Target.Web, Signal.Cont)));
            Assert.True(await late);
        });

    private async Task WhilePeoplePostAsync(Func<Task> fault)
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.Balancer, "before");
        await ring.EverywhereAsync();
        using var end = new CancellationTokenSource();
        var failed = new ConcurrentQueue<string>();
        var people = Task.WhenAll(Enumerable.Range(0, People).Select(PostAsync));
        try
        {
            await MorePostsAsync();
            await fault();
            await MorePostsAsync();
        }
        finally
        {
            await end.CancelAsync();
            await people;
        }
        Assert.True(failed.IsEmpty, string.Join('\n', failed));
        await ring.HealthyAsync();
        await ring.EverywhereAsync();

        async Task PostAsync(int person)
        {
            using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
            for (var number = 0; !end.IsCancellationRequested && await pace.WaitForNextTickAsync(); number++)
            {
                // Some are longer than the default buffer of HAProxy.
                var text = $"{person}.{number} ".PadRight(person == 0 ? 20_000 : 20, 'x');
                await ring.TryPostAsync(ring.Balancer, text, why => failed.Enqueue($"{person}.{number}: {why}"));
            }
        }
    }

    private Task MorePostsAsync()
    {
        var wanted = ring.AcknowledgedPosts + (3 * People);
        return Eventually.IsTrueAsync(() => ring.AcknowledgedPosts >= wanted, () => "no posts are saved");
    }
}
