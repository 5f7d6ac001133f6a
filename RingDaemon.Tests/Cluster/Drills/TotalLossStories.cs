using Connect.Backup.Restoring;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Output;
using Connect.LoadTests.Ring;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>A board on one machine loses its disk. Only target and passphrase are left.</summary>
[Trait("Part", "operations"), Trait("Run", "slow")]
public sealed class TotalLossStories
{
    private static readonly string[] OneNode = ["--nodes", "1", "--engine", "mariadb"];

    /// <summary>The story has killed the ring itself, so it need not watch the target.</summary>
    private static readonly string[] TakeOver = ["--take-over", "--yes", "--watch-seconds", "0"];

    [Fact]
    public async Task A_total_loss_takes_no_post_or_file_that_status_calls_protected()
    {
        await using var ring = new DrillRing();
        await ring.UpAsync(OneNode);
        await ring.RunAsync("settings", "set", "alertAddresses=ops@example.org");
        var (_, topic) = await PostAndLoseAsync(ring);

        var report = await ring.RestoreAsync([.. TakeOver, .. OneNode]);
        Assert.Empty(await topic.MissingOnAsync(ring.Outside));
        Assert.NotEqual(0, (int)report["fromPieces"]!["rows"]!);
        var settings = await ring.Ring.AskDaemonAsync<SettingsReport>(HttpMethod.Get, "n1", "/v1/settings");
        Assert.Contains("ops@example.org", DaemonJson.Write(settings).ToJsonString(), StringComparison.Ordinal);
        await ring.ProtectedAsync(DateTimeOffset.UtcNow);
    }

    [Fact, Trait("Run", "all")]
    public async Task The_first_sheet_restores_the_second_loss_and_a_restore_beside_a_living_ring_is_refused_or_silent()
    {
        await using var server = await TestBucket.StartAsync();
        await server.Client.PutBucketAsync("uploads", TestContext.Current.CancellationToken);
        await using var ring = new DrillRing(server);
        await ring.UpAsync(OneNode);
        var first = await PostAndLoseAsync(ring, "uploads");
        await ring.RestoreAsync(["--ring", first.Ring, .. TakeOver, "--nodes", "2", "--engine", "mysql"]);
        var topic = await DrillTopic.CreateAsync(ring.Ring);
        await topic.PostOneAsync(ring.Outside);
        await ring.ProtectedAsync(DateTimeOffset.UtcNow);
        // The old ring's object, its copy for the new ring, and the new upload.
        Assert.Equal(
            3,
            (await server.Client.ListObjectsV2Async(new() { BucketName = "uploads" }, TestContext.Current.CancellationToken)).KeyCount
        );

        await using var beside = new OwnRing(Engine.MariaDB, nodes: 1);
        string[] second = ["--data", beside.Folder, "--port", $"{beside.Port}", .. OneNode];
        var refused = await ring.TryAsync("restore", ["--ring", first.Ring, "--take-over", "--yes", .. second]);
        Assert.Contains("still writes", refused.Output, StringComparison.Ordinal);
        await ring.ReadAsync("restore", ["--ring", first.Ring, "--copy", .. second]);
        beside.Attach();
        await beside.UntilAsync(status => status.Warnings.Any(found => found.Problem == ProblemKind.Silent.Name), "a silent copy");
        await beside.Local.DownAsync(wipe: true);

        await ring.LoseAsync();
        var trial = await ring.ReadAsync("restore", "--ring", first.Ring, "--verify-only");
        var newer = (string)trial["restore"]!["ring"]!;
        Assert.NotEqual(first.Ring, newer);
        var report = await ring.RestoreAsync(["--ring", first.Ring, .. TakeOver, .. OneNode]);
        Assert.Equal(newer, (string)report["restore"]!["ring"]!);
        Assert.Empty(await first.Topic.MissingOnAsync(ring.Outside));
        Assert.Empty(await topic.MissingOnAsync(ring.Outside));
    }

