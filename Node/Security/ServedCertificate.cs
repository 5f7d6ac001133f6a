using System.Net.Security;
using Connect.Node.Settings;

namespace Connect.Node.Security;

/// <summary>The certificate with which a daemon answers. It follows its files, so a renewal needs no restart. Thread-safe.</summary>
public sealed class ServedCertificate
{
    private readonly TlsSettings _tls;
    private readonly TimeProvider _time;
    private volatile Loaded _loaded;

    /// <inheritdoc cref="ClusterTls.Own" path="/exception"/>
    public ServedCertificate(TlsSettings tls, TimeProvider time)
    {
        (_tls, _time) = (tls, time);
        _loaded = Load();
    }

    private (DateTime Certificate, DateTime Key) Written =>
        (File.GetLastWriteTimeUtc(_tls.Certificate), File.GetLastWriteTimeUtc(_tls.Key));

    /// <summary>The options for one new connection. While the files cannot be used, the previous certificate stays.</summary>
    public SslServerAuthenticationOptions Options()
    {
        try
        {
            if (Written != _loaded.Written)
                _loaded = Load();
        }
        catch (Exception e) when (e is SettingsException or ArgumentException or IOException or UnauthorizedAccessException)
        {
            // An operator may have copied only one of the two files so far.
        }
        return new() { ServerCertificateContext = _loaded.Context };
    }

    private Loaded Load() => new(Written, SslStreamCertificateContext.Create(ClusterTls.Own(_tls, _time), null, offline: true));

    private sealed record Loaded((DateTime Certificate, DateTime Key) Written, SslStreamCertificateContext Context);
}
