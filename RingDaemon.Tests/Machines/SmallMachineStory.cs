using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using Connect.LoadTests.Performance.Pages;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Machines;

/// <summary>Backups on one machine with 1 GB of memory, no swap, and only the packages that Connect depends on.</summary>
[Trait("Run", "all")]
public sealed class SmallMachineStory(ITestOutputHelper output) : MachineStory(output)
{
    private const int LimitMiB = 1024,
        PostCount = 100_000,
        PostsPerTopic = 50;

    /// <summary>A real machine also needs memory for its kernel, and for the code of the programs.</summary>
    private const int MaxUsedMiB = 800;

    /// <summary>So many topics fill the board's caches of posts and pages.</summary>
    private const int TopicsRead = 1000;

    private const string Passphrase = @"one\two-and-some-more";
    private const string Saved = "/var/lib/connect-old";
    private static string Sql => $"mariadb -S {Installation.DataFolder}/{DatabaseSettings.Socket} connect -Ne";

    /// <summary>Runs a command as a process of the machine, so that the limit applies to it.</summary>
    private const string Within = "systemd-run --quiet --wait --pipe --collect";

    /// <summary>Enters the folder of the machine's control group, in version 1 or 2.</summary>
    private const string InGroup = "cd /sys/fs/cgroup; [ ! -d memory ] || cd memory;";

    private readonly BigBoard _board = new(PostCount / PostsPerTopic, PostCount, PostCount / 100);

    [Fact]
    public Task A_machine_with_1_GB_restores_deleted_posts_and_backs_up_100000_posts() =>
        TellAsync(
            A_board_is_installed,
            The_service_takes_the_passphrase_as_it_is_written,
            Deleted_posts_are_restored_in_the_documented_order,
            The_board_gets_its_posts_and_readers,
            The_continuous_backup_has_all_posts,
            The_verified_backup_fits_into_the_memory
        );

    private async Task A_board_is_installed()
    {
        Machines.MemoryMiB = LimitMiB;
        await Machines.BootAsync(count: 1);
        await First.RunAsync($"{Install}; ! command -v mariadb-binlog");
        await InitAsync();
        Assert.Equal($"{128 << 20}", (await First.RunAsync($"{Sql} 'SELECT @@innodb_buffer_pool_size'")).Trim());
        Token = (await First.RunAsync($"cat {Installation.TokenFile}")).Trim();
        await PostAsync(First);
    }

    private async Task The_service_takes_the_passphrase_as_it_is_written()
    {
        await First.RunAsync(
            $"""
            umask 077; install -d -o connect /var/backups/connect
            printf '%s\n' '{Passphrase}' >/root/secret
            printf '%s\r\n' 'CONNECT_BACKUP_PASSPHRASE={Passphrase}' 'export CONNECT_BACKUP_TARGET=/var/backups/connect # here' \
              >/etc/connect/backup.env
            """
        );
        await BackUpAsync();
        await BackupIsTriedAsync(First);
    }

    /// <summary>The steps of docs/runbook/rows-deleted.md.</summary>
    private async Task Deleted_posts_are_restored_in_the_documented_order()
    {
        const string Restore = $"{Within} connect restore /var/backups/connect --passphrase-file /root/secret --binary-logs";
        await PostAsync(First);
        await First.RunAsync(
            $"""
            {Sql} 'DELETE FROM post'
            systemctl stop 'connect-*'
            mkdir -m 700 {Saved}; cp -a /etc/connect {Saved}/settings
            cp -a {Installation.DataFolder}/binlog.* {Saved}
            """
        );
        var check = $"{Within} connect restore /var/backups/connect --binary-logs {Saved} --env-file {Saved}/settings/backup.env";
        Assert.Contains($"Posts: {Posts.Count}.", await First.RunAsync($"{check} --verify-only"), StringComparison.Ordinal);
        await First.RunAsync("connect wipe --force --yes");
        await InitAsync();
        Assert.Contains("not those of the new one", (await First.TryAsync($"{Restore} {Installation.DataFolder}")).Output);
        await First.RunAsync($"{Restore} {Saved}");
        await HealthyAsync();
        await AllPostsAreAtAsync(First);
        await BackupIsTriedAsync(First);
    }

    private async Task The_board_gets_its_posts_and_readers()
    {
        var filler = new Account("filler", RandomNumberGenerator.GetHexString(32));
        await First.RunAsync($"{Sql} \"SET sql_log_bin = 0; GRANT INSERT ON connect.* TO filler IDENTIFIED BY '{filler.Password}'\"");
        using (var database = new Database(new(First.Address, 3306), filler, "connect", new(On: true), maxThreads: 1, driverSeconds: 60))
            await _board.FillAsync(database, TextWriter.Null, default);
        using var guest = Guest();
        await Eventually.IsTrueAsync(
            async () => (await ReadAsync(guest, $"/search?q={_board.LastWord}")).Contains("<mark>", StringComparison.Ordinal),
            pause: TimeSpan.FromSeconds(2),
            deadline: 3 * Deadline
        );
        foreach (var topic in _board.Topics.Take(TopicsRead))
            await ReadAsync(guest, $"/t/{topic}");
    }

