namespace Connect.Node.Settings;

/// <summary>The certificates of a cluster's own authority (<c>connect tls init</c>, <c>connect tls issue</c>). Daemons use them if
/// <c>daemon:url</c> is https, and connections to database servers if <c>database:tls</c> is on. The files are in PEM format. Relative
/// paths start at the settings file.</summary>
public sealed class TlsSettings
{
    /// <summary>The authority's certificate. Only certificates that it signed for the called address are accepted.</summary>
    public string Ca { get; set; } = "";

    /// <summary>This node's certificate, for the hosts of <c>daemon:url</c> and <c>database:host</c>. The daemon reads it again
    /// when it changes.</summary>
    public string Certificate { get; set; } = "";

    /// <summary>The certificate's private key. Only its owner may read it.</summary>
    public string Key { get; set; } = "";
}
