using System.Net;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.TwoFactor;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web;
using Dapper;
using OtpNet;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

[Trait("Run", "slow")]
public sealed class TwoFactorTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private const string CodeForm = "#second-factor";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <summary>The secret and the code for the second 1111111109 are from RFC 6238, appendix B.</summary>
    [Theory]
    [InlineData("081804", 0, true)]
    [InlineData("081 804", 30, true)]
    [InlineData("081804", -30, true)]
    [InlineData("081804", 60, false)]
    [InlineData("081805", 0, false)]
    [InlineData(null, 0, false)]
    public void A_code_is_valid_one_step_before_and_after_its_time(string? code, int later, bool isValid) =>
        Assert.Equal(
            isValid ? "37037036" : null,
            OneTimeCodes.StepOf("GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ", code, DateTimeOffset.FromUnixTimeSeconds(1111111109 + later))
        );

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task The_password_alone_is_not_enough_and_each_code_works_once_on_all_nodes(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var owner = new PlainBrowser(stage.A.Url);
        var (name, secret, recovery) = await TurnOnAsync(owner);

        foreach (var code in new[] { CodeOf(secret, secondsLater: 30), recovery[0].ToUpperInvariant() })
        {
            Assert.True(await SignsInAsync(stage.B, name, code));
            Assert.False(await SignsInAsync(stage.A, name, code));
        }
        Assert.False(await SignsInAsync(stage.A, name, "wrong"));
        var stored = await stage.SqlAsync(c => string.Concat(c.Query<string>("SELECT CONCAT(secret, recovery_hashes) FROM second_factor")));
        Assert.DoesNotContain(secret, stored, StringComparison.Ordinal);
        Assert.Contains(
            "left: 9",
            (await owner.GoAsync("/account/two-factor")).QuerySelector("#off")!.TextContent,
            StringComparison.Ordinal
        );

        await owner.SendAsync("#off", ("Password", "a guess"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, owner.Status);
        await owner.SendAsync("#off", ("Password", PlainBrowser.Password));
        using var later = new PlainBrowser(stage.B.Url);
        await later.SignInAsync(name, PlainBrowser.Password);
        Assert.NotNull(later.Cookie("connect"));
    }

    [Fact]
    public async Task Guessing_codes_is_slowed_down()
    {
        using var owner = new PlainBrowser(mariaDb.A.Url);
        var account = await AccountAsync((await TurnOnAsync(owner)).Name);
        var factors = mariaDb.A.Service<SecondFactors>();
        var factor = (await factors.OfAsync(account.Id, Cancel))!;

        await Assert.ThrowsAsync<TooManyRequestsException>(async () =>
        {
            for (var attempt = 0; attempt < 3 * WrongPasswords.MaxFree; attempt++)
                Assert.False(await factors.UseAsync(factor, "wrong", Cancel));
        });
    }

    [Fact]
    public async Task A_sign_in_that_began_with_an_old_password_cannot_be_completed()
    {
        using var owner = new PlainBrowser(mariaDb.A.Url);
        var (name, _, recovery) = await TurnOnAsync(owner);
        using var thief = new PlainBrowser(mariaDb.B.Url);
        await thief.SignInAsync(name, PlainBrowser.Password);

        await mariaDb
            .A.Service<Registration>()
            .SetPasswordAsync((await AccountAsync(name)).Id, "something else", Ending.OnlySessions, Cancel);

        await thief.SendAsync(CodeForm, ("Code", recovery[0]));
        Assert.Null(thief.Cookie("connect"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_reset_code_from_an_administrator_turns_it_off_but_one_from_an_email_does_not(bool isFromAdministrator)
    {
        using var owner = new PlainBrowser(mariaDb.A.Url);
        var account = await AccountAsync((await TurnOnAsync(owner)).Name);
        var resets = mariaDb.A.Service<PasswordResets>();
        var (code, _) = await resets.MakeAsync(account, isFromAdministrator ? (await AccountAsync("administrator")).Id : account.Id);

        Assert.NotNull(await resets.RedeemAsync(code, "something else", Cancel));

        Assert.Equal(isFromAdministrator, await mariaDb.B.Service<SecondFactors>().OfAsync(account.Id, Cancel) is null);
    }

    /// <summary>Signs up and turns it on, after one wrong code.</summary>
    private static async Task<(string Name, string Secret, string[] Recovery)> TurnOnAsync(PlainBrowser browser)
    {
        var name = $"Careful {PageTests.Unique()}";
        await browser.SignUpAsync(name);
        // On a busy machine, a board may not know the schema step of the ring for a moment.
        var secret = "";
        await Wait.UntilAsync(
            async () =>
                (secret = (await browser.GoAsync("/account/two-factor")).QuerySelector("#on .secret")?.TextContent ?? "").Length > 0,
            "the page offers a secret"
        );
        await browser.SendAsync("#on", ("Code", "wrong"), ("Password", PlainBrowser.Password));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, browser.Status);
        var page = await browser.SendAsync("#on", ("Code", CodeOf(secret)), ("Password", PlainBrowser.Password));
        return (name, secret, page.QuerySelector("#recovery-codes")!.TextContent.Split('\n'));
    }

    private static async Task<bool> SignsInAsync(BoardNode node, string name, string code)
    {
        using var browser = new PlainBrowser(node.Url);
        await browser.SignInAsync(name, PlainBrowser.Password);
        Assert.Null(browser.Cookie("connect"));
        return (await browser.SendAsync(CodeForm, ("Code", code))).QuerySelector(".me") is not null;
    }

    private static string CodeOf(string secret, int secondsLater = 0) =>
        new Totp(Base32Encoding.ToBytes(secret)).ComputeTotp(DateTime.UtcNow.AddSeconds(secondsLater));

    private async Task<AccountView> AccountAsync(string name) => (await mariaDb.A.Service<AccountReader>().NamedAsync(name, Cancel))[0];
}
