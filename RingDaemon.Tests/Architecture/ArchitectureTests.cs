using Connect.Backup;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.Importers.Transfer;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;
using Connect.Node.Ring;
using Connect.RingDaemon.Ring;
using Connect.Simulator;

namespace Connect.RingDaemon.Tests.Architecture;

/// <summary>Top-level folders are layers: each uses only folders below it.</summary>
[Trait("Run", "slow")]
public sealed class ArchitectureTests
{
    /// <summary>Types and members for sockets, databases, clocks and waiting.</summary>
    private static readonly string[] Impure =
    [
        "System.Net.Sockets.",
        "System.Net.Http.",
        "System.Data.",
        "MySqlConnector.",
        "Dapper.",
        "Connect.Node.Database.Database",
        "System.TimeProvider",
        "System.Diagnostics.Stopwatch",
        "System.Environment::get_TickCount",
        "System.DateTime::get_Now",
        "System.DateTime::get_UtcNow",
        "System.DateTimeOffset::get_Now",
        "System.DateTimeOffset::get_UtcNow",
        "System.Threading.Timer",
        "System.Threading.PeriodicTimer",
        "System.Threading.Thread",
        "System.Threading.Tasks.Task::Delay",
    ];

    private static readonly Dictionary<string, FolderGraph> Graphs = new()
    {
        ["Node"] = new(typeof(RingReport).Assembly, "Connect.Node"),
        ["RingDaemon"] = new(typeof(RingPlanner).Assembly, "Connect.RingDaemon"),
        ["Cli"] = new(typeof(CommandLine).Assembly, "Connect.Cli"),
        ["Backup"] = new(typeof(RestoreRun).Assembly, "Connect.Backup"),
        ["Importers"] = new(typeof(ImportReport).Assembly, "Connect.Importers"),
        ["Simulator"] = new(typeof(RingSimulation).Assembly, "Connect.Simulator"),
        ["loadtests"] = new(typeof(TemporaryRing).Assembly, "Connect.LoadTests"),
        ["loadtests/Engine"] = new(typeof(RingUnderTest).Assembly, "Connect.LoadTests"),
    };

    [Theory]
    [InlineData("Node")]
    [InlineData("RingDaemon")]
    [InlineData("Cli")]
    [InlineData("Backup")]
    [InlineData("Importers")]
    [InlineData("Simulator")]
    [InlineData("loadtests")]
    [InlineData("loadtests/Engine")]
    public void No_top_level_folders_depend_on_each_other_in_a_cycle(string project)
    {
        var cycles = Graphs[project].Cycles();
        Assert.True(cycles.Count == 0, string.Join('\n', cycles));
    }

    [Theory]
    [InlineData("Node")]
    [InlineData("RingDaemon")]
    [InlineData("Cli")]
    [InlineData("Backup")]
    [InlineData("loadtests")]
    [InlineData("loadtests/Engine")]
    public void There_are_at_most_fourteen_top_level_folders(string project) =>
        Assert.InRange(Graphs[project].Folders.Count, 1, FolderGraph.MaxFolders);

    [Theory]
    [InlineData("config/programs.slnf", "LoadEngine.csproj", "LoadTests.csproj")]
    [InlineData("Cli/packages.lock.json", "Connect.LoadEngine", "Connect.LoadTests")]
    public void The_programs_have_the_engine_of_load_tests_but_not_the_measurements(string file, string engine, string measurements)
    {
        var text = File.ReadAllText(Path.Combine(Programs.Repository, file));
        Assert.Contains(engine, text, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(measurements, text, StringComparison.OrdinalIgnoreCase);
    }

    [Fact]
    public void Decisions_about_the_ring_use_no_sockets_clocks_or_databases() => AssertPure("Ring");

    [Fact]
    public void Decisions_about_membership_use_no_sockets_clocks_or_databases() => AssertPure("Membership");

    [Fact]
    public void Decisions_of_the_main_loop_use_no_sockets_clocks_or_databases() => AssertPure("Daemon.Core");

    private static void AssertPure(string folder)
    {
        var uses = Graphs["RingDaemon"].UsesOf([folder], Impure);
        Assert.True(uses.Count == 0, string.Join('\n', uses));
    }
}
