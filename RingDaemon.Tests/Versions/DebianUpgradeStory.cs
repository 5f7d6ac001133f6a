using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.Cli.Machines;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Machines;

namespace Connect.RingDaemon.Tests.Versions;

/// <summary>The steps of docs/start/versions.md from Debian 12 (MariaDB 10.11, HAProxy 2.6) to Debian 13 (MariaDB 11.8, HAProxy 3.0), and
/// what must work there. It is one story, because machines are expensive.</summary>
[Trait("Run", "all")]
public sealed class DebianUpgradeStory(ITestOutputHelper output) : MachineStory(output)
{
    private static string Socket => $"{Installation.DataFolder}/{DatabaseSettings.Socket}";
    private static string Sql => $"mariadb -S {Socket} connect -Ne";
    private const string Init = $"connect init --public-url https://{ThreeMachines.BoardName} {Https}";
    private const string Passphrase = "CONNECT_BACKUP_PASSPHRASE=only-for-this-test";

    private readonly List<string> _replies = [];

    private string Topic => Posts.Keys.First();

    [Fact]
    public Task A_ring_goes_from_Debian_12_to_13_under_posts_and_works_there() =>
        TellAsync(
            Two_machines_with_Debian_12_form_a_ring,
            The_second_machine_is_upgraded,
            A_new_machine_with_Debian_13_joins_the_mixed_ring,
            The_first_machine_is_upgraded,
            Old_binary_logs_expire,
            A_machine_fails_and_returns,
            Users_behind_nginx_get_live_updates,
            A_backup_is_restored_on_a_new_ring
        );

    private async Task Two_machines_with_Debian_12_form_a_ring()
    {
        await Machines.BootAsync(2, "bookworm");
        await Machines.SharePackagesAsync("trixie");
        await Task.WhenAll(Machines.All.Select(machine => machine.RunAsync(Install)));
        await Second.RunAsync($"{JoinCommand().Match(await First.RunAsync(Init)).Value} {Https}");
        Token = (await First.RunAsync($"cat {Installation.TokenFile}")).Trim();
        await PostAsync(First);
        await VersionsAreAsync("10.11", "10.11");
    }

    private async Task The_second_machine_is_upgraded()
    {
        await UnderPostsAsync(First, () => UpgradeAsync(Second));
        await VersionsAreAsync("10.11", "11.8");
    }

    private async Task A_new_machine_with_Debian_13_joins_the_mixed_ring()
    {
        await Machines.AddAsync(1, "trixie");
        await Third.RunAsync(Install);
        var join = JoinCommand().Match(await First.RunAsync("connect invite")).Value;
        await UnderPostsAsync(Second, () => Third.RunAsync($"{join} {Https}"));
        await VersionsAreAsync("10.11", "11.8", "11.8");
    }

    private async Task The_first_machine_is_upgraded()
    {
        await UnderPostsAsync(Third, () => UpgradeAsync(First));
        await VersionsAreAsync("11.8", "11.8", "11.8");
    }

    /// <summary>With the default of this variable, MariaDB 11.8 removes no log while no replica is connected.</summary>
    private async Task Old_binary_logs_expire()
    {
        foreach (var machine in Machines.All)
            Assert.Equal("0", (await machine.RunAsync($"{Sql} 'SELECT @@slave_connections_needed_for_purge'")).Trim());
        var oldest = $"{Installation.DataFolder}/binlog.000001";
        await First.RunAsync($"{Sql} 'FLUSH BINARY LOGS'; test -e {oldest}; touch -d '8 days ago' {oldest}");
        await UntilAsync(async () => (await First.TryAsync($"{Sql} 'FLUSH BINARY LOGS'; test ! -e {oldest}")).ExitCode == 0);

        await First.RunAsync($"{Sql} 'SET GLOBAL slave_connections_needed_for_purge = 1'");
        await StatusAsync(First, status => status.Warnings.Any(w => w.Reason.Contains("never expire", StringComparison.Ordinal)));
    }

    private Task A_machine_fails_and_returns() => UnderPostsAsync(Second, async () =>
        {
            await First.KillAsync();
            await StatusAsync(Third, status => status.Ring.Closed && status.Nodes[0].State == NodeState.Unreachable);
            await PostAsync(Second);
            await AllPostsAreAtAsync(Third);
            await First.BootAsync();
        });

