using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json;
using Connect.BoardWeb.Features.Push;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>The keys of a browser's push subscription. It decrypts as RFC 8291 and RFC 8188 say, without the board's library.</summary>
public sealed class PushBrowser
{
    private const int TagBytes = 16;

    private readonly ECParameters _key;
    private readonly byte[] _public,
        _auth = RandomNumberGenerator.GetBytes(16);

    public PushBrowser(string endpoint)
    {
        using var key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
        _key = key.ExportParameters(includePrivateParameters: true);
        _public = [4, .. _key.Q.X!, .. _key.Q.Y!];
        Address = new(endpoint, Base64Url.EncodeToString(_public), Base64Url.EncodeToString(_auth));
    }

    public PushAddress Address { get; }

    /// <summary>What <c>PushSubscription.toJSON()</c> returns.</summary>
    public object Json =>
        new
        {
            endpoint = Address.Endpoint,
            expirationTime = (long?)null,
            keys = new { p256dh = Address.P256dh, auth = Address.Auth },
        };

    public static ECParameters PublicKeyOf(byte[] point) =>
        new()
        {
            Curve = ECCurve.NamedCurves.nistP256,
            Q = new() { X = point[1..33], Y = point[33..] },
        };

    public JsonElement Decrypt(byte[] body)
    {
        var (salt, sender, record) = (body[..16], body[21..(21 + body[20])], body[(21 + body[20])..]);
        if (record.Length > BinaryPrimitives.ReadUInt32BigEndian(body.AsSpan(16)))
            throw new InvalidDataException("A push must be one record.");
        using var own = ECDiffieHellman.Create(_key);
        using var other = ECDiffieHellman.Create(PublicKeyOf(sender));
        byte[] info = [.. "WebPush: info\0"u8, .. _public, .. sender];
        var material = HKDF.DeriveKey(HashAlgorithmName.SHA256, own.DeriveRawSecretAgreement(other.PublicKey), 32, _auth, info);
        var key = HKDF.DeriveKey(HashAlgorithmName.SHA256, material, 16, salt, [.. "Content-Encoding: aes128gcm\0"u8]);
        var nonce = HKDF.DeriveKey(HashAlgorithmName.SHA256, material, 12, salt, [.. "Content-Encoding: nonce\0"u8]);
        var plain = new byte[record.Length - TagBytes];
        using var aes = new AesGcm(key, TagBytes);
        aes.Decrypt(nonce, record.AsSpan(..^TagBytes), record.AsSpan(^TagBytes..), plain);
        return JsonSerializer.Deserialize<JsonElement>(plain.AsSpan(0, Array.LastIndexOf(plain, (byte)2)));
    }
}
