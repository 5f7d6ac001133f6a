using Connect.Node.Settings;
using Connect.RingDaemon.LoadBalancing.Elb;

namespace Connect.RingDaemon.Tests.LoadBalancing.Elb;

public sealed class ElbSettingsTests : IDisposable
{
    private const string Group = $"'targetGroupArn': '{ElbDouble.Arn}'";
    private const string Web = "'url': 'http://10.0.1.11:8081', 'publicUrl': 'https://board.example'";
    private const string NamedWeb = "'url': 'http://n1.example:8081', 'publicUrl': 'https://board.example'";

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("elbv2", Group, Web)]
    [InlineData("elbv2", $"{Group}, 'targetType': 'instance', 'instanceId': 'i-0123abcd', 'endpoint': 'https://vpce.example'", NamedWeb)]
    [InlineData("elb-classic", "'name': 'connect', 'region': 'eu-west-1'", NamedWeb)]
    public void Valid_settings_give_the_region(string kind, string elb, string web) =>
        Assert.Equal("eu-west-1", Load(kind, elb, web).LoadBalancer.Elb.RegionOf(kind));

    [Theory]
    [InlineData("none", Group, Web, "loadBalancer:kind must be elbv2 or elb-classic")]
    [InlineData("elbv2", "", Web, "targetGroupArn must look like")]
    [InlineData("elbv2", $"{Group}, 'region': 'us-east-1'", Web, "region is not the region in")]
    [InlineData("elbv2", $"{Group}, 'targetType': 'lambda'", Web, "targetType")]
    [InlineData("elbv2", $"{Group}, 'instanceId': 'n1'", Web, "instanceId must look like")]
    [InlineData("elbv2", $"{Group}, 'endpoint': 'http://vpce.example'", Web, "endpoint must be an https address")]
    [InlineData("elbv2", Group, NamedWeb, "web:url must contain this machine's IP address")]
    [InlineData("elbv2", Group, "'url': 'http://10.0.1.11:8081'", "web:publicUrl must be")]
    [InlineData("elb-classic", "'region': 'eu-west-1'", Web, "name must be the name")]
    [InlineData("elb-classic", "'name': 'connect', 'region': 'eu-west-1a'", Web, "region must be the region")]
    public void An_invalid_setting_is_named(string kind, string elb, string web, string fault) =>
        Assert.Contains(fault, Assert.Throws<SettingsException>(() => Load(kind, elb, web)).Message, StringComparison.OrdinalIgnoreCase);

    [Theory]
    [InlineData("eu-west-1", "https://elasticloadbalancing.eu-west-1.amazonaws.com")]
    [InlineData("cn-north-1", "https://elasticloadbalancing.cn-north-1.amazonaws.com.cn")]
    public void The_endpoint_follows_from_the_region(string region, string endpoint) =>
        Assert.Equal(endpoint, AwsConnection.PublicEndpoint(region));

    private NodeSettings Load(string kind, string elb, string web)
    {
        var text = $$"""{ 'name': 'n1', 'web': { {{web}} }, 'loadBalancer': { 'kind': '{{kind}}', 'elb': { {{elb}} } } }""";
        File.WriteAllText(_file, text.Replace('\'', '"'));
        return NodeSettings.Load(_file);
    }
}
