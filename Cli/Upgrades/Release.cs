using System.Text.RegularExpressions;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.Cli.Upgrades;

/// <summary>A version to install, and where its files are. Without files, the nodes must have kept this version.</summary>
/// <param name="Version">As in <see cref="ReleaseVersion"/>.</param>
/// <param name="Folder">The folder with the files of <c>scripts/package</c>; null if there is none.</param>
/// <param name="Programs">A folder with unpacked programs, for a local ring; null if there is none.</param>
internal sealed partial record Release(string Version, string? Folder = null, string? Programs = null)
{
    /// <summary>Reads the argument of <c>upgrade</c>: a version, a file of <c>scripts/package</c>, or a folder with programs.</summary>
    /// <exception cref="UsageException">It is none of them.</exception>
    public static Release Named(string text)
    {
        if (ReleaseVersion.IsValid(text) || text == ReleaseVersion.Unreleased)
            return new(text);
        var path = Path.GetFullPath(text);
        if (Directory.Exists(path))
            return ReleaseVersion.In(path) is { } unpacked
                ? new(unpacked, Programs: path)
                : throw new UsageException($"{path} has no file {ReleaseVersion.FileName}. For a folder with packages, use --from {text}");
        if (!File.Exists(path))
            throw new UsageException($"'{text}' is neither a version like 0.2.250 nor a file.");
        return VersionOfFile(path) is { } version
            ? new(version, Path.GetDirectoryName(path))
            : throw new UsageException($"The name of {path} must be the one from scripts/package, like connect_0.2.250_amd64.deb.");
    }

    /// <summary>The version in the name of a release's file; null if it is another file.</summary>
    public static string? VersionOfFile(string path) =>
        FileName().Match(Path.GetFileName(path)).Groups["version"].Value is var version && ReleaseVersion.IsValid(version) ? version : null;

    /// <summary>The name of the file for one kind of machine.</summary>
    /// <param name="format">As in <see cref="InstallerReport.Format"/>.</param>
    public string NameFor(string format) => $"connect_{Version}_{format}";

    /// <summary>The path of the file for one kind of machine; null if it does not exist.</summary>
    /// <inheritdoc cref="NameFor"/>
    public string? FileFor(string format) =>
        Folder is not null && Path.Combine(Folder, Path.GetFileName(NameFor(format))) is var file && File.Exists(file) ? file : null;

    [GeneratedRegex(@"^connect_(?<version>[0-9.]+)_[a-z0-9]+\.(deb|tar\.gz)\z")]
    private static partial Regex FileName();
}
