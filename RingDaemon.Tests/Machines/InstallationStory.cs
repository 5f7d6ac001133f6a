using System.Diagnostics;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Tests.Machines;

/// <summary>What an operator does with the package, on three machines. It is one story, because machines are expensive.</summary>
[Trait("Run", "all")]
public sealed class InstallationStory(ITestOutputHelper output) : MachineStory(output)
{
    private const string Passphrase = "CONNECT_BACKUP_PASSPHRASE=only-for-this-test";
    private const string NextVersion = "0.3.0";
    private const string Upgrade = $"connect upgrade {NextVersion} --from /shared/releases";

    [Fact]
    public Task Three_fresh_machines_become_a_ring_and_keep_its_data() =>
        TellAsync(
            () => Machines.BootAsync(),
            Three_commands_a_machine_make_a_healthy_ring,
            Traffic_is_encrypted,
            A_stolen_database_password_does_not_work_without_a_certificate,
            A_second_run_changes_nothing_but_loads_a_renewed_certificate,
            The_machines_answer_for_the_name_while_DNS_is_on,
            No_post_fails_while_the_programs_of_a_machine_are_reloaded_and_restarted,
            Posts_and_an_open_page_go_on_after_their_load_balancer_is_killed,
            A_floating_address_leaves_a_machine_whose_load_balancer_is_stopped,
            The_first_machine_is_killed_and_comes_back,
            A_machine_that_lost_its_data_is_repaired_by_the_command_that_status_suggests,
            A_server_with_an_old_copy_of_its_data_gets_a_new_identity,
            A_rebuilt_machine_keeps_a_row_that_only_it_had,
            The_board_service_can_decode_pictures,
            Reinstalling_and_removing_keep_the_data,
            A_release_that_fails_on_the_last_machine_is_rolled_back_on_all,
            A_machine_that_loses_power_during_an_upgrade_starts_with_its_previous_version,
            A_machine_that_lost_everything_joins_again_with_its_name,
            Running_machines_get_zones_and_lose_them,
            A_target_of_the_ring_is_tested_and_used_by_all_machines,
            The_backup_service_refuses_a_temporary_folder_and_writes_to_another_one,
            A_machine_leaves,
            A_machine_that_left_loses_the_passwords_with_the_key,
            A_new_ring_can_use_a_load_balancer_on_another_machine,
            The_backup_is_restored_on_the_new_ring,
            A_machine_with_another_database_server_joins_and_leaves_that_server_alone
        );

    private async Task Three_commands_a_machine_make_a_healthy_ring()
    {
        await Task.WhenAll(Machines.All.Select(machine => machine.RunAsync(Install)));
        var join = JoinCommand().Match(await First.RunAsync($"connect init --public-url https://{ThreeMachines.BoardName} {Https}")).Value;
        await RefusedAsync(Second, $"{join[..^32]}{new string('0', 32)} {Https}", "does not accept this code");
        await RefusedAsync(Second, $"{join[..^65]}{new string('0', 32)}{join[^33..]} {Https}", "The code was not sent");
        await RefusedAsync(Second, join, "needs a certificate");
        await Second.RunAsync($"{join} {Https} --dry-run; test ! -e /etc/connect");

        // The third machine also plans to be n2. It pauses before it uses its code.
        const string Wait = """
            mkdir /root/pause; cd /root/pause
            printf '#!/bin/sh\ntouch "$0.waits"; while [ -e "$0.waits" ]; do sleep 0.2; done\n' >systemd-sysusers; chmod +x *
            """;
        var late = Third.RunAsync($"{Wait}; PATH=$PWD:$PATH {JoinCommand().Match(await First.RunAsync("connect invite")).Value} {Https}");
        await UntilAsync(async () => late.IsCompleted || (await Third.TryAsync("ls /root/pause/*.waits")).ExitCode == 0);
        var early = Second.RunAsync($"{join} {Https}");
        await UntilAsync(async () => early.IsCompleted || (await Second.TryAsync($"test -e {Installation.SettingsFile}")).ExitCode == 0);
        // The paused command has the lock.
        await RefusedAsync(Third, $"rm {Services.RunFolder}/lock; {join} {Https}", "does not accept this code");
        await Third.RunAsync("rm -f /root/pause/*.waits");
        await Task.WhenAll(early, late);
        Assert.Equal(["n1", "n2", "n3"], (await HealthyAsync()).Ring.Order);
        Token = (await First.RunAsync($"cat {Installation.TokenFile}")).Trim();
        await PostAsync(First);
        await AllPostsAreAtAsync(Third);
    }

