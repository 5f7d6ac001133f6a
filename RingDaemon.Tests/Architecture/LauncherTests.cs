using System.Diagnostics;
using System.IO.Compression;
using Connect.LoadTests.Results;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Connect.RingDaemon.Tests.Architecture;

/// <summary>The launcher and the build settings, copied to a small checkout.</summary>
public sealed class LauncherTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact, Trait("Run", "all")]
    public async Task Advisories_of_every_severity_are_warnings_of_a_successful_restore()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        await using var audit = builder.Build();
        audit.Urls.Add("http://127.0.0.1:0");
        string Url() => audit.Urls.Single();
        audit.MapGet("/index.json", () =>
            $$"""{"version":"3.0.0","resources":[{"@id":"{{Url()}}/a","@type":"VulnerabilityInfo/6.7.0"}]}"""
        );
        audit.MapGet("/a", () => $$"""[{"@name":"base","@id":"{{Url()}}/b","@updated":"2026-01-01T00:00:00Z"}]""");
        audit.MapGet("/b", () => new
            {
                flawed = Enumerable
                    .Range(0, 4)
                    .Select(severity => new
                    {
                        url = $"{Url()}/{severity}",
                        severity,
                        versions = "[1.0.0]",
                    }),
            });
        audit.MapGet("/empty.json", () => """{"version":"3.0.0","resources":[]}""");
        await audit.StartAsync();

        Copy("Directory.Build.props");
        Write("source/Flawed.nuspec", "<package><metadata><id>Flawed</id><version>1.0.0</version></metadata></package>");
        await ZipFile.CreateFromDirectoryAsync($"{_root}/source", $"{_root}/Flawed.1.0.0.nupkg");
        Write(
            "App/App.csproj",
            """<Project Sdk="Microsoft.NET.Sdk"><ItemGroup><PackageReference Include="Flawed" Version="1.0.0" /></ItemGroup></Project>"""
        );
        Write(
            "nuget.config",
            $"""
            <configuration>
              <packageSources><add key="local" value="." /></packageSources>
              <auditSources>
                <add key="advisories" value="{Url()}/index.json" allowInsecureConnections="true" />
                <add key="empty" value="{Url()}/empty.json" allowInsecureConnections="true" />
                <add key="broken" value="{Url()}/missing.json" allowInsecureConnections="true" />
              </auditSources>
            </configuration>
            """
        );
        var (code, output, _) = await RunAsync(
            "NUGET_HTTP_CACHE_PATH=$PWD/cache no_proxy=127.0.0.1 dotnet restore App --configfile nuget.config --packages packages "
                + "-p:NuGetAudit=true -p:UseAppHost=false -nodeReuse:false"
        );
        Assert.True(code == 0, output);
        Assert.All(Enumerable.Range(1900, 6), number => Assert.Contains($"warning NU{number}", output, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(0, "ran\n")]
    [InlineData(1, "")]
    public async Task The_launcher_shows_progress_and_advisories_on_standard_error(int buildCode, string expected)
    {
        Copy("connect");
        Copy("scripts/dotnet-common.sh");
        Write(
            "dotnet",
            $"""
            #!/bin/sh
            [ "$1" != --list-sdks ] || exec echo 11.0.100
            [ "$1" = build ] || exec echo ran
            echo "/a/Node.csproj : warning NU1901: Package 'Flawed' has a vulnerability [$2]"
            echo "  Node -> /a/Node.dll"
            exit {buildCode}
            """
        );
        // A copy, because a file that this process wrote can still be open in one of its children.
        var (code, output, errors) = await RunAsync("install -D dotnet bin/dotnet && PATH=$PWD/bin:$PATH bash ./connect status");
        Assert.Equal((buildCode, expected), (code, output));
        Assert.Contains("connect: built Node (", errors, StringComparison.Ordinal);
        Assert.Single(errors.Split('\n'), "connect: warning NU1901: Package 'Flawed' has a vulnerability");
    }

    private void Copy(string name) => Write(name, File.ReadAllText(Path.Combine(Provenance.Repository, name)));

    private void Write(string name, string text)
    {
        var file = new FileInfo(Path.Combine(_root, name));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, text);
    }

    private async Task<(int Code, string Output, string Errors)> RunAsync(string command)
    {
        using var shell = Process.Start(
            new ProcessStartInfo("timeout", ["300", "sh", "-c", command])
            {
                WorkingDirectory = _root,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        var (output, errors) = (shell.StandardOutput.ReadToEndAsync(), shell.StandardError.ReadToEndAsync());
        await shell.WaitForExitAsync();
        return (shell.ExitCode, await output, await errors);
    }
}
