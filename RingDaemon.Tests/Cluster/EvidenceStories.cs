using System.Text.RegularExpressions;
using Xunit.Sdk;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>, Trait("Run", "slow")]
public sealed partial class EvidenceStories(MariaDbRing ring)
{
    [Fact]
    public async Task A_state_that_the_ring_does_not_reach_fails_an_assertion_and_leaves_logs_and_process_lists()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root is the superuser of the servers.");
        await ring.BeginAsync();

        var failure = await Assert.ThrowsAsync<FailException>(() => ring.UntilAsync(_ => false, "a state", TimeSpan.Zero));

        var folder = Path.Combine(KeptFolder().Match(failure.Message).Groups[1].Value, "n2");
        var processes = await File.ReadAllTextAsync(Path.Combine(folder, Evidence.ProcessList), TestContext.Current.CancellationToken);
        Assert.Contains("Binlog Dump", processes, StringComparison.Ordinal);
        Assert.NotEmpty(Directory.GetFiles(folder, "daemon*.log"));
    }

    [GeneratedRegex(@"logs are in (.+?)\. Last:")]
    private static partial Regex KeptFolder();
}
