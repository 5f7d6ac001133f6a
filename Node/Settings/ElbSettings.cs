using System.Net;
using System.Text.RegularExpressions;

namespace Connect.Node.Settings;

/// <summary>How a target group names its targets.</summary>
public enum ElbTargetType
{
    /// <summary>By the IP address in <c>web:url</c>.</summary>
    Ip,

    /// <summary>By the id of the EC2 instance.</summary>
    Instance,
}

/// <summary>Settings for Elastic Load Balancing (docs/operate/elastic-load-balancing.md). Except for <see cref="InstanceId"/>, they must be
/// the same on every node. Credentials are no settings: the AWS SDK finds them.</summary>
public sealed partial class ElbSettings
{
    /// <summary>The value of <c>loadBalancer:kind</c> for a target group of an Application or Network Load Balancer.</summary>
    public const string TargetGroupKind = "elbv2";

    /// <summary>The value of <c>loadBalancer:kind</c> for a Classic Load Balancer.</summary>
    public const string ClassicKind = "elb-classic";

    /// <summary>The ARN of the target group. It contains the region.</summary>
    public string TargetGroupArn { get; set; } = "";

    /// <summary>The target type of the target group. <c>Ip</c> by default. A Classic Load Balancer always uses instances.</summary>
    public ElbTargetType TargetType { get; set; } = ElbTargetType.Ip;

    /// <summary>The name of the Classic Load Balancer.</summary>
    public string Name { get; set; } = "";

    /// <summary>The region of the Classic Load Balancer, like <c>eu-west-1</c>.</summary>
    public string Region { get; set; } = "";

    /// <summary>The id of this machine. If it is empty, the daemon asks the instance metadata service.</summary>
    public string InstanceId { get; set; } = "";

    /// <summary>The address of the API, for example a VPC endpoint. If it is empty, the region's public endpoint is used.</summary>
    public string Endpoint { get; set; } = "";

    /// <summary>Whether <c>status</c> requests <c>web:publicUrl</c>. True by default. Turn it off if the nodes cannot reach it.</summary>
    public bool CheckPublicUrl { get; set; } = true;

    /// <summary>The region of the load balancer. The settings must be valid.</summary>
    /// <param name="kind"><see cref="TargetGroupKind"/> or <see cref="ClassicKind"/>.</param>
    public string RegionOf(string kind) => kind == ClassicKind ? Region : Arn().Match(TargetGroupArn).Groups["region"].Value;

    /// <summary>Whether a text has the form of an EC2 instance id.</summary>
    public static bool IsInstanceId(string? text) => text is not null && Instance().IsMatch(text);

    /// <summary>Whether a text has the form of a target group's ARN.</summary>
    public static bool IsTargetGroupArn(string text) => Arn().IsMatch(text);

    /// <summary>Describes invalid values, for an operator.</summary>
    public static IEnumerable<string> Faults(LoadBalancerSettings balancer, WebSettings web)
    {
        var (kind, elb) = (balancer.Kind, balancer.Elb);
        if (kind is not (TargetGroupKind or ClassicKind))
        {
            if (elb.TargetGroupArn.Length > 0 || elb.Name.Length > 0)
                yield return $"loadBalancer:elb names a load balancer, so loadBalancer:kind must be {TargetGroupKind} or {ClassicKind}";
            yield break;
        }
        foreach (var fault in kind == ClassicKind ? elb.ClassicFaults() : elb.TargetGroupFaults(web))
            yield return fault;
        if (elb.InstanceId.Length > 0 && !IsInstanceId(elb.InstanceId))
            yield return "loadBalancer:elb:instanceId must look like i-0123456789abcdef0, or be empty to ask the instance metadata service";
        if (elb.Endpoint.Length > 0 && !IsEndpoint(elb.Endpoint))
            yield return "loadBalancer:elb:endpoint must be an https address without a path, or be empty to use the region's endpoint";
        if (web.PublicUrl.Length == 0)
            yield return $"loadBalancer:kind is {kind}, so web:publicUrl must be the address that users type, like https://board.example";
        if (balancer.PerNode || balancer.BoardPort != 0)
            yield return $"loadBalancer:kind is {kind}, so remove loadBalancer:perNode and loadBalancer:boardPort: they are for HAProxy";
        if (balancer.StartCommand.Length > 0)
            yield return $"loadBalancer:kind is {kind}, so loadBalancer:startCommand must be empty: AWS runs the load balancer";
    }

    private IEnumerable<string> TargetGroupFaults(WebSettings web)
    {
        if (!IsTargetGroupArn(TargetGroupArn))
            yield return "loadBalancer:elb:targetGroupArn must look like arn:aws:elasticloadbalancing:REGION:ACCOUNT:targetgroup/NAME/ID";
        else if (Region.Length > 0 && Region != RegionOf(TargetGroupKind))
            yield return "loadBalancer:elb:region is not the region in loadBalancer:elb:targetGroupArn. Remove it";
        if (!Enum.IsDefined(TargetType))
            yield return "loadBalancer:elb:targetType must be ip or instance";
        if (TargetType == ElbTargetType.Ip && Uri.TryCreate(web.Url, UriKind.Absolute, out var url) && !IsOneAddress(url.IdnHost))
            yield return "loadBalancer:elb:targetType is ip, so web:url must contain this machine's IP address, like http://10.0.1.11:8081";
    }

    private IEnumerable<string> ClassicFaults()
    {
        if (!ClassicName().IsMatch(Name))
            yield return "loadBalancer:elb:name must be the name of the Classic Load Balancer: 1 to 32 letters, digits and '-'";
        if (!RegionName().IsMatch(Region))
            yield return "loadBalancer:elb:region must be the region of the Classic Load Balancer, like eu-west-1";
    }

    private static bool IsOneAddress(string host) =>
        IPAddress.TryParse(host, out var address) && !address.Equals(IPAddress.Any) && !address.Equals(IPAddress.IPv6Any);

    /// <summary>Requests contain a session token, so plain HTTP is allowed only on this machine.</summary>
    internal static bool IsEndpoint(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { PathAndQuery: "/", UserInfo: "" } and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true });

    [GeneratedRegex(@"^arn:aws[a-z-]*:elasticloadbalancing:(?<region>[a-z0-9-]+):[0-9]{12}:targetgroup/[A-Za-z0-9-]{1,32}/[0-9a-f]+\z")]
    private static partial Regex Arn();

    [GeneratedRegex(@"^[A-Za-z0-9-]{1,32}\z")]
    private static partial Regex ClassicName();

    [GeneratedRegex(@"^[a-z]+(-[a-z]+)+-[0-9]+\z")]
    private static partial Regex RegionName();

    [GeneratedRegex(@"^i-[0-9a-f]{8,17}\z")]
    private static partial Regex Instance();
}
