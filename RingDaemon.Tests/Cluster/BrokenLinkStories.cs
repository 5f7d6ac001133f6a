using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Ring;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

public sealed class NamespacedRing() : TestRing(Engine.MariaDB, nodes: 4, namespaces: true);

/// <summary>Cuts the network between two of four nodes. The ring changes its order to avoid the cut. It needs root for network
/// namespaces.</summary>
[Collection("rings with wires"), Trait("Part", "networks")]
public sealed class BrokenLinkStories(NamespacedRing ring) : IClassFixture<NamespacedRing>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact, Trait("Run", "all")]
    public async Task A_ring_of_four_closes_around_a_cut_between_two_nodes_and_restores_its_order_afterwards()
    {
        await ring.HealthyAsync();
        var wires = new Wires(RingUnderTest.Open(ring.Folder));
        await wires.CutBothAsync("n1", "n2", Cancel);
        try
        {
            var around = await ring.UntilAsync(IsClosedOverAll(["n1", "n3", "n2", "n4"]), "a closed ring around the cut", from: "n3");
            Assert.Equal(["n4", "n3", "n1", "n2"], around.Nodes.OrderBy(n => n.Name).Select(n => n.Source)); // of n1, n2, n3, n4
            foreach (var node in ring.Names)
            {
                var (_, copies) = await ring.PostAsync(
                    ring.BoardOf(node),
                    $"written on {node} around the cut, {Guid.NewGuid()}",
                    confirmed: true
                );
                Assert.True(copies >= 1, $"{node} acknowledged with {copies} copies");
            }
            await ring.EverywhereAsync();
            var explained = await ring.AskDaemonAsync<ExplainReport>(HttpMethod.Get, "n4", "/v1/explain");
            Assert.Equal("n2 cannot reach n1: the ring order avoids this", explained.Links);
            await ring.UntilAsync(
                s => s.Problems.Where(p => p.Node == "n2").ToArray() is [{ Problem: "cannot be reached from n1" }],
                "n1 blames the network, and not the daemon of n2",
                from: "n1"
            );
        }
        finally
        {
            await wires.MendAsync(Cancel);
        }
        await ring.UntilAsync(IsClosedOverAll(["n1", "n2", "n3", "n4"]), "the natural order", from: "n3");
        await ring.HealthyAsync();
        await ring.EqualAsync();
    }

    [Fact, Trait("Run", "all")]
    public async Task Without_udp_the_ring_stays_as_it_is_and_names_the_port()
    {
        await ring.HealthyAsync();
        var wires = new Wires(RingUnderTest.Open(ring.Folder));
        foreach (var node in ring.Names)
            await wires.BlockUdpAsync(node, Cancel);
        try
        {
            var blocked = await ring.UntilAsync(s => s.Warnings.Count(IsAboutUdp) == ring.Names.Count, "every node warns");
            Assert.Contains(blocked.Warnings, w => IsAboutUdp(w) && w.Fix.Contains("UDP port", StringComparison.Ordinal));
            var exchanged = await ExchangesAsync();
            await Eventually.IsTrueAsync(async () => await ExchangesAsync() > exchanged + 50, pause: TimeSpan.FromMilliseconds(500));
            // A busy machine can cause a suspicion. RingStoryTests shows with a simulated clock that the missing UDP causes none.
            await ring.UntilAsync(
                s => s.Healthy && s.Warnings.Any(IsAboutUdp) && IsClosedOverAll(["n1", "n2", "n3", "n4"])(s),
                "a healthy ring in the same order"
            );
        }
        finally
        {
            await wires.MendAsync(Cancel);
        }
        await ring.UntilAsync(s => !s.Warnings.Any(IsAboutUdp), "the warnings end");
        await ring.HealthyAsync();

        static bool IsAboutUdp(RingProblem warning) => warning.Problem.StartsWith("no UDP packets", StringComparison.Ordinal);
    }

    [Fact, Trait("Run", "all")]
    public async Task Drawings_merge_after_a_partition()
    {
        await ring.HealthyAsync();
        var (board, canvas) = (await DrawingAsync("whiteboard"), await DrawingAsync("canvas"));
        Task EditAsync(string node, object edit) =>
            ring.AcknowledgedAsync(ring.BoardOf(node), $"/api/v1/topics/{board}/drawing/edits", new { edits = new[] { edit } });
        Task PlaceAsync(string node, int x) =>
            ring.AcknowledgedAsync(
                ring.BoardOf(node),
                $"/api/v1/topics/{canvas}/drawing/pixels",
                new
                {
                    x,
                    y = 0,
                    color = 5,
                }
            );
        await EditAsync("n1", Line("shared00"));
        await HashAsync(board, edits: 1);
        var wires = new Wires(RingUnderTest.Open(ring.Folder));
        try
        {
            foreach (var (one, other) in new[] { ("n1", "n3"), ("n1", "n4"), ("n2", "n3"), ("n2", "n4") })
                await wires.CutBothAsync(one, other, Cancel);
            foreach (var (node, x) in new[] { ("n1", 0), ("n3", 1) })
            {
                await EditAsync(node, Line($"drawnon{node}"));
                await EditAsync(
                    node,
                    new
                    {
                        op = "move",
                        key = "shared00",
                        points = new[] { x, 7 },
                    }
                );
                await PlaceAsync(node, x);
            }
        }
        finally
        {
            await wires.MendAsync(Cancel);
        }
        // The later move counts, and the later pixel is dropped.
        Assert.Equal(Hash("shared00 1 7\ndrawnonn1 0 0\ndrawnonn3 0 0\n"u8), await HashAsync(board, edits: 5));
        Assert.Equal(Hash([0x50, .. new byte[31]]), await HashAsync(canvas, edits: 2));
        await ring.HealthyAsync();

        static object Line(string key) =>
            new
            {
                op = "line",
                key,
                points = Enumerable.Range(1, 4),
                color = "#000000",
                width = 2,
            };
        static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));
    }

    [Fact, Trait("Run", "all")]
    public async Task After_a_partition_the_earlier_request_keeps_a_seat_and_the_other_person_is_told()
    {
        await ring.HealthyAsync();
        var (board, slug) = (ring.BoardOf("n1"), $"rides-{Guid.NewGuid():N}");
        await ring.AcknowledgedAsync(
            board,
            "/api/v1/channels",
            new
            {
                slug,
                title = "Rides",
                kind = "rides",
            }
        );
        var offer = new
        {
            from = "A",
            to = "B",
            departure = $"{DateTime.UtcNow.AddDays(2):yyyy-MM-dd}T08:00",
            seats = 1,
        };
        var ride = $"/api/v1/channels/{slug}/rides/{(await ring.AcknowledgedAsync(board, $"/api/v1/channels/{slug}/rides", offer))["id"]}";
        var tokens = new Dictionary<string, string>();
        foreach (var (name, node) in new[] { ("Early", "n3"), ("Late", "n1") })
        {
            tokens[name] = (string)
                (await ring.AcknowledgedAsync(board, "/api/v1/tokens", new { account = name, label = "rides" }))["token"]!;
            await CallAsync(HttpMethod.Get, node, ride, name);
        }
        var wires = new Wires(RingUnderTest.Open(ring.Folder));
        JsonNode early,
            late;
        try
        {
            foreach (var (one, other) in new[] { ("n1", "n3"), ("n1", "n4"), ("n2", "n3"), ("n2", "n4") })
                await wires.CutBothAsync(one, other, Cancel);
            early = (await CallAsync(HttpMethod.Put, "n3", ride + "/seat", "Early"))["passengers"]!;
            late = (await CallAsync(HttpMethod.Put, "n1", ride + "/seat", "Late"))["passengers"]!;
        }
        finally
        {
            await wires.MendAsync(Cancel);
        }
        foreach (var node in ring.Names)
        {
            var told = await CallAsync(HttpMethod.Get, node, "/api/v1/notifications", "Late", a => a["items"]!.AsArray().Count > 0);
            Assert.Equal("seat-lost", (string?)Assert.Single(told["items"]!.AsArray())!["kind"]);
            var merged = await CallAsync(HttpMethod.Get, node, ride, "Late", a => a["refused"]!.AsArray().Count > 0);
            Assert.Equal(($"{early}", $"{late}"), ($"{merged["passengers"]}", $"{merged["refused"]}"));
        }
        await ring.HealthyAsync();

        async Task<JsonNode> CallAsync(HttpMethod method, string node, string path, string name, Func<JsonNode, bool>? until = null)
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors());
            http.DefaultRequestHeaders.Authorization = new("Bearer", tokens[name]);
            var text = "";
            await Eventually.IsTrueAsync(
                async () =>
                {
                    using var answer = await http.SendAsync(new(method, ring.BoardOf(node) + path), Cancel);
                    text = await answer.Content.ReadAsStringAsync(Cancel);
                    return answer.IsSuccessStatusCode && until?.Invoke(JsonNode.Parse(text)!) != false;
                },
                () => text
            );
            return JsonNode.Parse(text)!;
        }
    }

    private async Task<string> DrawingAsync(string kind)
    {
        var topic = new
        {
            title = kind,
            body = "Draw here.",
            drawing = new
            {
                kind,
                width = 8,
                height = 8,
                waitSeconds = 3600,
            },
        };
        return (string)(await ring.AcknowledgedAsync(ring.BoardOf("n1"), "/api/v1/channels/general/topics", topic))["id"]!;
    }

    /// <summary>Waits until all nodes have this many edits of a drawing, and returns their hash.</summary>
    private async Task<string> HashAsync(string topic, int edits)
    {
        var hashes = new HashSet<string>();
        foreach (var node in ring.Names)
            await Eventually.RowsAsync(
                async () =>
                {
                    using var answer = await ring.GetAsync($"{ring.BoardOf(node)}/t/{topic}/drawing/state");
                    var state = answer.IsSuccessStatusCode ? JsonNode.Parse(await answer.Content.ReadAsStringAsync(Cancel)) : null;
                    if ((int?)state?["edits"] != edits)
                        return false;
                    hashes.Add((string)state!["hash"]!);
                    return true;
                },
                () => $"{node} does not have {edits} edits"
            );
        return Assert.Single(hashes);
    }

    /// <summary>How many full states n1 has received over TCP.</summary>
    private async Task<double> ExchangesAsync()
    {
        using var response = await ring.GetAsync(ring.DaemonOf("n1") + "/metrics");
        var line = (await response.Content.ReadAsStringAsync(Cancel))
            .Split('\n')
            .Single(l => l.Contains("channel=\"exchange\",fate=\"opened\"", StringComparison.Ordinal));
        return double.Parse(line.Split(' ')[^1]);
    }

    private static Func<RingReport, bool> IsClosedOverAll(string[] order) =>
        status =>
            status.Ring.Closed
            && status.Ring.Order.SequenceEqual(order)
            && status.Nodes.Count == 4
            && status.Nodes.All(n => n.State == NodeState.Alive)
            && status.Nodes.All(n => n.Source == order[(Array.IndexOf(order, n.Name) + 3) % 4]);
}
