using Connect.Cli.Local;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.LoadBalancing.Elb;

[Trait("Run", "all")]
public sealed class CloudFormationTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(15);

    [Fact]
    public async Task Cfn_lint_finds_nothing_in_the_template()
    {
        var found = await Tool.RunAsync([Path.Combine(Programs.Repository, "scripts/get-cfn-lint")], Deadline, default);
        Assert.True(found.ExitCode == 0, found.Output);
        string[] lint = [found.Output.Trim(), "--include-checks", "I", "--template", Programs.Configuration("aws/three-nodes.yaml")];
        var result = await Tool.RunAsync(lint, Deadline, default);
        Assert.True(result.ExitCode == 0, result.Output);
    }
}
