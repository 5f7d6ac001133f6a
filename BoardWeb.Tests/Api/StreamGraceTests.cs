using Connect.BoardWeb.Api.Health;
using Xunit;

namespace Connect.BoardWeb.Tests.Api;

public sealed class StreamGraceTests
{
    /// <param name="checks">One letter for each check: <c>r</c> ready, <c>n</c> not ready, <c>o</c> out of service.</param>
    /// <param name="ends">The checks after which the streams end.</param>
    [Theory]
    [InlineData("rnnnnnnnnnnnrnnnnnnnnnnnr")]
    [InlineData("nnnnnnnnnnnnno")]
    [InlineData("rnnnnnnnnnnnnnnnnnnnnnnnn", 12)]
    [InlineData("roornno", 1, 6)]
    public void Streams_end_once_if_the_node_is_out_of_service_or_not_ready_for_long(string checks, params int[] ends)
    {
        var grace = new StreamGrace();
        int[] found = [.. checks.Index().Where(check => grace.MustEnd(check.Item == 'r', check.Item == 'o')).Select(check => check.Index)];
        Assert.Equal(ends, found);
    }
}
