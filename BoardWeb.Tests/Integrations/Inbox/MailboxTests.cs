using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Ring;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using MailKit.Net.Smtp;
using MailKit.Security;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Inbox;

/// <summary>Emails go through Postfix into a mailbox of Dovecot, which a board of its own reads.</summary>
[Trait("Run", "all")]
public sealed partial class MailboxTests
{
    private const string Address = "board@reader.example",
        OfChannel = "general@reader.example";

    [Fact]
    public async Task The_owner_sets_up_a_mailbox_whose_emails_are_posted_answered_and_moved()
    {
        await using var postfix = await Postfix.StartAsync();
        await using var dovecot = await Dovecot.StartAsync(Server.FreePort(), postfix.Maildir);
        await using var relay = SmtpSink.Start(authentication: false);
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var board = await BoardNode.StartAsync(
            server,
            "n1",
            s => (s.StateFolder, s.SenderSettleSeconds) = (Path.Combine(server.Folder, "state"), 0),
            services: CallbackStage.WithoutDelay
        );
        await board.ReadyAsync();
        var mail = new Dictionary<string, string>
        {
            ["mail:host"] = "127.0.0.1",
            ["mail:port"] = $"{relay.Port}",
            ["mail:tls"] = "none",
            ["mail:from"] = "board@connect.example",
        };
        await board.Daemon.RingSettings.ChangeAsync(new(mail, NoCheck: true), default);
        board.Service<RingSettingsWatch>().ReadNow();
        using var browser = new PlainBrowser(board.Url);
        await browser.SignUpAsync("Ann");
        var ann = await Writer.OfAsync(board, "Ann");
        await SendAsync(ann.Write(OfChannel, "Too early", "From before the set-up."));
        await Wait.UntilAsync(() => Task.FromResult(dovecot.Waiting.Length == 1), "the email is delivered");
        File.SetLastWriteTimeUtc(dovecot.Waiting[0], DateTime.UtcNow.AddHours(-1));

        using var owner = new PlainBrowser(board.Url);
        await owner.SignInAsync("administrator", token);
        await owner.GoAsync("/admin/inbox");
        (string, string)[] fields = [("Address", Address), ("Host", $"127.0.0.1:{dovecot.Port}"), ("Tls", "none")];
        await RefusedAsync("operator's code", [.. fields, ("Password", Dovecot.Password)]);
        await RefusedAsync("does not accept", ("Password", "a wrong password"), ("Code", await board.Daemon.OperatorCodeAsync()));
        // Test emails that fail do not prevent the change.
        relay.Unknown.Add(Address);
        relay.Unknown.Add(mail["mail:from"]);
        var saved = await owner.SendAsync("#mailbox", ("Password", Dovecot.Password), ("SkipTest", "true"));
        Assert.NotNull(saved.QuerySelector("#confirmation"));
        var page = await owner.SendAsync("#channel-address", ("ChannelAddress", " General@reader.example "));
        Assert.Contains(OfChannel, page.QuerySelector("#addresses")!.TextContent, StringComparison.Ordinal);
        Assert.Contains("board@connect.example", page.QuerySelector("#bounces")!.TextContent, StringComparison.Ordinal);
        Assert.DoesNotContain(Dovecot.Password, (await owner.GoAsync("/moderation/log")).Body!.TextContent, StringComparison.Ordinal);

        using var admin = board.Client(token);
        using var created = await admin.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "Drinks", body = "@Ann Tea?" });
        var topic = (await created.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetGuid();
        var notification = ReplacingRelay.Pass(await relay.WaitAsync(ann.Address, "Drinks"));
        var reply = ann.Reply(notification, "Yes, please.");
        await SendAsync((ann with { Address = "stranger@people.example" }).Write(OfChannel, "Offer", "Buy this."));
        await SendAsync(reply);
        await SendAsync(reply);
        await SendAsync(ann.Write(Address, "Re: Lost", "This has no secret."));
        await SendAsync(ann.Write(OfChannel, "Picnic", "Who comes?"));
        await Wait.UntilAsync(() => Task.FromResult(dovecot.Handled.Length == 5 && dovecot.Waiting.Length == 1), "five emails are moved");
        Assert.Equal("Yes, please.", Assert.Single(await RepliesAsync()));
        Assert.Single(relay.To(ann.Address), m => m.Subject == "Your email was not posted");
        Assert.Empty(relay.To("stranger@people.example"));

        var link = Link().Match(Assert.Single(relay.To(ann.Address), m => m.Subject == "Confirm your new topic").TextBody!).Value;
        using var guest = new PlainBrowser(board.Url);
        for (var topics = 0; topics < 2; topics++)
        {
            Assert.Matches(@"(?s)Channel: General.*Picnic.*Who comes\?", (await guest.GoAsync(link)).QuerySelector("#asked")!.TextContent);
            Assert.Equal(topics, await PicnicsAsync());
            await guest.SendAsync("main form");
            Assert.Contains("Who comes?", (await guest.FollowAsync("main a.button")).Body!.TextContent, StringComparison.Ordinal);
        }
        Assert.Equal(1, await PicnicsAsync());

        // An email stays in INBOX while no other node has its post.
        board.Daemon.Ack = () => Task.FromResult((false, 0));
        await SendAsync(ann.Reply(notification, "With milk."));
        await Wait.UntilAsync(async () => (await RepliesAsync()).Count == 2, "the reply is saved");
        await SendAsync((ann with { Address = "stranger@people.example" }).Write(OfChannel, "Another offer", "Buy that."));
        await Wait.UntilAsync(() => Task.FromResult(dovecot.Handled.Length == 6 && dovecot.Waiting.Length == 2), "the next one is moved");
        Assert.DoesNotContain(dovecot.Handled, file => File.ReadAllText(file).Contains("With milk.", StringComparison.Ordinal));
        board.Daemon.Ack = () => Task.FromResult((true, 1));
        await Wait.UntilAsync(() => Task.FromResult(dovecot.Handled.Length == 7), "the reply is moved");
        Assert.Equal(2, (await RepliesAsync()).Count);

        await owner.GoAsync("/admin/inbox");
        await RefusedAsync("Enter the password", ("Host", "localhost"), ("Code", await board.Daemon.OperatorCodeAsync()));
        await owner.SendAsync("#mailbox", ("Host", "127.0.0.1"), ("Password", "a wrong password"), ("SkipTest", "true"));
        Assert.Contains("The mailbox cannot be read", (await owner.GoAsync("/admin")).Body!.TextContent, StringComparison.Ordinal);
        Assert.NotNull((await owner.GoAsync("/admin/inbox")).QuerySelector("#mailbox-fault"));

        async Task<List<string>> RepliesAsync() =>
            [.. (await board.Service<PostReader>().AfterAsync(topic, null, 50, Viewer.Staff, default)).Skip(1).Select(post => post.Body)];

        async Task<int> PicnicsAsync() =>
            (await admin.GetFromJsonAsync<JsonElement>("/api/v1/topics"))
                .GetProperty("items")
                .EnumerateArray()
                .Count(item => item.GetProperty("title").GetString() == "Picnic");

        async Task RefusedAsync(string cause, params (string, string)[] typed)
        {
            var answer = await owner.SendAsync("#mailbox", typed);
            Assert.Equal(HttpStatusCode.UnprocessableEntity, owner.Status);
            Assert.Contains(cause, answer.QuerySelector("#refusal")!.TextContent, StringComparison.Ordinal);
        }

        async Task SendAsync(MimeMessage message)
        {
            using var client = new SmtpClient { LocalDomain = "people.example" };
            await client.ConnectAsync("127.0.0.1", postfix.Port, SecureSocketOptions.None);
            await client.SendAsync(new SmtpSendRequest(message));
            await client.DisconnectAsync(true);
        }
    }

    [GeneratedRegex(@"/mail/topic\?token=[\w-]+")]
    private static partial Regex Link();
}
