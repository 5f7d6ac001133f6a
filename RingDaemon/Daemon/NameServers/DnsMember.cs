using System.Net;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>A member of the ring, as far as DNS needs it.</summary>
/// <param name="Zone">As from <see cref="ZoneName.Of"/>.</param>
/// <param name="Host">Its name or address in the ring.</param>
/// <param name="RingAddresses">The addresses behind <paramref name="Host"/>.</param>
public sealed record DnsMember(string Name, string? Zone, string Host, IReadOnlyList<string> RingAddresses)
{
    private static readonly IPNetwork[] Private =
    [
        .. "10.0.0.0/8 100.64.0.0/10 127.0.0.0/8 172.16.0.0/12 192.168.0.0/16 fc00::/7 ::1/128".Split(' ').Select(n => IPNetwork.Parse(n)),
    ];

    internal string Key => DnsSettings.KeyOf(Name, Host);

    public static bool IsPrivate(string address) => Array.Exists(Private, network => network.Contains(IPAddress.Parse(address)));

    /// <summary>The addresses at which visitors reach its load balancer; empty if none is known.</summary>
    public string[] AddressesWith(DnsSettings dns) =>
        dns.Addresses.GetValueOrDefault(Key) ?? [.. RingAddresses.Where(address => !dns.IsPublic || !IsPrivate(address))];
}
