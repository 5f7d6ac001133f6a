using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Connect.Node.Settings;

namespace Connect.Node.Security;

/// <summary>A cluster's own certificate authority in a folder: <c>ca.crt</c>, <c>ca.key</c>, and <c>NODE.crt</c> and <c>NODE.key</c> for
/// each node. ECDSA on P-256, in PEM.</summary>
public sealed class CertificateAuthority(string folder, TimeProvider time)
{
    /// <summary>The validity of the authority. It is long, because only a person renews it.</summary>
    public static readonly TimeSpan AuthorityLives = TimeSpan.FromDays(3650);

    /// <summary>The default validity of a node's certificate. 825 days.</summary>
    public static readonly TimeSpan NodeLives = TimeSpan.FromDays(825);

    /// <summary>Database servers check certificates by their machine's clock, which may be set back by any time.</summary>
    private static readonly DateTimeOffset ValidFrom = DateTimeOffset.UnixEpoch;

    /// <summary>The extension "private key usage period" (RFC 3280, 4.2.1.4). After a renewal, it says when the key was made.</summary>
    private const string KeyPeriod = "2.5.29.16";

    private static readonly Asn1Tag KeyPeriodBegins = new(TagClass.ContextSpecific, 0);

    public string CertificateFile => Path.Combine(folder, "ca.crt");

    public string KeyFile => Path.Combine(folder, "ca.key");

