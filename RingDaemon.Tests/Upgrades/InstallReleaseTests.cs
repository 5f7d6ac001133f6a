using System.Formats.Tar;
using System.IO.Compression;
using Connect.Cli.Local;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Upgrades;

/// <summary>What the script that runs as root accepts from a daemon, which an attacker could control. The machine runs 0.1.5 from the
/// archive.</summary>
[Trait("Run", "slow")]
public sealed class InstallReleaseTests : IDisposable
{
    private const string Id = "0123456789abcdef0123456789abcdef";

    private readonly TemporaryFolder _root = new();
    private readonly SigningKey _trusted = new();

    public InstallReleaseTests()
    {
        string[] installed = ["usr/bin/connect", "usr/lib/sysusers.d/connect.conf", "usr/lib/systemd/system/connect-board.service"];
        foreach (var file in installed)
            Write(file, "");
        Write("opt/connect/VERSION", "0.1.5\n");
        Write("etc/connect/release-keys/operator.pem", _trusted.PublicPem);
        Directory.CreateDirectory(_root.At("var/lib/connect"));
    }

    private string Upload => _root.At("var/lib/connect/release.upload");

    private IEnumerable<string?> Stored =>
        Directory.GetFiles(_root.At("var/lib/connect-install/releases")).Select(Path.GetFileName).Order();

    public void Dispose()
    {
        _trusted.Dispose();
        _root.Dispose();
    }

    [Fact]
    public async Task A_signed_newer_release_is_stored_with_the_installed_version()
    {
        UploadRelease("0.1.10", _trusted);
        Assert.Equal($"{Id} prepared", await AskAsync($"{Id} prepare 0.1.10 0"));
        Assert.Equal(["0.1.10.tar.gz", "0.1.5.tar.gz"], Stored);
        Assert.Empty(Directory.GetFiles(_root.At("var/lib/connect")));
    }

    [Fact]
    public async Task A_release_with_the_signature_of_another_key_is_refused()
    {
        using var other = new SigningKey();
        UploadRelease("0.1.6", other);
        await RefusedAsync("prepare 0.1.6", "not signed by a key");
    }

    [Fact]
    public async Task A_release_that_was_changed_after_it_was_signed_is_refused()
    {
        UploadRelease("0.1.6", _trusted);
        await File.AppendAllTextAsync(Upload, "\0");
        await RefusedAsync("prepare 0.1.6", "not signed by a key");
    }

    [Fact]
    public async Task A_machine_without_keys_refuses_every_release()
    {
        Directory.Delete(_root.At("etc/connect/release-keys"), recursive: true);
        UploadRelease("0.1.6", _trusted);
        await RefusedAsync("prepare 0.1.6", "not signed by a key");
    }

    [Theory]
    [InlineData("0.1.4", "goes back only")]
    [InlineData("0.1.6", "contains 0.1.4, not 0.1.6")]
    public async Task An_older_signed_release_is_refused_under_any_name(string name, string reason)
    {
        UploadRelease("0.1.4", _trusted);
        await RefusedAsync($"prepare {name}", reason);
    }

    [Fact]
    public async Task A_release_that_was_not_checked_is_not_installed()
    {
        UploadRelease("0.1.6", _trusted);
        await RefusedAsync("install 0.1.6", "was not prepared");
    }

    [Theory]
    [InlineData("")]
    [InlineData(Id + " install ../../connect/release.upload 60")]
    [InlineData(Id + " prepare 0.1.6 $(reboot)")]
    public async Task A_malformed_request_is_deleted_and_has_no_effect(string request)
    {
        UploadRelease("0.1.6", _trusted);
        Assert.Null(await AskAsync(request));
        Assert.Empty(Stored);
        Assert.Empty(Directory.GetFiles(_root.At("var/lib/connect")));
    }

    private async Task RefusedAsync(string request, string reason)
    {
        var state = await AskAsync($"{Id} {request} 0");
        Assert.StartsWith($"{Id} refused", state, StringComparison.Ordinal);
        Assert.Contains(reason, state, StringComparison.Ordinal);
        Assert.Empty(Stored);
    }

    /// <returns>What the script reports to the daemon; null if nothing.</returns>
    private async Task<string?> AskAsync(string request)
    {
        Write("var/lib/connect/install.request", request + "\n");
        var environment = new Dictionary<string, string> { ["CONNECT_ROOT"] = _root.Path };
        var result = await Tool.RunAsync([Programs.Configuration("install-release")], TimeSpan.FromMinutes(5), default, environment);
        Assert.True(result.ExitCode == 0, result.Output);
        var state = _root.At("var/lib/connect-install/state");
        return File.Exists(state) ? (await File.ReadAllTextAsync(state)).Trim() : null;
    }

    private void UploadRelease(string version, SigningKey key)
    {
        Write("release/opt/connect/VERSION", version + "\n");
        using (var archive = new GZipStream(File.Create(Upload), CompressionLevel.Fastest))
            TarFile.CreateFromDirectory(_root.At("release"), archive, includeBaseDirectory: false);
        key.Sign(Upload);
    }

    private void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(_root.At(file))!);
        File.WriteAllText(_root.At(file), text);
    }
}
