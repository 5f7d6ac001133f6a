using System.Net;
using System.Net.Http.Json;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Local;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Machines;

/// <summary>From new machines to a board with HTTPS and mail. A fourth machine runs Debian's pebble, the test server of Let's Encrypt.
/// The mail server runs in this process.</summary>
[Trait("Run", "all")]
public sealed class PublicBoardStory(ITestOutputHelper output) : MachineStory(output)
{
    private const string Name = ThreeMachines.BoardName;

    /// <summary>A certificate is renewed after two thirds of this time.</summary>
    private const int CertificateSeconds = 210;

    private string _folder = "";
    private SmtpSink _mails = null!;

    private Container Authority => Machines.All[3];

    private string Host => $"{First.Address[..^2]}1";

    private CertificateAuthority Issuer => new(_folder, TimeProvider.System);

    [Fact]
    public async Task Three_new_machines_get_a_certificate_and_mail_and_keep_them_without_the_first()
    {
        using var folder = new TemporaryFolder();
        _folder = folder.Path;
        try
        {
            await TellAsync(
                () => Machines.BootAsync(4),
                The_world_has_an_authority_and_a_mail_server,
                Four_commands_on_the_first_machine_and_two_on_the_others,
                The_certificate_is_renewed_without_the_first_machine_and_ends_no_connection,
                Trusted_proxies_reach_the_load_balancers,
                A_name_that_leads_nowhere_is_reported_with_the_cause,
                A_certificate_with_three_days_left_is_a_problem_and_an_alert,
                A_password_that_only_root_can_read_stops_no_board_and_init_mends_it
            );
        }
        finally
        {
            if (_mails is not null)
                await _mails.DisposeAsync();
        }
    }

    private async Task The_world_has_an_authority_and_a_mail_server()
    {
        // Its certificates begin with it, so one that ends in some days is near the end of its lifetime.
        new CertificateAuthority(_folder, new FakeTimeProvider(DateTimeOffset.UtcNow.AddDays(-90))).Create("world");
        var (chain, key) = Issuer.Issue("world", [Host, Authority.Address], TimeSpan.FromDays(1));
        _mails = SmtpSink.Start(new(IPAddress.Parse(Host), FreePorts.Next()), X509Certificate2.CreateFromPemFile(chain, key), true);
        foreach (var machine in Machines.All)
            await machine.RunAsync(Copy(Issuer.CertificateFile, "/usr/local/share/ca-certificates/world.crt"));
        await Authority.RunAsync(
            $$"""
            apt-get install --yes --no-install-recommends pebble
            {{Copy(chain, "/root/pebble.crt")}}; {{Copy(key, "/root/pebble.key")}}
            echo '{ "pebble": { "listenAddress": ":14000", "managementListenAddress": ":15000", "httpPort": 80, "tlsPort": 443,
              "certificate": "/root/pebble.crt", "privateKey": "/root/pebble.key",
              "certificateValidityPeriod": {{CertificateSeconds}} } }' >/root/pebble.json
            systemd-run --setenv PEBBLE_VA_NOSLEEP=1 --setenv PEBBLE_AUTHZREUSE=0 pebble -config /root/pebble.json
            """
        );
        await NameLeadsToAsync(First);
        using var http = new HttpClient(
            new SocketsHttpHandler { UseProxy = false, SslOptions = ClusterTls.Trust(Issuer.CertificateFile) }.WrapSocketErrors()
        );
        await UntilAsync(async () => (await Authority.RunAsync("ss -Hltn sport = 15000")).Length > 0);
        File.WriteAllText(Path.Combine(_folder, "pebble.crt"), await http.GetStringAsync($"https://{Authority.Address}:15000/roots/0"));
    }

