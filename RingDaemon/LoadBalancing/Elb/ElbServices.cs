using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.LoadBalancing.Elb;

/// <summary>Registers the services for Elastic Load Balancing.</summary>
internal static class ElbServices
{
    /// <summary>A member answers from memory. Changes of targets wait for this.</summary>
    private static readonly TimeSpan MemberTimeout = TimeSpan.FromMilliseconds(500);

    /// <summary>The settings must be those of a target group or a Classic Load Balancer.</summary>
    public static IServiceCollection AddElb(this IServiceCollection services, NodeSettings settings)
    {
        var (kind, elb, time) = (settings.LoadBalancer.Kind, settings.LoadBalancer.Elb, settings.Clock);
        var isClassic = kind == ElbSettings.ClassicKind;
        return services
            .AddSingleton(_ => new AwsConnection(elb.RegionOf(kind), elb.Endpoint, time))
            .AddSingleton(p =>
            {
                var aws = p.GetRequiredService<AwsConnection>();
                return new ElasticLoadBalancer(
                    isClassic ? new ClassicApi(aws, elb.Name) : new TargetGroupApi(aws, elb.TargetGroupArn),
                    isClassic || elb.TargetType == ElbTargetType.Instance ? Instances(settings, aws, p) : null,
                    p.GetRequiredService<IMembership>(),
                    settings.Name,
                    time,
                    p.GetRequiredService<ILogger<ElasticLoadBalancer>>()
                );
            })
            .AddSingleton(p => new ElbProbe(
                p.GetRequiredService<ElasticLoadBalancer>(),
                elb.CheckPublicUrl ? new(settings.Web.PublicUrl) : null,
                time
            ));
    }

    private static InstanceIds Instances(NodeSettings settings, AwsConnection aws, IServiceProvider services)
    {
        var members = services.GetRequiredService<MemberClient>();
        return new(
            settings.Name,
            settings.LoadBalancer.Elb.InstanceId is { Length: > 0 } id ? _ => Task.FromResult(id) : aws.InstanceIdAsync,
            async (member, cancel) =>
                (await members.GetAsync<InstanceAnswer>(member.Facts.DaemonUrl, "/v1/instance", MemberTimeout, cancel))?.InstanceId,
            settings.Clock
        );
    }
}
