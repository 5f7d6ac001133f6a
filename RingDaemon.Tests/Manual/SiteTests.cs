using Connect.Cli.Local;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Manual;

[Trait("Run", "all")]
public sealed class SiteTests : IDisposable
{
    private readonly string _site = Directory.CreateTempSubdirectory("connect-site-").FullName;

    public void Dispose() => Directory.Delete(_site, recursive: true);

    [Fact]
    public async Task The_manual_becomes_a_site_with_navigation_search_pictures_and_linked_sources()
    {
        var settings = Path.Combine(Programs.Repository, "mkdocs.yml");
        string[] build = ["mkdocs", "build", "--strict", "--config-file", settings, "--site-dir", _site];
        var result = await Tool.RunAsync(build, TimeSpan.FromMinutes(5), default);

        Assert.True(result.ExitCode == 0, result.Output);
        Assert.Contains("href=\"../../runbook/disk-full/\"", Read("use/tags/index.html"), StringComparison.Ordinal);
        Assert.Contains("use/files/#storage", Read("search/search_index.json"), StringComparison.Ordinal);
        Assert.Contains("<svg", Read("images/compare.svg"), StringComparison.Ordinal);
        Assert.Contains("href=\"../../source/config/aws/three-nodes.yaml.txt\"", Read("start/ec2/index.html"), StringComparison.Ordinal);
        Assert.Contains("Resources:", Read("source/config/aws/three-nodes.yaml.txt"), StringComparison.Ordinal);
    }

    private string Read(string path) => File.ReadAllText(Path.Combine(_site, path));
}
