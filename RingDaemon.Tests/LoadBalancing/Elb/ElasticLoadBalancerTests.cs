using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.LoadBalancing.Elb;
using Connect.RingDaemon.Membership;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.LoadBalancing.Elb;

/// <summary>The real client and the real updater against <see cref="ElbDouble"/>.</summary>
[Trait("Run", "slow")]
public sealed class ElasticLoadBalancerTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(ElbVariant.Ip)]
    [InlineData(ElbVariant.Instance)]
    [InlineData(ElbVariant.Classic)]
    public async Task Nodes_register_when_they_are_ready_and_are_deregistered_on_maintenance_and_after_a_failure(ElbVariant variant)
    {
        using var ring = new ElbRing(variant);
        (ring.Elb.InitialFor, ring.Elb.VisibleAfter) = (10 * Second, 5 * Second);
        ring.Register("n2");
        ring.BoardOf("n3").IsReady = false;
        await ring.UntilAsync(() => ring.Time.GetUtcNow() > ring.Time.Start + ring.Elb.InitialFor);
        await Task.WhenAll(ring["n1"].StartUpdaterAsync(), ring["n3"].StartUpdaterAsync());
        await ring.UntilAsync(() => ring["n3"].Balancer.LastKnown().Count(b => b.TakesTraffic) == 2);
        Assert.Equal("n1 n2", ring.Registered);
        ring.BoardOf("n3").IsReady = true;
        await ring.UntilAsync(() => ring.Registered == "n1 n2 n3");

        ring["n1"].See(ring.Members(), onItsWayOut: true);
        await ring.UntilAsync(() => ring.Registered == "n2 n3");
        ring["n1"].See(ring.Members("n2")); // it returns while its target still drains
        ring["n3"].See(ring.Members("n2"));
        await ring.UntilAsync(() => ring.Registered == "n1 n3" && ring.Elb.Calls.Count(c => c.Target != "") >= 5);
        var removals = ring.Elb.Calls.Where(c => c.Action.StartsWith("Deregister", StringComparison.Ordinal));
        Assert.Equal(["n1", "n3"], removals.Select(c => c.Key).Order());
    }

    [Fact]
    public async Task A_change_that_is_no_longer_wanted_after_an_outage_is_not_made()
    {
        using var ring = new ElbRing();
        ring.Register("n1", "n2");
        ring.Elb.Fault = ApiFault.Outage;
        ring["n3"].See(ring.Members("n2"));
        await ring["n3"].StartUpdaterAsync();
        await ring.UntilAsync(() => ring["n3"].Balancer.Fault is not null);
        ring["n3"].See(ring.Members());
        var calls = ring.Elb.Calls.Length;
        await ring.UntilAsync(() => ring.Elb.Calls.Length > calls + 1);
        ring.Elb.Fault = ApiFault.None;
        await ring.UntilAsync(() => ring.Registered == "n1 n2 n3");
        Assert.Null(ring["n3"].Balancer.Fault);
    }

    [Fact]
    public async Task A_node_reads_every_3_seconds_after_a_change_and_then_four_times_a_minute()
    {
        using var ring = new ElbRing();
        await AskEachSecondAsync(ring, "n1", 30);
        Assert.Equal(10, ring.Elb.Calls.Length);
        await AskEachSecondAsync(ring, "n1", 60);
        Assert.Equal(10 + 4, ring.Elb.Calls.Length);
    }

    [Theory]
    [InlineData(ApiFault.Throttling, "DescribeTargetHealth failed with Throttling: Rate exceeded")]
    [InlineData(ApiFault.Outage, "DescribeTargetHealth failed with HTTP status 503")]
    [InlineData(ApiFault.ForeignPage, "DescribeTargetHealth got an answer that is not from the API")]
    public async Task A_failing_API_is_called_with_growing_pauses_and_the_last_states_are_kept(ApiFault fault, string reason)
    {
        using var ring = new ElbRing();
        var balancer = ring["n1"].Balancer;
        ring.Register("n1");
        await AskEachSecondAsync(ring, "n1", 1);
        ring.Elb.Fault = fault;
        await AskEachSecondAsync(ring, "n1", 120);
        // With the longest pauses, calls are at 3, 5, 9, 17, 33, 63 and 93 s. With the shortest, at 3, 4, 6, 10, 18 and every 15 s.
        Assert.InRange(ring.Elb.Calls.Length - 1, 7, 11);
        Assert.Equal((reason, true), (balancer.Fault?.Message, balancer.IsStale));
        Assert.Equal("n1", Assert.Single(balancer.LastKnown(), b => b.TakesTraffic).Node);
        ring.Elb.Fault = ApiFault.None;
        await AskEachSecondAsync(ring, "n1", (int)ApiBackoff.Longest.TotalSeconds);
        Assert.Equal((null, false), (balancer.Fault, balancer.IsStale));
    }

    [Fact]
    public async Task Expired_credentials_are_looked_up_again()
    {
        using var ring = new ElbRing();
        var node = ring["n1"];
        await AskEachSecondAsync(ring, "n1", 1);
        ring.Elb.Expire(node.Key);
        await AskEachSecondAsync(ring, "n1", 5);
        Assert.Contains("ExpiredToken", node.Balancer.Fault?.Message, StringComparison.Ordinal);
        Assert.Equal(ElbException.CheckCredentials, node.Balancer.Fault?.Fix);
        node.Key = ring.Elb.Issue("renewed");
        await AskEachSecondAsync(ring, "n1", 30);
        Assert.Null(node.Balancer.Fault);
    }

    [Fact]
    public async Task Missing_credentials_are_reported_without_the_text_of_the_SDK()
    {
        using var elb = new ElbDouble(TimeProvider.System);
        using var aws = new AwsConnection(ElbDouble.Region, elb.Endpoint, new FakeTimeProvider())
        {
            FindCredentials = () => throw new FormatException("the program printed a secret"),
        };
        var failure = await Assert.ThrowsAsync<ElbException>(() => new ClassicApi(aws, "any").DescribeAsync(CancellationToken.None));
        Assert.Equal(("No AWS credentials were found (FormatException)", ElbException.CheckCredentials), (failure.Message, failure.Fix));
    }

    [Fact]
    public async Task An_answer_that_never_ends_fails_at_the_deadline_and_status_does_not_wait_for_it()
    {
        using var ring = new ElbRing();
        var node = ring["n1"];
        ring.Register("n1");
        ring.Elb.Fault = ApiFault.Stall;
        var reading = node.Balancer.StatesAsync();
        await ring.UntilAsync(() => ring.Elb.Calls.Length == 1);
        var look = await LookAsync(ring, "n1");
        Assert.Equal((null, true, false), (look.Fault, look.IsStale, reading.IsCompleted));
        node.CallClock.Advance(AwsConnection.Deadline);
        var failure = await Assert.ThrowsAsync<LoadBalancerException>(() => reading);
        Assert.Equal("DescribeTargetHealth did not end within 10 s", failure.Message);
        ring.Elb.Fault = ApiFault.None;
        ring.Time.Advance(ApiBackoff.Longest);
        Assert.Single(await node.Balancer.StatesAsync());
    }

    [Fact]
    public async Task A_registration_that_reads_do_not_show_yet_is_not_repeated_until_it_should_be_visible()
    {
        using var ring = new ElbRing();
        var balancer = ring["n1"].Balancer;
        ring.Elb.VisibleAfter = TimeSpan.MaxValue;
        await balancer.StatesAsync();
        Assert.True(await balancer.SetStateAsync("n1", TrafficState.Ready));
        ring.Time.Advance(TargetCache.VisibleAfter - Second);
        Assert.False(Assert.Single(await balancer.StatesAsync()).TakesTraffic);
        ring.Time.Advance(TargetCache.Busy);
        Assert.Empty(await balancer.StatesAsync());
    }

    [Fact]
    public async Task The_last_healthy_node_stays_registered_even_if_its_last_read_showed_another_one()
    {
        using var ring = new ElbRing();
        ring.Register("n1", "n2");
        await Task.WhenAll(ring["n1"].Balancer.StatesAsync(), ring["n2"].Balancer.StatesAsync());
        Assert.True(await ring["n1"].Balancer.SetStateAsync("n1", TrafficState.Drain));
        ring.Time.Advance(2 * Second);
        Assert.False(await ring["n2"].Balancer.SetStateAsync("n2", TrafficState.Drain));
        Assert.Equal("n2", ring.Registered);
    }

    [Fact]
    public async Task The_sides_of_a_partition_do_not_keep_removing_each_other()
    {
        using var ring = new ElbRing();
        var (alone, successor) = (ring["n1"], ring["n2"]);
        ring.Register("n1", "n2", "n3");
        alone.See(ring.Members("n2", "n3"));
        successor.See(ring.Members("n1"));
        await Task.WhenAll(alone.Balancer.StatesAsync(), successor.Balancer.StatesAsync());
        Assert.False(await alone.Balancer.SetStateAsync("n3", TrafficState.Maintenance));
        Assert.True(await successor.Balancer.SetStateAsync("n1", TrafficState.Maintenance));
        ring.Register("n1");
        await AskEachSecondAsync(ring, "n2", 15);
        Assert.False(await successor.Balancer.SetStateAsync("n1", TrafficState.Maintenance));
        ring.BoardOf("n1").IsReady = false;
        await AskEachSecondAsync(ring, "n2", 15);
        Assert.True(await successor.Balancer.SetStateAsync("n1", TrafficState.Maintenance));
        Assert.Equal("n2 n3", ring.Registered);
    }

    [Fact]
    public async Task A_member_that_left_is_not_deregistered_if_a_new_member_has_its_address()
    {
        using var ring = new ElbRing();
        ring.Register("n1", "n2");
        var members = ring.Members();
        ring["n1"].See([members[1] with { Facts = members[1].Facts with { Name = "n0" }, Liveness = Liveness.Left }, .. members]);
        Assert.Equal(["n1", "n2"], (await ring["n1"].Balancer.StatesAsync()).Select(b => b.Node));
        Assert.False(await ring["n1"].Balancer.SetStateAsync("n0", TrafficState.Maintenance));
    }

    [Theory]
    [InlineData(ElbVariant.Ip, true)]
    [InlineData(ElbVariant.Classic, false)]
    public async Task A_node_that_can_only_be_read_registers_only_in_a_load_balancer_that_fails_open(ElbVariant variant, bool failsOpen)
    {
        using var ring = new ElbRing(variant);
        ring.BoardOf("n1").IsReady = false;
        await ring["n1"].Balancer.StatesAsync();
        await ring["n1"].Balancer.LetReadAsync("n1", "127.0.0.1", ring.BoardOf("n1").Port);
        await AskEachSecondAsync(ring, "n1", 5);
        var look = await LookAsync(ring, "n1");
        Assert.Equal(failsOpen, look.Backends.Any(b => b.TakesTraffic));
        Assert.Equal(failsOpen ? ["no node passes the load balancer's health check"] : [], look.Warnings.Select(w => w.Problem));
        var noBoard = $"A request to {ring.Elb.PublicUrl} failed: status 503, so the load balancer reaches no board";
        Assert.Equal(failsOpen ? null : noBoard, look.Fault);
    }

    private static async Task<LoadBalancerSample> LookAsync(ElbRing ring, string node)
    {
        using var probe = new ElbProbe(ring[node].Balancer, new(ring.Elb.PublicUrl), new FakeTimeProvider());
        return await probe.LookAsync();
    }

    /// <summary>Asks for the states as the updater does, without real seconds.</summary>
    private static async Task AskEachSecondAsync(ElbRing ring, string node, int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            var failure = await Record.ExceptionAsync(() => ring[node].Balancer.StatesAsync());
            Assert.True(failure is null or LoadBalancerException, $"{failure}");
            ring.Time.Advance(Second);
        }
    }
}
