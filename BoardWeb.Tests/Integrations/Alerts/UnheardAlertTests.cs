using System.Net.Http.Json;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Integrations.Alerts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Tests.Integrations.Mail;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using SmtpServer.Protocol;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Alerts.AlertPolicyTests;

namespace Connect.BoardWeb.Tests.Integrations.Alerts;

/// <summary>What a board tells its daemon while its emails or alerts reach nobody.</summary>
[Trait("Run", "slow")]
public sealed class UnheardAlertTests
{
    private const string Receivers = "alert receivers",
        MailServer = "mail server";

    [Fact]
    public async Task A_board_with_members_reports_that_alerts_have_no_receiver()
    {
        await using var sink = SmtpSink.Start();
        await using var stage = await SendingStage.StartAsync(nameof(Engine.MariaDB), DigestTests.With(sink));
        var node = stage.B;
        Assert.False(await LacksAsync()); // only its owner uses it

        using var member = await stage.MemberAsync("Ann");
        await DigestTests.ConfirmAsync(member, sink, "ann@board.example");
        Assert.True(await LacksAsync());
        await Wait.UntilAsync(() => Task.FromResult(node.Daemon.Heartbeats is { LacksAlertReceiver: true }), "the daemon knows it");

        node.Settings.AlertAfterSeconds = 0;
        Assert.False(await LacksAsync());
        node.Settings.AlertAfterSeconds = 60;
        Assert.True(await LacksAsync());

        using var admin = stage.Admin();
        await DigestTests.ConfirmAsync(admin, sink, "admin@board.example");
        Assert.False(await LacksAsync());

        async Task<bool> LacksAsync()
        {
            await node.RunJobAsync(Receivers);
            return node.Service<ReceiverState>().IsMissing;
        }
    }

    [Fact]
    public async Task The_sender_reports_a_mail_server_that_refuses_the_emails_of_any_node()
    {
        await using var sink = SmtpSink.Start();
        await using var stage = await SendingStage.StartAsync(nameof(Engine.MariaDB), DigestTests.With(sink));
        using var ann = await stage.MemberAsync("Ann", stage.B);
        Assert.Null(await FaultAsync(stage.A, MailServer));

        sink.Refuses = new(SmtpReplyCode.ServiceUnavailable, "later");
        (await ann.PutAsJsonAsync("/api/v1/mail/address", new { address = "ann@board.example" })).EnsureSuccessStatusCode();
        await Wait.UntilAsync(async () => await FaultAsync(stage.A, MailServer) is MailServerFailedException, "the job has the fault");
        Assert.Null(await FaultAsync(stage.B, MailServer));

        sink.Refuses = null;
        using var admin = stage.Admin();
        await DigestTests.ConfirmAsync(admin, sink, "admin@board.example");
        await Wait.UntilAsync(async () => await FaultAsync(stage.A, MailServer) is null, "an accepted email ends it");
    }

    [Fact]
    public async Task An_alert_that_no_receiver_accepts_is_reported_until_it_arrives()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await using var stage = await SendingStage.StartAsync(nameof(Engine.MariaDB), settings =>
        {
            settings.AlertAfterSeconds = 1;
            settings.Hooks.AllowLoopback = true;
        });
        var accept = receiver.Answer;
        receiver.Answer = (context, _) => Results.StatusCode(502).ExecuteAsync(context);
        using var admin = stage.Admin();
        string[] events = [WebhookEvent.RingHealth];
        (await admin.PostAsJsonAsync("/api/v1/hooks", new { url = receiver.Url, events })).EnsureSuccessStatusCode();
        stage.A.Daemon.Ring = stage.B.Daemon.Ring = Report(Dead("n3"));
        await Wait.UntilAsync(async () => await FaultAsync(stage.A, Receivers) is UndeliverableAlertsException, "the job has the fault");

        receiver.Answer = accept;
        await Wait.UntilAsync(async () => await FaultAsync(stage.A, Receivers) is null, "the alert has arrived");
    }

    private static async Task<Exception?> FaultAsync(BoardNode node, string job)
    {
        await node.RunJobAsync(job);
        return node.App.Services.GetServices<IJobSource>().SelectMany(source => source.Jobs).Single(one => one.Name == job).PartFault();
    }
}
