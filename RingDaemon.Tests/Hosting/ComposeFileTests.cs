using System.Text.Json.Nodes;
using Connect.Backup.Format;
using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.Node;
using Connect.RingDaemon.Tests.Backup;
using Connect.RingDaemon.Tests.Containers;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Hosting;

/// <summary>What a node gets from its owner's files, through the real Docker Compose. No container runs.</summary>
[Trait("Run", "slow")]
public sealed class ComposeFileTests : IDisposable
{
    private const string Whole = "correct-horse-battery$staple9";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>Copies the compose files without the settings of this checkout.</summary>
    internal static Task<string> CopyAsync(string folder) =>
        Shell.RunAsync(
            "sh",
            "-ec",
            """cd "$0"; cp -P --parents compose.yaml compose.three.yaml config/container/*.yaml config/container/defaults.env "$1" """,
            Programs.Repository,
            folder
        );

    [Fact]
    public async Task Without_settings_a_clone_builds_its_image_and_listens_only_on_loopback()
    {
        var node = (await ServicesAsync(".env", ""))["node1"]!;
        Assert.Equal(_folder.Path, $"{node["build"]!["context"]}");
        Assert.True(File.Exists(Shell.InRepository($"{node["build"]!["dockerfile"]}")));
        Assert.Equal(["127.0.0.1", "127.0.0.1"], node["ports"]!.AsArray().Select(port => $"{port!["host_ip"]}"));
        Assert.Equal("http://localhost:8080", SettingsOf(node)["CONNECT_PUBLIC_URL"]);
    }

    [Theory]
    [InlineData(".env")]
    [InlineData("connect.env")]
    [InlineData("config/container/.env")]
    [InlineData("config/container/connect.env")]
    public async Task One_file_gives_all_nodes_their_settings(string file)
    {
        const string Text = $"""
            # Our board
            NAME=board.test
            CONNECT_PUBLIC_URL="https://$NAME"
            CONNECT_TRUSTED_PROXIES=10.42.0.0/16 # the proxy
            CONNECT_BACKUP_TARGET="s3://backups/$NAME"
            CONNECT_BACKUP_PASSPHRASE={Whole}
            """;
        var nodes = await ServicesAsync(file, Text.ReplaceLineEndings("\r\n"), "COMPOSE_FILE=compose.three.yaml");
        Assert.Equal(["node1", "node2", "node3"], nodes.Select(node => SourceOf(node.Value!, "/data")));
        Assert.All(nodes, node => Assert.Equal("10m", $"{node.Value!["logging"]!["options"]!["max-size"]}"));
        Assert.All(nodes, node => Assert.Equal("backups", SourceOf(node.Value!, "/backups")));
        foreach (var settings in nodes.Select(node => SettingsOf(node.Value!)))
        {
            Assert.Equal(("https://board.test", "10.42.0.0/16"), (settings["CONNECT_PUBLIC_URL"], settings["CONNECT_TRUSTED_PROXIES"]));
            Assert.Equal(("s3://backups/board.test", Whole), (settings["CONNECT_BACKUP_TARGET"], settings[Passphrase.Variable]));
            Assert.Empty(settings.Warnings());
        }
    }

    [Fact]
    public async Task The_example_publishes_both_ports_for_IPv4_and_mounts_the_folder_for_backups()
    {
        var text = await File.ReadAllTextAsync(Shell.InRepository("config/container/public.env"));
        var node = (await ServicesAsync(".env", text.Replace("=/srv/", "=./", StringComparison.Ordinal)))["node1"]!;
        var settings = SettingsOf(node);
        Assert.Equal(
            ["0.0.0.0:443:8080", $"0.0.0.0:80:{settings["CONNECT_HTTP_PORT"]}"],
            node["ports"]!.AsArray().Select(port => $"{port!["host_ip"]}:{port["published"]}:{port["target"]}")
        );
        Assert.Equal(_folder.At("connect-backups"), SourceOf(node, settings["CONNECT_BACKUP_TARGET"]));
        Assert.Empty(settings.Warnings());
    }

    [Fact]
    public async Task Both_compose_files_differ_only_in_how_settings_arrive()
    {
        JsonNode[] nodes = [(await ServicesAsync(".env", ""))["node1"]!, (await ServicesAsync("config/container/.env", ""))["node1"]!];
        foreach (var node in nodes)
        {
            node["environment"]!.AsObject().Remove(ComposeSettings.Mark);
            node["volumes"]!.AsArray().RemoveAll(volume => $"{volume!["target"]}" == "/settings");
        }
        Assert.Equal($"{nodes[0]}", $"{nodes[1]}");
    }

    [Theory]
    [InlineData($"export {Passphrase.Variable} = \"{Whole}\"", Whole)]
    [InlineData($"{Passphrase.Variable}=correct-horse-battery$$staple9", Whole)]
    [InlineData($"{Passphrase.Variable}=${{OF_SHELL}}", "a long secret #9")]
    [InlineData($"{Passphrase.Variable}=with-$OF_SHELL", "with-a long secret #9")]
    [InlineData($"{Passphrase.Variable}: '{Whole}'", Whole)]
    public async Task The_files_of_an_earlier_release_keep_their_meaning(string line, string meant)
    {
        var services = await ServicesAsync("config/container/connect.env", line, "OF_SHELL=a long secret #9");
        Assert.Equal(meant, SettingsOf(services["node1"]!)[Passphrase.Variable]);
    }

