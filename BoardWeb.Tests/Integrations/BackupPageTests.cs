using System.Net;
using System.Text.Json;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Ring;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations;

[Trait("Run", "slow")]
public sealed class BackupPageTests
{
    [Fact]
    public async Task The_passphrase_is_shown_only_to_its_maker_and_changes_need_a_code_once_somebody_has_joined()
    {
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var node = await MailServerPageTests.StartAsync(server, "n1");
        using var owner = new PlainBrowser(node.Url);
        await owner.SignInAsync("administrator", token);
        Report(new());
        Assert.Contains("no backup", Text(await owner.GoAsync("/admin"), "#needs-backup"));
        Assert.Single(Text(await owner.GoAsync("/admin"), "main").Split(), word => word.Contains("ackup", StringComparison.Ordinal));

        await AssertProviderNeedsDelegationAsync(node, owner);
        Report(new());

        var folder = Path.Combine(server.Folder, "backups");
        await owner.GoAsync("/admin/backups");
        AssertRefused(await owner.SendAsync("#folder", ("Folder", "backups")), "full path");
        AssertRefused(await owner.SendAsync("#folder", ("Folder", server.Folder), ("SkipTest", "true")), "must be an empty folder");
        node.Daemon.Meet(("n2", $"{node.Url}")); // like an older daemon, the board does not know the route
        AssertRefused(await owner.SendAsync("#folder", ("Folder", folder)), "On n2, the target was not tested");
        node.Daemon.Meet();
        var passphrase = Text(await owner.SendAsync("#folder", ("Folder", $" {folder}/ ")), "#secret code");
        Assert.Equal((folder, passphrase), (Stored(node).Target, Stored(node).Passphrase));
        Assert.Empty(Directory.GetFileSystemEntries(folder));
        var sheet = owner.Path;
        Assert.Equal("/admin/backups?show=sheet", sheet);
        Assert.Equal(passphrase, Text(await owner.GoAsync(sheet), "#secret code"));
        using var otherSession = new PlainBrowser(node.Url);
        await otherSession.SignInAsync("administrator", token);
        Assert.Contains("no longer shown", Text(await otherSession.GoAsync(sheet), "main"));

        await owner.GoAsync("/admin/backups");
        AssertRefused(await owner.SendAsync("#now"), "No server can begin");
        AssertRefused(await owner.SendAsync("#check", ("Passphrase", passphrase[1..])), "not the current passphrase");
        Assert.Contains("administrator confirmed", Text(await owner.SendAsync("#check", ("Passphrase", passphrase)), "#settings"));
        Assert.DoesNotContain(passphrase, JsonSerializer.Serialize(await node.Daemon.RingSettings.ShowAsync(default)));
        foreach (var address in (string[])["/admin/backups", "/moderation/log", "/admin/backups?change=target", sheet])
            Assert.DoesNotContain(passphrase, (await owner.GoAsync(address)).DocumentElement.OuterHtml);

        var plan = new BackupPlan(folder) { Version = node.Service<RingSettingsWatch>().ReadNow().Groups[RingSettings.Backup].Stamp };
        Report(new() { Plan = plan with { OnOwnDisk = true }, UnprotectedSeconds = 8 });
        Assert.Contains("own disk", Text(await owner.GoAsync("/admin"), "#needs-backup"));
        Assert.NotNull((await owner.GoAsync("/")).QuerySelector(".first-steps li:not(.done) a[href='/admin/backups']"));
        Report(new() { Plan = plan, UnprotectedSeconds = 8 });
        Assert.NotNull((await owner.GoAsync("/")).QuerySelector(".first-steps li.done a[href='/admin/backups']"));
        Assert.Contains("lose the last 8 seconds", Text(await owner.GoAsync("/admin/backups"), "#protection"));
        Report(
            new()
            {
                Plan = plan,
                UnprotectedSeconds = 8,
                Vanished = new(new("first.age"), DateTimeOffset.UtcNow, 0),
            }
        );
        Assert.Matches("(?s)have vanished.*first.age.*recover --accept", Text(await owner.GoAsync("/admin/backups"), "#protection"));
        Report(
            new()
            {
                Plan = plan,
                UnprotectedSeconds = 8,
                Sender = new() { KeepsVersions = true, OldRings = ["9f2c41d0"] },
            }
        );
        Assert.Contains("stay in the bucket as old versions", Text(await owner.GoAsync("/admin/backups"), "#settings"));
        Assert.Matches("(?s)still have erased posts.*9f2c41d0", Text(await owner.GoAsync("/admin/backups"), "#protection"));

        using var member = new PlainBrowser(node.Url);
        await member.SignUpAsync("Ann");
        foreach (var form in (string[])["#passphrase", "#keep", "#remove"])
            AssertRefused(await owner.SendAsync(form), "Enter the operator's code");
        await owner.GoAsync("/admin/backups?change=target");
        AssertRefused(await owner.SendAsync("#folder", ("Folder", $"{folder}2")), "Enter the operator's code");
        Assert.False(Directory.Exists($"{folder}2"));

        await owner.GoAsync("/admin/backups");
        var next = Text(await owner.SendAsync("#passphrase", await CodeAsync()), "#secret code");
        Assert.NotEqual(passphrase, next);
        await owner.SendAsync(PlainBrowser.SignOut);
        await owner.SignInAsync("administrator", token);
        Assert.Null((await owner.GoAsync(sheet)).QuerySelector("#secret"));
        Assert.Contains("Nobody has confirmed", Text(await owner.GoAsync("/admin/backups"), "#settings"));
        AssertRefused(
            await owner.SendAsync("#passphrase", ("Version", $"{plan.Version}"), await CodeAsync()),
            "no new passphrase was made"
        );
        await owner.SendAsync("#keep", ("Days", "3"), await CodeAsync());
        Assert.Equal((3, next), (Stored(node).Keep, Stored(node).Passphrase));
        Assert.Contains("no backup", Text(await owner.SendAsync("#remove", await CodeAsync()), "#protection"));
        Assert.Contains("another way", Text(await owner.SendAsync("#elsewhere", await CodeAsync()), "#protection"));
        Assert.Contains("no backup", Text(await owner.SendAsync("#elsewhere", await CodeAsync()), "#protection"));
        Assert.Contains($"set the place for backups to {folder}", Text(await owner.GoAsync("/moderation/log"), "main"));

        void Report(NodeBackup backup) =>
            node.Daemon.Ring = new RingReport { Healthy = true }
                .WithBackups([backup], DateTimeOffset.UtcNow)
                .WithBackupProblems([backup], 60, RingCommands.InFolder("/ring"));

        async Task<(string, string)> CodeAsync() => ("Code", await node.Daemon.OperatorCodeAsync());

        void AssertRefused(IHtmlDocument answer, string cause)
        {
            Assert.Equal(HttpStatusCode.UnprocessableEntity, owner.Status);
            Assert.Contains(cause, Text(answer, "#refusal"));
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task A_bucket_is_tested_and_its_secret_key_is_never_shown()
    {
        await using var bucket = await TestBucket.StartAsync();
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var node = await MailServerPageTests.StartAsync(server, "n1");
        using var owner = new PlainBrowser(node.Url);
        await owner.SignInAsync("administrator", token);
        await owner.GoAsync("/admin/backups");
        (string, string)[] fields = [("Bucket", $"{bucket.Name}/board/"), ("Endpoint", bucket.Endpoint), ("AccessKey", bucket.AccessKey)];
        Assert.Contains("refuses this bucket", Text(await owner.SendAsync("#bucket", [.. fields, ("SecretKey", "wrong")]), "#refusal"));
        var sheet = await owner.SendAsync("#bucket", ("SecretKey", bucket.SecretKey));
        Assert.Matches($@"^connect restore s3://{bucket.Name}/board \\\s+--ring ", Text(sheet, "#command code"));
        Assert.DoesNotContain(bucket.SecretKey, sheet.DocumentElement.OuterHtml);
        Assert.Empty(await bucket.KeysAsync());

        // The same place keeps its key and its passphrase.
        await owner.GoAsync("/admin/backups?change=target");
        Assert.NotNull((await owner.SendAsync("#bucket")).QuerySelector("#confirmation"));
        Assert.Equal(Text(sheet, "#secret code"), Stored(node).Passphrase);
    }

    private static async Task AssertProviderNeedsDelegationAsync(BoardNode node, PlainBrowser owner)
    {
        string[] names = ["n1", "n2", "n3"];
        var nodes = names.Select(name => new NodeStatus
        {
            Name = name,
            Zone = name,
            State = NodeState.Alive,
            Mysql = new(name, 3306, true),
            Web = new($"http://{name}", true),
        });
        var spread = new RingReport
        {
            Healthy = true,
            Ring = new(true, names, 1),
            Nodes = [.. nodes],
            Commands = new("connect", ""),
        };
        var delegated = spread with { DnsName = "board.example.test" };
        var unfinished = delegated with { Warnings = [new("", ProblemKind.WrongDelegation, "no records", "")] };
        foreach (
            var (report, says) in new[] { (spread, "if the board's name"), (unfinished, "if the board's name"), (delegated, "3 zones") }
        )
        {
            node.Daemon.Ring = report;
            Assert.Contains(says, Text(await owner.GoAsync("/admin/backups"), "#survives-provider"));
        }
        Assert.Contains("are sent to the others", Text(await owner.GoAsync("/admin/backups"), "#survives-server"));
        Assert.Null((await owner.GoAsync("/admin")).QuerySelector("#survives"));
    }

    private static BackupSettings Stored(BoardNode node) => BackupSettings.In(node.Service<RingSettingsWatch>().ReadNow());

    private static string Text(IHtmlDocument page, string selector) =>
        page.QuerySelector(selector)?.TextContent ?? throw new InvalidOperationException($"No {selector} in: {page.Body!.TextContent}");
}
