using System.Security.Cryptography;

namespace Connect.RingDaemon.Tests.Upgrades;

/// <summary>An operator's key for releases.</summary>
internal sealed class SigningKey : IDisposable
{
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

    public string PublicPem => _key.ExportSubjectPublicKeyInfoPem() + "\n";

    public string PrivatePem => _key.ExportPkcs8PrivateKeyPem() + "\n";

    /// <summary>Writes <c>FILE.sig</c> in the format of <c>openssl dgst -sha256 -sign</c>.</summary>
    public void Sign(string file)
    {
        using var contents = File.OpenRead(file);
        File.WriteAllBytes(file + ".sig", _key.SignData(contents, HashAlgorithmName.SHA256, DSASignatureFormat.Rfc3279DerSequence));
    }

    public void Dispose() => _key.Dispose();
}
