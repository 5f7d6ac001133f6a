using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Cli.Machines;

/// <summary>This machine's copy of the certificate that the ring gets by itself. It is remembered like an operator's files.</summary>
internal static class AutomaticCertificate
{
    public static PublicCertificate Files => new(Installation.SettingsFolder + "/acme.crt", Installation.SettingsFolder + "/acme.key");

    /// <summary>Writes the ring's certificate. Until there is one, the previous one stays, or HAProxy gets a temporary one.</summary>
    public static async Task WriteAsync(NodeSettings settings, Uri url, MachineChanges changes)
    {
        var name = url.IdnHost;
        var certificate = RingCertificate.In(RingSettingsFile.Of(settings), name)
            ?? Read(PublicCertificate.Remembered, name)
            ?? Read(Files, name)
            ?? Temporary(name);
        await changes.WriteAsync(Files.Key, certificate.Key, "root");
        await changes.WriteAsync(Files.Chain, certificate.Chain, null);
    }

    private static RingCertificate? Read(PublicCertificate? files, string name) =>
        files is not null && File.Exists(files.Chain) && File.Exists(files.Key)
            ? RingCertificate.Of(File.ReadAllText(files.Chain), File.ReadAllText(files.Key), "", name)
            : null;

    private static RingCertificate Temporary(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (
            new CertificateRequest(AcmeSettings.Temporary, key, HashAlgorithmName.SHA256),
            new SubjectAlternativeNameBuilder()
        );
        names.AddDnsName(name);
        request.CertificateExtensions.Add(names.Build());
        var (begins, ends) = (DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddYears(1));
        using var certificate = request.CreateSelfSigned(begins, ends);
        return new(certificate.ExportCertificatePem() + "\n", key.ExportPkcs8PrivateKeyPem() + "\n", "", begins, ends);
    }
}
