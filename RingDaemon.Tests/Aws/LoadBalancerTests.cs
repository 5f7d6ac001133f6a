using System.Text.RegularExpressions;
using Amazon.Runtime;
using Connect.Cli.Local;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.LoadBalancing.Elb;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Tests.Daemon;
using Connect.RingDaemon.Tests.LoadBalancing.Elb;
using Connect.Simulator.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Aws;

/// <summary>The daemon of n1 controls target groups and Classic Load Balancers in moto. Each of three nodes is an instance there.</summary>
[Collection<Moto>, Trait("Run", "all")]
public sealed partial class LoadBalancerTests(Moto moto) : IDisposable
{
    private const string Service = "elasticloadbalancing",
        Version1 = "2012-06-01",
        Version2 = "2015-12-01";

    private static readonly string[] Names = ["n1", "n2", "n3"];

    private readonly FakeTimeProvider _time = new();
    private readonly NoMembership _membership = new();
    private readonly List<IDisposable> _clients = [];
    private Dictionary<string, Amazon.EC2.Model.Instance> _instances = [];
    private ElbVariant _variant;

    /// <summary>The ARN of the target group, or the name of the Classic Load Balancer.</summary>
    private string _balancer = "";

    public void Dispose() => _clients.ForEach(client => client.Dispose());

    [Theory]
    [InlineData(ElbVariant.Ip)]
    [InlineData(ElbVariant.Instance)]
    [InlineData(ElbVariant.Classic)]
    public async Task Nodes_are_registered_and_deregistered_and_the_last_one_stays(ElbVariant variant)
    {
        await CreateAsync(variant);
        var balancer = await RegisterAllAsync();
        Assert.Equal("n1 n2 n3", await RegisteredAsync());

        See("n3");
        Assert.True(await balancer.SetStateAsync("n3", TrafficState.Maintenance));
        Assert.True(await balancer.SetStateAsync("n1", TrafficState.Drain));
        Assert.Equal(("n2", "n2"), (await RegisteredAsync(), await ServingAsync(balancer)));
        Assert.False(await balancer.SetStateAsync("n2", TrafficState.Maintenance));

        Assert.True(await balancer.SetStateAsync("n1", TrafficState.Ready));
        Assert.Equal(("n1 n2", "n1 n2"), (await RegisteredAsync(), await ServingAsync(balancer)));
        Assert.Null(balancer.Fault);
    }

    [Theory]
    [InlineData(ElbVariant.Instance, "its target is unused")]
    [InlineData(ElbVariant.Classic, "its instance is OutOfService")]
    public async Task A_node_without_a_majority_deregisters_another_only_when_its_instance_is_stopped(ElbVariant variant, string why)
    {
        await CreateAsync(variant);
        var balancer = await RegisterAllAsync();
        See("n2", "n3");
        Assert.False(await balancer.SetStateAsync("n3", TrafficState.Maintenance));

        await moto.Ec2.StopInstancesAsync(new([_instances["n3"].InstanceId]));
        Assert.Equal("n1 n2", await ServingAsync(balancer));
        Assert.StartsWith(why, balancer.LastKnown().Single(b => b.Node == "n3").Why, StringComparison.Ordinal);
        Assert.True(await balancer.SetStateAsync("n3", TrafficState.Maintenance));
        Assert.Equal("n1 n2", await RegisteredAsync());
    }

    [Theory]
    [InlineData(ElbVariant.Ip)]
    [InlineData(ElbVariant.Classic)]
    public async Task The_signatures_are_valid_and_the_permissions_in_the_manual_are_enough(ElbVariant variant)
    {
        await CreateAsync(variant);
        var manual = await File.ReadAllTextAsync(Path.Combine(Programs.Repository, "docs/operate/elastic-load-balancing.md"));
        var actions = ActionName().Matches(manual).Select(m => $"{Service}:{m.Value}").Distinct();
        await moto.RestrictAsync(actions, async key =>
        {
            var balancer = await RegisterAllAsync(key);
            Assert.True(await balancer.SetStateAsync("n1", TrafficState.Drain));

            var forged = NewDaemon(new BasicAWSCredentials(key.GetCredentials().AccessKey, "another secret"));
            await Assert.ThrowsAsync<LoadBalancerException>(() => forged.StatesAsync());
            Assert.Contains("SignatureDoesNotMatch", forged.Fault?.Message, StringComparison.Ordinal);
            Assert.Equal(ElbException.CheckCredentials, forged.Fault?.Fix);
        });
        Assert.Equal("n2 n3", await RegisteredAsync());
    }

    [Fact]
    public async Task A_node_that_may_not_deregister_still_registers_and_names_the_permission()
    {
        await CreateAsync(ElbVariant.Ip);
        await moto.RestrictAsync([$"{Service}:DescribeTargetHealth", $"{Service}:RegisterTargets"], async key =>
        {
            var balancer = await RegisterAllAsync(key, ["n2", "n3"]);
            See("n3");
            Assert.False(await balancer.SetStateAsync("n3", TrafficState.Maintenance));
            Assert.True(await balancer.SetStateAsync("n1", TrafficState.Ready));
            var found = await new ElbCheck("n1", balancer).RunAsync(CancellationToken.None);
            Assert.Empty(found.Problems);
            Assert.Equal($"allow {Service}:DeregisterTargets in the IAM policy of the node", Assert.Single(found.Warnings).Fix);
        });
        Assert.Equal("n1 n2 n3", await RegisteredAsync());
    }

