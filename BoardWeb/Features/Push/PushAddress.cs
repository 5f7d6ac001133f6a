using System.Buffers.Text;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Features.Push;

/// <summary>What a browser hands out for a subscription (RFC 8291).</summary>
/// <param name="Endpoint">The address at the browser's push service.</param>
/// <param name="P256dh">The browser's public key, in base64url.</param>
/// <param name="Auth">The browser's secret, in base64url.</param>
public sealed record PushAddress(string Endpoint, string P256dh, string Auth)
{
    /// <summary>The first byte of a point with both coordinates.</summary>
    public const byte Uncompressed = 4;

    /// <summary>In characters. The longest endpoints of browsers have about 600.</summary>
    public const int MaxEndpoint = 2000;

    private const int AuthBytes = 16;

    /// <summary>The same on all nodes, so that a browser is one device however often and for whomever it subscribes.</summary>
    public Guid Device => Ids.Of(SHA256.HashData(Encoding.UTF8.GetBytes(Endpoint))[..16]);

    /// <summary>Every member chooses endpoints, so private networks stay closed even if webhooks may use them.</summary>
    public static HookSettings Reach(NodeSettings settings) => new() { AllowLoopback = settings.Hooks.AllowLoopback };

    /// <summary>The error in the endpoint, or null. The IP address is checked again for each request.</summary>
    public string? EndpointFault(HookSettings reach)
    {
        if (
            Endpoint.Length > MaxEndpoint
            || Endpoint.Any(c => c is <= ' ' or > '~')
            || !Uri.TryCreate(Endpoint, UriKind.Absolute, out var url)
            || url.UserInfo.Length > 0
            || !(url.Scheme == Uri.UriSchemeHttps || (url.Scheme == Uri.UriSchemeHttp && url.IsLoopback && reach.AllowLoopback))
        )
            return T["Push.EndpointInvalid", MaxEndpoint];
        var isAllowed = IPAddress.TryParse(url.Host.Trim('[', ']'), out var ip)
            ? ReachableAddresses.Allows(ip, reach)
            : reach.AllowLoopback || !url.IsLoopback;
        return isAllowed ? null : T["Push.EndpointPrivate"];
    }

    /// <summary>The error in the keys, or null.</summary>
    public string? KeysFault() => Decode(Auth).Length == AuthBytes && IsOnCurve(Decode(P256dh)) ? null : T["Push.KeysInvalid"];

    /// <summary>Valid keys without padding and white space.</summary>
    public PushAddress Normalized() =>
        this with
        {
            P256dh = Base64Url.EncodeToString(Decode(P256dh)),
            Auth = Base64Url.EncodeToString(Decode(Auth)),
        };

    /// <summary>Some libraries use the standard alphabet of base64.</summary>
    private static byte[] Decode(string key)
    {
        try
        {
            return Base64Url.DecodeFromChars(key.Replace('+', '-').Replace('/', '_'));
        }
        catch (FormatException)
        {
            return [];
        }
    }

    private static bool IsOnCurve(byte[] point)
    {
        if (point is not { Length: 65 } || point[0] != Uncompressed)
            return false;
        try
        {
            var q = new ECPoint { X = point[1..33], Y = point[33..] };
            using var key = ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = q });
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }
}
