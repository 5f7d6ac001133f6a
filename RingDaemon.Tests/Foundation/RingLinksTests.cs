using Connect.Node.Ring;

namespace Connect.RingDaemon.Tests.Foundation;

public sealed class RingLinksTests
{
    [Theory]
    [InlineData(true, "n3", "n1", "n2")]
    [InlineData(false, "n3", "n3", "n2")] // no node replicates from n1
    [InlineData(false, "n2", "n1", "n2")]
    [InlineData(false, "n2", "n1", "n4", "n3")]
    [InlineData(false, "n3", "n1", null)]
    [InlineData(false, "n2", "n9")]
    public void A_ring_is_closed_only_if_the_posts_of_each_node_reach_all_others(bool isClosed, params string?[] sources) =>
        Assert.Equal(isClosed, RingLinks.AreClosed(sources.Index().ToDictionary(s => $"n{s.Index + 1}", s => s.Item)));
}
