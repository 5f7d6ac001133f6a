using System.Collections.Immutable;
using System.Globalization;

namespace Connect.Node.Settings;

/// <summary>The sites that a sign-in provider of the ring had before. A stored link has only the provider's name and a hash, so its time
/// tells its site. They are a group of their own in the <see cref="RingSettings"/>, which outlasts the removal of the provider.</summary>
public static class FormerSites
{
    public static string GroupOf(string provider) => $"formerSites:{provider}";

    /// <summary>The values of the group after the provider has left a site: each site by its end, in Unix milliseconds.</summary>
    public static ImmutableDictionary<string, string> After(RingSettings ring, string provider, string site, DateTimeOffset now) =>
        ring.ValuesOf(GroupOf(provider)).SetItem(now.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture), site);

    /// <summary>The earliest comes first.</summary>
    internal static (long Until, string Site)[] Of(RingSettings ring, string provider) =>
        [.. ring.ValuesOf(GroupOf(provider)).Select(site => (long.Parse(site.Key, CultureInfo.InvariantCulture), site.Value)).Order()];
}
