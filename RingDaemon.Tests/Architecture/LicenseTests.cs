using System.Diagnostics;
using System.Text.Json;
using Connect.LoadTests.Results;
using Xunit;

namespace Connect.RingDaemon.Tests.Architecture;

[Trait("Run", "slow")]
public sealed class LicenseTests
{
    [Theory]
    [InlineData("BoardWeb")]
    [InlineData("RingDaemon")]
    [InlineData("Cli")]
    public async Task The_licenses_of_all_packages_in_a_program_are_listed(string project)
    {
        var listed = await File.ReadAllTextAsync(Path.Combine(Provenance.Repository, "THIRD-PARTY-NOTICES.md"));
        using var locked = JsonDocument.Parse(
            await File.ReadAllTextAsync(Path.Combine(Provenance.Repository, project, "packages.lock.json"))
        );
        var packages = locked
            .RootElement.GetProperty("dependencies")
            .EnumerateObject()
            .SelectMany(framework => framework.Value.EnumerateObject())
            .Where(package => package.Value.GetProperty("type").GetString() != "Project")
            .Select(package => package.Name)
            .ToList();
        Assert.NotEmpty(packages);
        Assert.All(packages, name => Assert.Contains($"| {name} |", listed, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_build_collects_the_licenses_and_notices_that_the_packages_contain()
    {
        using var script = Process.Start(
            new ProcessStartInfo(Path.Combine(Provenance.Repository, "scripts/licenses")) { RedirectStandardOutput = true }
        )!;
        var packages = (await script.StandardOutput.ReadToEndAsync()).Split("\n======== ")[1..];
        await script.WaitForExitAsync();
        Assert.Equal(0, script.ExitCode);
        Assert.All(packages, text => Assert.Contains("\nlicense", text, StringComparison.Ordinal));
        Assert.Contains(packages, text => text.StartsWith("Lucene.Net ", StringComparison.Ordinal) && text.Contains("-- NOTICE.txt\n"));
    }
}
