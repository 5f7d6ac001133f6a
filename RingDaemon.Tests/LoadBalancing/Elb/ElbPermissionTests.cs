using Connect.Cli.Local;
using Connect.RingDaemon.LoadBalancing.Elb;

namespace Connect.RingDaemon.Tests.LoadBalancing.Elb;

/// <summary>The emulator of AWS does not check the permissions of EC2 that a call needs.</summary>
public sealed class ElbPermissionTests
{
    [Theory]
    [InlineData("config/aws/three-nodes.yaml", "RegisterTargets")]
    [InlineData("docs/operate/elastic-load-balancing.md", "RegisterTargets")]
    [InlineData("docs/operate/elastic-load-balancing.md", "RegisterInstancesWithLoadBalancer")]
    [InlineData("docs/operate/elastic-load-balancing.md", "DeregisterInstancesFromLoadBalancer")]
    [InlineData("docs/operate/elastic-load-balancing.md", "DescribeInstanceHealth")]
    public void The_policies_and_the_advice_name_what_a_call_needs_of_EC2(string file, string action)
    {
        var text = File.ReadAllText(Path.Combine(Programs.Repository, file));
        var fix = ElbException.Answered(action, "AccessDenied", "").Fix;
        var needed = ElbException.PermissionsOf(action).Skip(1).ToArray();
        Assert.Contains("ec2:DescribeInstances", needed);
        foreach (var permission in needed)
        {
            Assert.Contains(permission, text, StringComparison.Ordinal);
            Assert.Contains(permission, fix, StringComparison.Ordinal);
        }
    }
}
