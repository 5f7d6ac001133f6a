using System.Diagnostics;
using Connect.Cli.Local;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Local;
using Xunit;

namespace Connect.RingDaemon.Tests.Daemon;

/// <summary>The scripts in <c>config/</c> that give a database server a new identity on a machine with systemd.</summary>
public sealed class RenewServerTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public RenewServerTests() => Stub("systemctl", $"echo \"$@\" >>{_folder.At("services")}");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("server_id = 3\ngtid_domain_id = 3\n", "server_id = 70001\ngtid_domain_id = 70001\n")]
    [InlineData("server_id = 3\n", "server_id = 70001\n")]
    public async Task A_request_of_the_daemon_restarts_the_server_with_a_new_identity(string before, string after)
    {
        await File.WriteAllTextAsync(_folder.At("options"), $"datadir = {_folder.Path}\n{before}");
        await File.WriteAllTextAsync(_folder.At("auto.cnf"), "the old UUID");
        Assert.Equal(0, await RunAsync("request-renewal"));
        Assert.Equal(0, await RunAsync("renew-server", _folder.At("renew-server.request")));
        Assert.Equal($"datadir = {_folder.Path}\n{after}", Read("options"));
        Assert.Equal("stop connect-database\nstart connect-database\n", Read("services"));
        Assert.False(File.Exists(_folder.At("auto.cnf")));
        Assert.False(File.Exists(_folder.At("renew-server.request")));
    }

    [Fact]
    public async Task A_request_that_is_not_two_numbers_changes_nothing()
    {
        var options = $"datadir = {_folder.Path}\nserver_id = 8\n";
        await File.WriteAllTextAsync(_folder.At("options"), options);
        await File.WriteAllTextAsync(_folder.At("request"), "7\\nuser=root 8\n");
        Assert.Equal(2, await RunAsync("renew-server", _folder.At("request")));
        Assert.Equal(options, Read("options"));
        Assert.False(File.Exists(_folder.At("services")));
    }

    private string Read(string name) => File.ReadAllText(_folder.At(name));

    private void Stub(string program, string script)
    {
        File.WriteAllText(_folder.At(program), $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(_folder.At(program), UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    private async Task<int> RunAsync(string script, params string[] arguments)
    {
        var start = new ProcessStartInfo(Path.Combine(Programs.Repository, "config", script), arguments);
        start.Environment["PATH"] = $"{_folder.Path}:/usr/bin:/bin";
        start.Environment["STATE_DIRECTORY"] = _folder.Path;
        start.Environment["CONNECT_OPTION_FILE"] = _folder.At("options");
        start.Environment[IdentityRenewal.OfferedId] = "70001";
        start.Environment[IdentityRenewal.RetiredId] = "3";
        using var process = Process.Start(start)!;
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);
        return process.ExitCode;
    }
}
