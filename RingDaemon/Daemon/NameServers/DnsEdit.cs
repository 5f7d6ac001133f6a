using System.Collections.Immutable;
using System.Net;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>Applies the options of <c>connect dns on</c> to the settings. Pure.</summary>
public static class DnsEdit
{
    private const string None = "none";

    /// <summary>In characters. Members exchange all settings in one request.</summary>
    private const int MaxLength = 64_000;

    /// <exception cref="SettingsException">The change or its result is not valid.</exception>
    public static DnsSettings Apply(DnsSettings old, DnsChange change, IReadOnlyList<DnsMember> members)
    {
        string KeyOf(string node) =>
            members.FirstOrDefault(member => member.Name == node)?.Key
            ?? throw new SettingsException($"The ring has no member '{node}', only {string.Join(", ", members.Select(m => m.Name))}");
        string ZoneOf(string typed) =>
            ZoneName.Of(typed) is { } zone && (old.Near.ContainsKey(zone) || members.Any(member => member.Zone == zone))
                ? zone
                : throw new SettingsException($"No member is in the zone '{typed}'. A node gets its zone with --zone");
        var addresses = old.Addresses.RemoveRange(old.Addresses.Keys.Except(members.Select(member => member.Key)));
        var next = old with
        {
            Name = Canonical(change.Name ?? old.Name),
            Port = change.Port ?? old.Port,
            CheckPort = change.CheckPort ?? old.CheckPort,
            Resolver = Changed(old.Resolver, change.Resolver) is { } resolver ? Canonical(resolver) : null,
            GeoIp = Changed(old.GeoIp, change.GeoIp),
            Addresses = Changed(addresses, change.Addresses, "--address n1=203.0.113.1", KeyOf, Canonical),
            Near = Changed(old.Near, change.Near, "--near west=192.0.2.0/24", ZoneOf, NetworkOrPlace),
            IsPublic = false,
        };
        if (next.Faults().ToList() is { Count: > 0 } faults)
            throw new SettingsException(string.Join(". ", faults));
        if (next.Values()[RingSettings.OnlyValue].Length > MaxLength)
            throw new SettingsException($"The lists can have at most {MaxLength:N0} characters. Use --geoip for more");
        var all = members.SelectMany(member => member.AddressesWith(next)).ToList();
        if (all.CountBy(address => address).FirstOrDefault(address => address.Value > 1).Key is { } shared)
            throw new SettingsException($"Two nodes have the address {shared}. Each needs its own");
        return next with { IsPublic = !all.TrueForAll(DnsMember.IsPrivate) };
    }

    private static string Canonical(string host) => HostName.Parse(host) ?? host;

    private static string NetworkOrPlace(string typed)
    {
        if (DnsSettings.IsPlace(typed.ToUpperInvariant()))
            return typed.ToUpperInvariant();
        return IPAddress.TryParse(HostName.Parse(typed.Split('/')[0]), out _) ? NodeSettings.NetworkOf(typed)?.ToString() ?? typed : typed;
    }

    private static string? Changed(string? old, string? typed) => typed == None ? null : typed ?? old;

    private static ImmutableSortedDictionary<string, string[]> Changed(
        ImmutableSortedDictionary<string, string[]> lists,
        IReadOnlyList<string>? typed,
        string example,
        Func<string, string> keyOf,
        Func<string, string> itemOf
    )
    {
        var pairs = (typed ?? []).Select(text =>
            text.Split('=', 2) is [var name, var list] && RingSettings.Items(list) is { Length: > 0 } items
                ? (Key: keyOf(name.Trim()), Items: items)
                : throw new SettingsException($"'{text}' must look like {example}")
        );
        foreach (var group in pairs.GroupBy(pair => pair.Key, pair => pair.Items))
        {
            string[] items = [.. group.SelectMany(list => list).Select(itemOf).Distinct()];
            lists = items is [None] ? lists.Remove(group.Key) : lists.SetItem(group.Key, items);
        }
        return lists;
    }
}
