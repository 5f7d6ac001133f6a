using Amazon.Runtime;
using Connect.Node;
using Connect.RingDaemon.LoadBalancing;
using Connect.RingDaemon.LoadBalancing.Elb;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Tests.Daemon;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.LoadBalancing.Elb;

/// <summary>The ways to name a target.</summary>
public enum ElbVariant
{
    Ip,
    Instance,
    Classic,
}

/// <summary>The parts of one daemon that control the load balancer, connected to the double. Its access key is its name.</summary>
internal sealed class ElbNode : IDisposable
{
    private readonly NoMembership _membership = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }.WrapSocketErrors());
    private readonly AwsConnection _aws;
    private readonly LoadBalancerUpdater _updater;
    private readonly string _name;

    public ElbNode(string name, ElbVariant variant, ElbDouble elb, TimeProvider time)
    {
        (_name, Key) = (name, elb.Issue(name));
        _aws = new(ElbDouble.Region, elb.Endpoint, CallClock)
        {
            FindCredentials = () => new SessionAWSCredentials(Key, ElbDouble.SecretOf(Key), ElbDouble.TokenOf(Key)),
        };
        var instances = new InstanceIds(
            name,
            _ => Task.FromResult(InstanceOf(name)),
            (member, _) => Task.FromResult<string?>(InstanceOf(member.Name)),
            time
        );
        Balancer = new(
            variant == ElbVariant.Classic ? new ClassicApi(_aws, ElbDouble.Name) : new TargetGroupApi(_aws, ElbDouble.Arn),
            variant == ElbVariant.Ip ? null : instances,
            _membership,
            name,
            time,
            NullLogger<ElasticLoadBalancer>.Instance
        );
        var starter = new LoadBalancerStarter(new(), _membership, new FakeAudit(), time, NullLogger<LoadBalancerStarter>.Instance);
        _updater = new(Balancer, starter, _http, name, NullLogger<LoadBalancerUpdater>.Instance);
    }

    public ElasticLoadBalancer Balancer { get; }

    /// <summary>The access key that the next search for credentials finds.</summary>
    public string Key { get; set; }

    /// <summary>The clock for the deadlines of calls. While it stands still, a slow machine cannot make a call fail.</summary>
    public FakeTimeProvider CallClock { get; } = new();

    public static string InstanceOf(string node) => $"i-0123456789abcdef{node[^1]}";

    /// <summary>Sets the members, and gives the updater the states that the ring would give it.</summary>
    public void See(Member[] members, bool onItsWayOut = false)
    {
        var view = _membership.Current = new(_membership.Current.Version + 1, [.. members]);
        _updater.Want(TrafficPolicy.Wanted(view, [.. members.Select(m => m.Name)], _name, onItsWayOut, followed: true), view);
    }

    /// <summary>Without it, the test calls <see cref="Balancer"/> itself.</summary>
    public Task StartUpdaterAsync() => _updater.StartAsync(TestContext.Current.CancellationToken);

    public void Dispose()
    {
        _updater.Dispose();
        Balancer.Dispose();
        _aws.Dispose();
        _http.Dispose();
    }
}