    private async Task Traffic_is_encrypted()
    {
        var replica = await Second.RunAsync($"mariadb -S {Installation.DataFolder}/server.sock -e 'SHOW REPLICA STATUS\\G'");
        Assert.Contains("Master_SSL_Verify_Server_Cert: Yes", replica, StringComparison.Ordinal);
        var accounts = JsonNode.Parse(await First.RunAsync($"cat {MachineDatabase.AccountsFile}"))!;
        var login = $"MYSQL_PWD={accounts["peer"]!["password"]} mariadb -h {First.Address} -u connect_peer -e 'DO 1'";
        await Second.RunAsync($"{login} {CertificateOf("n2")}");
        Assert.NotEqual(0, (await Second.TryAsync($"{login} --ssl")).ExitCode);
        Assert.NotEqual(0, (await Second.TryAsync($"{login} --skip-ssl")).ExitCode);

        // A board trusts the headers that come through this port, so it needs the certificate of a member.
        var request =
            "printf 'GET /health/live HTTP/1.0\\r\\n\\r\\n' | "
            + $"openssl s_client -quiet -connect {First.Address}:{MachinePlan.BoardTlsPort}";
        Assert.Contains("certificate required", (await Second.TryAsync(request)).Output, StringComparison.Ordinal);
        var asMember = await Second.TryAsync($"{request} -cert /etc/connect/n2.crt -key /etc/connect/n2.key");
        Assert.Contains("200 OK", asMember.Output, StringComparison.Ordinal);

        // Every board knows that the user has HTTPS, also through the load balancer of another machine.
        using var browser = Machines.BrowserAt(Second);
        var served = new HashSet<string>();
        await UntilAsync(async () =>
        {
            using var page = await browser.GetAsync("/");
            if (page.IsSuccessStatusCode && page.Headers.Contains("Strict-Transport-Security"))
                served.UnionWith(page.Headers.GetValues("X-Connect-Node"));
            return served.Count == 3;
        });
        using var form = await browser.GetAsync("/signin");
        var cookies = form.Headers.GetValues("Set-Cookie").ToList();
        Assert.Equal(["connect-form", "connect-node"], cookies.Select(cookie => cookie.Split('=')[0]).Order());
        Assert.All(cookies, cookie => Assert.Contains("; secure", cookie, StringComparison.OrdinalIgnoreCase));
        using var plain = await browser.GetAsync($"http://{Second.Address}/channels");
        Assert.Equal($"https://{ThreeMachines.BoardName}/channels", plain.Headers.Location?.ToString());
    }

    private async Task A_stolen_database_password_does_not_work_without_a_certificate()
    {
        var password = (string)JsonNode.Parse(await First.RunAsync($"cat {MachineDatabase.AccountsFile}"))!["seed"]!["password"]!;
        foreach (var machine in Machines.All)
        {
            using var thief = new Database(new(machine.Address, 3306), new("connect_seed", password), null, tls: true, maxThreads: 1);
            var error = await Assert.ThrowsAnyAsync<Exception>(() =>
                thief.RunAsync(c => c.Execute("SELECT * FROM connect.post"), Deadline)
            );
            Assert.Contains("Access denied", error.Message, StringComparison.Ordinal);
        }
    }

    private async Task A_second_run_changes_nothing_but_loads_a_renewed_certificate()
    {
        const string Processes = "systemctl show --property MainPID connect-database connect-daemon connect-board connect-balancer";
        var before = await First.RunAsync(Processes);
        Assert.Contains("Nothing had to be changed", await First.RunAsync("connect init"), StringComparison.Ordinal);
        using var renewed = X509Certificate2.CreateFromPem(Machines.RenewCertificate());
        await First.RunAsync("connect init");
        await UntilAsync(async () =>
        {
            using var client = new TcpClient(First.Address, 443);
            await using var tls = new SslStream(client.GetStream());
            var options = Machines.BrowserTrust();
            options.TargetHost = ThreeMachines.BoardName;
            await tls.AuthenticateAsClientAsync(options).WaitAsync(Deadline);
            return tls.RemoteCertificate!.GetCertHashString() == renewed.Thumbprint;
        });
        Assert.Equal(before, await First.RunAsync(Processes));
    }

