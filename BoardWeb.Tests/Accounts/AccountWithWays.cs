using System.Net;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Accounts.Passkeys;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Events;
using Connect.BoardWeb.Features.Push;
using Connect.BoardWeb.Integrations.Inbox;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Access;
using Connect.BoardWeb.Tests.Integrations.Inbox;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>A person with a confirmed address, who can get each way in of <c>ways-in.txt</c> and cause each of its events.</summary>
internal sealed partial class AccountWithWays(AccessBoard board, Correspondent mail)
{
    public const string NewPassword = "another long password";

    public Person Person => mail.Person;

    public string Address => mail.Writer.Address;

    private BoardNode Node => board.Node;

    public static async Task<AccountWithWays> OnAsync(AccessBoard board) => new(board, await Correspondent.OnAsync(board));

    public static string AnotherAddress() => $"new.{PageTests.Unique()}@reader.example";

    public Task<AccountView> AccountAsync() => Node.Service<AccountReader>().FindAsync(Person.Id, default)!;

    /// <returns>What tries whether the way works, without using it up.</returns>
    public async Task<Func<Task<bool>>> OpenAsync(string way) =>
        way switch
        {
            "session" => await SessionAsync(),
            "password" => () => SignsInAsync(Person.Name, PlainBrowser.Password),
            "sign-in-by-address" => async () =>
                await SignsInAsync(Address, PlainBrowser.Password) || await SignsInAsync(Address, NewPassword),
            "reset-link" => Link(await ResetLinkAsync()),
            "reset-code" => Link($"/reset?code={(await board.CallAsync($"POST accounts/{Person.Id}/reset"))["code"]}"),
            "confirmation-link" => Link(await RequestAsync(AnotherAddress())),
            "topic-link" => await TopicLinkAsync(),
            "reply-address" => await ReplyAddressAsync(),
            "unsubscribe-link" => Link(PathIn((await NotificationAsync()).Headers["List-Unsubscribe"]!)),
            "token" => Token(Person.Token),
            "token-of-token" => await TokenAsync(new { scopes = TokenScopes.All }, Person.Token),
            "delegated-token" => await TokenAsync(new { account = Person.Name }, board.Token),
            "token-for-program" => await ProgramTokenAsync(),
            "calendar-address" => await CalendarAsync(),
            "push-device" => await DeviceAsync(),
            "passkey" => await PasskeyAsync(),
            "provider" => await ProviderAsync(),
            _ => throw new ArgumentException($"Say here how somebody gets the way '{way}'.", nameof(way)),
        };

    public async Task HappenAsync(string what)
    {
        await Person.Browser.GoAsync("/account");
        await (
            what switch
            {
                "reset" => ResetAsync(),
                "everywhere" => Person.Browser.SendAsync("#everywhere"),
                "address" => ConfirmAsync(await RequestAsync(AnotherAddress())),
                "ban" => board.RestrictAsync(Person),
                "closing" => board.CallAsync($"POST accounts/{Person.Id}/close", new { name = Person.Name, posts = "anonymous" }),
                "password" => Person.Browser.SendAsync("#password", ("Old", PlainBrowser.Password), ("New", NewPassword)),
                "request" => RequestAsync(AnotherAddress()),
                "old-reset" => ResetAsOldReleaseAsync(),
                _ => throw new ArgumentException($"Say here what '{what}' does.", nameof(what)),
            }
        );
        await Node.StepAsync();
    }

    /// <returns>The link that confirms the address.</returns>
    public async Task<string> RequestAsync(string address)
    {
        await Person.Browser.GoAsync("/account/mail");
        await Person.Browser.SendAsync("#address", ("Address", address), ("Password", PlainBrowser.Password));
        Assert.Equal(HttpStatusCode.OK, Person.Browser.Status);
        return PathIn((await board.Mails.WaitAsync(address, "Confirm")).TextBody!);
    }

    public async Task ConfirmAsync(string link)
    {
        var browser = board.Browser();
        await browser.GoAsync(link);
        await browser.SendAsync("main form");
        Assert.Equal(HttpStatusCode.OK, browser.Status);
    }

    public async Task<string> ResetLinkAsync()
    {
        var (guest, before) = (board.Browser(), Links().Count);
        await guest.GoAsync("/reset");
        await guest.SendAsync("#ask", ("Name", Address));
        await Wait.UntilAsync(() => Task.FromResult(Links().Count > before), "a reset link");
        return PathIn(Links()[^1].TextBody!);

        List<MimeKit.MimeMessage> Links() => board.Mails.To(Address).FindAll(sent => sent.Subject == "Reset your password");
    }

    /// <summary>The person's browser is then on the page that follows.</summary>
    public async Task ResetAsync()
    {
        await Person.Browser.GoAsync(await ResetLinkAsync());
        await Person.Browser.SendAsync("#reset", ("Password", NewPassword));
        Assert.StartsWith("/signin", Person.Browser.Path, StringComparison.Ordinal);
    }

    public Func<Task<bool>> Link(string path) =>
        async () =>
        {
            var browser = board.Browser();
            await browser.GoAsync(path);
            Assert.True(browser.Status is HttpStatusCode.OK or HttpStatusCode.BadRequest, $"{browser.Status}");
            return browser.Status == HttpStatusCode.OK;
        };

