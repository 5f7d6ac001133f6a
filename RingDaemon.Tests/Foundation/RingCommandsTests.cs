using Connect.Node.Ring;
using Connect.Node.Settings;
using Xunit;

namespace Connect.RingDaemon.Tests.Foundation;

public sealed class RingCommandsTests
{
    [Fact]
    public void Commands_for_a_local_ring_name_its_folder()
    {
        Assert.Equal("./connect explain n2 --data /tmp/ring-1", RingCommands.InFolder("/tmp/ring-1").Verb("explain n2"));
        Assert.Equal("./connect start n2 --data '/tmp/my ring'", RingCommands.InFolder("/tmp/my ring").Start("n2"));
    }

    [Fact]
    public void Sql_is_one_word_for_the_shell()
    {
        var ring = RingCommands.InFolder("r");
        Assert.Equal("./connect sql n2 'KILL 12' --data r", ring.Sql("n2", "KILL 12"));
        Assert.Equal("./connect sql n2 \"SELECT 'a'\" --data r", ring.Sql("n2", "SELECT 'a'"));
        Assert.Equal(@"./connect sql n2 'SELECT '\''a'\'' FROM `b`' --data r", ring.Sql("n2", "SELECT 'a' FROM `b`"));
    }

    [Fact]
    public void A_command_of_another_machine_is_adapted_to_the_programs_and_files_here()
    {
        var there = RingCommands.Of("dotnet /opt/connect/Cli.dll", "https://10.0.0.11:7081", "/var/lib/connect/cluster.key", "/etc/ca.crt");
        var here = RingCommands.Of("./connect", "https://10.0.0.12:7081", "cluster.key", null);
        Assert.Equal(
            "./connect explain n2 --node https://10.0.0.12:7081 --key-file cluster.key",
            here.Adapted(there.Verb("explain n2"), there.Form!)
        );
        Assert.Equal(there.Start("n2"), here.Adapted(there.Start("n2"), there.Form!));
        Assert.Null(RingCommands.InFolder("/r").Form);
    }

    [Fact]
    public void Commands_of_installed_machines_need_options_only_on_another_computer()
    {
        var installed = RingCommands.Installed(Engine.MariaDB);
        var laptop = RingCommands.Of("./connect", "https://10.0.0.12:7081", "cluster.key", null);
        Assert.Equal("connect explain n2", installed.Verb("explain n2"));
        Assert.Equal("on n2: systemctl restart connect-database", installed.RestartDatabase("n2"));
        Assert.Equal(laptop.Verb("explain n2"), laptop.Adapted(installed.Verb("explain n2"), installed.Form!));
        Assert.Equal("connect explain n2", installed.Adapted(laptop.Verb("explain n2"), laptop.Form!));
        Assert.Equal("on n2: connect init", laptop.Adapted(installed.ReplaceData("n2"), installed.Form!));
    }

    [Fact]
    public void Advice_fits_the_kind_of_the_node_that_it_is_about()
    {
        RingCommands[] daemons = [RingCommands.Installed(Engine.MariaDB), RingCommands.Foreground("connect", "/data", Engine.MariaDB)];
        foreach (var commands in daemons.Select(daemon => daemon.ForMembers(name => name == "n2")))
        {
            Assert.Equal("on n2: start its container or connect run", commands.Start("n2"));
            Assert.Equal("on n2: restart its container or connect run", commands.RestartDatabase("n2"));
            Assert.Equal("on n2: restart its container or connect run", commands.ReplaceData("n2"));
            Assert.Equal("on n3: systemctl restart connect-database", commands.RestartDatabase("n3"));
            Assert.Equal("on n3: connect init", commands.ReplaceData("n3"));
        }
    }

    [Fact]
    public void A_command_names_the_folder_of_the_node_on_which_it_runs()
    {
        var there = RingCommands.Foreground("connect", "/data", Engine.MariaDB).ForMembers(_ => true);
        var here = RingCommands.Foreground("./connect", "/home/ann/my board", Engine.MariaDB);
        Assert.Equal("./connect explain n2 --data '/home/ann/my board'", here.Adapted(there.Verb("explain n2"), there.Form!));
        Assert.Equal("on n2: connect rebuild --data /data", here.Adapted(there.Rebuild("n2"), there.Form!));
        Assert.Equal("on n2: connect sql n2 'KILL 12' --data /data", here.Adapted(there.Sql("n2", "KILL 12"), there.Form!));
        Assert.Equal(Advice(here), here.Adapted(Advice(there), there.Form!));

        static string Advice(RingCommands commands) =>
            $"if they are gone: {commands.Verb("recover --accept")} ; otherwise: {commands.Verb("repair")}";
    }

    [Fact]
    public void Commands_for_separate_machines_name_a_daemon_and_the_key_file()
    {
        var commands = RingCommands.Of(
            new NodeSettings
            {
                KeyFile = "/etc/connect/cluster.key",
                Daemon = { Url = "https://10.0.0.11:7081" },
                Tls = { Ca = "/etc/connect/ca.crt" },
            }
        );
        Assert.EndsWith(
            "Cli.dll explain n2 --node https://10.0.0.11:7081 --key-file /etc/connect/cluster.key --ca /etc/connect/ca.crt",
            commands.Verb("explain n2"),
            StringComparison.Ordinal
        );
        Assert.Equal("on n2: systemctl restart mariadb", commands.Restart("n2", server: true, daemon: false, board: false));
        Assert.StartsWith("on n2: systemctl start ", commands.Start("n2"), StringComparison.Ordinal);
        Assert.Equal("on n2: sudo mariadb -e 'KILL 12'", commands.Sql("n2", "KILL 12"));
        Assert.DoesNotContain("./connect", commands.StartLoadBalancer(), StringComparison.Ordinal);
    }
}
