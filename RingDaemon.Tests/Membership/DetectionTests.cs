using Connect.RingDaemon.Membership;
using Connect.Simulator.Network;
using Xunit;

namespace Connect.RingDaemon.Tests.Membership;

/// <summary>Measures how fast a silent member is detected, in virtual time and over many seeds.</summary>
[Trait("Run", "slow")]
public sealed class DetectionTests(ITestOutputHelper output)
{
    private const int Seeds = 300;

    [Theory]
    [InlineData(2, Traits = ["Run", "all"])]
    [InlineData(3)]
    [InlineData(4, Traits = ["Run", "all"])]
    [InlineData(5, Traits = ["Run", "all"])]
    public void A_silent_member_is_unreachable_for_all_others_within_three_seconds(int nodes)
    {
        var first = new List<double>();
        var everyone = new List<double>();
        for (var seed = 1UL; seed <= Seeds; seed++)
        {
            var world = new World(new() { Nodes = nodes, Seed = seed }).Found();
            var silent = $"n{1 + world.Chance.Below(nodes)}";
            var start = world.Now;
            world[silent].Pause();
            world.Run(TimeSpan.FromSeconds(8));
            var verdicts = world.LivenessChanges.Where(s => s.At >= start && s.Liveness == Liveness.Unreachable).ToList();
            Assert.True(verdicts.All(s => s.Subject == silent), $"seed {seed}: a live member was declared dead");
            var times = verdicts.GroupBy(s => s.Observer).Select(g => (g.First().At - start).TotalSeconds).ToList();
            Assert.True(times.Count == nodes - 1, $"seed {seed}: {times.Count} noticed");
            first.Add(times.Min());
            everyone.Add(times.Max());
        }
        output.WriteLine(
            $"n={nodes} seeds={Seeds}: first p50 {At(first, 0.5):F2} s p99 {At(first, 0.99):F2} s; "
                + $"everyone p50 {At(everyone, 0.5):F2} s p99 {At(everyone, 0.99):F2} s max {everyone.Max():F2} s"
        );
        Assert.InRange(At(everyone, 0.5), 0, 2.1);
        Assert.InRange(At(everyone, 0.99), 0, 3.0);
    }

    /// <summary>The exact percentile: the smallest value that is at least as large as this share of all values.</summary>
    private static double At(List<double> values, double share) => values.Order().ElementAt((int)Math.Ceiling(share * values.Count) - 1);
}
