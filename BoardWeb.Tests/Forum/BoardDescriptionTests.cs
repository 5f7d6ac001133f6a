using Connect.BoardWeb.Forum;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

public sealed class BoardDescriptionTests
{
    [Theory]
    [InlineData("Hello **all**", "Hello all")]
    [InlineData("", "Read and join the discussions on Tea.")]
    public void The_description_is_plain_text_and_never_empty(string welcome, string expected) =>
        Assert.Equal(expected, BoardDescription.Of("Tea", welcome));
}
