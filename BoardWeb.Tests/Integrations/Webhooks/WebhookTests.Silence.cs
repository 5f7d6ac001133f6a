using System.Net.Http.Json;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Ring;
using Connect.BoardWeb.Tests.Integrations.Alerts;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Webhooks;

public sealed partial class WebhookTests
{
    [Fact, Trait("Run", "slow")]
    public async Task A_silent_copy_sends_no_event_and_no_test_and_says_so_until_the_operator_resumes_it()
    {
        var cancel = TestContext.Current.CancellationToken;
        await using var receiver = await WebhookReceiver.StartAsync();
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var node = await BoardNode.StartAsync(server, "n1", s =>
            (s.StateFolder, s.SenderSettleSeconds, s.Hooks.AllowLoopback) = (Path.Combine(server.Folder, "state"), 0, true)
        );
        await node.ReadyAsync();
        await CallbackStage.SeeAsync(node, "n1");
        await ChangeAsync(new(new Dictionary<string, string> { ["silent"] = "true" }));
        using var admin = node.Client(token);
        var (hook, _) = await MakeAsync(admin, receiver.Url, ["topic.created"]);
        await JsonAsync(await admin.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "A test", body = "A test" }, cancel));

        var tested = await JsonAsync(await admin.PostAsync($"/api/v1/hooks/{hook}/test", null, cancel));
        await node.RunJobAsync("webhooks");
        Assert.Contains("this board is a copy", $"{tested}", StringComparison.Ordinal);
        Assert.Equal((true, false), (node.Service<SenderSelection>().IsThisNode, node.Service<SenderSelection>().MaySendOut));
        Assert.Empty(receiver.Deliveries);
        using var owner = new PlainBrowser(node.Url);
        await owner.SignInAsync("administrator", token);
        foreach (var page in (string[])["/admin", "/admin/mail", "/admin/backups", "/hooks"])
            Assert.Contains("unset silent", (await owner.GoAsync(page)).QuerySelector("#silent")!.TextContent, StringComparison.Ordinal);

        await ChangeAsync(new(null, ["silent"]));
        await receiver.WaitAsync(1).WithJobAsync("webhooks", node);
        Assert.Equal("topic.created", Assert.Single(receiver.Deliveries).Type);

        async Task ChangeAsync(SettingsChange change)
        {
            await node.Daemon.RingSettings.ChangeAsync(change, cancel);
            node.Service<RingSettingsWatch>().ReadNow();
        }
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_replaced_board_sends_alerts_by_email_and_webhook_and_nothing_else()
    {
        const string Owner = "owner@board.example";
        var cancel = TestContext.Current.CancellationToken;
        await using var sink = SmtpSink.Start();
        await using var receiver = await WebhookReceiver.StartAsync();
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var node = await BoardNode.StartAsync(server, "n1", s =>
            (s.StateFolder, s.SenderSettleSeconds, s.Hooks.AllowLoopback) = (Path.Combine(server.Folder, "state"), 0, true)
        );
        await node.ReadyAsync();
        await CallbackStage.SeeAsync(node, "n1");
        var values = new Dictionary<string, string>
        {
            ["mail:host"] = "127.0.0.1",
            ["mail:port"] = $"{sink.Port}",
            ["mail:tls"] = "none",
            ["mail:from"] = "board@connect.example",
            ["mail:account"] = SmtpSink.Account,
            ["mail:password"] = SmtpSink.Password,
            ["alertAddresses"] = Owner,
            ["alertAfterSeconds"] = "1",
        };
        var replaced = new Succession(1, "0000000b", ["0000000a", "0000000b"]) { Own = "0000000a" };
        var ring = RingSettingsEdit.Apply(RingSettings.Empty, new(values), "n1", DateTimeOffset.UtcNow);
        ring = ring.With(Succession.Group, replaced.Values(), "n1", DateTimeOffset.UtcNow);

        // A requested email waits for the daemon's answer, and is then made with the settings that contain it.
        var (selection, isSilent) = (node.Service<SenderSelection>(), new TaskCompletionSource<bool>());
        node.Daemon.MayBeReplaced = true;
        await Wait.UntilAsync(() => Task.FromResult(!selection.IsThisNode && selection.MayBeReplaced), "the board has heard the doubt");
        node.Service<Outbox>()
            .TryPost(_ =>
            {
                isSilent.SetResult(node.Settings.IsSilent());
                return Task.FromResult<LinkMail?>(null);
            });
        await node.RunJobAsync("webhooks");
        Assert.False(isSilent.Task.IsCompleted);
        new RingSettingsFile(node.Settings).Write(ring, ClusterKeys.Load(node.Settings.KeyFile));
        node.Daemon.MayBeReplaced = false;
        await Wait.UntilAsync(() => Task.FromResult(isSilent.Task.IsCompleted), "the email is made");
        Assert.True(await isSilent.Task);

        using var admin = node.Client(token);
        var (hook, _) = await MakeAsync(admin, receiver.Url, ["topic.created", "ring.health"]);
        await JsonAsync(await admin.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "A test", body = "A test" }, cancel));
        await JsonAsync(await admin.PostAsync($"/api/v1/hooks/{hook}/test", null, cancel));
        await node.RunJobAsync("webhooks");

        node.Daemon.Ring = AlertPolicyTests.Report(new RingProblem("", ProblemKind.Replaced, "it was taken over", ""));
        await receiver.WaitAsync(1).WithJobAsync("alerts", node);
        var mail = await sink.WaitAsync(Owner, "[test] Problem: another board has taken over");
        Assert.Equal("board@connect.example", mail.From.Mailboxes.Single().Address);
        Assert.Equal(MailOutcome.NotSent, await node.Service<MailSender>().SendAsync(mail, MailKind.Link, null, cancel));
        Assert.Equal(("ring.health", 1), (Assert.Single(receiver.Deliveries).Type, sink.Mails.Count));
        Assert.False(node.Service<SenderSelection>().MaySendOut);
        using var owner = new PlainBrowser(node.Url);
        await owner.SignInAsync("administrator", token);
        Assert.Contains("replaced", (await owner.GoAsync("/admin")).QuerySelector("#silent")!.TextContent, StringComparison.Ordinal);
    }
}
