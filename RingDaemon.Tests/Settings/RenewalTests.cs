using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Daemon;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Settings;

/// <summary>Which node gets the board's certificate when, and what <c>status</c> says about it.</summary>
public sealed class RenewalTests
{
    private const string Name = "board.example";

    private static readonly DateTimeOffset Start = new(2026, 12, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly string[] All = ["n1", "n2", "n3"];

    private readonly FakeTimeProvider _time = new(Start);
    private RingSettings _ring = RingSettingsTests.Set(RingSettings.Empty, $"acme:name={Name} acme:email=a@b.example", "n2", Start);

    private RenewalState State => RenewalState.Of(_ring)!;

    [Fact]
    public void The_node_of_the_operator_is_first_and_after_a_failure_the_next_one()
    {
        Assert.Equal("n2 n1 n3", Order(All));
        Note("n2", State.Begun());
        Assert.Equal(("n2", ""), (State.Renewer, Order(All)));
        Note("n2", State.Ended("no route"));
        Assert.Equal((null, ""), (State.Renewer, Order(All)));
        _time.Advance(TimeSpan.FromMinutes(15));
        Assert.Equal("n3 n1 n2", Order(All));
    }

    [Fact]
    public void Another_node_continues_when_the_renewing_one_is_lost_or_hangs()
    {
        Note("n2", State.Begun());
        Assert.Equal("n3 n1", Order("n1", "n3"));
        _time.Advance(RenewalState.AttemptTakes);
        Assert.Equal("n3 n1 n2", Order(All));
    }

    [Fact]
    public void A_certificate_is_renewed_when_a_third_is_left_and_at_once_for_another_name_or_authority()
    {
        Issue(days: 90);
        _time.Advance(TimeSpan.FromDays(59));
        Assert.Equal("", Order(All));
        var held = _ring;
        foreach (var change in (string[])["acme:name=other.example", "acme:server=https://ca.example/acme"])
        {
            _ring = RingSettingsTests.Set(held, change, "n3");
            Assert.Equal("n3 n1 n2", Order(All));
        }
        _ring = held.Merge(RingSettingsEdit.Apply(held, new(null, ["certificate"]), "n1", _time.GetUtcNow()));
        Assert.Equal("n1 n2 n3", Order(All));
        _ring = held;
        _time.Advance(TimeSpan.FromDays(1));
        Assert.Equal("n1 n2 n3", Order(All));
    }

    [Theory]
    [InlineData(90, 15, "")]
    [InlineData(90, 10, "warning: the board's certificate expires soon")]
    [InlineData(90, 3, "problem: the board's certificate expires soon")]
    [InlineData(45, 13, "")]
    [InlineData(6, 2, "")]
    [InlineData(6, 1, "warning: the board's certificate expires soon")]
    [InlineData(6, 0.5, "problem: the board's certificate expires soon")]
    [InlineData(90, -1, "problem: the board's certificate has expired")]
    public void An_operators_certificate_is_first_a_warning_and_then_a_problem(int days, double daysLeft, string finding)
    {
        using var shown = Certificate(Start.AddDays(daysLeft - days), Start.AddDays(daysLeft));
        Assert.Equal(finding, Finding(shown, null));
        Issue(days: 90); // for the other machines
        Assert.Equal(finding, Finding(shown, State));
    }

    [Fact]
    public void A_failed_renewal_is_a_warning_and_a_temporary_certificate_a_problem()
    {
        Issue(days: 90);
        using var shown = Certificate(Start, Start.AddDays(90));
        using var temporary = Certificate(Start, Start.AddDays(90), AcmeSettings.Temporary);
        _time.Advance(TimeSpan.FromDays(61));
        Assert.Equal("", Finding(shown, State));
        Note("n1", State.Ended("no route"));
        Assert.Equal("warning: cannot renew the board's certificate", Finding(shown, State));
        Assert.Equal("problem: has no valid certificate for the board", Finding(temporary, State));
    }

    [Fact]
    public void Pauses_grow_with_each_failure_and_after_a_day_it_is_a_problem()
    {
        Issue(days: 90);
        using var shown = Certificate(Start, Start.AddDays(90));
        _time.Advance(TimeSpan.FromDays(61));
        foreach (var minutes in (int[])[15, 30, 60, 120, 240, 360, 360, 360])
        {
            Note("n1", State.Begun());
            Note("n1", State.Ended("no route"));
            Assert.Equal("warning: cannot renew the board's certificate", Finding(shown, State));
            _time.Advance(TimeSpan.FromMinutes(minutes - 1));
            Assert.Equal("", Order(All));
            _time.Advance(TimeSpan.FromMinutes(1));
            Assert.Equal("n2 n3 n1", Order(All));
        }
        Note("n2", State.Ended("no route"));
        Assert.Equal("problem: cannot renew the board's certificate", Finding(shown, State));
        _time.Advance(TimeSpan.FromDays(18));
        Assert.Equal("problem: the board's certificate expires soon", Finding(shown, State));
        Note("n3", State.Ended(null));
        Assert.False(State.KeepsFailing);
    }

    [Theory]
    [InlineData("2026/12/01 10:00:00 [INFO] acme: Obtaining\n2026/12/01 10:00:01 Could not obtain:\n\tTEXT Please visit: LINK\n")]
    [InlineData("{\"msg\":\"Obtaining\"}\n{\"level\":\"ERROR\",\"error\":\"Could not obtain:\\n\\tTEXT Please visit: LINK\\n\"}\n")]
    public void A_long_message_of_either_version_is_cut_but_keeps_its_link(string output)
    {
        var link = $"https://ca.example/unpause?jwt={new string('x', 900)}";
        var text = string.Join(' ', Enumerable.Repeat("paused", 500));
        var fault = Lego.FaultIn(output.Replace("TEXT", text, StringComparison.Ordinal).Replace("LINK", link, StringComparison.Ordinal));
        Assert.StartsWith("Could not obtain: paused", fault, StringComparison.Ordinal);
        Assert.EndsWith($" {link}", fault, StringComparison.Ordinal);
        Assert.InRange(fault.Length - link.Length, 590, 610);
        Assert.Equal(fault, Lego.FaultIn(fault));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_version_4_gets_its_options_before_the_command(bool isVersion4)
    {
        var command = new Lego("acme").Command(State.Acme, "acme", isVersion4);
        Assert.Equal(isVersion4, Array.IndexOf(command, $"--domains={Name}") < Array.IndexOf(command, "run"));
    }

    [Theory]
    [InlineData("..")]
    [InlineData("../../cluster.key")]
    [InlineData("token\n")]
    public void A_challenge_names_no_other_file(string token) => Assert.False(Lego.IsToken(token));

    private static X509Certificate2 Certificate(DateTimeOffset begins, DateTimeOffset ends, string subject = $"CN={Name}")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (request, names) = (new CertificateRequest(subject, key, HashAlgorithmName.SHA256), new SubjectAlternativeNameBuilder());
        names.AddDnsName(Name);
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(begins, ends);
    }

    private void Issue(int days)
    {
        using var issued = Certificate(Start, Start.AddDays(days));
        using var key = issued.GetECDsaPrivateKey()!;
        var certificate = RingCertificate.Of(issued.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem(), AcmeSettings.LetsEncrypt, Name);
        _ring = _ring.With(RingCertificate.Group, certificate!.Values(), "n3", Start);
        Note("n3", State.Ended(null));
    }

    private void Note(string node, Dictionary<string, string> attempt) =>
        _ring = _ring.With(RenewalState.Group, attempt, node, _time.GetUtcNow().AddSeconds(-1));

    /// <summary>The nodes that would begin an attempt, the earliest first.</summary>
    private string Order(params string[] alive) =>
        string.Join(
            ' ',
            alive
                .Select(n => (n, wait: State.WaitOf(n, alive, _time.GetUtcNow())))
                .Where(n => n.wait is not null)
                .OrderBy(n => n.wait)
                .Select(n => n.n)
        );

    private string Finding(X509Certificate2 shown, RenewalState? state)
    {
        var result = new BoardCertificateCheck(new() { Name = "n1" }, () => state, _time).Judge(shown, Name, state, hasClient: true);
        return string.Concat(
            result.Problems.Select(p => $"problem: {p.Problem}").Concat(result.Warnings.Select(w => $"warning: {w.Problem}"))
        );
    }
}
