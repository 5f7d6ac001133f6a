using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;

namespace Connect.RingDaemon.Checks;

/// <summary>Reports certificates of this node that expire soon: the authority's, the daemon's, and the database server's.</summary>
/// <param name="databaseExpires">Reads <c>Ssl_server_not_after</c> from the database server; null or empty if it has no
/// certificate.</param>
public sealed class CertificateCheck(NodeSettings settings, Func<CancellationToken, Task<string?>> databaseExpires, TimeProvider time)
    : INodeCheck
{
    /// <summary>Enough time to renew a certificate at the next maintenance.</summary>
    public static readonly TimeSpan WarnBefore = TimeSpan.FromDays(30);

    /// <summary>Only a person renews the authority, and an owner may not look for a year.</summary>
    public static readonly TimeSpan AuthorityWarnBefore = TimeSpan.FromDays(365);

    /// <summary>Enough time to renew it on a working day.</summary>
    public static readonly TimeSpan UrgentBefore = TimeSpan.FromDays(7);

    /// <summary>Like <c>Feb 22 14:18:46 2029 GMT</c>.</summary>
    private const string ServerDate = "MMM d HH:mm:ss yyyy 'GMT'";

    private const string Authority = "certificate authority";

    /// <summary>Asking the database server needs a new connection, so it is asked rarely while its answer is far from a finding.</summary>
    private static readonly TimeSpan AskServerEvery = TimeSpan.FromHours(1);

    private volatile (string What, DateTimeOffset? Expires, string Fix)[] _certificates = [];
    private (long At, DateTimeOffset? Expires)? _ofServer;

    public TimeSpan Every => TimeSpan.FromSeconds(10);

    /// <summary>Gets an entry for each certificate that was renewed while the daemon runs.</summary>
    public IAudit? Audit { get; init; }

    /// <summary>By the current time, so that a finding ends when a wrong clock is corrected.</summary>
    public CheckResult Findings
    {
        get
        {
            CheckResult[] results = [.. _certificates.Select(c => Judge(c.What, c.Expires, c.Fix))];
            return new([.. results.SelectMany(r => r.Problems)], [.. results.SelectMany(r => r.Warnings)]);
        }
    }

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var hosts = new[] { new Uri(settings.Daemon.Url).IdnHost, settings.Database.Host, settings.LocalHost }.Distinct();
        var issue = RingCommands.Of(settings).RenewCertificate(settings.Name, hosts);
        if (_ofServer is not { } known || time.GetElapsedTime(known.At) > AskServerEvery || known.Expires - time.GetUtcNow() <= WarnBefore)
            _ofServer = (time.GetTimestamp(), await DatabaseExpiryAsync(cancel) ?? _ofServer?.Expires);
        var before = _certificates;
        _certificates =
        [
            (Authority, ExpiryOf(settings.Tls.Ca), RingCommands.Of(settings).RenewAuthority(settings.Name)),
            ("daemon's certificate", ExpiryOf(settings.Tls.Certificate), issue),
            ("database server's certificate", _ofServer.Value.Expires, issue),
        ];
        foreach (var (old, now) in before.Zip(_certificates).Where(pair => pair.Second.Expires > pair.First.Expires))
            Audit?.Add($"use the renewed {now.What}", $"the old one ends {Day(old.Expires)}", $"it is valid until {Day(now.Expires)}");
        return Findings;

        static string Day(DateTimeOffset? end) => $"{end?.UtcDateTime:yyyy-MM-dd}";
    }

    private CheckResult Judge(string what, DateTimeOffset? expires, string fix)
    {
        if (expires is not { } end || end - time.GetUtcNow() is var left && left > (what == Authority ? AuthorityWarnBefore : WarnBefore))
            return CheckResult.Passed;
        var problem = new RingProblem(
            settings.Name,
            (left > TimeSpan.Zero ? ProblemKind.ExpiresSoon : ProblemKind.Expired).With(what),
            $"{(left > TimeSpan.Zero ? "it is valid until" : "it was valid until")} {end.UtcDateTime:yyyy-MM-dd HH:mm} UTC. "
                + (what == Authority ? "After that, nodes refuse each other" : "After that, other nodes refuse connections to this node"),
            fix
        );
        return left > UrgentBefore ? CheckResult.Warning(problem) : CheckResult.Problem(problem);
    }

    /// <summary>Null if there is no file, or it is no certificate: then the daemon does not start.</summary>
    private static DateTimeOffset? ExpiryOf(string file)
    {
        if (file.Length == 0)
            return null;
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(file));
            return certificate.NotAfter;
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Null if connections are not encrypted: then nobody reads the certificate.</summary>
    private async Task<DateTimeOffset?> DatabaseExpiryAsync(CancellationToken cancel)
    {
        if (!settings.Database.Tls)
            return null;
        try
        {
            return ParseServerDate(await databaseExpires(cancel));
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return null;
        }
    }

    internal static DateTimeOffset? ParseServerDate(string? text) =>
        DateTimeOffset.TryParseExact(
            text,
            ServerDate,
            CultureInfo.InvariantCulture,
            DateTimeStyles.AllowWhiteSpaces | DateTimeStyles.AssumeUniversal,
            out var date
        )
            ? date
            : null;
}
