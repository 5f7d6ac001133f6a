namespace Connect.Node.Settings;

/// <summary>Where the ring gets the board's certificate (docs/start/https.md).</summary>
/// <param name="Name">The board's host name, in ASCII.</param>
/// <param name="Email">The address of the account at the certificate authority.</param>
/// <param name="Server">The address of the authority's ACME directory.</param>
public sealed record AcmeSettings(string Name, string Email, string Server)
{
    public const string LetsEncrypt = "https://acme-v02.api.letsencrypt.org/directory";

    /// <summary>Debian's ACME client.</summary>
    public const string Client = "/usr/bin/lego";

    /// <summary>The subject of the self-signed certificate with which HAProxy starts before the first one is issued.</summary>
    public const string Temporary = "CN=Connect is waiting for a certificate";

    /// <summary>Null if the ring gets no certificate by itself.</summary>
    public static AcmeSettings? In(RingSettings ring) =>
        ring.ValuesOf(RingSettings.Acme) is { Count: > 0 } values
            ? new(
                values.GetValueOrDefault("name", ""),
                values.GetValueOrDefault("email", ""),
                values.GetValueOrDefault("server", LetsEncrypt)
            )
            : null;

    /// <summary>Describes invalid values, for an operator.</summary>
    public IEnumerable<string> Faults()
    {
        if (Uri.CheckHostName(Name) != UriHostNameType.Dns || !Name.Trim('.').Contains('.', StringComparison.Ordinal))
            yield return $"A certificate needs a name like board.example, not '{Name}'";
        if (!OptionalSettings.IsAddress(Email))
            yield return $"The certificate authority needs an email address, not '{Email}'";
        if (!Uri.TryCreate(Server, UriKind.Absolute, out var url) || url.Scheme != Uri.UriSchemeHttps)
            yield return $"The ACME server must be an https address like {LetsEncrypt}, not '{Server}'";
    }
}
