using System.Text.Json.Serialization;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;
using NodaTime.TimeZones;

namespace Connect.BoardWeb.Features.Events;

/// <summary>A new or changed event.</summary>
/// <param name="StartsAt">With an offset, such as <c>2030-05-08T09:00:00+02:00</c>.</param>
/// <param name="AllDay">Only the dates count, and <paramref name="EndsAt"/> is the last day.</param>
/// <param name="TimeZone">Such as <c>Europe/Berlin</c>. Emails name the time in this zone. It does not move the event.</param>
public sealed record EventBody(
    [property: JsonConverter(typeof(TimeWithOffset))] DateTimeOffset? StartsAt,
    [property: JsonConverter(typeof(TimeWithOffset))] DateTimeOffset? EndsAt = null,
    string? Place = null,
    bool? AllDay = null,
    string? TimeZone = null,
    bool? Cancelled = null
)
{
    /// <summary>A time that is further away is probably a typing error.</summary>
    private const int MaxYears = 20;

    /// <summary>Browsers report former names, such as <c>Asia/Calcutta</c>, which many systems do not have.</summary>
    internal static (string Name, string? Fault) ReadZone(string? typed) =>
        TimeZones.Read(typed) is { Fault: null } known
            ? known
            : TimeZones.Read(TzdbDateTimeZoneSource.Default.CanonicalIdMap.TryGetValue(typed!, out var current) ? current : typed);

    /// <param name="before">The event that it replaces. Only that one can be in the past.</param>
    /// <returns>Either the plan or a refusal.</returns>
    public (EventPlan? Plan, Refusal? Refusal) Read(EventPlan? before, DateTimeOffset now)
    {
        var (zone, zoneFault) = ReadZone(TimeZone);
        var place = UserText.OneLine(UserText.ForXml(Place ?? "")).Trim();
        var refusal = Refusal.OfFields(
            ("startsAt", StartsAt is null ? T["Events.StartMissing"] : FaultOf(StartsAt)),
            ("endsAt", FaultOf(EndsAt) ?? (Stored(EndsAt) < Stored(StartsAt) ? T["Events.EndsFirst"] : null)),
            ("place", place.Length > CoreTables.MaxEventPlace ? T["Events.PlaceTooLong", CoreTables.MaxEventPlace] : null),
            ("timeZone", zoneFault)
        );
        if (refusal is not null)
            return (null, refusal);
        var (start, end) = (Stored(StartsAt)!.Value, Stored(EndsAt));
        var state = Cancelled == true ? EventPlan.Cancelled : EventPlan.Planned;
        var plan = new EventPlan(
            state,
            start,
            end == start ? null : end,
            AllDay == true,
            AllDay == true || zone == "UTC" ? "" : zone,
            place
        );
        return plan.OverAt <= now && start != before?.StartsAt ? (null, Refusal.Invalid("startsAt", T["Events.InThePast"])) : (plan, null);

        string? FaultOf(DateTimeOffset? time) =>
            time < now.AddYears(-MaxYears) || time > now.AddYears(MaxYears) ? T["Events.TooFar", MaxYears] : null;
    }

    /// <summary>Whole days or whole minutes, as in the form.</summary>
    private DateTimeOffset? Stored(DateTimeOffset? given) =>
        given switch
        {
            null => null,
            { } day when AllDay == true => new(day.Date, TimeSpan.Zero),
            { } time => new(time.UtcTicks - (time.UtcTicks % TimeSpan.TicksPerMinute), TimeSpan.Zero),
        };
}
