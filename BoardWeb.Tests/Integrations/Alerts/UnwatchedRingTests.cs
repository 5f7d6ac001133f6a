using System.Net.Http.Json;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Integrations.Alerts;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Dapper;
using Microsoft.AspNetCore.Http;
using SmtpServer.Protocol;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Alerts.AlertPolicyTests;

namespace Connect.BoardWeb.Tests.Integrations.Alerts;

/// <summary>Warnings, reminders and calls to a watcher, with two boards, a real mail server and a real receiver.</summary>
[Trait("Run", "slow")]
public sealed class UnwatchedRingTests
{
    private const string Owner = "owner@board.example";

    [Fact]
    public Task A_warning_reaches_the_owner_once_and_again_after_a_week_whichever_node_sends() => WarnAsync(nameof(Engine.MariaDB));

    [Fact, Trait("Run", "all")]
    public Task A_warning_reaches_the_owner_once_on_MySQL() => WarnAsync(nameof(Engine.MySQL));

    [Fact]
    public async Task The_owner_is_told_of_a_missing_backup_once_the_board_has_a_member()
    {
        await using var sink = SmtpSink.Start();
        await using var stage = await SendingStage.StartAsync(nameof(Engine.MariaDB), settings => settings.Use(WithMail(sink)));
        // Both warnings must last equally long, so they would share an email.
        RingProblem[] warnings = [new("", ProblemKind.NoBackup, "", ""), new("n1", ProblemKind.WrongSetting, "", "")];
        stage.A.Daemon.Ring = stage.B.Daemon.Ring = Report() with { Warnings = warnings };
        var first = await sink.WaitAsync(Owner, "[test] Warning: ");
        Assert.DoesNotContain("backup", first.TextBody, StringComparison.Ordinal);

        using var member = await stage.MemberAsync("Ann");
        var second = await sink.WaitAsync(Owner, "[test] Warning: the board has no backup");
        Assert.Single(second.TextBody!.Split('\n'), line => line.StartsWith("Warning: ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_ring_calls_its_watcher_only_while_it_is_healthy_can_deliver_alerts_and_is_no_copy()
    {
        await using var sink = SmtpSink.Start();
        await using var watcher = await WebhookReceiver.StartAsync();
        var ring = Set(WithMail(sink), ("alertPingUrl", $"{watcher.Url}/api/push/secret?status=up"));
        await using var stage = await SendingStage.StartAsync(nameof(Engine.MariaDB), settings => settings.Use(ring));
        var (a, b) = (stage.A, stage.B);
        a.Daemon.Ring = b.Daemon.Ring = Report();
        await UntilCallsAsync(a, true, "a healthy ring calls");
        Assert.Equal("/api/push/secret", watcher.Deliveries.First().Path);

        a.Daemon.Ring = Report(Dead("n3"));
        Assert.False(await CallsAsync(a));
        Assert.False(await CallsAsync(b)); // it sees a healthy ring, but is not the sender
        await sink.WaitAsync(Owner, "Problem");

        sink.Refuses = new(SmtpReplyCode.TransactionFailed, "never");
        a.Daemon.Ring = Report();
        await Wait.UntilAsync(() => Task.FromResult(a.Service<AlertDelivery>().IsStuck), "an alert is refused");
        Assert.False(await CallsAsync(a));
        sink.Refuses = null;
        await sink.WaitAsync(Owner, "Resolved");
        await UntilCallsAsync(a, true, "the calls go on");

        a.Settings.Use(Set(ring, ("silent", "true")));
        Assert.False(await CallsAsync(a));

        a.Settings.Use(Set(ring, ("mail:password", "an expired password")));
        await UntilCallsAsync(a, false, "the calls stop, although no email was sent");
        a.Settings.Use(ring);
        await UntilCallsAsync(a, true, "the calls go on with the right password");

        Task UntilCallsAsync(BoardNode node, bool calls, string what) => Wait.UntilAsync(async () => await CallsAsync(node) == calls, what);

        // The first run waits for one that has begun earlier.
        async Task<bool> CallsAsync(BoardNode node)
        {
            await node.Service<JobRunner>().RunAsync("pings", default);
            var before = watcher.Deliveries.Count;
            await node.Service<JobRunner>().RunAsync("pings", default);
            return watcher.Deliveries.Count > before;
        }
    }

    [Theory]
    [InlineData(200, "", null)]
    [InlineData(200, "OK", null)]
    [InlineData(200, "OK (not found)", "it has no check with this address")]
    [InlineData(200, "OK (rate limited)", "it ignored the call, because it gets too many")]
    [InlineData(302, "", "it answered with HTTP status 302")]
    [InlineData(404, "", "it answered with HTTP status 404")]
    public async Task A_call_is_a_GET_with_the_whole_address_and_its_fault_has_no_secret(int status, string body, string? fault)
    {
        await using var watcher = await WebhookReceiver.StartAsync();
        var asked = new List<string>();
        watcher.Answer = (context, _) =>
        {
            asked.Add($"{context.Request.Method} {context.Request.Path}{context.Request.QueryString}");
            context.Response.StatusCode = status;
            context.Response.Headers.Location = "/signin";
            return context.Response.WriteAsync(body);
        };
        Assert.Equal(fault, await AlertPing.CallAsync(new($"{watcher.Url}/api/push/secret?status=up&msg=OK&ping="), default));
        Assert.Equal(["GET /api/push/secret?status=up&msg=OK&ping="], asked);
    }

    private static async Task WarnAsync(string engine)
    {
        await using var sink = SmtpSink.Start();
        await using var receiver = await WebhookReceiver.StartAsync();
        await using var stage = await SendingStage.StartAsync(engine, settings =>
        {
            settings.Use(WithMail(sink));
            settings.Hooks.AllowLoopback = true;
        });
        var (a, b) = (stage.A, stage.B);
        using var admin = stage.Admin();
        foreach (var name in WebhookEvent.OfAlerts)
        {
            using var made = await admin.PostAsJsonAsync("/api/v1/hooks", new { url = $"{receiver.Url}/{name}", events = new[] { name } });
            made.EnsureSuccessStatusCode();
        }
        foreach (var node in (BoardNode[])[a, b])
            await Wait.UntilAsync(() => Task.FromResult(node.Service<AlertReceivers>().Webhooks.Count == 2), "it knows the receivers");

        a.Daemon.Ring = b.Daemon.Ring = Report() with { Warnings = [Disk("n3")] };
        var mail = await sink.WaitAsync(Owner, "[test] Warning: n3: disk is almost full");
        Assert.Contains("Reason: 200 MiB are free", mail.TextBody, StringComparison.Ordinal);
        await Wait.UntilAsync(() => stage.SqlAsync(c => c.ExecuteScalar<bool>("SELECT COUNT(*) > 0 FROM sent_alert")), "it is noted");

        // n2 becomes the sender. It reports n1, but does not repeat the warning.
        a.Daemon.Ring = b.Daemon.Ring = Report(Dead("n1")) with { Warnings = [Disk("n3")] };
        await sink.WaitAsync(Owner, "Problem: n1");
        await b.Service<JobRunner>().RunAsync("alerts", default);
        Assert.Equal(2, sink.To(Owner).Count);

        // A board that starts knows only the rows, and these are a week old.
        b.Settings.AlertAfterSeconds = a.Settings.AlertAfterSeconds = 0;
        foreach (var node in (BoardNode[])[a, b])
            await node.Service<JobRunner>().RunAsync("alerts", default);
        await stage.SqlAsync(c => c.Execute($"UPDATE sent_alert SET sent_at = sent_at - {(long)TimeSpan.FromDays(7).TotalMilliseconds}"));
        b.Settings.AlertAfterSeconds = 1;
        await Wait.UntilAsync(
            async () =>
            {
                await b.Service<JobRunner>().RunAsync("alerts", default);
                return receiver.Deliveries.Count >= 4;
            },
            "both reminders"
        );
        string[] reminders = ["[test] Reminder: n1: does not answer", "[test] Reminder: n3: disk is almost full"];
        await Task.WhenAll(reminders.Select(subject => sink.WaitAsync(Owner, subject)));
        Assert.Equal(4, sink.To(Owner).Count);
        Assert.All(receiver.Deliveries, delivery => Assert.Equal($"/{delivery.Type}", delivery.Path));
        Assert.Equal(
            ["ring.health n1 False", "ring.health n1 True", "ring.warning n3 False", "ring.warning n3 True"],
            receiver
                .Deliveries.Select(d => $"{d.Type} {d.Data.GetProperty("begun")[0].GetProperty("node")} {d.Data.GetProperty("reminder")}")
                .Order(StringComparer.Ordinal)
        );
    }

    private static RingSettings WithMail(SmtpSink sink) =>
        Set(
            RingSettings.Empty,
            ("mail:host", "127.0.0.1"),
            ("mail:port", $"{sink.Port}"),
            ("mail:tls", "none"),
            ("mail:from", "board@connect.example"),
            ("mail:account", SmtpSink.Account),
            ("mail:password", SmtpSink.Password),
            ("alertAddresses", Owner),
            ("alertAfterSeconds", "1")
        );

    private static RingSettings Set(RingSettings ring, params (string Name, string Value)[] values) =>
        ring.Merge(RingSettingsEdit.Apply(ring, new(values.ToDictionary()), "n1", DateTimeOffset.UtcNow));
}
