using System.Net;
using System.Security.Cryptography;
using Connect.LoadTests.Performance.Pages;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Containers;

/// <summary>One node in a container with 768 MiB of memory and no swap.</summary>
[Trait("Run", "all")]
public sealed class SmallContainerStory(ITestOutputHelper output) : ContainerStory(output)
{
    private const int PostCount = 100_000,
        PostsPerTopic = 50;

    /// <summary>So many topics fill the board's caches of posts and pages.</summary>
    private const int TopicsRead = 1000;

    /// <summary>Enters the folder of the container's control group, in version 1 or 2.</summary>
    private const string InGroup = "cd /sys/fs/cgroup; [ ! -d memory ] || cd memory;";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(15);

    private readonly BigBoard _board = new(PostCount / PostsPerTopic, PostCount, PostCount / 100);
    private NodeContainer _node = null!;

    [Fact]
    public Task A_container_with_768_MB_serves_100000_posts_through_a_verified_backup() =>
        TellAsync(A_board_starts, The_board_gets_its_posts_and_readers, The_verified_backup_fits_into_the_memory);

    private async Task A_board_starts()
    {
        _node = NewNode("small");
        await StartAsync(
            _node,
            "--memory=768m",
            "--memory-swap=768m",
            $"--env=CONNECT_ADDRESS={_node.Name}", // so that the test reaches the database server
            "--env=CONNECT_BACKUP_TARGET=/data/backups", // so that the continuous backup runs too
            "--env=CONNECT_BACKUP_PASSPHRASE=a passphrase for this test"
        );
        await _node.ReadyAsync();
        Assert.Equal($"{768 << 20}", await _node.RunAsync($"{InGroup} cat memory.limit_in_bytes || cat memory.max"));
        await Poster.StartTopicAsync(_node);
    }

    private async Task The_board_gets_its_posts_and_readers()
    {
        var filler = new Account("filler", RandomNumberGenerator.GetHexString(32));
        var grant = $"SET sql_log_bin = 0; GRANT INSERT ON connect.* TO filler IDENTIFIED BY '{filler.Password}'";
        await _node.RunAsync($"connect sql n1 \"{grant}\"");
        var address = await _node.AddressAsync();
        using (var database = new Database(new(address, 3306), filler, "connect", new(On: true), maxThreads: 1, driverSeconds: 60))
            await _board.FillAsync(database, TextWriter.Null, default);
        using var guest = new HttpClient(new SocketsHttpHandler { UseProxy = false, UseCookies = false }.WrapSocketErrors());
        await Eventually.IsTrueAsync(
            async () => (await ReadAsync(guest, $"/search?q={_board.LastWord}")).Contains("<mark>", StringComparison.Ordinal),
            pause: TimeSpan.FromSeconds(2),
            deadline: Deadline
        );
        foreach (var topic in _board.Topics.Take(TopicsRead))
            await ReadAsync(guest, $"/t/{topic}");
    }

    private async Task The_verified_backup_fits_into_the_memory()
    {
        const string Programs = $"cat {NodeContainer.Folder}/run/connect-*.pid";
        const string Backup = $$"""
            connect backup >/data/backup.log 2>&1 &
            {{InGroup}}
            while [ -e /proc/$!/exe ]; do cat memory.stat; sleep 0.2; done |
              awk '$1 ~ /^(anon|total_rss)$/ && $2 > most { most = $2 } END { print "Peak in MiB:", int(most / 1048576) }'
            cat /data/backup.log; wait $!
            """;
        var (before, log) = (await _node.RunAsync(Programs), "");
        await Poster.DuringAsync([_node], async () => log = await _node.RunAsync(Backup));
        Output.WriteLine(log);
        Assert.Contains("all digests are equal", log, StringComparison.Ordinal);
        Assert.Matches(@"Posts: 10\d,\d{3}\.", log);
        Assert.Equal("oom_kill 0", await _node.RunAsync($"{InGroup} grep -shw oom_kill memory.oom_control memory.events || :"));
        Assert.Equal(before, await _node.RunAsync(Programs));
        Poster.NothingFailed();
        await Poster.AllPostsAreAtAsync(_node);
        await _node.HealthyAsync(nodes: 1);
    }

    /// <summary>One address reads faster than the limits allow, and a busy board asks readers to come back.</summary>
    private async Task<string> ReadAsync(HttpClient reader, string path)
    {
        var text = "";
        await Eventually.IsTrueAsync(
            async () =>
            {
                using var page = await reader.GetAsync(_node.At(path));
                if (page.StatusCode is HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable)
                    return false;
                text = await page.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
                return true;
            },
            pause: TimeSpan.FromMilliseconds(200),
            deadline: Deadline
        );
        return text;
    }
}
