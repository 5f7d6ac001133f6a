using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

[Trait("Run", "slow")]
public sealed class TokenListTests(MariaDbStage ring)
{
    [Fact]
    public async Task The_oldest_of_many_tokens_is_listed()
    {
        using var ann = await TestAccount.NewAsync(ring, ring.A);
        var oldest = Assert.Single(await ann.ListAsync("tokens", "id"));
        var account = (await ring.A.Service<AccountReader>().FindAsync(ann.Id, TestContext.Current.CancellationToken))!;
        for (var i = 0; i < 200; i++)
            await ring.A.OwnTokenAsync(account);

        Assert.Equal(oldest, (await ann.ListAsync("tokens", "id"))[^1]);
        Assert.NotNull((await ann.Browser.GoAsync("/account/tokens")).QuerySelector($"#tokens [value='{oldest}']"));
    }
}