    [Fact]
    public async Task A_checkout_is_not_built_under_the_name_of_a_release()
    {
        var script = Shell.InRepository("config/container/build-programs");
        var (code, _, errors) = await Shell.TryAsync("env", "--chdir", _folder.Path, "IMAGE=localhost/connect:0.1.250", script);
        Assert.Contains("names a release", errors, StringComparison.Ordinal);
        Assert.Equal(1, code);
    }

    [Fact]
    public async Task Settings_that_cannot_work_are_named()
    {
        var text = $"NODE1_PORT=443\n{Passphrase.Variable}=correct horse battery #9\nAWS_REGION=${{AWS_REGION}}\nCONNECT_ZONE";
        var settings = SettingsOf((await ServicesAsync("connect.env", text, "AWS_REGION=north", "CONNECT_ZONE=west"))["node1"]!);
        Assert.Equal(["NODE1_PORT", Passphrase.Variable], settings.Warnings().Select(warning => warning.Split(' ')[0]));
        Assert.StartsWith("AWS_REGION", Assert.Throws<UsageException>(() => settings["AWS_REGION"]).Message, StringComparison.Ordinal);
        Assert.Equal("west", settings["CONNECT_ZONE"]);
    }

    [Theory]
    [InlineData(Whole, Whole)]
    [InlineData($"\"{Whole}\" # keep it", Whole)]
    [InlineData("'correct ${horse} #battery'", "correct ${horse} #battery")]
    [InlineData("$a-correct$b-horse-battery$9#$", "$a-correct$b-horse-battery$9#$")]
    [InlineData("correct-horse-pa$$word", "correct-horse-pa$$word")]
    [InlineData("\"correct \\\"horse\\\" \\$battery\"", "correct \"horse\" $battery")]
    [InlineData("a-battery-$OTHER", "a-battery-correct-horse")]
    [InlineData("${OTHER}-battery", "correct-horse-battery")]
    public async Task A_passphrase_arrives_whole_and_opens_backups_with_the_one_that_Compose_made_of_it(string written, string meant)
    {
        await File.WriteAllTextAsync(_folder.At("compose.override.yaml"), "services: { earlier: { image: a, env_file: connect.env } }");
        var services = await ServicesAsync("connect.env", $"OTHER=correct-horse\n{Passphrase.Variable}={written}");
        Assert.Equal(meant, SettingsOf(services["node1"]!)[Passphrase.Variable]);
        var earlier = new Passphrase(VariablesOf(services["earlier"]!)[Passphrase.Variable]);
        Assert.Contains(earlier.Key([1], 1), new Passphrase(meant).PossibleKeys([1], 1));
    }

    [Fact]
    public void The_shortened_passphrase_opens_no_new_backup_but_one_that_was_escaped_does()
    {
        Assert.DoesNotContain(new Passphrase(Whole).Key([1], 1), new Passphrase("correct-horse-battery").PossibleKeys([1], 1));
        Assert.Contains(new Passphrase("correct-horse-battery$$staple9").Key([1], 1), new Passphrase(Whole).PossibleKeys([1], 1));
    }

    [Fact]
    public async Task A_passphrase_from_the_command_line_of_Compose_opens_its_backup()
    {
        const string Given = "correct-horse-battery$PATH #9";
        var file = _folder.At("board.age");
        BackupWriter.Write(file, new(Given) { WorkFactor = 10 }, TestBackups.Empty, _ => []);
        string[] connect = ["env", $"{ComposeSettings.Mark}=raw", $"{Passphrase.Variable}={Given}", "dotnet", Programs.Find().Cli];
        var output = await Shell.RunAsync([.. connect, "restore", file, "--dry-run", "--data", _folder.At("ring")]);
        Assert.StartsWith("Would restore", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_workflow_for_releases_passes_actionlint() =>
        Assert.Equal("", await Shell.RunAsync(await ToolAsync("actionlint"), Shell.InRepository(".github/workflows/release.yml")));

    private static async Task<string> ToolAsync(string name)
    {
        Assert.SkipUnless(ServerPrograms.OnPath("micromamba") is not null, $"Install micromamba, which fetches {name}.");
        return Path.Combine(await Shell.RunAsync(Shell.InRepository("scripts/get-compose")), name);
    }

    private static ComposeSettings SettingsOf(JsonNode service) => new(VariablesOf(service), SourceOf(service, "/settings"));

    private static string SourceOf(JsonNode service, string target) =>
        $"{service["volumes"]!.AsArray().SingleOrDefault(volume => $"{volume!["target"]}" == target)?["source"]}";

    /// <summary>Compose prints each dollar sign twice.</summary>
    private static Dictionary<string, string> VariablesOf(JsonNode service) =>
        service["environment"]!.AsObject().ToDictionary(v => v.Key, v => $"{v.Value}".Replace("$$", "$", StringComparison.Ordinal));

    /// <summary>Runs Compose in the folder of the file.</summary>
    private async Task<JsonObject> ServicesAsync(string file, string text, params string[] shell)
    {
        await CopyAsync(_folder.Path);
        await File.WriteAllTextAsync(_folder.At(file), text);
        string[] inFolder = ["env", "-i", "--chdir", Path.GetDirectoryName(_folder.At(file))!, $"HOME={_folder.Path}", .. shell];
        var json = await Shell.RunAsync([.. inFolder, await ToolAsync("docker-compose"), "config", "--format", "json"]);
        return JsonNode.Parse(json)!["services"]!.AsObject();
    }
}
