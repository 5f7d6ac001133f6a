using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Connect.Node.Settings;

namespace Connect.Cli.Machines;

/// <summary>The addresses and routes of this machine, and what follows from them for a node.</summary>
internal static class MachineNetwork
{
    /// <summary>A resolver asks a silent server twice, for 5 s each.</summary>
    private static readonly TimeSpan ResolveTakes = TimeSpan.FromSeconds(12);

    private const string IPv6List = "/proc/net/if_inet6";

    /// <summary>The kernel's flags for a temporary, a duplicate and a deprecated address.</summary>
    private const int ShortLived = 0x01 | 0x08 | 0x20;

    /// <summary>All addresses of the machine, to listen on.</summary>
    public static IPAddress All => Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any;

    public static bool IsAll(IPAddress listen) => listen.Equals(IPAddress.Any) || listen.Equals(IPAddress.IPv6Any);

    public static bool Has(IPAddress address) => IPAddress.IsLoopback(address) || OwnAddress.All().Any(own => own.Address.Equals(address));

    /// <summary>The host as an address of this machine; null for a name and for any other address.</summary>
    public static IPAddress? Own(string host) => IPAddress.TryParse(host, out var address) && Has(address) ? address : null;

    /// <summary>The addresses that a node could announce: those of IPv4, or else the lasting ones of IPv6.</summary>
    public static IPAddress[] Candidates() =>
        OwnAddress.All().Select(own => own.Address).Where(IsRoutedIPv4).ToArray() is { Length: > 0 } found ? found : LastingIPv6();

    /// <summary>The address of this machine, if the operator has named none.</summary>
    /// <param name="member">A member of the ring; null on the first machine.</param>
    /// <exception cref="SettingsException">The machine has several addresses, or none.</exception>
    public static async Task<string> FindAddressAsync(string? member, CancellationToken cancel)
    {
        var found = Candidates();
        if (member is not null && await SourceTowardsAsync(member, cancel) is { } source)
            found = source.AddressFamily == AddressFamily.InterNetwork ? [source] : LastingBeside(source);
        return found is [var only]
            ? only.ToString()
            : throw new SettingsException($"Name the address that the other machines use with --address. {Describe()}");
    }

    /// <summary>The address from which this machine's connections to a host come; null if it has no route.</summary>
    private static async Task<IPAddress?> SourceTowardsAsync(string host, CancellationToken cancel) =>
        (await ResolveAsync(host, cancel))
            .OrderBy(address => address.AddressFamily != AddressFamily.InterNetwork)
            .Select(OwnAddress.SourceFor)
            .FirstOrDefault(source => source is not null);

    /// <returns>No address if the name is not known now.</returns>
    public static async Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancel)
    {
        try
        {
            return await Dns.GetHostAddressesAsync(host, cancel).WaitAsync(ResolveTakes, cancel);
        }
        catch (Exception e) when (e is SocketException or ArgumentException or TimeoutException)
        {
            return [];
        }
    }

    /// <summary>Whether an address is in a network to which this machine is connected. A NAT is rarely there.</summary>
    public static bool IsNeighbour(IPAddress address) =>
        OwnAddress.All().Any(own => own.Address.AddressFamily == address.AddressFamily && own.Network.Contains(address));

    public static string Describe() =>
        Candidates() is { Length: > 0 } all
            ? $"This machine has {string.Join(", ", all.Select(address => $"{address}"))}."
            : "This machine has no address that others can reach.";

    /// <summary>The global addresses in the lines of <see cref="IPv6List"/>, without those that the kernel replaces after hours.</summary>
    internal static IPAddress[] LastingIn(IEnumerable<string> lines) =>
        [
            .. from line in lines
            let parts = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            where parts is [_, _, _, "00", _, _]
            where (int.Parse(parts[4], NumberStyles.HexNumber, CultureInfo.InvariantCulture) & ShortLived) == 0
            select new IPAddress(Convert.FromHexString(parts[0])),
        ];

    /// <summary>In some clouds, a machine with only IPv6 has a link-local IPv4 address too.</summary>
    private static bool IsRoutedIPv4(IPAddress address) => address.GetAddressBytes() is { Length: 4 } and not [169, 254, ..];

    private static IPAddress[] LastingIPv6() => File.Exists(IPv6List) ? LastingIn(File.ReadLines(IPv6List)) : [];

    /// <summary>With privacy extensions, connections come from a temporary address.</summary>
    private static IPAddress[] LastingBeside(IPAddress source)
    {
        var lasting = LastingIPv6();
        var network = source.GetAddressBytes()[..8];
        return lasting.Contains(source) ? [source] : Array.FindAll(lasting, own => own.GetAddressBytes().Take(8).SequenceEqual(network));
    }
}
