using System.Text.Json.Nodes;
using Connect.Cli.Upgrades;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Upgrades;

namespace Connect.RingDaemon.Tests.Containers;

/// <summary>The files of <c>scripts/release</c>, each opened by the program that it is for.</summary>
[Trait("Run", "all")]
public sealed class PublishingStory(ITestOutputHelper output) : ContainerStory(output)
{
    private const string Version = "0.2.99999";

    private protected override bool NeedsImage => false;

    private string Files => Folder.At("release");

    [Fact]
    public Task One_script_makes_all_files_of_a_release() =>
        TellAsync(The_script_runs, An_upgrade_accepts_the_packages, The_other_files_open, The_components_are_listed);

    private async Task The_script_runs()
    {
        using var key = new SigningKey();
        await File.WriteAllTextAsync(Folder.At("key"), key.PrivatePem);
        await File.WriteAllTextAsync(Folder.At("key.pem"), key.PublicPem);
        Assert.Contains("a private EC or RSA key", (await Shell.TryAsync(Command("key.pem"))).Errors, StringComparison.Ordinal);
        Assert.Equal(Files, await Shell.RunAsync(Command("key")));
        Assert.Contains("is not empty", (await Shell.TryAsync(Command("key"))).Errors, StringComparison.Ordinal);
    }

    private async Task An_upgrade_accepts_the_packages()
    {
        using var source = new FolderSource(Files);
        var release = await source.FetchAsync(Assert.Single(await source.VersionsAsync(default)), default);
        foreach (var format in (string[])["amd64.deb", "arm64.deb", "amd64.tar.gz", "arm64.tar.gz"])
            Assert.Null(await ReleaseSignature.FaultAsync(release.FileFor(format)!, Folder.Path, default));
    }

    private async Task The_other_files_open()
    {
        const string Script = """
            cd "$0"; ls -l
            openssl dgst -sha256 -verify release.pem -signature SHA256SUMS.sig SHA256SUMS
            [ "$(sha256sum --check SHA256SUMS | grep -c OK)" = "$(ls | grep -vc SHA256SUMS)" ]
            tar -tzf "connect-manual_$1.tar.gz" connect-manual/start/containers/index.html
            "$4/helm" template "connect-$1.tgz" --set image.repository=mine,publicUrl=http://board.test | grep "mine:$1"
            "$3" rmi --no-prune "localhost/connect:$1"; gunzip <"connect-image_$1_$2.tar.gz" | "$3" load
            "$3" run --rm --network none "localhost/connect:$1" --version | grep -x "$1"
            "$3" inspect --format '{{index .Labels "org.opencontainers.image.version"}}' "localhost/connect:$1" | grep -x "$1"
            """;
        var tools = await Shell.RunAsync(Shell.InRepository("scripts/get-container-tools"));
        Output.WriteLine(await Shell.RunAsync("sh", "-exc", Script, Files, Version, Installation.Architecture, Podman, tools));
    }

    private async Task The_components_are_listed()
    {
        var text = await File.ReadAllTextAsync($"{Files}/connect-components_{Version}.cdx.json");
        Assert.All(JsonNode.Parse(text)!["components"]!.AsArray(), component => Assert.Matches(@"^\d", $"{component!["version"]}"));
        foreach (var name in (string[])["nuget/MySqlConnector", "npm/prosemirror-view", "generic/Prism", "deb/debian/haproxy"])
            Assert.Contains($"pkg:{name}@", text, StringComparison.Ordinal);
    }

    private string[] Command(string key)
    {
        string[] options = ["--no-build", "--base", "localhost/debian", "--builder", Podman, Files, "--", "--pull=never", "--network=host"];
        return
        [
            "env",
            $"CONNECT_VERSION={Version}",
            $"CONNECT_SIGN_KEY={Folder.At(key)}",
            Shell.InRepository("scripts/release"),
            .. options,
        ];
    }
}