    private async Task Users_behind_nginx_get_live_updates()
    {
        await First.RunAsync($"""sed -i 's/"trustedProxies": \[/&"{Machines.OwnAddress}",/' {Installation.SettingsFile}; connect init""");
        await using var nginx = new Nginx();
        await nginx.StartAsync([$"{First.Address}:80"], ($"{Machines.Shared}/board.crt", $"{Machines.Shared}/board.key"));
        using var browser = Machines.BrowserAt($"127.0.0.1:{nginx.HttpsPort}");
        await UntilAsync(async () => (await browser.GetAsync("/")).IsSuccessStatusCode);
        using var form = await browser.GetAsync("/signin");
        Assert.All(form.Headers.GetValues("Set-Cookie"), cookie => Assert.Contains("; secure", cookie, StringComparison.OrdinalIgnoreCase));

        using var end = new CancellationTokenSource();
        var page = new ReconnectingPage(browser, Topic);
        var listening = page.ListenAsync(end.Token);
        await page.Opened.WaitAsync(Deadline);
        var text = await ReplyAsync(Second);
        await UntilAsync(() => Task.FromResult(page.ArrivalOf(text) is not null));
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => listening);
    }

    private async Task A_backup_is_restored_on_a_new_ring()
    {
        await AllRepliesAreAtAsync(Third);
        await Third.RunAsync(
            $"""
            install -d -o connect /srv/backups
            printf '%s\n' {Passphrase} CONNECT_BACKUP_TARGET=/srv/backups >/etc/connect/backup.env
            systemctl start connect-backup
            """
        );
        await BackupIsTriedAsync(Third);
        await First.KillAsync();
        await Second.KillAsync();
        await Third.RunAsync($"systemctl stop 'connect-*'; rm -r /etc/connect /var/lib/connect /var/lib/connect-database; {Init}");
        await Third.RunAsync($"{Passphrase} connect restore /srv/backups");
        await StatusAsync(Third, status => status.Healthy);
        await AllRepliesAreAtAsync(Third);
    }

    /// <summary>The files are what <c>apt-get full-upgrade</c> would fetch.</summary>
    private static async Task UpgradeAsync(Container machine)
    {
        await machine.RunAsync("systemctl stop connect-board connect-daemon connect-database");
        await machine.RunAsync(
            "apt-get install --yes --no-install-recommends -o Dpkg::Options::=--force-confold -o Dpkg::Options::=--force-unsafe-io "
                + "$(ls /shared/trixie/*.deb | grep -v -e /lego_ -e /pebble_ -e /keepalived_ -e /gdnsd_)"
        );
        await machine.KillAsync();
        await machine.BootAsync();
        await UntilAsync(async () => (await machine.TryAsync($"{Sql} 'DO 0'")).ExitCode == 0);
        var noted = await machine.RunAsync($"cat {Path.GetDirectoryName(Socket)}/mariadb_upgrade_info");
        Assert.StartsWith("11.8", noted, StringComparison.Ordinal);
        Assert.Contains("version 3.0", await machine.RunAsync("haproxy -v"), StringComparison.Ordinal);
    }

    /// <summary>Users post through a machine until the ring is healthy after the change. Then every node must have every post.</summary>
    private async Task UnderPostsAsync(Container through, Func<Task> change)
    {
        var changing = ChangeAsync();
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(1));
        do await ReplyAsync(through);
        while (!changing.IsCompleted && await pace.WaitForNextTickAsync());
        await changing;
        foreach (var machine in Machines.All)
            await AllRepliesAreAtAsync(machine);
        await UntilAsync(async () => (await through.TryAsync("connect checksum")).ExitCode == 0);

        async Task ChangeAsync()
        {
            await change();
            await HealthyAsync();
        }
    }

    private async Task<string> ReplyAsync(Container through)
    {
        var text = $"Reply {Guid.NewGuid():N}";
        await CreateAsync(through, $"/api/v1/topics/{Topic}/posts", new { body = text });
        _replies.Add(text);
        return text;
    }

    /// <summary>Asks the machine's own board, without a load balancer.</summary>
    private async Task AllRepliesAreAtAsync(Container machine)
    {
        using var browser = Machines.BrowserAt(machine);
        browser.DefaultRequestHeaders.Authorization = new("Bearer", Token);
        var posts = $"http://{machine.Address}:{MachinePlan.BoardPort}/api/v1/topics/{Topic}/posts?limit=200";
        await UntilAsync(async () =>
        {
            var (missing, after) = (_replies.ToHashSet(), "");
            while (true)
            {
                using var answer = await browser.GetAsync(posts + after);
                if (answer.StatusCode == HttpStatusCode.ServiceUnavailable)
                    return false;
                answer.EnsureSuccessStatusCode();
                var page = (await answer.Content.ReadFromJsonAsync<JsonObject>())!;
                missing.ExceptWith(page["items"]!.AsArray().Select(post => (string)post!["body"]!));
                if ((string?)page["next"] is not { } next)
                    return missing.Count == 0;
                after = $"&after={Uri.EscapeDataString(next)}";
            }
        });
    }

    private async Task VersionsAreAsync(params string[] wanted) =>
        Assert.Equal(
            wanted,
            (await Task.WhenAll(Machines.All.Select(m => m.RunAsync($"{Sql} \"SELECT SUBSTRING_INDEX(VERSION(), '.', 2)\"")))).Select(
                version => version.Trim()
            )
        );
}
