using Connect.Cli.Local;
using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Four nodes in two zones, each in a network namespace of its own. It needs root.</summary>
[Collection("rings with wires"), Trait("Run", "all"), Trait("Part", "networks")]
public sealed class ZoneStories
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Engine.MariaDB)]
    [InlineData(Engine.MySQL)]
    public async Task A_zone_that_loses_its_network_and_then_its_power_takes_no_acknowledged_post_with_it(Engine engine)
    {
        await using var ring = new TwoZones(engine);
        await ring.UpAsync();
        await ring.HealthyAsync();
        var before = await ring.UntilAsync(s => !s.Warnings.Any(IsAboutZones), "no warning about zones");
        Assert.Equal(["z1", "z1", "z2", "z2"], before.Nodes.Select(n => n.Zone));
        Assert.Equal(Acknowledgement.Zone, before.Acknowledge);
        var nodes = RingUnderTest.Open(ring.Folder);
        var (wires, ledger, topic) = (new Wires(nodes), new Ledger(), Guid.Parse(await ring.TopicAsync(ring.Balancer)));
        var near = await wires.AddNearClientAsync(Cancel);

        using (var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel))
        {
            var isCut = false;
            var afterCut = new Ledger();
            var posting = Task.WhenAll(nodes.Divide("z1").Inside.Nodes.Select(PostAsync));
            try
            {
                await Eventually.IsTrueAsync(() =>
                    ledger.Acknowledged.Where(p => p.Status == 201).DistinctBy(p => p.BoardNode).Count() == 2
                );
                await wires.CutZoneAsync("z1", Cancel);
                Volatile.Write(ref isCut, true);
                await Eventually.IsTrueAsync(() => afterCut.Acknowledged.DistinctBy(p => p.BoardNode).Count() == 2);
                await Task.WhenAll(ring.KillAsync("n1"), ring.KillAsync("n2"));
            }
            finally
            {
                await stop.CancelAsync();
                await posting;
            }
            Assert.All(afterCut.Acknowledged, post => Assert.Equal(202, post.Status));

            async Task PostAsync(RingMember node)
            {
                using var http = PostingClient.Connect(node.Settings.Web.Url, nodes.BoardToken, near);
                while (!stop.IsCancellationRequested)
                {
                    var client = new PostingClient(http, topic, Volatile.Read(ref isCut) ? afterCut : ledger) { Repeats = false };
                    await client.PostAsync(LedgerJudge.NewToken());
                }
            }
        }
        var acknowledged = new Ledger();
        foreach (var post in ledger.Acknowledged.Where(p => p.Status == 201))
            acknowledged.Add(post);
        Assert.Empty((await LedgerCheck.RunAsync(nodes.Divide("z1").Outside, topic, acknowledged, TimeSpan.FromMinutes(1), Cancel)).Lost);

        await ring.UntilAsync(s => s.Ring.Closed && s.Warnings.Any(IsAboutZones), "a ring of z2 that warns", from: "n3");
        using (var balancer = PostingClient.Connect(ring.Balancer, nodes.BoardToken))
        {
            var alone = new Ledger();
            await Eventually.IsTrueAsync(async () =>
            {
                Assert.NotEqual(Outcome.Ok, (await new PostingClient(balancer, topic, alone).PostAsync(LedgerJudge.NewToken())).Outcome);
                return alone.Acknowledged.Any(post => post.Copies == 1);
            });
        }

        await wires.MendAsync(Cancel);
        await ring.Local.StartAsync("n1", SilentProgress.Instance, patience: null, Cancel);
        await ring.StartAsync("n2");
        await ring.UntilAsync(s => !s.Warnings.Any(IsAboutZones), "the warning ends");
        await ring.PostAsync(ring.Balancer, "with both zones", confirmed: true);
        await ring.EverywhereAsync();
        await ring.EqualAsync();

        static bool IsAboutZones(RingProblem warning) => warning.Problem == ProblemKind.NoOtherZone.Name;
    }

    private sealed class TwoZones(Engine engine) : TestRing(engine, nodes: 4, namespaces: true, zones: 2);
}
