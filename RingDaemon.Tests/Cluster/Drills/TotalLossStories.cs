using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Output;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>A board on one machine loses its disk. Only target and passphrase are left.</summary>
[Trait("Part", "operations")]
public sealed class TotalLossStories
{
    private static readonly string[] OneNode = ["--nodes", "1", "--engine", "mariadb"];

    [Fact]
    public async Task A_total_loss_takes_no_post_or_file_that_status_calls_protected()
    {
        await using var ring = new DrillRing();
        await ring.UpAsync(OneNode);
        var (_, topic) = await PostAndLoseAsync(ring);

        var report = await ring.RestoreAsync(OneNode);

        Assert.Empty(await topic.MissingOnAsync(ring.Outside));
        Assert.NotEqual(0, (int)report["fromPieces"]!["rows"]!);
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

        await ring.RestoreAsync(["--ring", second.Ring, .. OneNode]);
        Assert.Empty(await first.Topic.MissingOnAsync(ring.Outside));
        Assert.Empty(await second.Topic.MissingOnAsync(ring.Outside));
    }

    /// <summary>The post comes after the full backup.</summary>
    private static async Task<(string Ring, DrillTopic Topic)> PostAndLoseAsync(DrillRing ring)
    {
        var id = await ring.ProtectAsync();
        var topic = await DrillTopic.CreateAsync(ring.Ring);
        await topic.PostOneAsync(ring.Outside);
        await ring.ProtectedAsync(DateTimeOffset.UtcNow);
        await ring.LoseAsync();
        return (id, topic);
    }
}