    private async Task Four_commands_on_the_first_machine_and_two_on_the_others()
    {
        // apt-get installs lego by itself, as a recommendation. The others that it would install are not in the machines' cache.
        await Task.WhenAll(Machines.All.Take(3).Select(machine => machine.RunAsync($"{Install} lego")));
        Assert.Contains("lego", await First.RunAsync("dpkg-deb --field /shared/connect_*.deb Recommends"), StringComparison.Ordinal);
        var acme = $"--email ann@example.org --acme-server https://{Authority.Address}:14000/dir";
        var join = JoinCommand().Match(await First.RunAsync($"connect init --public-url https://{Name} {acme}")).Value;
        await ShownAsync(First);
        await Second.RunAsync(join);
        var mail = $"mail:host={Host} mail:port={_mails.Port} mail:from=board@example.org mail:account=board mail:passwordFile=-";
        var alerts = "alertAddresses=ops@example.org alertAfterSeconds=2";
        Output.WriteLine(
            await First.RunAsync($"echo \"{SmtpSink.Password}\" | connect settings set {mail} {alerts} --test-to ann@example.org")
        );
        Assert.Single(_mails.To("ann@example.org"));
        await Third.RunAsync(JoinCommand().Match(await First.RunAsync("connect invite")).Value);
        await ShownAsync(Second);
        await ShownAsync(Third);
        await StatusAsync(Third, status => status is { Healthy: true, Nodes.Count: 3, Warnings: [{ Problem: "the board has no backup" }] });
        Assert.Contains("Up to date: n1, n2, n3.", await Third.RunAsync("connect settings"), StringComparison.Ordinal);
        await Third.RunAsync($"! grep -rqF \"{SmtpSink.Password}\" /etc/connect /var/lib/connect");

        using var browser = Browser(Third);
        browser.DefaultRequestHeaders.Authorization = new("Bearer", (await First.RunAsync($"cat {Installation.TokenFile}")).Trim());
        (await browser.PutAsJsonAsync("/api/v1/mail/address", new { address = "ben@example.org" })).EnsureSuccessStatusCode();
        await UntilAsync(() => Task.FromResult(_mails.To("ben@example.org").Count == 1));
    }

    private async Task The_certificate_is_renewed_without_the_first_machine_and_ends_no_connection()
    {
        await NameLeadsToAsync(Third);
        await First.KillAsync();
        const string Workers = "cat /proc/$(systemctl show --value --property MainPID connect-balancer)/task/*/children";
        foreach (var machine in (Container[])[Second, Third])
            await UntilAsync(async () => (await machine.TryAsync("systemctl is-active connect-settings")).Output.Trim() == "inactive");
        var (before, workers) = (await ShownAsync(Second), await Second.RunAsync(Workers));
        // Each look is a new connection, and fails the story if a browser would refuse the certificate.
        await UntilAsync(async () => await ShownAsync(Second) is var shown && shown == await ShownAsync(Third) && shown != before);
        Assert.Equal(workers, await Second.RunAsync(Workers));
        await Second.RunAsync("systemctl restart connect-balancer");
        Assert.NotEqual(before, await ShownAsync(Second));
        await UntilAsync(() => Task.FromResult(HasAlert("n1: does not answer")));
    }

    private async Task Trusted_proxies_reach_the_load_balancers()
    {
        using var proxy = Browser(Third);
        proxy.DefaultRequestHeaders.Add("X-Forwarded-Proto", "https");
        Assert.Equal(HttpStatusCode.PermanentRedirect, (await proxy.GetAsync($"http://{Third.Address}/")).StatusCode);
        await Second.RunAsync($"connect settings set trustedProxies={Host}");
        await UntilAsync(async () => (await proxy.GetAsync($"http://{Third.Address}/")).StatusCode == HttpStatusCode.OK);
    }

    private async Task A_name_that_leads_nowhere_is_reported_with_the_cause()
    {
        var result = await Third.TryAsync("connect init --public-url https://nowhere.test");
        Output.WriteLine(result.Output);
        Assert.Matches("getting a certificate for nowhere.test failed on n3: .*acme", result.Output);
        Assert.Equal(1, result.ExitCode);
        await StatusAsync(Second, status =>
            status.Problems.Any(p => p is { Node: "n3", Problem: "has no valid certificate for the board" })
        );
        await Third.RunAsync($"connect init --public-url https://{Name}");
        await ShownAsync(Third);
    }

