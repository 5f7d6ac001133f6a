using System.Collections.Immutable;

namespace Connect.Node.Settings;

/// <summary>The settings that all nodes share (docs/start/ring-settings.md). Values that belong together are a group, and of each group the
/// latest version counts. So nodes can exchange them in any order, and never mix two mail servers. Immutable.</summary>
/// <param name="Groups">By name. A group that was removed stays, without values.</param>
public sealed record RingSettings(ImmutableDictionary<string, SettingGroup> Groups)
{
    /// <summary>The names of groups. That of a sign-in provider is <see cref="SignIn"/>, a colon, and its name.</summary>
    public const string Mail = "mail",
        Inbox = "inbox",
        SignIn = "web:signIn",
        TrustedProxies = "web:trustedProxies",
        AlertAfterSeconds = "alertAfterSeconds",
        AlertAddresses = "alertAddresses",
        AlertPingUrl = "alertPingUrl",
        Files = "files",
        Backup = "backup",
        Acme = "acme",
        SecondSource = "database:secondSource",
        Silent = "silent";

    /// <summary>The key of a group that has only one value.</summary>
    public const string OnlyValue = "";

    /// <summary>A key of <see cref="Mail"/>: its host was set in the browser, so it must not get the password of a node.</summary>
    public const string HostFromBrowser = "hostFromBrowser";

    public static RingSettings Empty { get; } = new(ImmutableDictionary<string, SettingGroup>.Empty);

    /// <summary>Equal on nodes with the same settings. It has no secrets.</summary>
    public string Version() => string.Join(' ', Sorted().Select(group => $"{group.Key}@{group.Value.Stamp}/{group.Value.Node}"));

    /// <summary>The values of a group; empty if it is not set.</summary>
    public ImmutableDictionary<string, string> ValuesOf(string group) =>
        Groups.GetValueOrDefault(group)?.Values ?? ImmutableDictionary<string, string>.Empty;

    /// <summary>Whether the setting <see cref="Silent"/> is on.</summary>
    public bool SaysSilent() => bool.TryParse(ValuesOf(Silent).GetValueOrDefault(OnlyValue), out var said) && said;

    /// <summary>The names of the groups that have values.</summary>
    public IEnumerable<string> Names() => Sorted().Where(group => group.Value.Values.Count > 0).Select(group => group.Key);

    /// <summary>Replaces a group. The new version wins over the known one even if this node's clock is behind.</summary>
    public RingSettings With(string group, IEnumerable<KeyValuePair<string, string>> values, string node, DateTimeOffset now)
    {
        var stamp = Math.Max(now.ToUnixTimeMilliseconds(), (Groups.GetValueOrDefault(group)?.Stamp ?? 0) + 1);
        return new(Groups.SetItem(group, new(stamp, node, values.ToImmutableDictionary())));
    }

    /// <summary>The latest version of each group of both.</summary>
    public RingSettings Merge(RingSettings other) =>
        new(Groups.SetItems(other.Groups.Where(g => Groups.GetValueOrDefault(g.Key) is not { } own || g.Value.IsLaterThan(own))));

    /// <summary>The items of a list, as people type or paste it.</summary>
    public static string[] Items(string? list) =>
        (list ?? "").Split([',', ';', ' ', '\t', '\r', '\n'], StringSplitOptions.RemoveEmptyEntries);

    private IEnumerable<KeyValuePair<string, SettingGroup>> Sorted() => Groups.OrderBy(group => group.Key, StringComparer.Ordinal);
}

/// <summary>One version of a group of <see cref="RingSettings"/>.</summary>
/// <param name="Stamp">When it was set, in Unix milliseconds.</param>
/// <param name="Node">The node on which it was set.</param>
/// <param name="Values">By their names inside the group, like <c>host</c>.</param>
public sealed record SettingGroup(long Stamp, string Node, ImmutableDictionary<string, string> Values)
{
    public bool IsLaterThan(SettingGroup other) => Stamp != other.Stamp ? Stamp > other.Stamp : string.CompareOrdinal(Node, other.Node) > 0;

    /// <summary>Never prints a secret.</summary>
    public override string ToString() => $"{Stamp}/{Node}";
}
