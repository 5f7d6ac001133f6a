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
/// <param name="TimeZone">Such as <c>Europe/Berlin</c>. Emails name the time in this zone. It does not move the event, but all
/// dates of a series have the same time in it.</param>
/// <param name="Repeats"><c>never</c>, <c>weekly</c>, <c>monthly</c>, <c>monthly-weekday</c> or <c>monthly-last</c>. This and the next
/// two fields keep their values if they are left out.</param>
/// <param name="EveryWeeks">For <c>weekly</c>: from 1 to 52.</param>
/// <param name="LastDate">Such as <c>2030-10-31</c>; empty for no end.</param>
public sealed record EventBody(
    [property: JsonConverter(typeof(TimeWithOffset))] DateTimeOffset? StartsAt,
    [property: JsonConverter(typeof(TimeWithOffset))] DateTimeOffset? EndsAt = null,
    string? Place = null,
    bool? AllDay = null,
    string? TimeZone = null,
    bool? Cancelled = null,
    string? Repeats = null,
    int? EveryWeeks = null,
    string? LastDate = null
)
{
    /// <summary>Values of <see cref="Scope"/>.</summary>
    public const string Coming = "coming",
        All = "all";

    /// <summary>A time that is further away is probably a typing error.</summary>
    internal const int MaxYears = 20;

    /// <summary>Which dates of a series change: <c>coming</c>, or <c>all</c> for the past ones too. Without it, the coming ones
    /// change, but if you send back the own time or place of a date, the series keeps its usual one.</summary>
    public string? Scope { get; init; }

    /// <summary>Browsers report former names, such as <c>Asia/Calcutta</c>, which many systems do not have.</summary>
    internal static (string Name, string? Fault) ReadZone(string? typed)
    {
        if (WhyAmbiguous(typed) is { } ambiguous)
            return ("", ambiguous);
        if (TimeZones.Read(typed) is { Fault: null } known)
            return known;
        var names = TzdbDateTimeZoneSource.Default.CanonicalIdMap;
        var current = names.FirstOrDefault(name => name.Key.Equals(typed!.Trim(), StringComparison.OrdinalIgnoreCase)).Value;
        return TimeZones.Read(current ?? typed);
    }

    /// <param name="before">The event that it replaces. Only that one can be in the past.</param>
    /// <returns>Either the plan or a refusal.</returns>
    public (EventPlan? Plan, Refusal? Refusal) Read(EventPlan? before, DateTimeOffset now)
    {
        var (repeats, wrongRepetition) = ReadRepetition(before?.Repeats);
        var (zone, zoneFault) = ReadZone(TimeZone ?? (repeats is null ? null : before?.Zone));
        // An offset does not say when summer time begins.
        var hasNoZone = zone.Length == 0 && AllDay != true && before is not { Repeats: not null, IsAllDay: false };
        if (repeats is not null && hasNoZone && StartsAt is { Offset.Ticks: not 0 })
            zoneFault ??= T["Events.ZoneMissing"];
        var place = UserText.OneLine(UserText.ForXml(Place ?? "")).Trim();
        var refusal = Refusal.OfFields(
            ("startsAt", StartsAt is null ? T["Events.StartMissing"] : FaultOf(StartsAt)),
            ("endsAt", FaultOf(EndsAt) ?? (Stored(EndsAt) < Stored(StartsAt) ? T["Events.EndsFirst"] : null)),
            ("place", place.Length > CoreTables.MaxEventPlace ? T["Events.PlaceTooLong", CoreTables.MaxEventPlace] : null),
            ("timeZone", zoneFault),
            ("scope", Scope is null or Coming or All ? null : T["Events.ScopeInvalid"])
        );
        if ((refusal ?? wrongRepetition) is { } invalid)
            return (null, invalid);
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
        if (before?.Repeats is not null)
            plan = InSeries(repeats is null ? plan : WithoutOwn(plan, before), repeats, before.With([]), now);
        var isNewStart = repeats is null ? plan.StartsAt != before?.StartsAt : plan.Day != before?.Day;
        if (plan.OverAt <= now && isNewStart)
            return (null, Refusal.Invalid("startsAt", T["Events.InThePast"]));
        plan = plan with { Repeats = repeats, CancelledDays = before?.CancelledDays ?? plan.CancelledDays };
        return RefusalOf(plan) is { } unfit ? (null, unfit) : (plan with { UndatedDay = UndatedDayOf(plan, before, now) }, null);

        string? FaultOf(DateTimeOffset? time) =>
            time < now.AddYears(-MaxYears) || time > now.AddYears(MaxYears) ? T["Events.TooFar", MaxYears] : null;
    }

    /// <summary>People mean the time of a city, but the zones with these names have no summer time. Null for other names.</summary>
    private static string? WhyAmbiguous(string? zone) =>
        zone?.Trim().ToUpperInvariant() switch
        {
            "EST" => T["Events.ZoneAmbiguous", "EST", "America/New_York"],
            "MST" => T["Events.ZoneAmbiguous", "MST", "America/Denver"],
            _ => null,
        };

    /// <summary>Null if the repetition fits the first date.</summary>
    private static Refusal? RefusalOf(EventPlan plan) =>
        plan.Repeats is { } repeats
            ? Refusal.OfFields(
                ("endsAt", plan.EndsAt - plan.StartsAt >= repeats.Period ? T["Events.Overlaps"] : null),
                ("repeats", repeats.Kind == Repetition.MonthlyLast && !Repetition.IsInLastWeek(plan.Day) ? T["Events.NotLastWeek"] : null),
                ("lastDate", repeats.LastDate < plan.Day ? T["Events.LastDateFirst"] : null)
            )
            : null;

    /// <summary>When an event begins to repeat, its answers stay with its day. If a coming one is also moved, they go to the first
    /// date.</summary>
    private static DateOnly? UndatedDayOf(EventPlan plan, EventPlan? before, DateTimeOffset now)
    {
        if (before?.UndatedDay is not null || plan.Repeats is null)
            return before?.UndatedDay;
        return before is not null && (before.OverAt <= now || plan.HasDate(before.Day)) ? before.Day : plan.Day;
    }

    /// <summary>A program that sends back a date with its own time or place does not mean them for the whole series.</summary>
    private EventPlan WithoutOwn(EventPlan plan, EventPlan before)
    {
        var differing = before.DifferingSince(DateTimeOffset.MinValue);
        if (Scope is not null || differing.FirstOrDefault(each => each.StartDay == plan.Day) is not { } date)
            return plan;
        var usual = before.With([]).On(date.Day);
        var times = plan.HasTimesOf(date) ? usual : plan.On(date.Day);
        return times with { State = plan.State, Place = plan.Place == date.Place ? usual.Place : plan.Place };
    }

    /// <summary>Programs send back a date that they have read, and the form the first date. Neither must lose the other dates.</summary>
    private EventPlan InSeries(EventPlan plan, Repetition? repeats, EventPlan before, DateTimeOffset now)
    {
        if (repeats is null)
            return plan.Day == before.Day && plan.OverAt <= now ? plan.On(before.Next(now).Day) : plan;
        if (repeats with { LastDate = before.Repeats!.LastDate } != before.Repeats || !before.HasDate(plan.Day))
            return plan;
        // With the repetition, a later date postpones the start.
        if (Repeats is not null && !plan.HasTimesOf(before.Next(now)))
            return plan;
        var date = before.On(plan.Day);
        var first = plan.HasTimesOf(date) ? before : plan.On(before.Day);
        var state = plan.IsCancelled && date.IsCancelled ? before.State : plan.State;
        return plan with { State = state, StartsAt = first.StartsAt, EndsAt = first.EndsAt };
    }

    /// <returns>Null and no refusal if it does not repeat.</returns>
    private (Repetition? Repeats, Refusal? Refusal) ReadRepetition(Repetition? before)
    {
        var kind = Repeats ?? before?.Kind ?? (EveryWeeks is null ? null : Repetition.Weekly);
        if (kind == Repetition.Never || (kind is null && string.IsNullOrEmpty(LastDate)))
            return (null, null);
        if (kind is null || !Repetition.Kinds.Contains(kind))
            return (
                null,
                Refusal.Invalid("repeats", T["Events.RepeatsInvalid", string.Join(", ", Repetition.Kinds.Prepend(Repetition.Never))])
            );
        var lastDate = LastDate is null ? before?.LastDate : Repetition.DayOf(LastDate);
        if (lastDate is null && !string.IsNullOrEmpty(LastDate))
            return (null, Refusal.Invalid("lastDate", T["Events.TimeInvalid"]));
        return Repetition.Of(kind, EveryWeeks ?? before?.Weeks ?? 1, lastDate) is { } repeats
            ? (repeats, null)
            : (null, Refusal.Invalid("everyWeeks", T["Events.WeeksInvalid", CoreTables.MaxEventWeeks]));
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
