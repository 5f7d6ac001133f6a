namespace Connect.RingDaemon.Tests.Architecture
{
    /// <summary>Tests <see cref="FolderGraph"/> on three sample folders.</summary>
    [Trait("Run", "slow")]
    public sealed class FolderGraphTests
    {
        private static readonly FolderGraph Sample = new(typeof(FolderGraphTests).Assembly, "Connect.RingDaemon.Tests.Architecture.Sample");

        [Fact]
        public void A_cycle_is_named_with_the_types_that_cause_it()
        {
            var cycle = Assert.Single(Sample.Cycles());
            Assert.StartsWith("Lower -> Upper -> Lower", cycle, StringComparison.Ordinal);
            Assert.Contains("Lower.Reader uses Upper.Page", cycle, StringComparison.Ordinal);
            Assert.DoesNotContain("Apart", cycle, StringComparison.Ordinal);
        }

        [Fact]
        public void A_clock_in_a_lambda_in_a_subfolder_is_found() =>
            Assert.Equal(
                ["Apart.Inner.Clock uses System.DateTime::get_UtcNow()"],
                Sample.UsesOf(["Apart", "Upper"], ["System.DateTime::get_UtcNow"])
            );
    }
}

namespace Connect.RingDaemon.Tests.Architecture.Sample.Upper
{
    internal sealed class Page
    {
        public static string Title => new Lower.Reader().ToString()!;
    }
}

namespace Connect.RingDaemon.Tests.Architecture.Sample.Lower
{
    internal sealed class Reader
    {
        /// <summary>The compiler moves the lambda's reference into a class that it generates.</summary>
        public async Task<string> ReadAsync()
        {
            await Task.Yield();
            return string.Concat(Enumerable.Range(0, 1).Select(_ => Upper.Page.Title + this));
        }
    }
}

namespace Connect.RingDaemon.Tests.Architecture.Sample.Apart.Inner
{
    internal static class Clock
    {
        public static Func<DateTime> Now => () => DateTime.UtcNow + Lower.Pause.Length;
    }
}

namespace Connect.RingDaemon.Tests.Architecture.Sample.Lower
{
    internal static class Pause
    {
        public static readonly TimeSpan Length = TimeSpan.FromSeconds(1);
    }
}
