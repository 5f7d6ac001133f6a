using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Forum.Channels;

/// <summary>The time zones of channels. Their rules come from the machine's package <c>tzdata</c>, which can be missing.</summary>
public static partial class TimeZones
{
    /// <summary>In characters; twice the longest name.</summary>
    public const int MaxName = 64;

    private const string Utc = "UTC";

    private static readonly Lazy<string[]> Known = new(() =>
        [.. TimeZoneInfo.GetSystemTimeZones(skipSorting: true).Select(zone => zone.Id).Append(Utc).Distinct().Order(StringComparer.Ordinal)]
    );

    /// <summary>The zones of this machine, without old names such as <c>Asia/Calcutta</c>.</summary>
    public static IReadOnlyList<string> Names => Known.Value;

    /// <summary>Null if this machine has no data for the name.</summary>
    public static TimeZoneInfo? Find(string? name) =>
        name switch
        {
            Utc => TimeZoneInfo.Utc,
            { Length: <= MaxName } when AreaAndPlace().IsMatch(name) && TimeZoneInfo.TryFindSystemTimeZoneById(name, out var zone) => zone,
            _ => null,
        };

    /// <summary>Reads what somebody typed: <c>Europe/Berlin</c>, <c>europe/berlin</c> or <c>New York</c>.</summary>
    /// <returns>The name to store, which is empty for no zone; or the error.</returns>
    public static (string Name, string? Fault) Read(string? typed)
    {
        if (string.IsNullOrWhiteSpace(typed))
            return ("", null);
        var name = typed.Trim().Replace(' ', '_');
        var same = Names.FirstOrDefault(known => known.Equals(name, StringComparison.OrdinalIgnoreCase));
        var cities = Names.Where(known => known.EndsWith($"/{name}", StringComparison.OrdinalIgnoreCase)).ToList();
        if (Find(same ?? (cities is [var only] ? only : name)) is { } zone)
            return (zone.Id, null);
        var shown = UserText.Cut(UserText.OneLine(UserText.ForXml(typed)), MaxName);
        return ("", Names.Count > 1 ? T["TimeZone.Unknown", shown] : T["TimeZone.Missing", shown]);
    }

    /// <summary>Other files among the data, such as <c>localtime</c>, differ between machines.</summary>
    [GeneratedRegex(@"\A[A-Z][A-Za-z]+(/[A-Za-z0-9_+-]+){1,2}\z")]
    private static partial Regex AreaAndPlace();
}