    private async Task A_certificate_with_three_days_left_is_a_problem_and_an_alert()
    {
        // The ring's short-lived certificate was not renewed while the name led nowhere. An open problem gets no second alert.
        await StatusAsync(Third, status => status.Problems.All(p => !p.Problem.Contains("certificate", StringComparison.Ordinal)));
        await UntilAsync(() => Task.FromResult(!LastAboutProblems().Split('\n').Any(IsOpenCertificateProblem)));
        var earlier = _mails.To("ops@example.org").Count;
        var (chain, key) = Issuer.Issue("short", [Name], TimeSpan.FromDays(3));
        await Second.RunAsync($"{Copy(chain, "/root/short.crt")}; {Copy(key, "/root/short.key")}");
        await Second.RunAsync("connect init --certificate /root/short.crt --key /root/short.key");
        await StatusAsync(Third, status => status.Problems.Any(p => p is { Node: "n2", Problem: "the board's certificate expires soon" }));
        await UntilAsync(() => Task.FromResult(HasAlert("n2: the board's certificate expires soon", earlier)));
    }

    private async Task A_password_that_only_root_can_read_stops_no_board_and_init_mends_it()
    {
        await Second.RunAsync(
            $$"""
            (umask 077; echo "{{SmtpSink.Password}}" >/etc/connect/mail.secret)
            sed -i '1s/{/{ "mail": { "passwordFile": "mail.secret" },/' {{Installation.SettingsFile}}
            systemctl restart connect-daemon connect-board
            """
        );
        await StatusAsync(Third, status =>
            status.Nodes[1].InLoadBalancer && status.Warnings.Any(w => w is { Problem: "runs without email", Fix: "on n2: connect init" })
        );
        Assert.Contains("mail.secret", await Second.RunAsync("connect init --dry-run"), StringComparison.Ordinal);
        await Second.RunAsync("connect init");
        await StatusAsync(Third, status => status.Nodes[1].InLoadBalancer && status.Warnings.All(w => w.Problem != "runs without email"));
        Assert.Contains("n2 uses its own mail:passwordFile", await Third.RunAsync("connect settings"), StringComparison.Ordinal);
    }

    private static string Copy(string file, string to) => $"echo '{File.ReadAllText(file)}' | install -D -m 644 /dev/stdin {to}";

    private static bool IsOpenCertificateProblem(string line) =>
        line.Split(':')[0] is "Problem" or "Not resolved yet" && line.Contains("certificate", StringComparison.Ordinal);

    private string LastAboutProblems() =>
        _mails.To("ops@example.org").Last(mail => !mail.Subject!.Contains("] Warning: ", StringComparison.Ordinal)).TextBody!;

    private bool HasAlert(string problem, int skipped = 0) =>
        _mails.To("ops@example.org").Skip(skipped).Any(mail => mail.TextBody!.Contains($"Problem: {problem}"));

    private async Task NameLeadsToAsync(Container machine) => await Authority.RunAsync($"echo '{machine.Address} {Name}' >/etc/hosts");

    private SslClientAuthenticationOptions Trust() => ClusterTls.Trust(Path.Combine(_folder, "pebble.crt"));

    private HttpClient Browser(Container machine) =>
        new(
            new SocketsHttpHandler
            {
                UseProxy = false,
                AllowAutoRedirect = false,
                SslOptions = Trust(),
            }.WrapSocketErrors()
        )
        {
            BaseAddress = new($"https://{machine.Address}"),
            DefaultRequestHeaders = { Host = Name, ConnectionClose = true },
        };

    /// <summary>The hash of the certificate that a machine shows. It must be valid, and from pebble.</summary>
    private async Task<string> ShownAsync(Container machine)
    {
        using var client = new TcpClient(machine.Address, 443);
        await using var tls = new SslStream(client.GetStream());
        var options = Trust();
        (options.TargetHost, options.AllowTlsResume) = (Name, false);
        await tls.AuthenticateAsClientAsync(options).WaitAsync(Deadline);
        return tls.RemoteCertificate!.GetCertHashString();
    }
}
