using Connect.Node.Ring;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Upgrades;

/// <summary>Checks the signature of a release as <c>config/install-release</c> does, to find a wrong file before it is sent. Each machine
/// checks again with its own keys.</summary>
internal static class ReleaseSignature
{
    /// <summary>Hashing a release takes about a second.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    public static string FileOf(string release) => release + ".sig";

    /// <param name="release">The file of the release.</param>
    /// <param name="keys">The folder with the public keys (<c>*.pem</c>); null to check only that there is a signature.</param>
    /// <returns>What is wrong; null if one of the keys has signed the file.</returns>
    public static async Task<string?> FaultAsync(string release, string? keys, CancellationToken cancel)
    {
        var signature = new FileInfo(FileOf(release));
        if (signature is not { Exists: true, Length: > 0 and <= InstallerRequest.MaxSignatureBytes })
            return $"{release} has no signature. Sign it: openssl dgst -sha256 -sign KEY -out {signature.Name} {Path.GetFileName(release)}";
        if (keys is null)
            return null;
        foreach (var key in Directory.Exists(keys) ? Directory.GetFiles(keys, "*.pem") : [])
        {
            string[] verify = ["openssl", "dgst", "-sha256", "-verify", key, "-signature", signature.FullName, release];
            if ((await Tool.RunAsync(verify, Deadline, cancel)).ExitCode == 0)
                return null;
        }
        return $"{release} is not signed by a key in {keys}, or it was changed after it was signed.";
    }
}