    private async Task The_machines_answer_for_the_name_while_DNS_is_on()
    {
        const string Packages = "systemctl mask gdnsd; apt-get install --yes --no-install-recommends gdnsd bind9-dnsutils";
        // The machines have no resolver, and the check of the delegation must stay in their network.
        var on = $"connect dns on --resolver {First.Address}";
        Assert.Contains("gdnsd is not installed", (await First.TryAsync(on)).Output, StringComparison.Ordinal);
        await Task.WhenAll(Machines.All.Select(machine => machine.RunAsync(Packages)));
        await HealthyAsync();
        Assert.Contains($"IN A {Third.Address}", await First.RunAsync($"{on} --wait 240"), StringComparison.Ordinal);
        await AllNameAsync(First, Second, Third);

        var replaced = (await Third.RunAsync("pidof -s gdnsd; systemctl reload connect-dns")).Split('\n')[0];
        await UntilAsync(async () => (await Third.TryAsync($"test -e /proc/{replaced}")).ExitCode != 0);
        await Third.RunAsync("systemctl stop connect-balancer");
        await AllNameAsync(First, Second);
        Assert.Equal("0", (await Third.RunAsync("systemctl show --value --property NRestarts connect-dns")).Trim());
        await Third.RunAsync("systemctl start connect-balancer");
        await AllNameAsync(First, Second, Third);

        await Second.RunAsync("connect dns off --yes");
        foreach (var machine in Machines.All)
        {
            await UntilAsync(async () => (await machine.TryAsync("test -e /etc/connect/dns")).ExitCode != 0);
            var states = await machine.TryAsync("systemctl is-active connect-dns || systemctl is-enabled connect-dns");
            Assert.Equal("inactive\ndisabled", states.Output.Trim());
        }

        async Task AllNameAsync(params Container[] wanted)
        {
            foreach (var dig in Machines.All.Select(server => $"dig +short @{server.Address} {ThreeMachines.BoardName} | sort"))
                await UntilAsync(async () => (await First.RunAsync(dig)).Trim() == string.Join('\n', wanted.Select(m => m.Address)));
        }
    }

    private async Task No_post_fails_while_the_programs_of_a_machine_are_reloaded_and_restarted()
    {
        string[] commands =
        [
            "test -s /run/connect-balancer/members.state; systemctl reload connect-balancer",
            "systemctl restart connect-board",
            "systemctl restart connect-daemon",
            // As in an upgrade from a release with another configuration, whose daemon saves no members.
            "systemctl stop connect-board connect-daemon; rm /run/connect-balancer/members.state; "
                + "echo '# earlier' >>/etc/connect/haproxy.cfg; connect init",
        ];
        await HealthyAsync();
        await NoPostFailsDuringAsync(async () =>
        {
            foreach (var command in commands)
            {
                await Third.RunAsync(command);
                await HealthyAsync();
            }
        });
    }

    private async Task Posts_and_an_open_page_go_on_after_their_load_balancer_is_killed()
    {
        const int Replies = 200;
        using var browser = Machines.BrowserAt(Second);
        using var end = new CancellationTokenSource();
        var page = new ReconnectingPage(browser, Posts.Keys.First());
        var listening = page.ListenAsync(end.Token);
        await page.Opened.WaitAsync(Deadline);
        List<Task<(TimeSpan Saved, TimeSpan Shown)>> replies = [];
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (replies.Count < Replies && await pace.WaitForNextTickAsync())
        {
            replies.Add(ReplyAsync());
            if (replies.Count == Replies / 2)
                await Second.RunAsync("systemctl kill --signal KILL connect-balancer");
        }
        var after = (await Task.WhenAll(replies))[(Replies / 2)..];
        Output.WriteLine($"{after.Max(r => r.Saved).TotalSeconds, 4:0.0} s  the longest wait of a post after the kill, at 20 a second");
        Output.WriteLine($"{after.Max(r => r.Shown).TotalSeconds, 4:0.0} s  the longest time until the open page had it");
        Assert.Equal("1", (await Second.RunAsync("systemctl show --value --property NRestarts connect-balancer")).Trim());
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => listening);