    /// <summary>The last full backup is older than the posts, so this is the trial restore after a very busy day.</summary>
    private async Task The_continuous_backup_has_all_posts()
    {
        var clock = Stopwatch.StartNew();
        var sent = await StatusAsync(First, status =>
            status.Backup?.Best is { } target && IsTried(target) && target.UnprotectedSeconds < clock.Elapsed.TotalSeconds
        );
        var options = $"--passphrase-file /root/secret --ring {sent.Backup!.Best!.Sender!.Ring} --verify-only";
        var log = await First.RunAsync($"{Within} connect restore /var/backups/connect {options}");
        Assert.Contains($"Posts: {PostCount + Posts.Count:N0}.", log, StringComparison.Ordinal);
    }

    private async Task The_verified_backup_fits_into_the_memory()
    {
        var sender = await First.RunAsync("systemctl show --value --property Id 'connect-backup-job@*' | xargs");
        using var guest = Guest();
        var backup = BackUpAsync();
        await Eventually.IsTrueAsync(
            async () =>
            {
                await ReadAsync(guest, $"/t/{_board.Topics[Random.Shared.Next(_board.Topics.Count)]}");
                return backup.IsCompleted;
            },
            pause: TimeSpan.FromMilliseconds(200),
            deadline: 3 * Deadline
        );
        var (log, peak) = await backup;
        Output.WriteLine(await First.RunAsync("grep -shE '^(Name|RssAnon|RssShmem)' /proc/[0-9]*/status | paste - - -; df -t tmpfs"));
        Assert.Contains($"Posts: {PostCount + Posts.Count:N0}.", log, StringComparison.Ordinal);
        await First.RunAsync($"systemctl is-active {sender}");
        Assert.Equal("oom_kill 0", (await First.RunAsync($"{InGroup} grep -shw oom_kill memory.oom_control memory.events || :")).Trim());
        await First.RunAsync("! systemctl show --property NRestarts 'connect-*.service' | grep '=[1-9]'");
        await StatusAsync(First, status => status is { Healthy: true } && status.Warnings.All(w => w.Runbook != "docs/runbook/backups.md"));
        await PostAsync(First);
        Assert.InRange(peak, 1, MaxUsedMiB);
    }

    private async Task InitAsync()
    {
        await First.RunAsync($"{Within} connect init --public-url https://{ThreeMachines.BoardName} {Https}");
        await HealthyAsync();
    }

    /// <returns>The service's log, and the peak of the memory that the kernel cannot take back: that of processes, and tmpfs.</returns>
    private async Task<(string Log, long PeakMiB)> BackUpAsync()
    {
        var samples = await First.RunAsync(
            $$"""
            {{InGroup}} since=$(date +@%s); systemctl start connect-backup &
            while [ -e /proc/$!/exe ]; do
              awk '$1 ~ /^(anon|total_rss)$/ { a = $2 } $1 ~ /shmem$/ { s = $2 } END { print int((a + s) / 1048576) }' memory.stat
              sleep 0.2
            done
            journalctl --sync; journalctl --unit connect-backup --since "$since" --output cat >/root/backup.log
            wait $! || { cat /root/backup.log; exit 1; }
            """
        );
        var used = samples.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(long.Parse).ToList();
        var log = await First.RunAsync("cat /root/backup.log");
        Output.WriteLine($"{log}Memory in MiB: {used[0]} before the backup, {used.Max()} at the peak. All: {string.Join(' ', used)}");
        Assert.Contains("all digests are equal", log, StringComparison.Ordinal);
        return (log, used.Max());
    }

    private HttpClient Guest()
    {
        var guest = Machines.BrowserAt(First);
        guest.DefaultRequestHeaders.ConnectionClose = false;
        guest.DefaultRequestHeaders.AcceptLanguage.ParseAdd("en");
        return guest;
    }

    /// <summary>One address reads faster than the limits allow, and a busy board asks readers to come back.</summary>
    private static async Task<string> ReadAsync(HttpClient reader, string path)
    {
        var text = "";
        await UntilAsync(async () =>
        {
            using var page = await reader.GetAsync(path);
            if (page.StatusCode is HttpStatusCode.TooManyRequests or HttpStatusCode.ServiceUnavailable)
                return false;
            text = await page.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
            return true;
        });
        return text;
    }
}
