using System.Collections.Specialized;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace Connect.RingDaemon.Tests.LoadBalancing.Elb;

/// <summary>A <c>POST /</c> with a signature of version 4. The computation follows the IAM User Guide and does not use the SDK.</summary>
internal sealed partial class SignedRequest(NameValueCollection headers, byte[] body)
{
    private readonly Match _authorization = Authorization().Match(headers["Authorization"] ?? "");

    public string AccessKey => _authorization.Groups["key"].Value;

    public string? SessionToken => headers["X-Amz-Security-Token"];

    /// <summary>Whether it was signed with this secret, for this service in this region.</summary>
    public bool IsSignedWith(string secret, string region, string service = "elasticloadbalancing")
    {
        var names = _authorization.Groups["headers"].Value.Split(';');
        if (headers["X-Amz-Date"] is not { Length: 16 } time || !names.Contains("host") || !names.Contains("x-amz-date"))
            return false;
        var canonicalHeaders = string.Concat(names.Select(name => $"{name}:{headers[name]?.Trim()}\n"));
        var canonicalRequest = string.Join('\n', "POST", "/", "", canonicalHeaders, string.Join(';', names), Hash(body));
        string[] scope = [time[..8], region, service, "aws4_request"];
        var toSign = string.Join('\n', "AWS4-HMAC-SHA256", time, string.Join('/', scope), Hash(Encoding.UTF8.GetBytes(canonicalRequest)));
        var signingKey = scope.Aggregate(Encoding.UTF8.GetBytes($"AWS4{secret}"), Hmac);
        return _authorization.Groups["signature"].Value == Convert.ToHexStringLower(Hmac(signingKey, toSign));
    }

    private static string Hash(byte[] data) => Convert.ToHexStringLower(SHA256.HashData(data));

    private static byte[] Hmac(byte[] key, string text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text));

    [GeneratedRegex("^AWS4-HMAC-SHA256 Credential=(?<key>[^/]+)/[^,]+, ?SignedHeaders=(?<headers>[^,]+), ?Signature=(?<signature>.+)$")]
    private static partial Regex Authorization();
}
