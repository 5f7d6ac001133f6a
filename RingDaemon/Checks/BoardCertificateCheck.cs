using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Checks;

/// <summary>Looks at the certificate that this machine's HAProxy shows to browsers. It asks HAProxy, because a renewed file that was not
/// loaded helps nobody.</summary>
/// <param name="renewal">The state of the certificate that the ring gets by itself; null if it gets none.</param>
public sealed class BoardCertificateCheck(NodeSettings settings, Func<RenewalState?> renewal, TimeProvider time) : INodeCheck
{
    private const string What = "the board's certificate";

    /// <summary>Later than ACME clients renew, so that only a failure is reported.</summary>
    private static readonly TimeSpan WarnBefore = TimeSpan.FromDays(14);

    private RingProblem? _found;

    /// <summary>A finding is checked more often, so that it ends soon after its repair.</summary>
    public TimeSpan Every => TimeSpan.FromSeconds(_found is null ? 20 : 3);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (!Uri.TryCreate(settings.Web.PublicUrl, UriKind.Absolute, out var url) || url.Scheme != Uri.UriSchemeHttps)
            return CheckResult.Passed;
        // A proxy in front of this HAProxy can have the certificate, and a container can publish another port.
        if (new Uri(settings.Web.CheckedUrl) is not { Scheme: "https", Port: var port })
            return CheckResult.Passed;
        using var shown = await ShownAsync(url, port, cancel);
        var result = Judge(shown, url.IdnHost, renewal(), Lego.IsInstalled);
        _found = result.Problems.Concat(result.Warnings).FirstOrDefault();
        return result;
    }

    internal CheckResult Judge(X509Certificate2 shown, string name, RenewalState? state, bool hasClient)
    {
        var (now, report) = (time.GetUtcNow(), state?.Report(time.GetUtcNow()));
        var (left, until) = (
            shown.NotAfter.ToUniversalTime() - now.UtcDateTime,
            $"{shown.NotAfter.ToUniversalTime():yyyy-MM-dd HH:mm} UTC"
        );
        var cause = report?.Fault is { } fault ? $". The last attempt to get one failed {fault}" : "";
        if (shown.Subject.Contains(AcmeSettings.Temporary, StringComparison.Ordinal) || !shown.MatchesHostname(name))
            return CheckResult.Problem(Finding(ProblemKind.NoCertificate, $"browsers refuse the one that it shows for {name}{cause}"));
        if (left <= TimeSpan.Zero)
            return CheckResult.Problem(Finding(ProblemKind.Expired.With(What), $"it was valid until {until}. Browsers refuse it{cause}"));
        // ACME clients renew when a third of the lifetime is left, or earlier. Some certificates last only days.
        var lastQuarter = (shown.NotAfter - shown.NotBefore) / 4;
        var warnBefore = lastQuarter < WarnBefore ? lastQuarter : WarnBefore;
        var soon = Finding(ProblemKind.ExpiresSoon.With(What), $"it is valid until {until}. After that, browsers refuse the board{cause}");
        var keepsFailing = report is { IsDue: true } && state!.KeepsFailing;
        if (left < warnBefore)
            return left < warnBefore / 2 || keepsFailing ? CheckResult.Problem(soon) : CheckResult.Warning(soon);
        if (report is { IsDue: true, Fault: { } failed })
        {
            var finding = Finding(ProblemKind.CannotRenew, $"the last attempt failed {failed}");
            return keepsFailing ? CheckResult.Problem(finding) : CheckResult.Warning(finding);
        }
        return state is null || hasClient
            ? CheckResult.Passed
            : CheckResult.Warning(new(settings.Name, ProblemKind.CannotRenew, "lego is not installed", On("apt-get install lego")));

        RingProblem Finding(ProblemKind kind, string reason) =>
            new(settings.Name, kind, reason, On(state is null ? $"renew its files, then {Apply}" : RingCommands.SetUpAgain));
    }

    private static string Apply => Installation.IsForeground ? RingCommands.RunAgain : "run connect init";

    private string On(string command) => RingCommands.On(settings.Name, command);

    private static async Task<X509Certificate2> ShownAsync(Uri url, int port, CancellationToken cancel)
    {
        using var client = new TcpClient(AddressFamily.InterNetwork);
        await client.ConnectAsync(IPAddress.Loopback, port, cancel);
        await using var tls = new SslStream(client.GetStream());
#pragma warning disable CA5359 // Nothing is sent. The certificate is only read.
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = url.IdnHost,
            RemoteCertificateValidationCallback = (_, _, _, _) => true,
            AllowTlsResume = false,
            CertificateChainPolicy = new()
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                DisableCertificateDownloads = true,
                RevocationMode = X509RevocationMode.NoCheck,
            },
        };
#pragma warning restore CA5359
        await tls.AuthenticateAsClientAsync(options, cancel);
        return X509CertificateLoader.LoadCertificate(tls.RemoteCertificate!.GetRawCertData());
    }
}
