using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Machines;

/// <summary>A machine restarts its hung programs under systemd.</summary>
[Trait("Run", "all")]
public sealed class HungMachineStory(ITestOutputHelper output) : MachineStory(output)
{
    private const string WatcherState = """
        set +e; systemctl status connect-watch.timer connect-watch.service; journalctl --unit connect-watch --lines 30
        cat /var/lib/connect/server-process.json; ls /var/lib/connect
        """;

    private static readonly (string Unit, string Name)[] Programs =
    [
        (Installation.DatabaseService, "database server"),
        (Installation.BalancerService, "load balancer"),
        (Installation.BoardService, "board"),
        (Installation.DaemonService, "daemon"),
    ];

    [Fact]
    public Task Under_systemd_each_frozen_program_is_restarted() =>
        TellAsync(A_board_is_installed_with_a_short_wait, Each_program_returns_after_a_freeze, The_logs_say_what_was_done);

    private async Task A_board_is_installed_with_a_short_wait()
    {
        await Machines.BootAsync(count: 1);
        await First.RunAsync($"{Install}; connect init --public-url https://{ThreeMachines.BoardName} {Https}");
        await First.RunAsync($"""sed -i 's/"founder"/"restartAfterSeconds": 12, &/' {Installation.SettingsFile}""");
        await First.RunAsync($"systemctl restart {Installation.DaemonService}");
        await HealthyAsync();
        Token = (await First.RunAsync($"cat {Installation.TokenFile}")).Trim();
    }

    private async Task Each_program_returns_after_a_freeze()
    {
        foreach (var (unit, name) in Programs)
        {
            await PostAsync(First);
            var main = $"systemctl show --value --property MainPID {unit}";
            var frozen = await First.RunAsync(main);
            await First.RunAsync($"systemctl kill --signal STOP {unit}; connect health --live");
            await Eventually.IsTrueAsync(
                async () => await First.RunAsync(main) != frozen,
                async () => $"{unit} is not restarted.\n{(await First.TryAsync(WatcherState)).Output}",
                pause: TimeSpan.FromSeconds(1)
            );
            await StatusAsync(First, status => status.Healthy && status.Warnings.Any(one => one.Problem == $"its {name} was restarted"));
        }
        await AllPostsAreAtAsync(First);
    }

    private async Task The_logs_say_what_was_done()
    {
        var audit = await First.RunAsync("connect audit --limit 1000");
        var journal = await First.RunAsync("journalctl --unit connect-watch --output cat");
        Output.WriteLine(journal);
        Assert.All(Programs, program => Assert.Equal(2, audit.Split($"restart the {program.Name}").Length));
        Assert.Contains("state T", journal, StringComparison.Ordinal);
        Assert.DoesNotContain("Started", journal, StringComparison.Ordinal);
    }
}
