using System.Globalization;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;

namespace Connect.BoardWeb.Features.Events;

/// <summary>The fields of an event in a form, as they were typed. Without times, it lasts all day.</summary>
public sealed record EventForm(string Day, string Start, string LastDay, string End, string Zone, string Place)
{
    private static readonly string[] TimeFormats = ["yyyy-M-d H:mm", "yyyy-M-d H:mm:ss", "yyyy-M-d"];

    /// <summary>One of <see cref="Repetition.Kinds"/>, or empty for never. Null if the form had no such field.</summary>
    public string? Repeats { get; init; }

    public string Weeks { get; init; } = "";

    public string LastDate { get; init; } = "";

    /// <summary>It is for one date of a series, and has no fields for the repetition.</summary>
    public bool IsOneDate { get; init; }

    public bool IsFilledIn => (Day + Start + LastDay + End + Place + Repeats).Length > 0;

    public static EventForm Of(IFormCollection form)
    {
        return new(
            Typed("EventDay"),
            Typed("EventStart"),
            Typed("EventLastDay"),
            Typed("EventEnd"),
            Typed("EventZone"),
            Typed("EventPlace")
        )
        {
            Repeats = form.ContainsKey("EventRepeats") ? Typed("EventRepeats") : null,
            Weeks = Typed("EventWeeks"),
            LastDate = Typed("EventLastDate"),
        };

        string Typed(string name) => $"{form[name]}".Trim();
    }

    public static EventForm Of(EventPlan plan)
    {
        var (start, end) = (plan.Local(plan.StartsAt), plan.Local(plan.EndsAt ?? plan.StartsAt));
        // An end within a day needs no day of its own, so it follows when the first day is changed.
        var last = end - start < TimeSpan.FromDays(1) ? "" : Times.Day(end);
        var zone = plan.IsAllDay ? "" : plan.KnownZone.Id;
        return new(Times.Day(start), ClockOf(plan.StartsAt), last, ClockOf(plan.EndsAt), zone, plan.Place)
        {
            Repeats = plan.Repeats?.Kind ?? "",
            Weeks = plan.Repeats?.Weeks.ToString(CultureInfo.InvariantCulture) ?? "",
            LastDate = Repetition.TextOf(plan.Repeats?.LastDate),
        };

        string ClockOf(DateTimeOffset? time) => time is null || plan.IsAllDay ? "" : Times.Clock(plan.Local(time.Value));
    }

    /// <returns>Either the body or a refusal.</returns>
    public (EventBody? Body, Refusal? Refusal) Read()
    {
        var isAllDay = Start.Length == 0;
        if (Day.Length == 0 || (isAllDay && End.Length > 0))
            return Invalid(T["Events.StartMissing"]);
        // In summer, people in London mean their own time by it. The times of the API have an offset.
        if (!isAllDay && Zone.Trim().Equals("GMT", StringComparison.OrdinalIgnoreCase))
            return Invalid(T["Events.ZoneAmbiguous", "GMT", "Europe/London"]);
        var (name, fault) = EventBody.ReadZone(isAllDay ? "" : Zone);
        if (fault is not null)
            return Invalid(fault);
        var until = End.Length > 0 || isAllDay ? End : "23:59";
        var hasEnd = (LastDay + End).Length > 0;
        if (Parse(Day, Start) is not { } start || Parse(LastDay.Length > 0 ? LastDay : Day, hasEnd ? until : Start) is not { } end)
            return Invalid(T["Events.TimeInvalid"]);
        // From 22:00 to 2:00.
        if (LastDay.Length == 0 && end < start)
            end = end.AddDays(1);
        var zone = TimeZones.Find(name) ?? TimeZoneInfo.Utc;
        return (EventPlan.MomentOf(start, zone), EventPlan.MomentOf(end, zone)) is ({ } first, { } last)
            ? (WithRepetition(new(first, last, Place, isAllDay, name)), null)
            : Invalid(T["Events.TimeSkipped", name]);

        static (EventBody?, Refusal?) Invalid(string why) => (null, Refusal.Invalid("startsAt", why));
    }

    private static DateTime? Parse(string day, string clock) =>
        DateTime.TryParseExact($"{day} {clock}".Trim(), TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.None, out var time)
        && time.Year is > 1 and < 9999
            ? time
            : null;

    private EventBody WithRepetition(EventBody body)
    {
        if (Repeats is null)
            return body;
        // What is no number becomes 0, which is refused.
        _ = int.TryParse(Weeks.Length == 0 ? "1" : Weeks, CultureInfo.InvariantCulture, out var weeks);
        return body with { Repeats = Repeats.Length == 0 ? Repetition.Never : Repeats, EveryWeeks = weeks, LastDate = LastDate };
    }
}
