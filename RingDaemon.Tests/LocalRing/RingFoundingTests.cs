using Connect.Cli.Local;

namespace Connect.RingDaemon.Tests.Local;

[Trait("Run", "slow")]
public sealed class RingFoundingTests
{
    [Theory, InlineData(3, true, null), InlineData(3, false, "why"), InlineData(1, true, "why")]
    public async Task Creating_a_ring_is_repeated_only_while_its_server_is_slow(int exitCode, bool nodeRuns, string? fault)
    {
        using var folder = new TemporaryFolder();
        string[] failsOnce = ["sh", "-c", $"test -e \"$0\" && exit; touch \"$0\"; echo why; exit {exitCode}", folder.At("tried")];
        Assert.Equal(fault, await RingFounding.RunAsync(failsOnce, () => Task.FromResult(nodeRuns), default));
    }
}