    [Theory]
    [InlineData(ElbVariant.Ip, "TargetGroupNotFound")]
    [InlineData(ElbVariant.Classic, "LoadBalancerNotFound")]
    public async Task A_load_balancer_that_does_not_exist_is_a_fault_of_the_settings(ElbVariant variant, string code)
    {
        await CreateAsync(variant);
        _balancer += "0";
        var balancer = NewDaemon(Moto.Credentials);
        await Assert.ThrowsAsync<LoadBalancerException>(() => balancer.StatesAsync());
        Assert.Contains(code, balancer.Fault?.Message, StringComparison.Ordinal);
        Assert.StartsWith("compare loadBalancer:elb", balancer.Fault?.Fix, StringComparison.Ordinal);
    }

    [GeneratedRegex(@"(?<!ec2:)\b(Register|Deregister|Describe)(Target|Instance)\w+")]
    private static partial Regex ActionName();

    private async Task CreateAsync(ElbVariant variant)
    {
        var (vpc, subnets) = await moto.NetworkAsync();
        var launched = await moto.Ec2.RunInstancesAsync(new(Moto.Image, Names.Length, Names.Length) { SubnetId = subnets[0] });
        (_variant, _instances) = (variant, Names.Zip(launched.Reservation.Instances).ToDictionary());
        _balancer = variant == ElbVariant.Classic ? await CreateClassicAsync(subnets[0]) : await CreateTargetGroupAsync(vpc);
        See();
    }

    private async Task<string> CreateClassicAsync(string subnet)
    {
        var values = new Dictionary<string, string>
        {
            ["LoadBalancerName"] = Moto.NewName(),
            ["Subnets.member.1"] = subnet,
            ["Listeners.member.1.Protocol"] = "HTTP",
            ["Listeners.member.1.LoadBalancerPort"] = "80",
            ["Listeners.member.1.InstancePort"] = "8081",
        };
        await moto.CallAsync(Service, Version1, "CreateLoadBalancer", values);
        return values["LoadBalancerName"];
    }

    private async Task<string> CreateTargetGroupAsync(string vpc)
    {
        var values = new Dictionary<string, string>
        {
            ["Name"] = Moto.NewName(),
            ["VpcId"] = vpc,
            ["Protocol"] = "HTTP",
            ["Port"] = "80",
            ["TargetType"] = _variant == ElbVariant.Ip ? "ip" : "instance",
        };
        var arn = (await moto.CallAsync(Service, Version2, "CreateTargetGroup", values))["TargetGroupArn"].Single();
        Assert.True(ElbSettings.IsTargetGroupArn(arn), arn);
        return arn;
    }

    /// <summary>All members are alive, except for those that are named.</summary>
    private void See(params string[] unreachable) =>
        _membership.Current = new(
            _membership.Current.Version + 1,
            [
                .. Names.Select(name => new Member(
                    SimulatedNode.FactsOf(name) with
                    {
                        WebUrl = $"http://{_instances[name].PrivateIpAddress}:8081",
                    },
                    1,
                    unreachable.Contains(name) ? Liveness.Unreachable : Liveness.Alive
                )),
            ]
        );

    /// <summary>The clock for the deadlines of calls stands still, so a slow machine cannot make a call fail.</summary>
    private ElasticLoadBalancer NewDaemon(AWSCredentials key)
    {
        var aws = new AwsConnection(Moto.Region, moto.Url, new FakeTimeProvider()) { FindCredentials = () => key };
        var instances = new InstanceIds(
            "n1",
            _ => Task.FromResult(_instances["n1"].InstanceId),
            (member, _) => Task.FromResult<string?>(_instances[member.Name].InstanceId),
            _time
        );
        var balancer = new ElasticLoadBalancer(
            _variant == ElbVariant.Classic ? new ClassicApi(aws, _balancer) : new TargetGroupApi(aws, _balancer),
            _variant == ElbVariant.Ip ? null : instances,
            _membership,
            "n1",
            _time,
            NullLogger<ElasticLoadBalancer>.Instance
        );
        _clients.AddRange([balancer, aws]);
        return balancer;
    }

    private async Task<ElasticLoadBalancer> RegisterAllAsync(AWSCredentials? key = null, string[]? nodes = null)
    {
        var balancer = NewDaemon(key ?? Moto.Credentials);
        Assert.Empty(await balancer.StatesAsync());
        foreach (var node in nodes ?? Names)
            Assert.True(await balancer.SetStateAsync(node, TrafficState.Ready), balancer.Fault?.Message);
        Assert.Equal(string.Join(' ', nodes ?? Names), await ServingAsync(balancer));
        return balancer;
    }

    /// <summary>The nodes that get traffic, as the daemon reads them when its own changes no longer count.</summary>
    private async Task<string> ServingAsync(ElasticLoadBalancer balancer)
    {
        _time.Advance(TargetCache.Idle);
        return string.Join(' ', (await balancer.StatesAsync()).Where(b => b.TakesTraffic).Select(b => b.Node).Order());
    }

    /// <summary>The registered nodes, read without the daemon's client.</summary>
    private async Task<string> RegisteredAsync()
    {
        var answer =
            _variant == ElbVariant.Classic
                ? await moto.CallAsync(Service, Version1, "DescribeInstanceHealth", new() { ["LoadBalancerName"] = _balancer })
                : await moto.CallAsync(Service, Version2, "DescribeTargetHealth", new() { ["TargetGroupArn"] = _balancer });
        Assert.All(answer["Port"], port => Assert.Equal("8081", port));
        string NodeOf(string id) =>
            _instances.Single(i => id == (_variant == ElbVariant.Ip ? i.Value.PrivateIpAddress : i.Value.InstanceId)).Key;
        return string.Join(' ', answer["Id"].Concat(answer["InstanceId"]).Select(NodeOf).Order());
    }
}
