using Connect.Cli.Local;
using Connect.Node.Ring;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Upgrades;

/// <summary>A place where releases are published. It is not trusted: only the signatures of the files count.</summary>
internal interface IReleaseSource : IDisposable
{
    /// <summary>The published versions, in any order.</summary>
    /// <exception cref="UpgradeException">The source cannot be read.</exception>
    Task<IReadOnlyList<string>> VersionsAsync(CancellationToken cancel);

    /// <summary>Gets the files of a version. They exist until the source is disposed.</summary>
    /// <inheritdoc cref="VersionsAsync" path="/exception"/>
    Task<Release> FetchAsync(string version, CancellationToken cancel);
}

/// <summary>A folder with the files of <c>scripts/package</c>.</summary>
internal sealed class FolderSource(string folder) : IReleaseSource
{
    public Task<IReadOnlyList<string>> VersionsAsync(CancellationToken cancel) =>
        Directory.Exists(folder)
            ? Task.FromResult<IReadOnlyList<string>>([
                .. Directory.EnumerateFiles(folder).Select(Release.VersionOfFile).OfType<string>().Distinct(),
            ])
            : throw new UpgradeException($"The folder {folder} does not exist. Name the folder with the releases in --from.");

    public Task<Release> FetchAsync(string version, CancellationToken cancel) => Task.FromResult(new Release(version, folder));

    public void Dispose() { }
}

/// <summary>A Git repository with tags like <c>v0.2.250</c>. The top folder of each tag has the files of <c>scripts/package</c>. Nothing is
/// built or run from it.</summary>
internal sealed class GitSource(string url) : IReleaseSource
{
    private const string TagPrefix = "refs/tags/v";

    /// <summary>Enough to download all files of a release at 1 MiB/s.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(10);

    private static readonly Dictionary<string, string> NoQuestions = new() { ["GIT_TERMINAL_PROMPT"] = "0" };

    private readonly Lazy<DirectoryInfo> _clones = new(() => Directory.CreateTempSubdirectory("connect-releases-"));

    public async Task<IReadOnlyList<string>> VersionsAsync(CancellationToken cancel) =>
        [
            .. (await GitAsync(["ls-remote", "--tags", "--refs", "--", url], cancel))
                .Split(['\t', '\n'])
                .Where(word => word.StartsWith(TagPrefix, StringComparison.Ordinal))
                .Select(tag => tag[TagPrefix.Length..])
                .Where(ReleaseVersion.IsValid),
        ];

    public async Task<Release> FetchAsync(string version, CancellationToken cancel)
    {
        var folder = Path.Combine(_clones.Value.FullName, version);
        // A link could name any file of this machine.
        string[] clone = ["clone", "--quiet", "--config", "core.symlinks=false", "--depth", "1", "--branch", $"v{version}"];
        await GitAsync([.. clone, "--", url, folder], cancel);
        return new(version, folder);
    }

    public void Dispose()
    {
        if (_clones.IsValueCreated)
            _clones.Value.Delete(recursive: true);
    }

    private async Task<string> GitAsync(string[] arguments, CancellationToken cancel)
    {
        if (ServerPrograms.OnPath("git") is null)
            throw new UpgradeException("--git needs the program git. Run: apt-get install git");
        var result = await Tool.RunAsync(["git", .. arguments], Deadline, cancel, NoQuestions);
        return result.ExitCode == 0
            ? result.Output
            : throw new UpgradeException($"git {arguments[0]} failed for {url}:\n{result.Output.Trim()}");
    }
}