        async Task<(TimeSpan, TimeSpan)> ReplyAsync()
        {
            var (text, began) = ($"Reply {Guid.NewGuid():N}", Stopwatch.GetTimestamp());
            await CreateAsync(Second, $"/api/v1/topics/{Posts.Keys.First()}/posts", new { body = text });
            var saved = Stopwatch.GetElapsedTime(began);
            await UntilAsync(() => Task.FromResult(page.ArrivalOf(text) is not null));
            return (saved, Stopwatch.GetElapsedTime(began, page.ArrivalOf(text)!.Value));
        }
    }

    private async Task A_floating_address_leaves_a_machine_whose_load_balancer_is_stopped()
    {
        var init = $"connect init --floating-address {Machines.FreeAddress}";
        var refusal = (await First.TryAsync("connect init --floating-address 192.0.2.1")).Output;
        Assert.Contains("apt-get install keepalived", refusal, StringComparison.Ordinal);
        Assert.Contains("192.0.2.1 is not an address for a machine in", refusal, StringComparison.Ordinal);
        await Task.WhenAll(Machines.All.Select(machine => machine.RunAsync("apt-get install --yes --no-install-recommends keepalived")));
        refusal = (await First.TryAsync($"connect init --floating-address {Second.Address}")).Output;
        Assert.Contains("is the address of a node", refusal, StringComparison.Ordinal);
        await Second.RunAsync(init);
        await FloatingAddressIsAtAsync(Second);
        await First.RunAsync(init);

        await Second.RunAsync("systemctl stop connect-balancer");
        await FloatingAddressIsAtAsync(First);
        await Second.RunAsync("connect init");
        await Third.RunAsync(init);
        await HealthyAsync();
        Assert.Contains("Nothing had to be changed", await First.RunAsync("connect init"), StringComparison.Ordinal);
        await Third.RunAsync("connect init --floating-address none; ! systemctl is-active connect-floating-address");
    }

    private async Task The_first_machine_is_killed_and_comes_back()
    {
        await FloatingAddressIsAtAsync(First);
        var clock = Stopwatch.StartNew();
        await First.KillAsync();
        await FloatingAddressAnswersAsync();
        Output.WriteLine($"{clock.Elapsed.TotalSeconds, 4:0.0} s  from the kill to a page at the floating address");
        await StatusAsync(Third, status =>
            status.Ring.Closed && status.Nodes[0] is { State: NodeState.Unreachable, InLoadBalancer: false }
        );
        await PostAsync(Second);
        await AllPostsAreAtAsync(Third);
        await First.BootAsync();
        await HealthyAsync();
        await AllPostsAreAtAsync(First);
    }

    private async Task A_machine_that_lost_its_data_is_repaired_by_the_command_that_status_suggests()
    {
        var before = (await HealthyAsync()).Nodes[0].ServerId;
        await First.RunAsync($"systemctl stop connect-database; rm -r {Installation.DataFolder}");
        await StatusAsync(Second, status => status.Problems.Any(problem => problem.Fix == "on n1: connect init"));
        await First.RunAsync("connect init");
        Assert.NotEqual(before, (await HealthyAsync()).Nodes[0].ServerId);
        await AllPostsAreAtAsync(First);
    }

    private async Task A_server_with_an_old_copy_of_its_data_gets_a_new_identity()
    {
        var data = Installation.DataFolder;
        await Second.RunAsync($"systemctl stop connect-database; cp -a {data} /root/old; systemctl start connect-database");
        var before = (await HealthyAsync()).Nodes[1].ServerId;
        await PostAsync(Second);
        await Second.RunAsync($"systemctl stop connect-database; rm -r {data}; mv /root/old {data}; systemctl start connect-database");
        await StatusAsync(First, status => status.Healthy && status.Nodes[1].ServerId != before);
        await AllPostsAreAtAsync(Second);
    }

    private async Task A_rebuilt_machine_keeps_a_row_that_only_it_had()
    {
        var sql = $"mariadb -S {Installation.DataFolder}/{DatabaseSettings.Socket} connect -Ne";
        var key = $"0x{Guid.CreateVersion7():N}";
        await Second.RunAsync($"{sql} \"SET sql_log_bin = 0; INSERT INTO channel VALUES ({key}, 2, {key}, 'kept', 'Kept')\"");
        Assert.DoesNotContain("Not read", await Second.RunAsync("connect rebuild"), StringComparison.Ordinal);
        await HealthyAsync();
        await UntilAsync(async () => (await First.RunAsync($"{sql} 'SELECT title FROM channel WHERE id = {key}'")).Trim() == "Kept");
        await AllPostsAreAtAsync(Second);
    }

    private async Task The_board_service_can_decode_pictures()
    {
        using var browser = Machines.BrowserAt(First);
        browser.DefaultRequestHeaders.Authorization = new("Bearer", Token);
        using var picture = new StreamContent(File.OpenRead(Path.Combine(Programs.Repository, "docs/images/console.png")));
        using var answer = await browser.PostAsync("/api/v1/files?name=console.png", picture);
        Assert.Matches("\"width\":[1-9]", await answer.Content.ReadAsStringAsync());
    }

    private async Task Reinstalling_and_removing_keep_the_data()
    {
        var before = (await HealthyAsync()).Nodes[2].ServerId;
        await Third.RunAsync($"{Install} --reinstall");
        await HealthyAsync();
        await Third.RunAsync("apt-get purge --yes connect; test ! -e /opt/connect");
        Assert.Equal("", await Third.RunAsync("systemctl list-units --no-legend --state active,activating 'connect-*'"));
        await PostAsync(First);
        await Third.RunAsync("tar -xzf /shared/connect_*.tar.gz -C /; connect init");
        Assert.Equal(before, (await HealthyAsync()).Nodes[2].ServerId);
        await AllPostsAreAtAsync(Third);
        await UntilAsync(async () => (await Third.TryAsync("connect checksum")).ExitCode == 0);
    }

    /// <summary>The last machine was installed from the archive, and the others from the package.</summary>
    private async Task A_release_that_fails_on_the_last_machine_is_rolled_back_on_all()
    {
        var before = await VersionsAsync();
        await Machines.AddHalfBrokenReleaseAsync(NextVersion);
        Assert.Contains("trusts no key", (await First.TryAsync(Upgrade)).Output, StringComparison.Ordinal);
        foreach (var machine in Machines.All)
            await machine.RunAsync($"install -D /shared/release.pem {Installation.ReleaseKeysFolder}/release.pem");

        var upgrade = First.TryAsync(Upgrade);
        await NoPostFailsDuringAsync(() => upgrade);
        var result = await upgrade;
        Output.WriteLine(result.Output);
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("its services end again and again", result.Output, StringComparison.Ordinal);
        await Second.RunAsync($"grep -q 'status installed connect.* {NextVersion}' /var/log/dpkg.log");
        Assert.Equal(before, await VersionsAsync());
        await HealthyAsync();
        await AllPostsAreAtAsync(Third);
    }

    private async Task A_machine_that_loses_power_during_an_upgrade_starts_with_its_previous_version()
    {
        var before = await VersionsAsync();
        var upgrade = Second.TryAsync(Upgrade);
        await UntilAsync(async () => (await First.TryAsync($"grep -q ' trial$' {Installation.InstallerFolder}/state")).ExitCode == 0);
        await First.KillAsync();
        await PostAsync(Second);
        await First.BootAsync();
        var result = await upgrade;
        Output.WriteLine(result.Output);
        Assert.Equal(1, result.ExitCode);
        Assert.Equal(before, await VersionsAsync());
        await HealthyAsync();
        await AllPostsAreAtAsync(First);
    }

    private async Task A_machine_that_lost_everything_joins_again_with_its_name()
    {
        await First.RunAsync("systemctl stop 'connect-*'; rm -r /etc/connect /var/lib/connect /var/lib/connect-database");
        await First.RunAsync($"{JoinCommand().Match(await Third.RunAsync("connect invite")).Value} {Https}");
        Assert.Equal(["n1", "n2", "n3"], (await HealthyAsync()).Ring.Order);
        await AllPostsAreAtAsync(First);
    }

    private async Task Running_machines_get_zones_and_lose_them()
    {
        await First.RunAsync("connect init --zone a");
        await Second.RunAsync("connect init --zone a");
        await Third.RunAsync("connect init --zone b");
        await StatusAsync(First, status => status.Healthy && status.Nodes.Select(n => n.Zone).ToArray() is ["a", "a", "b"]);
        Assert.Contains("Nothing had to be changed", await Third.RunAsync("connect init"), StringComparison.Ordinal);
        await PostAsync(First);

        // Without weights, the nodes would answer in turn.
        using var browser = Machines.BrowserAt(Third);
        var inRow = 0;
        await UntilAsync(async () =>
        {
            using var page = await browser.GetAsync("/health/live");
            inRow = page.IsSuccessStatusCode && page.Headers.GetValues("X-Connect-Node").Single() == "n3" ? inRow + 1 : 0;
            return inRow == 10;
        });

        foreach (var machine in Machines.All.Reverse())
            await machine.RunAsync("connect init --zone default");
        await StatusAsync(First, status => status.Healthy && status.ByZone().Count == 0);
    }

    private async Task A_target_of_the_ring_is_tested_and_used_by_all_machines()
    {
        const string Set = "echo only-for-this-test | connect settings set backup:target=/srv/ring backup:passphraseFile=-";
        const string NoJob = "test -z \"$(systemctl list-units --no-legend 'connect-backup-job@*')\"";
        await First.RunAsync($"{NoJob}; install -d -o connect /srv/ring");
        Assert.Contains("On n2, the user connect", (await First.TryAsync(Set)).Output, StringComparison.Ordinal);
        await Task.WhenAll(Machines.All.Select(machine => machine.RunAsync("install -d -o connect /srv/ring")));
        await First.RunAsync(Set);
        await StatusAsync(First, status => status.Backup?.Targets.Count(IsTried) == 3);
        await First.RunAsync("connect backup; systemctl restart connect-daemon"); // the sender must cope with files of root
        await StatusAsync(First, status => status.Healthy && status.Backup?.Targets.Count(IsTried) == 3);
        await First.RunAsync("connect settings unset backup");
        await UntilAsync(async () => (await Third.TryAsync(NoJob)).ExitCode == 0);
    }

    private async Task The_backup_service_refuses_a_temporary_folder_and_writes_to_another_one()
    {
        await Third.RunAsync($"! {Backup("/tmp/backups")}");
        await StatusAsync(Third, status => status.Warnings.Any(w => w.Reason.Contains("would be deleted", StringComparison.Ordinal)));
        await Third.RunAsync($"install -d -o connect /srv/backups; {Backup("/srv/backups")}");
        await StatusAsync(Third, status => status.Backup?.Targets is [{ Node: "n3" } own] && IsTried(own));

        static string Backup(string target) =>
            $"(umask 077; printf '%s\\n' {Passphrase} CONNECT_BACKUP_TARGET={target} >/etc/connect/backup.env; "
            + "systemctl start connect-backup)";
    }

    private async Task A_machine_leaves()
    {
        await UntilAsync(async () => (await Third.TryAsync("connect leave --yes")).ExitCode == 0);
        await StatusAsync(First, status => status.Healthy && status.Nodes.Count(n => n.InLoadBalancer) == 2);
    }

    private async Task A_machine_that_left_loses_the_passwords_with_the_key()
    {
        var password = JsonNode.Parse(await Third.RunAsync($"cat {MachineDatabase.AccountsFile}"))!["seed"]!["password"];
        var login = $"MYSQL_PWD={password} mariadb -h {First.Address} -u connect_seed -e 'DO 1' {CertificateOf("n3")}";
        await First.RunAsync("connect key rotate");
        Assert.Contains("Access denied", (await Third.TryAsync(login)).Output, StringComparison.Ordinal);
        await StatusAsync(First, status => status.Healthy);
    }

    private static string CertificateOf(string node) => $"--ssl --ssl-cert /etc/connect/{node}.crt --ssl-key /etc/connect/{node}.key";

    private async Task A_new_ring_can_use_a_load_balancer_on_another_machine()
    {
        await Task.WhenAll(Machines.All.Select(machine => machine.RunAsync("systemctl stop 'connect-*'")));
        var init = $"connect init --address {Third.Address} --public-url http://{First.Address} --trusted-proxies {First.Address}/32";
        await Third.RunAsync($"rm -r /etc/connect /var/lib/connect /var/lib/connect-database; {init} --zone a");
        Assert.Contains("Nothing had to be changed", await Third.RunAsync(init), StringComparison.Ordinal);
        await Third.RunAsync("! systemctl is-active connect-balancer");
        await StatusAsync(Third, status => status.Healthy);
        await First.RunAsync(
            $"sed 's/10.0.0.11/{Third.Address}/' /opt/connect/config/own-haproxy.cfg >/root/own.cfg; haproxy -D -f /root/own.cfg"
        );
        using var browser = Machines.BrowserAt(First);
        await UntilAsync(async () => (await browser.GetAsync($"http://{First.Address}/")).IsSuccessStatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await browser.GetAsync($"http://{First.Address}/metrics")).StatusCode);
    }

    private async Task The_backup_is_restored_on_the_new_ring()
    {
        foreach (var option in (string[])["--verify-only", "--dry-run", ""])
            await Third.RunAsync($"{Passphrase} connect restore /srv/backups {option}");
        Assert.DoesNotContain(ProblemKind.BalancerEmpty.Name, (await Third.TryAsync("connect status")).Output, StringComparison.Ordinal);
        await StatusAsync(Third, status => status.Healthy);
        using var browser = Machines.BrowserAt(First);
        await UntilAsync(async () =>
        {
            using var page = await browser.GetAsync($"http://{First.Address}/c/general");
            var html = await page.Content.ReadAsStringAsync();
            return Posts.Values.All(title => html.Contains(title, StringComparison.Ordinal));
        });
    }

    private async Task A_machine_with_another_database_server_joins_and_leaves_that_server_alone()
    {
        const string Client = "mariadb --no-defaults -S /srv/shop/sock -N -e";
        await Second.RunAsync(
            """
            rm -r /etc/connect /var/lib/connect /var/lib/connect-database
            mariadb-install-db --no-defaults --force --datadir=/srv/shop --user=nobody
            systemd-run --unit shop /usr/sbin/mariadbd --no-defaults --datadir=/srv/shop --user=nobody --socket=sock
            """
        );
        await UntilAsync(async () => (await Second.TryAsync($"{Client} 'CREATE DATABASE shop'")).ExitCode == 0);
        var join = $"{JoinCommand().Match(await Third.RunAsync("connect invite")).Value} --trusted-proxies {First.Address}/32";
        await RefusedAsync(Second, join, "keep it and add --database-port");
        await RefusedAsync(Second, $"{join} --database-port {MachinePlan.DaemonPort}", "Use another one in --database-port");
        Assert.Contains("TCP 3307, ", await Second.RunAsync($"{join} --database-port 3307 --zone b"), StringComparison.Ordinal);
        await StatusAsync(Third, status => status is { Healthy: true, Nodes: [{ Zone: "a" }, { Zone: "b" }] });
        Assert.Contains("Nothing had to be changed", await Second.RunAsync("connect init"), StringComparison.Ordinal);
        Assert.Contains("has port 3307", (await Second.TryAsync("connect init --database-port 3308")).Output, StringComparison.Ordinal);
        var schemas = (await Second.RunAsync($"{Client} 'SHOW DATABASES'")).Split('\n');
        Assert.Equal((true, false), (schemas.Contains("shop"), schemas.Contains("connect")));
    }

    private Task<string[]> VersionsAsync() =>
        Task.WhenAll(Machines.All.Select(machine => machine.RunAsync($"cat {Installation.ProgramFolder}/VERSION")));

    /// <summary>Waits until only this machine has the floating address, and users get pages there.</summary>
    private async Task FloatingAddressIsAtAsync(Container wanted)
    {
        foreach (var machine in Machines.All.OrderBy(machine => machine != wanted))
            await UntilAsync(async () =>
                (await machine.RunAsync($"ip address show to {Machines.FreeAddress}")).Length > 0 == (machine == wanted)
            );
        await FloatingAddressAnswersAsync();
    }

    /// <summary>Requests start at a fixed rate, because one that was sent to a dead machine gets no answer.</summary>
    private async Task FloatingAddressAnswersAsync()
    {
        using var browser = Machines.BrowserAt(Machines.FreeAddress);
        var requests = new List<Task<HttpResponseMessage>>();
        await UntilAsync(() =>
        {
            requests.Add(browser.GetAsync("/"));
            return Task.FromResult(
                requests.Exists(request => request is { IsCompletedSuccessfully: true, Result.IsSuccessStatusCode: true })
            );
        });
    }
}