    public Func<Task<bool>> Token(string token) => async () => await board.StatusAsync("GET tokens", by: token) == HttpStatusCode.OK;

    [GeneratedRegex(@"http://[^\s>]+")]
    private static partial Regex Url();

    private static string PathIn(string text) => new Uri(Url().Match(text).Value).PathAndQuery;

    private async Task ResetAsOldReleaseAsync()
    {
        var hash = await Node.Service<Passwords>().HashAsync(NewPassword, CancellationToken.None);
        await board.WriteAsync(id => new NewDecision(id, Person.Id, "reset", "", Person.Id, ""));
        await board.WriteAsync(id => new NewLoginKey(id, Person.Id, hash));
        await board.WriteAsync(id => new NewDecision(id, Person.Id, "signed-out", "", Person.Id, "the password was changed"));
    }

    private async Task<Func<Task<bool>>> SessionAsync()
    {
        var browser = board.Browser();
        await browser.SignInAsync(Person.Name, PlainBrowser.Password);
        return async () => (await browser.GoAsync("/account")).QuerySelector("#everywhere") is not null;
    }

    private async Task<bool> SignsInAsync(string name, string password) =>
        await Node.Service<Registration>().SignInAsync(name, password, new DefaultHttpContext().Request, default) is not null
        && await AcceptsNewSessionAsync();

    private async Task<bool> AcceptsNewSessionAsync()
    {
        var (account, now) = (await AccountAsync(), DateTimeOffset.UtcNow);
        var session = Identity.Of(account, "test", now, account.SignedOutAt?.AddMilliseconds(1) ?? now);
        return Identity.AccountOf(await Node.Service<Sessions>().RefreshAsync(session, default)) is not null;
    }

    private async Task<Func<Task<bool>>> TokenAsync(object body, string by) =>
        Token((string)(await board.CallAsync("POST tokens", body, by))["token"]!);

    /// <summary>The person is an administrator only for this, because those cannot be closed.</summary>
    private async Task<Func<Task<bool>>> ProgramTokenAsync()
    {
        await board.CallAsync($"PUT accounts/{Person.Id}/role", new { role = Roles.Administrator });
        var works = await TokenAsync(
            new
            {
                account = $"Greeter {PageTests.Unique()}",
                label = "Greets",
                scopes = TokenScopes.All,
            },
            Person.Token
        );
        await board.CallAsync($"PUT accounts/{Person.Id}/role", new { role = Roles.Member });
        return works;
    }

    private async Task<Func<Task<bool>>> TopicLinkAsync()
    {
        var sender = (await Node.Service<Senders>().OfAsync(Person.Id, default))!;
        var asked = new AskedTopic(Person.Id, sender.State, "general@connect.example", "A topic", "key", DateTimeOffset.UtcNow, 0);
        var token = Node.Service<TopicConfirmations>().LinkTo(asked).Split("token=")[1];
        return async () => await Node.Service<TopicConfirmations>().FindAsync(token, default) is not null;
    }

    private async Task<MimeKit.MimeMessage> NotificationAsync()
    {
        await mail.MentionAsync((await board.TopicAsync("general", "Hello")).Topic);
        return await mail.SentAsync();
    }

    private async Task<Func<Task<bool>>> ReplyAddressAsync()
    {
        var notification = await NotificationAsync();
        return async () => (await mail.ReplyAsync(notification, $"Yes, {PageTests.Unique()}.")).Topic is not null;
    }

    private async Task<Func<Task<bool>>> CalendarAsync()
    {
        var (_, post) = await board.TopicAsync("general", "Come");
        await board.CallAsync($"PUT posts/{post}/event", new { startsAt = DateTimeOffset.UtcNow.AddDays(9) });
        await Node.Service<CalendarAddresses>().CreateAsync(Person.Id, default);
        var address = Assert.Single(await Node.Service<CalendarAddresses>().OfAsync(Person.Id, default));
        return async () =>
        {
            using var app = Node.Client();
            return (await app.GetStringAsync(address.Path)).Contains("VEVENT", StringComparison.Ordinal);
        };
    }

    /// <summary>A port that nothing listens on, so no push leaves the test.</summary>
    private async Task<Func<Task<bool>>> DeviceAsync()
    {
        await board.CallAsync("POST push/devices", new PushBrowser($"http://127.0.0.1:{Server.FreePort()}/push").Json, Person.Token);
        return async () => await Node.Service<PushDevices>().OfAsync(await AccountAsync(), default) is [_];
    }

    private async Task<Func<Task<bool>>> PasskeyAsync()
    {
        await board.WriteAsync(id => new NewPasskey(id, Person.Id, RandomNumberGenerator.GetBytes(32), [1], [1], "My laptop", true));
        return async () => await Node.Service<PasskeyService>().OfAsync(Person.Id, default) is [_] && await AcceptsNewSessionAsync();
    }

    private async Task<Func<Task<bool>>> ProviderAsync()
    {
        var subject = RandomNumberGenerator.GetBytes(32);
        await board.WriteAsync(id => new NewExternalLogin(id, Person.Id, "acme", subject, true));
        return async () => await Node.Service<ExternalLogins>().OwnerAsync(subject, default) == Person.Id && await AcceptsNewSessionAsync();
    }
}
