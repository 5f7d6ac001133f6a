using Connect.Cli.Upgrades;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Upgrades;

/// <summary>Which release is chosen for a machine that runs 0.1.5 from the Debian package, and that had 0.1.4 before.</summary>
[Trait("Run", "slow")]
public sealed class ReleaseChoiceTests : IDisposable
{
    private static readonly InstallerReport Installer = new("amd64.deb", HasKeys: true, ["0.1.4", "0.1.5"], "", default, "", false);

    private readonly TemporaryFolder _folder = new();
    private readonly SigningKey _key = new();
    private UpgradeReport _node = new("n1", "0.1.5", new(), null, Installer);

    public ReleaseChoiceTests() => File.WriteAllText(_folder.At("operator.pem"), _key.PublicPem);

    public void Dispose()
    {
        _key.Dispose();
        _folder.Dispose();
    }

    [Theory]
    [InlineData("0.1.5", "0.1.900", true)]
    [InlineData("0.1.5", "0.2.0", true)]
    [InlineData("0.1.5", "0.3.0", false)]
    [InlineData("0.9.5", "1.0.3", true)]
    [InlineData("0.9.5", "1.1.0", false)]
    [InlineData("0.9.5", "2.0.0", false)]
    public void Versions_of_the_same_or_the_next_series_are_neighbors(string older, string newer, bool expected) =>
        Assert.Equal((expected, expected), (ReleaseVersion.AreNeighbors(older, newer), ReleaseVersion.AreNeighbors(newer, older)));

    [Fact]
    public async Task The_newest_signed_neighbor_in_a_folder_is_chosen()
    {
        Publish("0.1.9", "0.1.10", "0.3.0", "0.1.11");
        await File.AppendAllTextAsync(_folder.At("connect_0.1.11_amd64.deb"), "changed");
        Assert.Equal("0.1.10", (await FindAsync(null))?.Version);
    }

    [Fact]
    public async Task A_version_that_was_rolled_back_is_installed_again_only_if_it_is_named()
    {
        Publish("0.1.4", "0.1.5", "0.1.6");
        _node = _node with { Journal = new() { Newest = "0.1.6" } };
        Assert.Null(await FindAsync(null));
        Assert.NotNull((await FindAsync(new("0.1.6")))?.FileFor(Installer.Format));
    }

    [Fact]
    public async Task The_previous_version_needs_no_file() => Assert.Equal(new("0.1.4"), await FindAsync(new("0.1.4")));

    [Theory]
    [InlineData("0.1.3", "goes back only")]
    [InlineData("0.1.6", "has no signature")]
    [InlineData("0.1.7", "needs connect_0.1.7_amd64.deb")]
    [InlineData("0.3.0", "cannot run in one ring with 0.1.5")]
    public async Task A_release_that_cannot_be_installed_is_explained(string version, string reason)
    {
        Publish("0.1.3", "0.1.6", "0.3.0");
        File.Delete(_folder.At("connect_0.1.6_amd64.deb.sig"));
        var refusal = await Assert.ThrowsAsync<UpgradeException>(() => FindAsync(new(version)));
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_release_is_fetched_from_the_newest_git_tag_with_signed_files()
    {
        Publish("0.1.6");
        const string Script = """
            cd "$0"; git init --quiet; git add .; git -c user.name=Ann -c user.email=ann@example.org commit --quiet --message Release
            git tag v0.1.6; git tag v0.1.7; git tag very-new
            """;
        var made = await Tool.RunAsync(["sh", "-ec", Script, _folder.Path], TimeSpan.FromMinutes(5), default);
        Assert.True(made.ExitCode == 0, made.Output);
        string? file;
        using (var source = new GitSource($"file://{_folder.Path}"))
        {
            file = (await FindAsync(null, source))?.FileFor(Installer.Format);
            Assert.Equal("release 0.1.6", await File.ReadAllTextAsync(file!));
        }
        Assert.False(File.Exists(file));
    }

    [Fact]
    public async Task Going_back_is_refused_only_below_the_schema_step_that_the_ring_has_reached()
    {
        _node = _node with { Needs = new("0.1.4", BoardSchema.Steps.Count) };
        Assert.NotNull(await FindAsync(new("0.1.4")));
        _node = _node with { Needs = new("0.1.5", BoardSchema.Steps.Count) };
        var refusal = await Assert.ThrowsAsync<UpgradeException>(() => FindAsync(new("0.1.4")));
        Assert.Contains("Use 0.1.5 or a later release", refusal.Message, StringComparison.Ordinal);
        Assert.Null(GoingBack.Obstacle(new("0.1.6"), null, [_node]));

        var founder = _node with { Needs = new("0.1.4", BoardSchema.Steps.Count) };
        Assert.Null(GoingBack.Obstacle(new("0.1.4"), null, [_node, founder]));

        // The programs count for more than the number.
        Assert.Null(GoingBack.Obstacle(new("0.1.4"), AppContext.BaseDirectory, [_node]));
        File.Copy(typeof(Release).Assembly.Location, _folder.At("Connect.Node.dll")); // it has no schema steps
        Assert.NotNull(GoingBack.Obstacle(new("0.1.6"), _folder.Path, [_node]));
    }

    private Task<Release?> FindAsync(Release? named, IReleaseSource? source = null) =>
        // The checks call no daemon, so they need no members.
        new ReleaseChoice(
            new MachineInstaller(null!, _folder.Path),
            source ?? new FolderSource(_folder.Path),
            SilentProgress.Instance
        ).FindAsync(named, _node.Journal, [_node], default);

    private void Publish(params string[] versions)
    {
        foreach (var version in versions)
        {
            var file = _folder.At(new Release(version).NameFor(Installer.Format));
            File.WriteAllText(file, $"release {version}");
            _key.Sign(file);
        }
    }
}
