using System.Diagnostics;
using System.Security.Cryptography;
using Connect.Cli.Local;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Containers;

/// <summary>A story with the image of this build, in Podman. The names of its containers, volumes and networks begin with
/// <see cref="Prefix"/>, and they are removed at its end.</summary>
public abstract class ContainerStory(ITestOutputHelper output) : IAsyncDisposable
{
    /// <summary>As in Docker and Kubernetes: Podman would otherwise add writable folders, and an entry for the user.</summary>
    private protected static readonly string[] Confined =
    [
        "--pull=never",
        "--read-only",
        "--read-only-tmpfs=false",
        "--passwd=false",
        "--cap-drop=all",
        "--security-opt=no-new-privileges",
    ];

    private static readonly Lazy<Task<(string Podman, string Image)>> Built = new(BuildAsync);

    private readonly List<NodeContainer> _nodes = [];

    private protected ITestOutputHelper Output => output;

    private protected TemporaryFolder Folder { get; } = new();

    private protected string Prefix { get; } = $"ct{RandomNumberGenerator.GetHexString(8, lowercase: true)}";

    private protected string Podman { get; private set; } = "";

    private protected string Image { get; private set; } = "";

    private protected Poster Poster { get; } = new();

    /// <summary>False for a story that builds its own.</summary>
    private protected virtual bool NeedsImage => true;

    public async ValueTask DisposeAsync()
    {
        const string Remove = """
            "$0" ps --all --quiet --filter "name=$1" | xargs -r "$0" rm --force --time 0
            "$0" volume ls --quiet | grep "^$1" | xargs -r "$0" volume rm
            "$0" network ls --quiet | grep "^$1" | xargs -r "$0" network rm
            """;
        GC.SuppressFinalize(this);
        Poster.Dispose();
        foreach (var node in _nodes)
            output.WriteLine(await node.LogAsync());
        if (Podman.Length > 0)
            await Shell.RunAsync("sh", "-c", Remove, Podman, Prefix);
        Folder.Dispose();
    }

    /// <summary>Builds the image, runs the chapters in their order, and prints how long each one took.</summary>
    private protected async Task TellAsync(params Func<Task>[] chapters)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "The store for the tests' containers needs root.");
        Assert.SkipUnless(ServerPrograms.OnPath("podman") is not null, "Podman is missing. Run scripts/setup --all");
        (Podman, Image) = NeedsImage ? await Built.Value : (await Shell.RunAsync(Shell.InRepository("scripts/get-podman")), "");
        await Shell.RunAsync(Podman, "network", "create", Prefix);
        foreach (var chapter in chapters)
        {
            var clock = Stopwatch.StartNew();
            await chapter();
            output.WriteLine($"{clock.Elapsed.TotalSeconds, 4:0} s  {chapter.Method.Name}");
        }
    }

    /// <summary>Names a container that does not exist yet. Its log is printed at the end.</summary>
    private protected NodeContainer NewNode(string name, int? port = null)
    {
        _nodes.Add(new(Podman, $"{Prefix}-{name}", port ?? FreePorts.Next()));
        return _nodes[^1];
    }

    /// <summary>The one command that starts a node. Its volume and its host have the container's name.</summary>
    private protected Task StartAsync(NodeContainer node, params string[] options)
    {
        string[] names = ["--name", node.Name, "--hostname", node.Name, "--network", Prefix];
        string[] outside = ["--volume", $"{node.Name}:/data", "--publish", $"127.0.0.1:{node.Port}:8080"];
        return Shell.RunAsync([Podman, "run", "--detach", .. Confined, .. names, .. outside, .. options, Image]);
    }

    /// <summary>Stops and deletes a container, but not its volume.</summary>
    private protected async Task RemoveAsync(NodeContainer node)
    {
        await node.StopAsync();
        output.WriteLine(await node.LogAsync());
        await Shell.RunAsync(Podman, "rm", node.Name);
    }

    /// <summary>Runs commands with docker-compose in the story's folder, while Podman listens on a socket there.</summary>
    private protected async Task ComposeAsync(string commands)
    {
        const string Script = """
            cd "$1"; export DOCKER_HOST="unix://$1/socket" DOCKER_CONFIG="$1" DOCKER_BUILDKIT=0 COMPOSE_PROJECT_NAME="$5"
            rm -f socket; "$2" system service --time 0 "$DOCKER_HOST" >>service.log 2>&1 &
            trap 'kill $!; wait; cat service.log' EXIT
            until [ -S socket ]; do kill -0 $!; sleep 0.1; done
            PATH="$3:$PATH" sh -ec "$4"
            """;
        var tools = await Shell.RunAsync(Shell.InRepository("scripts/get-compose"));
        output.WriteLine(await Shell.RunAsync("sh", "-ec", Script, "sh", Folder.Path, Podman, tools, commands, Prefix));
    }

    private static async Task<(string Podman, string Image)> BuildAsync()
    {
        using var folder = new TemporaryFolder();
        var podman = await Shell.RunAsync(Shell.InRepository("scripts/get-podman"));
        string[] options = ["--no-build", "--base", "localhost/debian", "--builder", podman];
        // By its id, because another run of the tests may take the tag.
        string[] forPodman = ["--pull=never", "--network=host", "--iidfile", folder.At("id")];
        await Shell.RunAsync([Shell.InRepository("scripts/image"), .. options, "--", .. forPodman]);
        await Shell.RunAsync(podman, "image", "prune", "--force", "--filter", "until=3h");
        return (podman, await File.ReadAllTextAsync(folder.At("id")));
    }
}
