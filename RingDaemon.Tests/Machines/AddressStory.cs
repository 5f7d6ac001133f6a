using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Machines;

/// <summary>Machines get new addresses, are repaired, and are removed.</summary>
[Trait("Run", "all")]
public sealed class AddressStory(ITestOutputHelper output) : MachineStory(output)
{
    [Fact]
    public Task Machines_get_new_addresses_and_lose_nothing() =>
        TellAsync(
            () => Machines.BootAsync(),
            The_only_node_names_the_fix_for_a_new_address_and_moves,
            Init_mends_secret_files_and_adds_rules_for_AppArmor,
            Status_waits_for_a_slow_daemon_and_shows_the_services_if_there_is_none,
            Two_more_machines_join,
            All_machines_swap_their_addresses,
            All_machines_get_addresses_that_no_member_knows,
            A_node_moves_to_a_second_address_and_another_to_a_host_name,
            Status_names_a_stopped_keepalived,
            A_node_that_is_starting_cannot_be_forgotten,
            No_word_of_a_post_stays_on_a_wiped_machine
        );

    private async Task The_only_node_names_the_fix_for_a_new_address_and_moves()
    {
        await Task.WhenAll(Machines.All.Select(machine => machine.RunAsync(Install)));
        await First.RunAsync($"connect init --public-url https://{ThreeMachines.BoardName} {Https}");
        Token = (await First.RunAsync($"cat {Installation.TokenFile}")).Trim();
        await PostAsync(First);
        await First.RebootAsync(AddressOf(21));

        var fix = $"connect init --address {First.Address}";
        Assert.Equal($"on n1: {fix}", Assert.Single((await StatusAsync(First, status => !status.Healthy)).Problems).Fix);
        foreach (var verb in (string[])["init", "leave --yes", "backup /var/backups/connect"])
            await FailsAsync(First, $"CONNECT_BACKUP_PASSPHRASE=only-for-this-test connect {verb}", fix);
        await FailsAsync(First, "connect wipe", "may have the only copy");
        foreach (var unit in (string[])[Installation.DaemonService, Installation.BoardService])
            await UntilAsync(async () => (await First.TryAsync($"journalctl -u {unit} | grep -q 'connect init --address'")).ExitCode == 0);
        await First.RunAsync("if journalctl -u 'connect-*' | grep Unhandled; then exit 1; fi");

        await First.RunAsync($"{fix} --dry-run; grep -q {AddressOf(11)} {Installation.SettingsFile}; {fix}");
        Assert.Equal("", (await First.TryAsync($"grep -rlF {AddressOf(11)} {Installation.SettingsFolder}")).Output);
        await AllPostsAreAtAsync(First);
    }

    private async Task Init_mends_secret_files_and_adds_rules_for_AppArmor()
    {
        const string Secret = "/etc/connect/mail.password";
        const string Mail = $$"""  "mail": { "passwordFile": "{{Secret}}" },""";
        await First.RunAsync($"sed -i '1a {Mail}' {Installation.SettingsFile}; mkdir -p /etc/apparmor.d/local");
        Assert.Contains($"names {Secret}, but there is no such file", await First.RunAsync("connect init --dry-run"));
        await First.RunAsync($"echo secret >{Secret}; chmod 640 {Secret}");
        Assert.Contains($"Give {Secret} to the user connect", await First.RunAsync("connect init --dry-run"));
        Assert.Equal("root 640\n", await First.RunAsync($"stat -c '%U %a' {Secret}"));
        await First.RunAsync("connect init");
        Assert.Equal("connect 600\n", await First.RunAsync($"stat -c '%U %a' {Secret}"));
        Assert.Contains("/etc/connect/database.apparmor", await First.RunAsync("cat /etc/apparmor.d/local/mariadbd"));
        Assert.Contains("\"/var/lib/connect-database/{,**}\" rwk,", await First.RunAsync("cat /etc/connect/database.apparmor"));
        Assert.Contains("Nothing had to be changed", await First.RunAsync("connect init"));
    }

