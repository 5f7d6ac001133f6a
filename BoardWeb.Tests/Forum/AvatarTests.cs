using Connect.BoardWeb.Forum;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

public sealed class AvatarTests
{
    [Theory]
    [InlineData("Bashir", "Ba")]
    [InlineData("bram (mail)", "Br")]
    [InlineData("Ann van dijk", "AD")]
    [InlineData("X", "X")]
    [InlineData("", "?")]
    public void A_generated_avatar_has_up_to_two_letters(string name, string letters) => Assert.Equal(letters, Avatar.LettersOf(name));
}