    /// <summary>Creates the authority.</summary>
    /// <exception cref="SettingsException">The folder already has an authority. A new one would make all certificates invalid.</exception>
    public void Create(string cluster)
    {
        if (File.Exists(CertificateFile) || File.Exists(KeyFile))
            throw new SettingsException(
                $"{folder} already contains a certificate authority, which is needed for the certificates of all nodes. "
                    + "Choose another folder for a new one."
            );
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(Named($"Connect cluster {cluster}"), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(
            new X509BasicConstraintsExtension(
                certificateAuthority: true,
                hasPathLengthConstraint: true,
                pathLengthConstraint: 0,
                critical: true
            )
        );
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true)
        );
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var certificate = request.CreateSelfSigned(ValidFrom, time.GetUtcNow() + AuthorityLives);
        SecretFile.Write(KeyFile, key.ExportPkcs8PrivateKeyPem() + "\n");
        File.WriteAllText(CertificateFile, certificate.ExportCertificatePem() + "\n");
    }

    /// <summary>When the key of an authority was made. That is when its ring was founded, unless the key was replaced.</summary>
    public static DateTimeOffset KeyMade(X509Certificate2 authority) =>
        authority.Extensions[KeyPeriod] is { } period
            ? new AsnReader(period.RawData, AsnEncodingRules.DER).ReadSequence().ReadGeneralizedTime(KeyPeriodBegins)
            : new DateTimeOffset(authority.NotAfter) - AuthorityLives;

    /// <summary>What all renewals of an authority (PEM) have in common: its public key. A text that is no certificate stays.</summary>
    public static string IdentityOf(string pem)
    {
        try
        {
            using var authority = X509Certificate2.CreateFromPem(pem);
            return authority.GetPublicKeyString();
        }
        catch (CryptographicException)
        {
            return pem;
        }
    }

    /// <summary>Replaces the authority's certificate by one that is valid for <see cref="AuthorityLives"/> from now. Its name and key stay,
    /// so the old and the new one accept the same certificates, and nodes can change in any order.</summary>
    /// <returns>The end of the new one.</returns>
    /// <exception cref="SettingsException">The folder has no authority.</exception>
    public DateTimeOffset Renew()
    {
        using var authority = Load();
        using var key = authority.GetECDsaPrivateKey() ?? throw new SettingsException($"{KeyFile} was not made by connect tls init.");
        var request = RequestLike(authority);
        if (authority.Extensions[KeyPeriod] is null)
        {
            var period = new AsnWriter(AsnEncodingRules.DER);
            using (period.PushSequence())
                period.WriteGeneralizedTime(KeyMade(authority), omitFractionalSeconds: true, KeyPeriodBegins);
            request.CertificateExtensions.Add(new X509Extension(KeyPeriod, period.Encode(), critical: false));
        }
        // A clock that is behind must not shorten it.
        DateTimeOffset[] ends = [time.GetUtcNow() + AuthorityLives, authority.NotAfter];
        var signer = X509SignatureGenerator.CreateForECDsa(key);
        using var renewed = request.Create(authority.SubjectName, signer, ValidFrom, ends.Max(), RandomNumberGenerator.GetBytes(16));
        Publish(CertificateFile, renewed);
        return renewed.NotAfter;
    }

    /// <summary>Replaces the authority's certificate by one that <see cref="Renew"/> has made later on another machine.</summary>
    /// <param name="pem">It can come from anybody.</param>
    /// <returns>False if it is not such a certificate. Nothing was changed then.</returns>
    public bool Adopt(string pem)
    {
        if (!IsRenewedBy(pem))
            return false;
        using var renewed = X509Certificate2.CreateFromPem(pem);
        Publish(CertificateFile, renewed);
        return true;
    }

    /// <summary>Whether <see cref="Adopt"/> would accept this text.</summary>
    public bool IsRenewedBy(string pem)
    {
        using var own = X509Certificate2.CreateFromPem(File.ReadAllText(CertificateFile));
        try
        {
            using var other = X509Certificate2.CreateFromPem(pem);
            using var key = own.GetECDsaPublicKey();
            if (key is null || other.NotAfter <= own.NotAfter || !HaveSameNameAndKey(own, other))
                return false;
            // X509Chain does not check the signature of a root.
            var parts = new AsnReader(other.RawData, AsnEncodingRules.DER).ReadSequence();
            var signed = parts.ReadEncodedValue();
            parts.ReadEncodedValue(); // the algorithm
            return key.VerifyData(signed.Span, parts.ReadBitString(out _), HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence);
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException)
        {
            return false;
        }
    }

    /// <summary>Replaces a node's certificate by one that is valid for <see cref="NodeLives"/> from now, at most as long as the authority.
    /// Its names and its key stay, so programs that read both files never see two that do not match.</summary>
    /// <returns>The end of the new one.</returns>
    /// <exception cref="SettingsException">The folder has no authority.</exception>
    public DateTimeOffset Extend(string node)
    {
        var file = Path.Combine(folder, $"{node}.crt");
        using var authority = Load();
        using var old = X509Certificate2.CreateFromPem(File.ReadAllText(file));
        // A clock that is behind must not shorten it.
        DateTimeOffset[] ends = [time.GetUtcNow() + NodeLives, old.NotAfter];
        using var renewed = Sign(RequestLike(old), authority, ends.Max());
        Publish(file, renewed);
        return renewed.NotAfter;
    }

    /// <summary>Creates a node's certificate, or replaces it.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="hosts">The names and addresses at which others connect to its daemon and its database server.</param>
    /// <param name="lives">The validity, at most that of the authority.</param>
    /// <returns>The paths of the certificate and its key.</returns>
    /// <exception cref="SettingsException">The folder has no authority, or a host is not valid.</exception>
    public (string Certificate, string Key) Issue(string node, IReadOnlyCollection<string> hosts, TimeSpan lives)
    {
        using var authority = Load();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(Named(node), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(false, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        // A database server also uses this certificate as a client of its source.
        request.CertificateExtensions.Add(
            new X509EnhancedKeyUsageExtension([new("1.3.6.1.5.5.7.3.1"), new("1.3.6.1.5.5.7.3.2")], critical: false)
        );
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromCertificate(authority, includeKeyIdentifier: true, includeIssuerAndSerial: false)
        );
        request.CertificateExtensions.Add(Names(hosts));
        using var certificate = Sign(request, authority, time.GetUtcNow() + lives);
        var (file, keyFile) = (Path.Combine(folder, $"{node}.crt"), Path.Combine(folder, $"{node}.key"));
        SecretFile.Write(keyFile, key.ExportPkcs8PrivateKeyPem() + "\n");
        File.WriteAllText(file, certificate.ExportCertificatePem() + "\n");
        return (file, keyFile);
    }

    internal static bool HaveSameNameAndKey(X509Certificate2 one, X509Certificate2 other) =>
        one.SubjectName.RawData.AsSpan().SequenceEqual(other.SubjectName.RawData) && one.GetPublicKeyString() == other.GetPublicKeyString();

    private X509Certificate2 Load() =>
        File.Exists(CertificateFile) && File.Exists(KeyFile)
            ? X509Certificate2.CreateFromPem(File.ReadAllText(CertificateFile), SecretFile.Read(KeyFile))
            : throw new SettingsException(
                $"There is no certificate authority in {folder}. Create one: ./connect tls init --folder {folder}"
            );

    private static X509Certificate2 Sign(CertificateRequest request, X509Certificate2 authority, DateTimeOffset until)
    {
        DateTimeOffset[] ends = [until, authority.NotAfter];
        return request.Create(authority, authority.NotBefore, ends.Min(), RandomNumberGenerator.GetBytes(16));
    }

    private static CertificateRequest RequestLike(X509Certificate2 old)
    {
        var request = new CertificateRequest(old.SubjectName, old.PublicKey, HashAlgorithmName.SHA256);
        foreach (var extension in old.Extensions)
            request.CertificateExtensions.Add(extension);
        return request;
    }

    /// <summary>Programs of other users can read the file at any moment, so it is replaced in one step, with its final mode.</summary>
    private static void Publish(string file, X509Certificate2 certificate)
    {
        var next = file + ".next";
        SecretFile.Write(next, certificate.ExportCertificatePem() + "\n");
        File.SetUnixFileMode(next, File.GetUnixFileMode(file));
        File.Move(next, file, overwrite: true);
    }

    private static X500DistinguishedName Named(string name)
    {
        var builder = new X500DistinguishedNameBuilder();
        builder.AddCommonName(name.Length <= 64 ? name : name[..64]);
        return builder.Build();
    }

    private static X509Extension Names(IReadOnlyCollection<string> hosts)
    {
        if (hosts.Count == 0)
            throw new SettingsException("A certificate needs at least one address or host name of the node.");
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address))
                names.AddIpAddress(address);
            else if (Uri.CheckHostName(host) == UriHostNameType.Dns)
                names.AddDnsName(host);
            else
                throw new SettingsException($"'{host}' is neither an address nor a host name.");
        }
        return names.Build();
    }
}
