using System.Security.Cryptography;
using Connect.Cli.Local;
using Connect.RingDaemon.Tests.Containers;
using Connect.RingDaemon.Tests.Local;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Connect.RingDaemon.Tests.Hosting;

/// <summary>The launcher on a machine that has only an older SDK. A server on loopback imitates Microsoft's, and its SDK is a
/// script.</summary>
[Trait("Run", "slow")]
public sealed class PrivateSdkTests : IAsyncLifetime
{
    private const string Machine = """
        cd "$1"; mkdir -p bin sdk clone/scripts
        cp "$0/connect" clone; cp "$0/scripts/setup" "$0/scripts/get-dotnet" "$0/scripts/dotnet-common.sh" clone/scripts
        printf '#!/bin/sh\necho "8.0.410 [/usr/lib/dotnet/sdk]"\n' >bin/dotnet
        printf '#!/bin/sh\necho libicuuc.so.72\n' >bin/ldconfig
        printf '#!/bin/sh\n[ "$1" != --list-sdks ] || exec echo "11.0.777 [sdk]"\necho "$DOTNET_ROOT runs $2"\n' >sdk/dotnet
        chmod +x bin/* sdk/*; tar -czf sdk.tar.gz -C sdk .
        """;

    private readonly TemporaryFolder _folder = new();
    private WebApplication _server = null!;
    private string _fault = "";
    private int _downloads;

    private string Cache => _folder.At("my cache");

    public async ValueTask InitializeAsync()
    {
        await Shell.RunAsync("sh", "-ec", Machine, Programs.Repository, _folder.Path);
        var archive = await File.ReadAllBytesAsync(_folder.At("sdk.tar.gz"));
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _server = builder.Build();
        _server.Urls.Add("http://127.0.0.1:0");
        const string Route = "/Sdk/11.0.777/dotnet-sdk-11.0.777-linux-{processor}.tar.gz";
        _server.MapGet("/Sdk/11.0/latest.version", () => _fault == "a portal" ? "<html>Sign in</html>" : "11.0.777\r\n");
        _server.MapGet(Route + ".sha512", () =>
            _fault == "no checksum" ? Results.NotFound() : Results.Text($"{Convert.ToHexString(SHA512.HashData(archive))}  sdk.tar.gz\n")
        );
        _server.MapGet(Route, () =>
        {
            Interlocked.Increment(ref _downloads);
            return Results.Bytes(_fault == "other bytes" ? archive.Append((byte)0).ToArray() : archive);
        });
        await _server.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Launchers_that_start_together_fetch_one_SDK_and_use_it()
    {
        foreach (var (code, output, errors) in await Task.WhenAll(LaunchAsync(), LaunchAsync()))
        {
            Assert.True(code == 0, errors);
            Assert.Equal($"{Cache}/connect/dotnet/lib/dotnet runs status", output);
        }
        Assert.Equal(1, _downloads);
    }

    [Theory]
    [InlineData("other bytes", "does not have its published checksum")]
    [InlineData("no checksum", ".sha512 could not be downloaded")]
    [InlineData("a portal", "names no version")]
    public async Task A_download_that_is_not_proven_leaves_nothing_and_can_be_repeated(string fault, string reason)
    {
        _fault = fault;
        var (code, output, errors) = await LaunchAsync();
        Assert.Contains(reason, errors, StringComparison.Ordinal);
        Assert.Equal((1, ""), (code, output));
        Assert.Empty(Directory.GetDirectories($"{Cache}/connect"));
        _fault = "";
        Assert.Equal(0, (await LaunchAsync()).ExitCode);
    }

    private Task<(int ExitCode, string Output, string Errors)> LaunchAsync()
    {
        string[] variables = [$"XDG_CACHE_HOME={Cache}", $"CONNECT_DOTNET_MIRROR={_server.Urls.Single()}"];
        return Shell.TryAsync([
            "env",
            "-i",
            $"PATH={_folder.At("bin")}:/usr/bin:/bin",
            .. variables,
            _folder.At("clone/connect"),
            "status",
        ]);
    }
}
