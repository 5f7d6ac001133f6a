using System.Net.Security;
using System.Security.Cryptography;
using Connect.Cli.Local;
using Connect.Node.Security;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Machines;

/// <summary>Three fresh Debian machines in a network of their own. Their folder <c>/shared</c> has the package and the archive of this
/// build, and a certificate for <see cref="BoardName"/>: <c>board.crt</c> and <c>board.key</c>.</summary>
internal sealed class ThreeMachines : IAsyncDisposable
{
    public const string BoardName = "board.test";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(20);

    private readonly TemporaryFolder _folder = new();
    private readonly string _bridge = $"cm{RandomNumberGenerator.GetHexString(6, lowercase: true)}";
    private readonly List<Container> _all = [];

    public IReadOnlyList<Container> All => _all;

    /// <summary>An address in their network that no machine has.</summary>
    public string FreeAddress => $"{_all[0].Address[..^2]}100";

    private string Shared => _folder.At("shared");

    public async Task BootAsync()
    {
        var debian = (await RunAsync(Path.Combine(Programs.Repository, "scripts/get-debian"))).Trim().Split('\n')[^1];
        await RunAsync(Path.Combine(Programs.Repository, "scripts/package"), "--no-build", Shared);
        new CertificateAuthority(Shared, TimeProvider.System).Create("browsers");
        RenewCertificate();
        // The range for benchmarks (RFC 2544) is not used by real networks.
        var network = $"198.18.{RandomNumberGenerator.GetInt32(256)}";
        await RunAsync(
            "sh",
            "-ec",
            $"ip link add {_bridge} type bridge; ip address add {network}.1/24 dev {_bridge}; ip link set {_bridge} up"
        );
        for (var n = 1; n <= 3; n++)
            _all.Add(new($"{_bridge}-{n}", $"{network}.1{n}", [debian, _folder.At($"{n}"), _bridge, Shared]));
        await Task.WhenAll(_all.Select(machine => machine.BootAsync()));
    }

    /// <summary>Replaces the board's certificate.</summary>
    /// <returns>The new one (PEM).</returns>
    public string RenewCertificate() =>
        File.ReadAllText(
            new CertificateAuthority(Shared, TimeProvider.System).Issue("board", [BoardName], TimeSpan.FromDays(90)).Certificate
        );

    /// <summary>The options of a browser that trusts only the authority of the board's certificate.</summary>
    public SslClientAuthenticationOptions BrowserTrust() => ClusterTls.Trust(Path.Combine(Shared, "ca.crt"));

    /// <summary>A client for which the board's name leads to this machine.</summary>
    public HttpClient BrowserAt(Container machine) => BrowserAt(machine.Address);

    /// <summary>A client for which the board's name leads to this address.</summary>
    public HttpClient BrowserAt(string address) =>
        new(
            new SocketsHttpHandler
            {
                UseProxy = false,
                AllowAutoRedirect = false,
                UseCookies = false,
                SslOptions = BrowserTrust(),
            }
        )
        {
            BaseAddress = new($"https://{address}"),
            DefaultRequestHeaders = { Host = BoardName, ConnectionClose = true },
        };

    public async ValueTask DisposeAsync()
    {
        foreach (var machine in _all)
            await machine.DisposeAsync();
        await Tool.RunAsync(["ip", "link", "delete", _bridge], Deadline, default);
        _folder.Dispose();
    }

    private static async Task<string> RunAsync(params string[] command)
    {
        var result = await Tool.RunAsync(command, Deadline, default);
        Assert.True(result.ExitCode == 0, $"{string.Join(' ', command)}: {result.Output}");
        return result.Output;
    }
}
