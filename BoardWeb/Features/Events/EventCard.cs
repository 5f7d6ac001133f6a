using System.Globalization;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Features.Events;

/// <summary>What the card in a post shows of its event at present, to one reader.</summary>
/// <param name="Answer">That of the reader; null for no buttons.</param>
/// <param name="Cancelled">The first coming dates that are cancelled.</param>
public sealed record CardView(EventPlan Date, string? Answer, EventPlan? Following, SequenceKey<EventPlan> Cancelled)
{
    /// <summary>The page of the event has the others.</summary>
    private const int MaxCancelled = 3;

    /// <summary>The card of the next date, without buttons.</summary>
    public static CardView Of(EventPlan plan, DateTimeOffset now)
    {
        var date = plan.Next(now);
        var later = plan.State == EventPlan.Planned ? plan.DatesSince(date.OverAt) : [];
        var cancelled = plan.CancelledSince(now).Where(other => other != date).Take(MaxCancelled);
        return new(date, null, later.FirstOrDefault(other => !other.IsCancelled), new([.. cancelled]));
    }
}

/// <summary>The HTML of one date of an event. It has the time in the event's zone, and events.js changes that to the reader's.</summary>
public static class EventCard
{
    public static string LabelOf(string answer) =>
        answer switch
        {
            Attendance.Going => T["Events.Going"],
            Attendance.Maybe => T["Events.Maybe"],
            _ => T["Events.Cannot"],
        };

    /// <summary>Such as "12 going, 3 maybe".</summary>
    public static string TextOf(AnswerCounts counts) =>
        T.Count("Events.CountGoing", counts.Going)
        + (counts.Maybe > 0 ? $", {T["Events.CountMaybe", counts.Maybe]}" : "")
        + (counts.Cannot > 0 ? $", {T["Events.CountCannot", counts.Cannot]}" : "");

    /// <summary>Such as "other place"; null for a date that is like the others.</summary>
    public static string? DifferenceOf(EventPlan plan, EventPlan date)
    {
        var usual = date.Differs ? plan.UsuallyOn(date.Day) : date;
        return (date.HasTimesOf(usual), date.Place == usual.Place) switch
        {
            (true, true) => null,
            (true, false) => T["Events.OtherPlace"],
            (false, true) => T["Events.OtherTime"],
            _ => T["Events.OtherTimeAndPlace"],
        };
    }

    /// <summary>The end of an address that names this date; empty if the event has no other.</summary>
    public static string QueryOf(EventPlan plan, EventPlan date) => plan.Repeats is null ? "" : $"?date={Repetition.TextOf(date.Day)}";

    /// <summary>The card without its buttons and other dates.</summary>
    public static string HtmlOf(ListedEvent listed, bool withTitle)
    {
        var html = new HtmlBuilder();
        Add(html, listed.Post, listed.Event, new(listed.Date, null, null, new([])), withTitle ? listed.Topic.Title : null);
        return html.Take();
    }

    /// <summary>The day of a date as an element.</summary>
    public static string DayOf(EventPlan date) => DayOf(date, T["Format.Date"]);

    internal static string DayOf(EventPlan date, string format)
    {
        var html = new HtmlBuilder();
        AddDay(html, date, format);
        return html.Take();
    }

