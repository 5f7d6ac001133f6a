using System.Diagnostics;
using Connect.Node.Security;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Hosts around a router, which also has the zone of the board's owner, a caching resolver (unbound) and a certificate authority
/// (pebble). No link leads to the machine that runs the tests, or beyond it.</summary>
internal sealed class TestInternet : IDisposable
{
    public const string Zone = "example.test",
        Resolver = "198.18.0.1",
        AcmeServer = $"https://{Registrar}:14000/dir";

    /// <summary>The lifetime of the owner's records in seconds. Real ones last for hours, which a story cannot wait for.</summary>
    public const int ZoneSeconds = 10;

    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private const string Registrar = "198.18.0.2";

    /// <summary>Longer than a story.</summary>
    private const int CertificateSeconds = 1800;

    private readonly List<NetworkHost> _hosts = [];
    private string _programs = "";
    private Process? _zoneServer;

    /// <summary>It has signed the certificate of <see cref="AcmeServer"/>.</summary>
    public CertificateAuthority Issuer => new(Router.Folder.Path, TimeProvider.System);

    /// <summary>The file with the root of the certificates that the board gets.</summary>
    public string RootCertificate => Router.Folder.At("root.crt");

    private NetworkHost Router => _hosts[0];

    /// <param name="rotates">Whether the resolver changes the order of addresses, as most do.</param>
    public async Task StartAsync(bool rotates)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can create network namespaces.");
        Assert.SkipWhen(BrowserProgram.Path is null, BrowserProgram.Missing);
        _programs = $"{await GetAsync("internet")}:{await GetAsync("gdnsd")}";
        _hosts.Add(new(Resolver, _programs));
        await Router.RunAsync(
            $$"""
            ip address add {{Resolver}} dev lo
            ip address add {{Registrar}} dev lo
            echo 1 >/proc/sys/net/ipv4/ip_forward
            nft 'add table ip faults'
            nft 'add chain ip faults sent { type filter hook prerouting priority 0; }'
            """
        );
        _zoneServer = await UnboundAsync(Registrar, $"rrset-roundrobin: no\nauth-zone:\nname: {Zone}\nzonefile: \"{WriteZone([])}\"");
        await UnboundAsync(Resolver, $"rrset-roundrobin: {(rotates ? "yes" : "no")}\nstub-zone:\nname: {Zone}\nstub-addr: {Registrar}");
        await StartAuthorityAsync();

        static Task<string> GetAsync(string name) => Containers.Shell.RunAsync(Containers.Shell.InRepository($"scripts/get-{name}"));
    }

    /// <summary>A host in a network of its own, so that no neighbor reports its failure.</summary>
    public async Task<NetworkHost> AddHostAsync()
    {
        var (network, link) = ($"198.18.{_hosts.Count}", $"host{_hosts.Count}");
        var host = new NetworkHost($"{network}.2", _programs);
        _hosts.Add(host);
        await Router.RunAsync(
            $"ip link add {link} up type veth peer name eth0 netns {host.Namespace}; ip address add {network}.1/24 dev {link}"
        );
        await host.RunAsync($"ip address add {host.Address}/24 dev eth0; ip link set eth0 up; ip route add default via {network}.1");
        return host;
    }

    /// <summary>Replaces the owner's records, which are lines like <c>NAME. A ADDRESS</c>, and waits until no cache has the old ones.
    /// </summary>
    public async Task PublishAsync(IEnumerable<string> records)
    {
        WriteZone(records);
        await Router.RunAsync($"kill -HUP {_zoneServer!.Id}");
        await Task.Delay(TimeSpan.FromSeconds(ZoneSeconds + 1), TestContext.Current.CancellationToken);
    }

    /// <summary>Drops the packets from one address or network to another. The sender gets no error.</summary>
    public Task DropAsync(string from, string to) => Router.RunAsync($"nft add rule ip faults sent ip saddr {from} ip daddr {to} drop");

    public Task SilenceAsync(string address) => Task.WhenAll(DropAsync(address, "0.0.0.0/0"), DropAsync("0.0.0.0/0", address));

    public Task HealAsync() => Router.RunAsync("nft flush chain ip faults sent");

    public void Dispose() => _hosts.ForEach(host => host.Dispose());

    private string WriteZone(IEnumerable<string> records) =>
        Router.Write(
            "zone",
            $"""
            $TTL {ZoneSeconds}
            {Zone}. SOA ns.{Zone}. owner.{Zone}. 1 3600 600 86400 1
            {Zone}. NS ns.{Zone}.
            ns.{Zone}. A {Registrar}
            {string.Join('\n', records)}
            """
        );

    private Task<Process> UnboundAsync(string address, string role)
    {
        var settings = $"""
            server:
            interface: {address}
            access-control: 198.18.0.0/16 allow
            username: ""
            chroot: ""
            pidfile: ""
            directory: "{Router.Folder.Path}"
            use-syslog: no
            module-config: iterator
            local-zone: . static
            local-zone: {Zone}. transparent
            {role}
            """;
        return Router.ServeAsync($"{address}:53", "unbound", "-d", "-c", Router.Write($"{address}.conf", settings));
    }

    private async Task StartAuthorityAsync()
    {
        Issuer.Create("world");
        var (chain, key) = Issuer.Issue("world", [Registrar], TimeSpan.FromDays(1));
        var settings = Router.Write(
            "pebble.json",
            $$"""
            { "pebble": { "listenAddress": "{{Registrar}}:14000", "managementListenAddress": "{{Registrar}}:15000", "httpPort": 80,
              "tlsPort": 443, "certificate": "{{chain}}", "privateKey": "{{key}}", "certificateValidityPeriod": {{CertificateSeconds}} } }
            """
        );
        await Router.ServeAsync($"{Registrar}:15000", "env", "PEBBLE_VA_NOSLEEP=1", "PEBBLE_AUTHZREUSE=0", "pebble", "-config", settings);
        await Router.RunAsync($"curl --fail --cacert '{Issuer.CertificateFile}' -o '{RootCertificate}' https://{Registrar}:15000/roots/0");
    }
}
