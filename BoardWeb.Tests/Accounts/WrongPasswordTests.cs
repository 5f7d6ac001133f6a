using System.Net;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Identity;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>Guessing a password from many addresses is slowed down, but not for the owner of the account.</summary>
public sealed class WrongPasswordTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Theory, Trait("Run", "slow")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Wrong_passwords_on_all_nodes_delay_strangers_but_not_the_owners_browser(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        var name = $"Guessed {PageTests.Unique()}";
        using var owner = new PlainBrowser(stage.A.Url);
        await owner.SignUpAsync(name);
        await owner.SendAsync(PlainBrowser.SignOut);
        for (var i = 0; i < WrongPasswords.MaxFree; i++)
        {
            using var stranger = new PlainBrowser(i % 2 == 0 ? stage.A.Url : stage.B.Url);
            await stranger.SignInAsync(name, $"guess number {i}");
            Assert.Equal(HttpStatusCode.UnprocessableEntity, stranger.Status);
        }
        // A board that has not heard from its daemon for 2 s neither counts nor checks wrong passwords.
        await stage.A.ReadyAsync();
        await stage.B.ReadyAsync();
        // Real attempts would have to wait 255 s.
        var hash = (await stage.A.Service<AccountReader>().NamedAsync(name, CancellationToken.None))[0].PasswordHash!;
        var subject = stage.A.Service<KnownBrowsers>().SubjectOf(new DefaultHttpContext().Request, hash);
        for (var i = 0; i < 8; i++)
            await stage.A.Service<WrongPasswords>().AddAsync(subject);

        using var other = new PlainBrowser(stage.B.Url);
        var page = await other.SignInAsync(name, PlainBrowser.Password);
        Assert.Equal(HttpStatusCode.TooManyRequests, other.Status);
        var seconds = int.Parse(Regex.Match(page.QuerySelector("main [role=alert]")!.TextContent, "in ([0-9]+) s").Groups[1].Value);
        Assert.InRange(seconds, 10, 256); // without the attempts on both nodes, it would be 8 s
        owner.MoveTo(stage.B.Url);
        Assert.Equal(name, (await owner.SignInAsync(name, PlainBrowser.Password)).QuerySelector(".me")?.TextContent);
    }

    [Fact]
    public void Real_boards_hash_passwords_with_210000_rounds()
    {
        using var board = Board.Build(BoardNode.SettingsFor(mariaDb.Server, "n4", mariaDb.Server.Folder));
        Assert.Equal(210_000, board.Services.GetRequiredService<IOptions<PasswordHasherOptions>>().Value.IterationCount);
    }

    [Theory]
    [InlineData("password", true)]
    [InlineData("Password123!", true)]
    [InlineData("P@ssw0rd1", true)]
    [InlineData("1q2w3e4r", true)]
    [InlineData("12345678", true)]
    [InlineData("987654321", true)]
    [InlineData("qwertyuiop", true)]
    [InlineData("11112222", true)]
    [InlineData("iloveyou2", true)]
    [InlineData("metallica1", true)]
    [InlineData("Motorola2019", true)]
    [InlineData("24.12.1985", true)]
    [InlineData("١٢٣٤٥٦٧٨", true)]
    [InlineData("ｐａｓｓｗｏｒｄ", true)]
    [InlineData("passwordpasswordpasswordpassword", true)]
    [InlineData("1234567890123456789012345", true)]
    [InlineData("Anna.Kowalski", true)]
    [InlineData("anna.kowalski2026", true)]
    [InlineData("anna.kowalski tulip-ferry", false)]
    [InlineData("passwordpasswordpassword tulip-ferry", false)]
    [InlineData("4@8({[<369!1|70$5+%2ilx", false)]
    [InlineData("password of the ferry", false)]
    [InlineData("dragon-4071935528", false)]
    [InlineData("tulip-ferry", false)]
    [InlineData("正しい馬の電池です", false)]
    public void Passwords_that_are_guessed_first_are_refused(string password, bool isRefused) =>
        Assert.Equal(isRefused, Passwords.Fault(password, "anna.kowalski") is not null);

    [Fact]
    public void The_strength_of_any_password_can_be_estimated()
    {
        var random = new Random(1);
        foreach (var signs in new[] { "0123456789", "0129 ./-_\\", "4@8({[<369!1|70$5+%2", "aZ\0\n\ud83d\ude00İßǅ٣９1" })
            for (var length = Passwords.MinLength; length <= CommonPasswords.MaxEstimatedLength; length += 2)
                Assert.Null(Record.Exception(() => CommonPasswords.Contains(random.GetString(signs, length))));
    }

    [Theory]
    [InlineData(4, 0)]
    [InlineData(5, 1)]
    [InlineData(6, 2)]
    [InlineData(13, 256)]
    [InlineData(14, 300)]
    [InlineData(1_000_000, 300)]
    public void The_delay_doubles_with_each_wrong_password_up_to_five_minutes(int wrong, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), WrongPasswords.DelayAfter(wrong));
}
