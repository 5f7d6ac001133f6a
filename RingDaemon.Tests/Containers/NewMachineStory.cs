using System.Runtime.InteropServices;
using Connect.Cli.Local;

namespace Connect.RingDaemon.Tests.Containers;

/// <summary>The README's first steps in a clone of the last commit, on a Debian from debootstrap. Each story builds all programs.</summary>
[Trait("Run", "all")]
public sealed class NewMachineStory(ITestOutputHelper output) : ContainerStory(output)
{
    /// <summary>The authorities that this machine's owner has added, as for a mirror of the packages.</summary>
    private const string Authorities = "/usr/local/share/ca-certificates";

    private NodeContainer _machine = null!;
    private int _port;

    private protected override bool NeedsImage => false;

    [Fact]
    public async Task Both_commands_work_on_a_Debian_without_dotnet()
    {
        using var ports = PortRange.Claim(from: 23_000, to: 24_000, size: 40);
        _port = ports.Next();
        await TellAsync(
            A_clone_is_made,
            Debian_has_only_micromamba,
            The_tests_run,
            The_board_survives_a_killed_node,
            Its_archive_runs_anywhere
        );
    }

    [Fact]
    public Task Compose_builds_the_image_in_a_clone() => TellAsync(A_clone_is_made, An_image_has_the_SDK, One_command_gives_a_board);

    private async Task A_clone_is_made() =>
        await Shell.RunAsync("git", "clone", "--quiet", "--single-branch", "--no-hardlinks", Programs.Repository, Folder.At("clone"));

    private async Task Debian_has_only_micromamba()
    {
        var micromamba = ServerPrograms.OnPath("micromamba");
        Assert.SkipWhen(micromamba is null, "Install micromamba. The tests download nothing from Microsoft.");
        _machine = NewNode("debian", _port);
        string[] mounts = [$"{Folder.At("clone")}:/clone", $"{micromamba}:/usr/local/bin/micromamba:ro", $"{Authorities}:{Authorities}:ro"];
        string[] options = ["--name", _machine.Name, "--network=host", "--workdir=/clone", .. mounts.Select(mount => $"--volume={mount}")];
        // The shell collects the processes whose parent has ended.
        await Shell.RunAsync([Podman, "run", "--detach", .. options, "localhost/debian", "bash", "-c", "sleep infinity & wait"]);
        Assert.Equal("none", await _machine.RunAsync("command -v dotnet || echo none"));
    }

    private async Task The_tests_run()
    {
        var report = await _machine.RunAsync("./scripts/test InstalledHaproxyTests");
        Output.WriteLine(report);
        Assert.Matches(@"\n[1-9]\d* passed, 0 failed, 0 skipped$", report);
    }

    private async Task The_board_survives_a_killed_node()
    {
        await _machine.RunAsync($"./connect up --detach --data {NodeContainer.Folder} --port {_machine.Port}");
        await Poster.StartTopicAsync(_machine);
        await Poster.DuringAsync([_machine], () => _machine.RunAsync($"./connect kill n2 --data {NodeContainer.Folder}"));
        await Poster.AllPostsAreAtAsync(_machine);
        await _machine.RunAsync($"./connect down --data {NodeContainer.Folder}");
    }

    private async Task Its_archive_runs_anywhere()
    {
        await _machine.RunAsync(
            $"""
            scripts/package; rm -r ~/.cache/connect/dotnet
            useradd --create-home ann
            su - ann -c 'tar -xzf - && setsid -f usr/bin/connect run --data board --port {_machine.Port} >log 2>&1' <$(ls artifacts/*/*.gz)
            """
        );
        var log = "";
        await Eventually.IsTrueAsync(
            async () => (log = await _machine.RunAsync("cat ~ann/log")).Contains("Give the container a volume", StringComparison.Ordinal),
            () => log,
            pause: TimeSpan.FromSeconds(1)
        );
        Assert.Contains("The board is at", log, StringComparison.Ordinal);
    }

    /// <summary>It stands in for Microsoft's image, with the SDK of this machine.</summary>
    private async Task An_image_has_the_SDK()
    {
        await File.WriteAllTextAsync(
            Folder.At("Containerfile"),
            $"""
            FROM localhost/debian
            RUN cp -rL /sdk /usr/share/dotnet && ln -s /usr/share/dotnet/dotnet /usr/bin && cp -rLT /authorities {Authorities} \
              && apt-get update && apt-get install --yes --no-install-recommends ca-certificates git '^libicu[0-9]+$'
            """
        );
        var sdk = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());
        string[] mounts = [$"--volume={sdk}:/sdk:ro", $"--volume={Authorities}:/authorities:ro"];
        await Shell.RunAsync([Podman, "build", "--pull=never", "--network=host", "--tag=localhost/sdk", .. mounts, Folder.Path]);
    }

    private async Task One_command_gives_a_board()
    {
        var node = NewNode("node1-1");
        await ComposeAsync(
            $$"""
            cd clone
            printf '%s\n' CONNECT_SDK_IMAGE=localhost/sdk CONNECT_BASE_IMAGE=localhost/debian CONNECT_IMAGE=localhost/{{Prefix}} >.env
            echo 'services: { node1: { build: { network: host } } }' >compose.override.yaml
            NODE1_PORT=127.0.0.1:{{node.Port}} docker-compose up --detach
            """
        );
        await node.ReadyAsync();
        await Poster.StartTopicAsync(node);
        var commits = await Shell.RunAsync("git", "-C", Folder.At("clone"), "rev-list", "--count", "HEAD");
        Assert.Equal($"0.2.{commits}", await node.RunAsync("connect --version"));
        await Shell.RunAsync(Podman, "untag", $"localhost/{Prefix}");
    }
}
