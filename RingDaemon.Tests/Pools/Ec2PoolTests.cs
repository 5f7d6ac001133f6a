using System.Collections.Concurrent;
using Connect.Node.Pools;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Pools;
using Connect.RingDaemon.Pools.Boards;
using Connect.RingDaemon.Pools.Ec2;
using Connect.RingDaemon.Tests.Daemon;
using Connect.RingDaemon.Tests.LoadBalancing.Elb;
using Connect.RingDaemon.Tests.Ring;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Pools;

/// <summary>Workers on EC2, with the real SDK and <see cref="Ec2Double"/>.</summary>
public sealed class Ec2PoolTests : IDisposable
{
    private readonly Ec2Double _ec2 = new();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose() => _ec2.Dispose();

    [Fact]
    public async Task Cache_nodes_on_instances_use_TLS_are_replaced_and_keep_their_items_for_the_next_controller()
    {
        using var instances = _ec2.ClientOf(PoolKind.Cache, TimeProvider.System);
        using var first = new TestCache(host: new Ec2Redis(instances, _ec2.Settings, TestCache.Keys, TimeProvider.System));
        await first.ResizeAsync(2);
        Assert.Equal(["lt-cache subnet-a", "lt-cache subnet-b"], _ec2.Instances.Select(i => $"{i.Template} {i.Subnet}"));
        Assert.DoesNotContain(CacheConnections.PasswordOf(TestCache.Keys), _ec2.Instances[0].UserData, StringComparison.Ordinal);
        Assert.DoesNotContain(Ec2Boards.RingTag, _ec2.Instances[0].Tags.Keys); // it would be invited into the ring
        await first.Pool.KillAsync("cache-2", Cancel);
        await first.ResizeAsync(2);
        Assert.Equal([false, true, false], _ec2.Instances.Select(i => i.IsTerminated));
        await (await first.NodeOfAsync("abc")).StringSetAsync("abc", "kept");
        first.Pool.Release();

        foreach (var instance in _ec2.Instances)
            instance.Lists = 1;
        using var later = _ec2.ClientOf(PoolKind.Cache, TimeProvider.System);
        using var second = new TestCache(host: new Ec2Redis(later, _ec2.Settings, TestCache.Keys, TimeProvider.System));
        await second.ResizeAsync(2);
        await second.ResizeAsync(1);
        Assert.Equal("kept", await (await second.NodeOfAsync("abc")).StringGetAsync("abc"));
        Assert.Equal([false, true, true], _ec2.Instances.Select(i => i.IsTerminated));
    }

    [Fact]
    public async Task An_error_of_the_API_is_reported_with_its_code()
    {
        _ec2.Error = "UnauthorizedOperation";
        using var instances = _ec2.ClientOf(PoolKind.Cache, TimeProvider.System);
        var error = await Assert.ThrowsAsync<WorkerException>(() => instances.ListAsync(Cancel));
        Assert.Equal("EC2 DescribeInstances failed: UnauthorizedOperation: It is not allowed.", error.Message);
    }

    [Fact]
    public async Task A_board_instance_is_terminated_only_after_it_has_left_and_never_because_it_is_unreachable()
    {
        var (time, membership) = (new FakeTimeProvider(DateTimeOffset.UtcNow), new NoMembership { Current = Members.View("n1 n2 n3") });
        var (orders, isDrained) = (new ConcurrentQueue<string>(), false);
        using var daemons = new LoopbackServer(request =>
        {
            orders.Enqueue(request.Url!.AbsolutePath);
            var isDone = isDrained || request.Url.AbsolutePath == "/v1/forget";
            if (isDone)
                membership.Current = Members.View("n1 n2 n3");
            return Task.FromResult<(int, string?)>(
                (200, $$"""{"done":{{(isDone ? "true" : "false")}},"message":"still draining","steps":[]}""")
            );
        });
        var node = new NodeSettings { Workers = _ec2.Settings, Daemon = { Url = daemons.Url, AllowPlainHttp = true } };
        using var http = new HttpClient(new OneServer(daemons.Url));
        using var instances = _ec2.ClientOf(PoolKind.Board, time);
        var host = new Ec2Boards(instances, node, new MemberClient(http, TestCache.Keys, node), time);
        var pool = new BoardPool(membership, new UpgradeLock(node, new FakeAudit(), time), new FakeAudit(), time, host);

        await StepsAsync(4, state => state.Workers is [{ State: WorkerState.Starting }]);
        Assert.Equal("ring", Assert.Single(_ec2.Instances).Tags[Ec2Boards.RingTag]);
        Join("n4", 0);
        await StepsAsync(4, state => state is { IsSettled: true, Size: 4 });

        Join("n4!", 0);
        await StepsAsync(4, state => state.Fault?.Contains("may have posts", StringComparison.Ordinal) == true);
        await StepsAsync(4, state => _ec2.Instances.Count == 2); // the pool does not wait for the repair
        Assert.False(_ec2.Instances[0].IsTerminated);
        await pool.KillAsync("n4", Cancel);
        await StepsAsync(4, state => !orders.IsEmpty && state.Workers.Count == 1);
        Assert.Equal(["/v1/forget"], orders);

        Join("n5", 1, "n1 n2 n3!");
        await StepsAsync(3, state => state.Fault?.Contains("while n3 is unreachable", StringComparison.Ordinal) == true);
        Join("n5", 1);
        await StepsAsync(3, state => state.Fault?.EndsWith("still draining", StringComparison.Ordinal) == true);
        Assert.False(_ec2.Instances[1].IsTerminated);
        membership.Current = Members.View("n1 n2 n3"); // it has left, and the answer was lost
        await StepsAsync(3, state => state is { IsSettled: true, Size: 3 } && _ec2.Instances[1].IsTerminated);

        await StepsAsync(4, state => _ec2.Instances.Count == 3);
        Join("n6", 2);
        isDrained = true;
        await StepsAsync(3, state => state is { IsSettled: true, Size: 3 } && _ec2.Instances[2].IsTerminated);

        void Join(string word, int instance, string others = "n1 n2 n3")
        {
            var view = Members.View($"{others} {word}");
            var facts = view.Members[3].Facts with
            {
                DaemonUrl = $"http://{_ec2.Instances[instance].Address}:7081",
                ServerId = (uint)(40 + instance),
            };
            membership.Current = view with { Members = view.Members.SetItem(3, view.Members[3] with { Facts = facts }) };
        }

        // Calls run one after the other, and every third step waits for one. So the clock never passes the deadline of a call.
        Task StepsAsync(int size, Func<PoolState, bool> until)
        {
            var settings = PoolSettings.Default with { Board = PoolPolicy.ForBoards with { Mode = PoolMode.Manual, Size = size } };
            return Eventually.IsTrueAsync(async () =>
            {
                time.Advance(TimeSpan.FromSeconds(2));
                return until(await pool.StepAsync(settings, Cancel));
            });
        }
    }

    /// <summary>All daemons are the same server.</summary>
    private sealed class OneServer(string url) : DelegatingHandler(new SocketsHttpHandler { UseProxy = false })
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            request.RequestUri = new(new(url), request.RequestUri!.AbsolutePath);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
