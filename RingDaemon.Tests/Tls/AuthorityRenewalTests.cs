using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Connect.Cli.Machines;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Cli;
using Connect.RingDaemon.Tests.Local;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Tls;

/// <summary>Two machines of a ring whose authority has ended 50 days ago by the real clock. The tests begin when it was founded.</summary>
public sealed class AuthorityRenewalTests : IDisposable
{
    private readonly TemporaryFolder _first = new();
    private readonly TemporaryFolder _second = new();
    private readonly FakeTimeProvider _time = new(new DateTimeOffset(DateTime.UtcNow.Date).AddDays(-3700));
    private readonly CertificateAuthority _here;
    private readonly CertificateAuthority _there;
    private readonly TlsSettings _tls;

    public AuthorityRenewalTests()
    {
        (_here, _there) = (new(_first.Path, _time), new(_second.Path, _time));
        _here.Create("tests");
        File.Copy(_here.CertificateFile, _there.CertificateFile);
        File.Copy(_here.KeyFile, _there.KeyFile);
        var (certificate, key) = _here.Issue("n1", ["127.0.0.1"], CertificateAuthority.NodeLives);
        _tls = new()
        {
            Ca = _here.CertificateFile,
            Certificate = certificate,
            Key = key,
        };
    }

    private string Pem => File.ReadAllText(_here.CertificateFile);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _first.Dispose();
        _second.Dispose();
    }

    [Fact, Trait("Run", "slow")]
    public async Task Programs_that_never_restart_outlive_their_certificate_and_their_authority()
    {
        var (served, trust) = (new ServedCertificate(_tls, _time), ClusterTls.Trust(_there.CertificateFile, _time));
        Assert.True(await ConnectsAsync(served, trust));

        _time.Advance(TimeSpan.FromDays(3400));
        Assert.False(await ConnectsAsync(served, trust));
        _here.Extend("n1");
        Assert.True(await ConnectsAsync(served, trust));

        // The other machine still has the old authority.
        _here.Renew();
        _here.Extend("n1");
        Assert.True(await ConnectsAsync(served, trust));

        _time.Advance(TimeSpan.FromDays(300));
        Assert.False(await ConnectsAsync(served, trust));
        Assert.True(_there.Adopt(Pem));
        Assert.True(await ConnectsAsync(served, trust));
    }

    [Fact, Trait("Run", "slow")]
    public async Task A_daemon_keeps_its_certificate_while_the_new_files_do_not_match()
    {
        var served = new ServedCertificate(_tls, _time);
        File.Copy(_there.Issue("n1", ["127.0.0.1"], CertificateAuthority.NodeLives).Certificate, _tls.Certificate, overwrite: true);
        File.SetLastWriteTimeUtc(_tls.Certificate, DateTime.UnixEpoch);
        Assert.True(await ConnectsAsync(served, ClusterTls.Trust(_tls.Ca, _time)));
    }

    [Fact]
    public void A_clock_that_is_behind_does_not_shorten_a_certificate() =>
        Assert.Equal(
            _time.Start + CertificateAuthority.NodeLives,
            new CertificateAuthority(_first.Path, new FakeTimeProvider(_time.Start.AddYears(-3))).Extend("n1")
        );

    [Fact]
    public void A_machine_adopts_only_a_later_authority_that_its_own_key_has_signed()
    {
        var old = Pem;
        _time.Advance(TimeSpan.FromDays(3400));
        using var own = X509Certificate2.CreateFromPem(old);
        using var otherKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (begins, ends) = (DateTimeOffset.UnixEpoch, _time.GetUtcNow().AddYears(20));
        using var ofOtherKey = new CertificateRequest(own.SubjectName, otherKey, HashAlgorithmName.SHA256).CreateSelfSigned(begins, ends);
        using var signedByOther = new CertificateRequest(own.SubjectName, own.PublicKey, HashAlgorithmName.SHA256).Create(
            own.SubjectName,
            X509SignatureGenerator.CreateForECDsa(otherKey),
            begins,
            ends,
            [1]
        );
        string[] wrong = ["", "no certificate", old, ofOtherKey.ExportCertificatePem(), signedByOther.ExportCertificatePem()];
        Assert.All(wrong, pem => Assert.False(_there.Adopt(pem)));

        _here.Renew();
        Assert.True(_there.Adopt(Pem + ofOtherKey.ExportCertificatePem()));
        Assert.False(_there.Adopt(old));
        Assert.Equal(Pem, File.ReadAllText(_there.CertificateFile));
    }

    [Fact]
    public void A_renewed_authority_is_the_same_board_with_the_same_day_of_founding()
    {
        var (old, mode) = (Pem, File.GetUnixFileMode(_here.CertificateFile));
        for (var renewals = 0; renewals < 2; renewals++)
        {
            _time.Advance(TimeSpan.FromDays(3400));
            Assert.Equal(_time.GetUtcNow() + CertificateAuthority.AuthorityLives, _here.Renew());
        }
        using var renewed = X509Certificate2.CreateFromPem(Pem);
        Assert.Equal(_time.Start, CertificateAuthority.KeyMade(renewed));
        Assert.Equal(mode, File.GetUnixFileMode(_here.CertificateFile));
        var peer = new PeerAnswer("a", PeerState.Member, ["a", "b"], "a") { Authority = old };
        Assert.Null(PeerDecision.DifferentBoards([peer, peer with { Host = "b", Authority = Pem }]));
    }

    [Fact]
    public async Task The_end_of_the_authority_is_announced_a_year_before_until_it_is_renewed()
    {
        var check = new CertificateCheck(new() { Name = "n1", Tls = _tls }, _ => Task.FromResult<string?>(null), _time);
        _time.Advance(CertificateAuthority.AuthorityLives - TimeSpan.FromDays(366));
        _here.Extend("n1");
        Assert.Empty((await check.RunAsync(Cancel)).Warnings);

        _time.Advance(TimeSpan.FromDays(2));
        var warning = Assert.Single((await check.RunAsync(Cancel)).Warnings);
        Assert.Equal("certificate authority expires soon", warning.Problem);
        SuggestedCommand.AssertWorks(warning.Fix.Split('\'')[1]);

        _here.Renew();
        Assert.Empty((await check.RunAsync(Cancel)).Warnings);
    }

    [Fact]
    public void Nodes_that_were_created_together_renew_on_different_days_and_before_any_warning()
    {
        var (ends, authorityEnds) = (_time.Start + CertificateAuthority.NodeLives, _time.Start + CertificateAuthority.AuthorityLives);
        int DaysLeft(int node) =>
            Enumerable.Range(0, 825).Last(days => CertificateUpkeep.IsDue($"n{node}", ends, authorityEnds, ends.AddDays(-days)));
        int[] left = [.. Enumerable.Range(1, 32).Select(DaysLeft)];
        Assert.Distinct(left);
        Assert.True(left.Min() > CertificateCheck.WarnBefore.TotalDays);
        Assert.False(CertificateUpkeep.IsDue("n1", ends, authorityEnds: ends, ends.AddDays(-1)));
    }

    private static async Task<bool> ConnectsAsync(ServedCertificate served, SslClientAuthenticationOptions trust)
    {
        (trust.TargetHost, trust.AllowTlsResume) = ("127.0.0.1", false);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var caller = new TcpClient();
        await caller.ConnectAsync((IPEndPoint)listener.LocalEndpoint, Cancel);
        using var called = await listener.AcceptTcpClientAsync(Cancel);
        await using var server = new SslStream(called.GetStream());
        await using var client = new SslStream(caller.GetStream());
        var serving = server.AuthenticateAsServerAsync(served.Options(), Cancel);
        var refusal = await Record.ExceptionAsync(() => client.AuthenticateAsClientAsync(trust, Cancel));
        caller.Close();
        await serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.True(refusal is null or AuthenticationException, $"{refusal}");
        return refusal is null;
    }
}