    private async Task Status_waits_for_a_slow_daemon_and_shows_the_services_if_there_is_none()
    {
        await First.RunAsync("systemctl kill --signal STOP connect-daemon; touch /root/progress");
        var status = First.TryAsync("connect status 2>/root/progress");
        await UntilAsync(async () => (await First.RunAsync("cat /root/progress")).Split("may be overloaded").Length > 2);
        await First.RunAsync("systemctl kill --signal CONT connect-daemon");
        Assert.Contains("MYSQL", (await status).Output);
        Assert.DoesNotContain("known from this machine", await First.RunAsync("cat /root/progress"));

        await First.RunAsync("systemctl stop connect-daemon");
        var report = await StatusAsync(First, found => !found.Healthy);
        Assert.Equal((true, false), (report.Nodes[0].Mysql.Up, report.Nodes[0].Daemon.Up));
        Assert.Equal("on n1: connect init", Assert.Single(report.Problems).Fix);
        await First.RunAsync("connect init");
    }

    private async Task Two_more_machines_join()
    {
        foreach (var (machine, member) in ((Container, Container)[])[(Second, First), (Third, Second)])
            await machine.RunAsync($"{JoinCommand().Match(await member.RunAsync("connect invite")).Value} {Https}");
        await HealthyAsync();
        await PostAsync(Second);
    }

