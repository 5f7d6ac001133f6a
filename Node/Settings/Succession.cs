using System.Globalization;
using System.Text.Json.Serialization;

namespace Connect.Node.Settings;

/// <summary>Decides which board goes on after a takeover (docs/runbook/two-boards.md). The boards exchange such decisions through their
/// backup target, and each keeps the latest as a group of its <see cref="RingSettings"/>. Rings are named as backups name them.</summary>
/// <param name="Number">A later decision has a higher one.</param>
/// <param name="GoesOn">The ring that sends emails and reads the mailbox.</param>
/// <param name="Rings">That ring, and all that it replaces.</param>
public sealed record Succession(long Number, string GoesOn, IReadOnlyList<string> Rings)
{
    public const string Group = "takeover";

    /// <summary>The ring that holds this copy of the decision.</summary>
    public string Own { get; init; } = "";

    /// <summary>The operator has chosen with <c>keep-board</c>. A restore decides without knowing that the old board will return.</summary>
    public bool IsConfirmed { get; init; }

    [JsonIgnore]
    public bool IsReplaced => Own != GoesOn;

    /// <summary>Of two decisions that two boards make at once, all choose the same.</summary>
    [JsonIgnore]
    public string Order => OrderOf(Number, GoesOn);

    /// <summary>Null if the ring knows of no takeover.</summary>
    public static Succession? In(RingSettings ring) =>
        ring.ValuesOf(Group) is var values
        && long.TryParse(values.GetValueOrDefault("number"), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && values.GetValueOrDefault("goesOn") is { } goesOn
            ? new(number, goesOn, RingSettings.Items(values.GetValueOrDefault("rings")))
            {
                Own = values.GetValueOrDefault("own", ""),
                IsConfirmed = values.ContainsKey("confirmed"),
            }
            : null;

    /// <summary>It follows <paramref name="last"/> whatever the clock says. With a right clock, it also follows unknown decisions.
    /// </summary>
    public static long NumberAfter(Succession? last, DateTimeOffset now) => Math.Max(now.ToUnixTimeMilliseconds(), (last?.Number ?? 0) + 1);

    /// <summary>A text that sorts ordinally like the decisions.</summary>
    public static string OrderOf(long number, string goesOn) => $"{number.ToString("D19", CultureInfo.InvariantCulture)}_{goesOn}";

    public bool Follows(Succession? other) => string.CompareOrdinal(Order, other?.Order) > 0;

    public Dictionary<string, string> Values()
    {
        Dictionary<string, string> values = new()
        {
            ["number"] = Number.ToString(CultureInfo.InvariantCulture),
            ["goesOn"] = GoesOn,
            ["rings"] = string.Join(',', Rings),
            ["own"] = Own,
        };
        if (IsConfirmed)
            values["confirmed"] = "true";
        return values;
    }
}
