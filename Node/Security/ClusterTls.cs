using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Connect.Node.Settings;

namespace Connect.Node.Security;

/// <summary>TLS between the programs of a cluster.</summary>
public static class ClusterTls
{
    /// <summary>Options for clients that accept only certificates of this authority for the called host. The system's authorities are not
    /// trusted.</summary>
    /// <param name="caFile">The authority's certificate (PEM). With null or an empty text, no certificate is accepted and only plain HTTP
    /// works.</param>
    /// <param name="time">Decides whether a certificate is valid now, instead of the machine's clock. A node whose clock has jumped must
    /// still reach the members. With it, the options also follow a renewal of the authority in its file.</param>
    /// <exception cref="SettingsException">The file contains no certificate.</exception>
    public static SslClientAuthenticationOptions Trust(string? caFile, TimeProvider? time = null)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        if (!string.IsNullOrEmpty(caFile))
            policy.CustomTrustStore.Add(Read(caFile, () => X509Certificate2.CreateFromPem(File.ReadAllText(caFile))));
        return new()
        {
            CertificateChainPolicy = policy,
            RemoteCertificateValidationCallback = time is null
                ? null
                : (_, _, chain, errors) => IsValid(chain, errors, time.GetUtcNow(), caFile),
        };
    }

    /// <summary>Loads this node's certificate with its key.</summary>
    /// <exception cref="SettingsException">A file is missing or invalid, other users can read the key, or the certificate is
    /// not valid now.</exception>
    public static X509Certificate2 Own(TlsSettings tls, TimeProvider time)
    {
        var key = SecretFile.Read(tls.Key);
        var certificate = Read(tls.Certificate, () => X509Certificate2.CreateFromPem(File.ReadAllText(tls.Certificate), key));
        var now = time.GetUtcNow();
        var clock = $"This machine's clock shows {now:yyyy-MM-dd HH:mm} UTC. If that is wrong, run: timedatectl set-ntp true";
        // Such a node could not verify the members either, so it would not learn their time.
        if (now < certificate.NotBefore)
            throw new SettingsException($"{tls.Certificate} is not valid before {certificate.NotBefore:yyyy-MM-dd}. {clock}");
        return now < certificate.NotAfter
            ? certificate
            : throw new SettingsException(
                $"{tls.Certificate} expired on {certificate.NotAfter:yyyy-MM-dd}. {clock}. "
                    + (
                        Installation.IsForeground ? "Otherwise restart the container or connect run."
                        : Installation.HasThisProgram ? "Otherwise run: connect init"
                        : "Otherwise create a new one with './connect tls issue', then restart the daemon."
                    )
            );
    }

    private static bool IsValid(X509Chain? chain, SslPolicyErrors errors, DateTimeOffset now, string? caFile) =>
        chain is { ChainElements.Count: > 0 }
        && (
            errors == SslPolicyErrors.None
            || (
                errors == SslPolicyErrors.RemoteCertificateChainErrors
                && chain.ChainStatus.Select(s => s.Status).Distinct().ToArray() is [X509ChainStatusFlags.NotTimeValid]
            )
        )
        && chain.ChainElements.All(e => IsValidAt(e.Certificate, now) || IsRenewed(e.Certificate, now, caFile));

    private static bool IsValidAt(X509Certificate2 certificate, DateTimeOffset now) =>
        certificate.NotBefore <= now && now <= certificate.NotAfter;

    /// <summary>A program can run for longer than the authority that it has read at its start.</summary>
    private static bool IsRenewed(X509Certificate2 expired, DateTimeOffset now, string? caFile)
    {
        if (string.IsNullOrEmpty(caFile))
            return false;
        try
        {
            using var authority = Read(caFile, () => X509Certificate2.CreateFromPem(File.ReadAllText(caFile)));
            return CertificateAuthority.HaveSameNameAndKey(authority, expired) && IsValidAt(authority, now);
        }
        catch (SettingsException)
        {
            return false;
        }
    }

    private static X509Certificate2 Read(string file, Func<X509Certificate2> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            throw new SettingsException($"{file} cannot be used as a certificate: {e.Message}", e);
        }
    }
}