    private async Task All_machines_swap_their_addresses()
    {
        await RebootAllAsync(Second.Address, Third.Address, First.Address);
        await First.RunAsync($"connect init --address {First.Address}");

        // n1 remembers n2 at the address that it has now itself. Its own server is no second copy.
        using var browser = Machines.BrowserAt(First);
        browser.DefaultRequestHeaders.Authorization = new("Bearer", Token);
        var text = $"Post {Guid.NewGuid():N}";
        using var answer = await browser.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = text, body = text });
        Assert.Equal(HttpStatusCode.Accepted, answer.StatusCode);
        Posts[(await answer.Content.ReadFromJsonAsync<JsonObject>())!["id"]!.ToString()] = text;

        // The settings of n2 lead to the daemon of n1.
        await FailsAsync(Second, "connect leave --yes", $"connect init --address {Second.Address}");
        await Task.WhenAll(Machines.All.Skip(1).Select(machine => machine.RunAsync($"connect init --address {machine.Address}")));
        await HealthyAsync();
        await PostAsync(Third);
    }

    private async Task All_machines_get_addresses_that_no_member_knows()
    {
        var before = (await HealthyAsync()).Nodes.Select(node => (node.Name, node.ServerId)).Order();
        await RebootAllAsync(AddressOf(31), AddressOf(32), AddressOf(33));
        var members = string.Join(',', Machines.All.Select(machine => machine.Address));
        await Task.WhenAll(Machines.All.Select(m => m.RunAsync($"connect init --address {m.Address} --members {members}")));
        // The ring can have another order for a while, because the nodes start one after the other.
        var after = (await HealthyAsync()).Nodes.OrderBy(node => node.Name, StringComparer.Ordinal).ToArray();
        Assert.Equal(before, after.Select(node => (node.Name, node.ServerId)));
        Assert.Equal(members, string.Join(',', after.Select(node => node.Mysql.Host)));
        await PostAsync(First);
        foreach (var machine in Machines.All)
            await AllPostsAreAtAsync(machine);
        await UntilAsync(async () => (await Second.TryAsync("connect checksum")).ExitCode == 0);
        var allowed = await Second.RunAsync($"mariadb -S {Installation.DataFolder}/{DatabaseSettings.Socket} -Ne 'SELECT @@init_connect'");
        Assert.DoesNotContain("')) /* members only */", allowed, StringComparison.Ordinal);
    }

    private async Task A_node_moves_to_a_second_address_and_another_to_a_host_name()
    {
        var second = AddressOf(42);
        await FailsAsync(Second, $"connect init --address {second}", "is not an address of this machine");
        // Its connections still come from the first address.
        await Second.RunAsync($"ip address add {second}/24 dev host0; connect init --address {second}");
        await HealthyAsync();

        // Debian gives a machine's own name this address.
        foreach (var machine in Machines.All)
            await machine.RunAsync($"echo '{(machine == Third ? "127.0.1.1" : Third.Address)} third.test' >>/etc/hosts");
        await Third.RunAsync("connect init --address Third.Test.");
        var nodes = (await HealthyAsync()).Nodes.OrderBy(node => node.Name, StringComparer.Ordinal);
        Assert.Equal([First.Address, second, "third.test"], nodes.Select(node => node.Mysql.Host));
        Assert.Contains("connect join third.test --code", await Third.RunAsync("connect invite"));
        await PostAsync(Second);
        await PostAsync(Third);
        foreach (var machine in Machines.All)
            await AllPostsAreAtAsync(machine);
    }

    private async Task Status_names_a_stopped_keepalived()
    {
        await Third.RunAsync($"apt-get install --yes --no-install-recommends keepalived; connect init --floating-address {AddressOf(100)}");
        await Third.RunAsync("systemctl stop connect-floating-address");
        await StatusAsync(First, status =>
            status.Problems.Any(p => (p.Problem, p.Fix) == (ProblemKind.FloatingAddressDown.Name, "on n3: connect init"))
        );
        await Third.RunAsync("connect init");
        await HealthyAsync();
    }

    private async Task A_node_that_is_starting_cannot_be_forgotten()
    {
        await Third.RunAsync("systemctl stop connect-board connect-daemon connect-database");
        await StatusAsync(First, status => status.Nodes.Any(node => node is { Name: "n3", State: NodeState.Unreachable }));
        // Like after a crash, the daemon starts and waits for its database server.
        await Third.RunAsync("systemctl start connect-daemon");
        await FailsAsync(First, "connect forget n3 --yes", "n3 is not dead");
        await Third.RunAsync("connect init");
        await HealthyAsync();
    }

    private async Task No_word_of_a_post_stays_on_a_wiped_machine()
    {
        // The search index can leave out the beginning and the end of a word.
        var words = string.Join(' ', Posts.Values.Select(text => $"-e {text.Split(' ')[1][6..26]}"));
        var search = $"grep -rlaF -D skip {words} /etc /var/lib/connect* /var/cache/connect* /var/log /var/tmp /tmp /root /srv 2>/dev/null";
        await UntilAsync(async () => (await Third.TryAsync(search)).Output.Contains("search.db", StringComparison.Ordinal));
        await Third.RunAsync("echo CONNECT_BACKUP_PASSPHRASE=only-for-this-test >/etc/connect/backup.env");
        await UntilAsync(async () => (await Third.TryAsync("connect leave --yes")).ExitCode == 0);
        await Third.RunAsync("connect wipe; apt-get purge --yes connect");
        Assert.Equal("", (await Third.TryAsync(search)).Output);
        Assert.Equal("/etc/connect/backup.env\n", await Third.RunAsync("find /etc /var/lib /var/cache -path '*/connect*/*' -type f"));
        Assert.Equal("", await Third.RunAsync("systemctl list-units --no-legend --state active,activating 'connect-*'"));
    }

    private string AddressOf(int last) => $"{First.Address[..First.Address.LastIndexOf('.')]}.{last}";

    /// <summary>All machines are off before the first one has its new address.</summary>
    private async Task RebootAllAsync(params string[] addresses)
    {
        await Task.WhenAll(Machines.All.Select(machine => machine.KillAsync()));
        await Task.WhenAll(Machines.All.Select((machine, index) => machine.RebootAsync(addresses[index])));
    }

    private static async Task FailsAsync(Container machine, string command, string advice)
    {
        var result = await machine.TryAsync(command);
        Assert.True(result.ExitCode == 1 && result.Output.Contains(advice, StringComparison.Ordinal), $"{command}:\n{result.Output}");
    }
}
