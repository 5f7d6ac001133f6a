using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Tests.Ring;

public sealed class SecondSourceRuleTests
{
    [Theory]
    [InlineData("n1 n2 n3", "n1", "n1")]
    [InlineData("n1 n2? n3", "n1", "n1")]
    [InlineData("n1 n2 n3", "n3", null)]
    [InlineData("n1 n2 n3", null, null)]
    [InlineData("n1! n2 n3", "n1", null)]
    [InlineData("n1- n2 n3", "n1", null)]
    [InlineData("n1~ n2 n3", "n1", null)]
    public void The_second_source_is_the_source_of_the_source_while_it_serves(string members, string? sourceOfN2, string? expected) =>
        Assert.Equal(expected, SecondSourceRule.Of(WithSourceOfN2(members, sourceOfN2), "n3", "n2")?.Name);

    [Fact]
    public void A_member_behind_a_broken_link_is_no_second_source() =>
        Assert.Null(SecondSourceRule.Of(WithSourceOfN2("n1 n2 n3", "n1").Unreached("n3", "n1"), "n3", "n2"));

    private static View WithSourceOfN2(string members, string? source)
    {
        var view = Members.View(members);
        var old = view.Find("n2")!;
        return view with { Members = view.Members.Replace(old, old with { Facts = old.Facts with { Source = source } }) };
    }
}