    public static void Add(HtmlBuilder html, PostView post, PostEvent shown, CardView view, string? title = null)
    {
        var (plan, date, address) = (shown.Plan, view.Date, $"/p/{post.Id}/event");
        var (day, page) = (date.Local(date.StartsAt), address + QueryOf(plan, date));
        html.Add($"<event-card class=\"{date.State}\" data-start=\"{Times.Iso(date.StartsAt)}\"");
        html.AddAttribute("data-end", date.EndsAt is { } end ? Times.Iso(end) : null).AddAttribute("data-days", date.IsAllDay ? "" : null);
        html.Add($"><div class=\"event-day\"><span>{day.ToString("MMM", CultureInfo.CurrentCulture)}</span> ");
        html.Add($"<b>{day.Day}</b></div><div class=\"event-facts\">");
        // The post shows only the next date.
        if (title is not null)
            html.Add($"<a class=\"title\" href=\"{(plan.Repeats is null ? post.Address : page)}\" dir=\"auto\">{title}</a>");
        html.Add($"<p><b class=\"event-time\" title=\"{date.When()}\">{Repetition.WeekdayOf(date.StartDay)}, {date.When()}</b>");
        if (date.IsCancelled)
            html.Add($" <span class=\"badge\">{T["Events.Cancelled"]}</span>");
        else if (DifferenceOf(plan, date) is { } difference)
            html.Add($" <span class=\"badge\">{difference}</span>");
        html.Add($"</p>");
        AddPlaceAndSeries(html, address, plan, view);
        var label = date.IsCancelled ? T["InPost.Details"] : TextOf(shown.CountsOn(date.Day));
        html.Add($"<p class=\"meta\"><a rel=\"nofollow\" href=\"{page}\">{label}</a>");
        var file = title is null ? $"{address}.ics" : $"{address}.ics{QueryOf(plan, date)}";
        if (!date.IsCancelled)
            html.Add($" · <a rel=\"nofollow\" href=\"{file}\">{T["Events.ToCalendar"]}</a>");
        html.Add($"</p></div>");
        if (view.Answer is not null)
            AddButtons(html, page, view);
        html.Add($"</event-card>");
    }

    public static void AddBadge(HtmlBuilder html, EventPlan date)
    {
        if (date.IsCancelled)
            html.Add($"<span class=\"badge\">{T["Events.Cancelled"]}</span>");
        else
            AddDay(html, date, T["Format.Date"], "badge");
    }

    private static void AddDay(HtmlBuilder html, EventPlan date, string format, string? style = null)
    {
        var day = date.Local(date.StartsAt).ToString(format, CultureInfo.CurrentCulture);
        if (date.IsAllDay)
            html.Add($"<span").AddAttribute("class", style).Add($">{day}</span>");
        else
        {
            html.Add($"<time").AddAttribute("class", style);
            html.Add($" datetime=\"{Times.Iso(date.StartsAt)}\" data-format=\"{format}\">{day}</time>");
        }
    }

    private static void AddPlaceAndSeries(HtmlBuilder html, string address, EventPlan plan, CardView view)
    {
        if (plan is { Place: "", Repeats: null })
            return;
        html.Add($"<p class=\"meta\">");
        if (view.Date.Place.Length > 0)
            html.Add($"<bdi>{view.Date.Place}</bdi>{(plan.Repeats is null ? "" : " · ")}");
        var rule = plan.Repeats?.InWords(plan.Day);
        html.Add($"{(view.Date.Differs ? T["Events.Otherwise", rule] : rule)}");
        // The weekday of a repetition can be another one for the reader. events.js names the zone if their clock differs.
        if (plan is { Repeats: not null, IsAllDay: false })
        {
            var minutes = (int)plan.KnownZone.GetUtcOffset(view.Date.StartsAt).TotalMinutes;
            html.Add($"<span class=\"event-zone\" data-offset=\"{minutes.ToString(CultureInfo.InvariantCulture)}\" hidden>");
            html.Add($" ({plan.KnownZone.Id})</span>");
        }
        if (view.Following is { } following)
            AddDates(T["Events.Following"], [following]);
        AddDates(T["Events.CancelledDates"], view.Cancelled.Items);
        html.Add($"</p>");

        void AddDates(string label, EventPlan[] dates)
        {
            foreach (var (index, date) in dates.Index())
            {
                html.Add($"{(index == 0 ? $" · {label}" : ",")} <a rel=\"nofollow\" href=\"{address}{QueryOf(plan, date)}\">");
                AddDay(html, date, T["Format.Day"]);
                html.Add($"</a>");
            }
        }
    }

    /// <summary>board.js posts data-answer, and shows the changed post. Without scripts, the link leads to a form.</summary>
    private static void AddButtons(HtmlBuilder html, string page, CardView view)
    {
        html.Add($"<p class=\"event-answers\">");
        foreach (var answer in Attendance.Answers)
        {
            html.Add($"<a class=\"button quiet\" rel=\"nofollow\" href=\"{page}#{answer}\" data-send=\"{page}\" ");
            if (answer == view.Answer)
                html.Add($"data-answer=\"{Attendance.None}\" aria-current=\"true\" title=\"{T["Events.Withdraw"]}\">");
            else
                html.Add($"data-answer=\"{answer}\">");
            html.Add($"{LabelOf(answer)}</a>");
        }
        html.Add($"</p>");
    }
}
