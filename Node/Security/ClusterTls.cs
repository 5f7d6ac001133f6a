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
    /// <exception cref="SettingsException">The file contains no certificate.</exception>
    public static SslClientAuthenticationOptions Trust(string? caFile)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        if (!string.IsNullOrEmpty(caFile))
            policy.CustomTrustStore.Add(Read(caFile, () => X509Certificate2.CreateFromPem(File.ReadAllText(caFile))));
        return new() { CertificateChainPolicy = policy };
    }

    /// <summary>Loads this node's certificate with its key.</summary>
    /// <exception cref="SettingsException">A file is missing or invalid, other users can read the key, or the certificate has
    /// expired.</exception>
    public static X509Certificate2 Own(TlsSettings tls, TimeProvider time)
    {
        var key = SecretFile.Read(tls.Key);
        var certificate = Read(tls.Certificate, () => X509Certificate2.CreateFromPem(File.ReadAllText(tls.Certificate), key));
        return certificate.NotAfter.ToUniversalTime() > time.GetUtcNow().UtcDateTime
            ? certificate
            : throw new SettingsException(
                $"{tls.Certificate} expired on {certificate.NotAfter:yyyy-MM-dd}. "
                    + (
                        Installation.HasThisProgram
                            ? "Run: connect init"
                            : "Create a new one with './connect tls issue', then restart the daemon."
                    )
            );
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
