using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Connect.Node.Settings;

/// <summary>How the nodes answer for the board's name (docs/start/dns.md). One of the <see cref="RingSettings"/>.</summary>
/// <param name="Name">The name that is delegated to the nodes, as from <see cref="HostName.Parse"/>.</param>
public sealed partial record DnsSettings(string Name)
{
    public const string Group = "dns";

    public const int UsualPort = 53;

    /// <summary>The port on which gdnsd listens.</summary>
    public int Port { get; init; } = UsualPort;

    /// <summary>The public port with plain HTTP; null if it follows from the public URL.</summary>
    public int? CheckPort { get; init; }

    /// <summary>The address of the resolver that finds the parent zone; null for that of the system.</summary>
    public string? Resolver { get; init; }

    /// <summary>The path of a GeoIP2 file on every machine.</summary>
    public string? GeoIp { get; init; }

    /// <summary>Visitors come from the internet, so a node's private address in the ring is of no use to them.</summary>
    public bool IsPublic { get; init; }

    /// <summary>The public addresses that the operator has named, by <see cref="KeyOf"/>.</summary>
    public ImmutableSortedDictionary<string, string[]> Addresses { get; init; } = ImmutableSortedDictionary<string, string[]>.Empty;

    /// <summary>For each zone, the networks and places whose visitors it gets.</summary>
    public ImmutableSortedDictionary<string, string[]> Near { get; init; } = ImmutableSortedDictionary<string, string[]>.Empty;

    /// <summary>Null while DNS is off.</summary>
    public static DnsSettings? In(RingSettings ring) =>
        ring.ValuesOf(Group).TryGetValue(RingSettings.OnlyValue, out var text)
            ? JsonSerializer.Deserialize<DnsSettings>(text, JsonSerializerOptions.Web)
            : null;

    /// <summary>It has the node's host in the ring, because a later machine can get the same name.</summary>
    public static string KeyOf(string node, string host) => $"{node} {host}";

    /// <summary>Whether a text is the IP address of one machine, in its canonical form.</summary>
    public static bool IsAddress(string text) =>
        HostName.Parse(text) == text
        && IPAddress.TryParse(text, out var address)
        && address is { IsIPv6LinkLocal: false, IsIPv6Multicast: false }
        && !address.Equals(IPAddress.IPv6Any)
        && address.GetAddressBytes() is not [0 or >= 224, _, _, _];

    /// <summary>Whether a text is a continent like <c>EU</c>, or a country like <c>NA/US</c>.</summary>
    public static bool IsPlace(string text) => Place().IsMatch(text);

    public Dictionary<string, string> Values() =>
        new() { [RingSettings.OnlyValue] = JsonSerializer.Serialize(this, JsonSerializerOptions.Web) };

    /// <summary>Describes invalid values, for an operator. Valid ones need no escaping in gdnsd's files.</summary>
    public IEnumerable<string> Faults()
    {
        if (HostName.Parse(Name) != Name || !Name.Contains('.') || IPAddress.TryParse(Name, out _))
            yield return $"DNS needs a name like board.example.org, not '{Name}'. Give the nodes such a --public-url, or use --name";
        if (Port is < 1 or >= IPEndPoint.MaxPort || CheckPort is < 1 or >= IPEndPoint.MaxPort)
            yield return $"A port must be a number from 1 to {IPEndPoint.MaxPort - 1}";
        if (Resolver is not null && !IsAddress(Resolver))
            yield return $"--resolver must be an IP address, not '{Resolver}'";
        if (GeoIp is not null && (!GeoIp.StartsWith('/') || GeoIp.Any(c => char.IsControl(c) || c is '"' or '\\')))
            yield return "--geoip must be a full path without quotes and backslashes";
        foreach (var address in Addresses.Values.SelectMany(list => list).Where(address => !IsAddress(address)))
            yield return $"--address has '{address}', which is not an address like 203.0.113.1 or 2001:db8::1";
        foreach (var (item, count) in Near.Values.SelectMany(list => list).CountBy(item => item))
        {
            if (!IsPlace(item) && !IsNetwork(item))
                yield return $"--near has '{item}', which is not a network like 192.0.2.0/24, a continent like EU or a country like NA/US";
            else if (count > 1)
                yield return $"--near has {item} for two zones";
            else if (IsPlace(item) && GeoIp is null)
                yield return $"--near has {item}, which needs --geoip";
        }
    }

    private static bool IsNetwork(string text) => !text.Contains('%') && IPNetwork.TryParse(text, out var network) && $"{network}" == text;

    [GeneratedRegex(@"\A(AF|AN|AS|EU|NA|OC|SA)(/[A-Z]{2})?\z")]
    private static partial Regex Place();
}