    [Fact, Trait("Run", "all")]
    public async Task Two_total_losses_with_one_target_take_no_post_although_an_empty_node_backs_up_between_them()
    {
        await using var server = await TestBucket.StartAsync();
        await using var ring = new DrillRing(server);
        await ring.UpAsync(OneNode);
        var first = await PostAndLoseAsync(ring);

        // As a container that starts with its old settings and a new volume.
        await ring.UpAsync(OneNode);
        var empty = await ring.ProtectAsync();
        await ring.ReadAsync("backup", "--keep", "1", "--data", ring.Ring.Folder);
        await ring.LoseAsync();
        var refused = await ring.TryAsync("restore", "--verify-only");
        Assert.Equal(ExitCodes.Failed, refused.ExitCode);
        Assert.All([first.Ring, empty, "--ring"], word => Assert.Contains(word, refused.Output, StringComparison.Ordinal));

        await ring.RestoreAsync(["--ring", first.Ring, .. OneNode]);
        var second = await PostAndLoseAsync(ring);
        var listed = (await ring.ReadAsync("backup", "--list"))["rings"]!.AsArray();
        Assert.Equal([empty, first.Ring, second.Ring], listed.OrderBy(r => (long)r!["posts"]!).Select(r => (string)r!["ring"]!));
        Assert.Distinct(listed.Select(r => (long)r!["posts"]!));

        await ring.RestoreAsync(["--ring", first.Ring, .. OneNode]);
        await ring.Ring.UntilAsync(status => status.Warnings.Any(found => found.Problem == ProblemKind.Silent.Name), "a silent board");
        Assert.Empty(await first.Topic.MissingOnAsync(ring.Outside));
        Assert.Empty(await second.Topic.MissingOnAsync(ring.Outside));
    }

    [Fact, Trait("Run", "all")]
    public async Task A_board_that_returns_after_its_takeover_is_reported_by_both_and_the_next_takeover_takes_the_chosen_one()
    {
        await using var ring = new DrillRing();
        await ring.UpAsync(OneNode);
        var old = await ring.ProtectAsync(withTrial: false);
        await ring.Ring.KillAsync("n1");
        await using var successor = new OwnRing(Engine.MariaDB, nodes: 1);
        string[] takeOver = ["--ring", old, .. TakeOver, "--data", successor.Folder, "--port", $"{successor.Port}", .. OneNode];
        await ring.ReadAsync("restore", takeOver);
        successor.Attach();
        var topic = await DrillTopic.CreateAsync(successor);
        await topic.PostOneAsync(RingUnderTest.Open(successor.Folder));

        await ring.Ring.Local.StartAsync("n1", SilentProgress.Instance, patience: null, TestContext.Current.CancellationToken);
        await ring.Ring.UntilAsync(status => Has(status.Problems, ProblemKind.Replaced), "the old board's problem");
        var seen = await successor.UntilAsync(status => Has(status.Problems, ProblemKind.ReplacedRuns), "the new board's problem");
        var kept = seen.Backup!.Best!.Sender!.Ring;
        await ring.RunAsync("keep-board", old);
        await successor.UntilAsync(status => Has(status.Warnings, ProblemKind.Replaced), "a silent successor");
        await ring.RunAsync("keep-board", kept);
        await successor.UntilAsync(status => status.Healthy && Has(status.Warnings, ProblemKind.ReplacedRuns), "a healthy successor");

        // The old board runs and writes during the second takeover.
        await successor.Local.DownAsync(wipe: true);
        var report = await ring.ReadAsync("restore", takeOver);
        Assert.Equal((kept, old), ((string)report["restore"]!["ring"]!, (string)report["restore"]!["passedOver"]![0]!));
        Assert.Empty(await topic.MissingOnAsync(RingUnderTest.Open(successor.Folder)));

        static bool Has(IEnumerable<RingProblem> findings, ProblemKind kind) => findings.Any(found => found.Problem == kind.Name);
    }

    /// <summary>The post comes after the full backup.</summary>
    private static async Task<(string Ring, DrillTopic Topic)> PostAndLoseAsync(DrillRing ring, string? filesBucket = null)
    {
        var id = await ring.ProtectAsync(filesBucket: filesBucket);
        var topic = await DrillTopic.CreateAsync(ring.Ring);
        await topic.PostOneAsync(ring.Outside);
        await ring.ProtectedAsync(DateTimeOffset.UtcNow);
        await ring.LoseAsync();
        return (id, topic);
    }
}
