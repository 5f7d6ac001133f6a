using System.Globalization;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Features.Events;

/// <summary>The HTML of an event. It has the time in the zone of the event, and events.js changes that to the reader's.</summary>
public static class EventCard
{
    public static string LabelOf(string answer) => answer == Attendance.Going ? T["Events.Going"] : T["Events.Maybe"];

    /// <summary>The card without its buttons.</summary>
    public static string HtmlOf(ListedEvent listed, bool withTitle)
    {
        var html = new HtmlBuilder();
        Add(html, listed.Post, listed.Event, null, withTitle ? listed.Topic.Title : null);
        return html.Take();
    }

    /// <param name="answer">That of the reader; null for no buttons.</param>
    public static void Add(HtmlBuilder html, PostView post, PostEvent shown, string? answer, string? title = null)
    {
        var (plan, address) = (shown.Plan, $"/p/{post.Id}/event");
        var day = plan.Local(plan.StartsAt);
        html.Add($"<event-card class=\"{plan.State}\" data-start=\"{Times.Iso(plan.StartsAt)}\"");
        html.AddAttribute("data-end", plan.EndsAt is { } end ? Times.Iso(end) : null).AddAttribute("data-days", plan.IsAllDay ? "" : null);
        html.Add($"><div class=\"event-day\" aria-hidden=\"true\"><span>{day.ToString("MMM", CultureInfo.CurrentCulture)}</span>");
        html.Add($"<b>{day.Day}</b></div><div class=\"event-facts\">");
        if (title is not null)
            html.Add($"<a class=\"title\" href=\"{post.Address}\" dir=\"auto\">{title}</a>");
        html.Add($"<p><b class=\"event-time\" title=\"{plan.When()}\">{plan.When()}</b>");
        if (plan.IsCancelled)
            html.Add($" <span class=\"badge\">{T["Events.Cancelled"]}</span>");
        html.Add($"</p><p class=\"meta\">");
        if (plan.Place.Length > 0)
            html.Add($"<bdi>{plan.Place}</bdi> · ");
        html.Add($"<a rel=\"nofollow\" href=\"{address}\">{T.Count("Events.CountGoing", shown.Going)}");
        if (shown.Maybe > 0)
            html.Add($", {T["Events.CountMaybe", shown.Maybe]}");
        html.Add($"</a> · <a rel=\"nofollow\" href=\"{address}.ics\">{T["Events.ToCalendar"]}</a></p></div>");
        if (answer is not null)
            AddButtons(html, address, answer);
        html.Add($"</event-card>");
    }

    public static void AddBadge(HtmlBuilder html, EventPlan plan)
    {
        var day = Times.Date(plan.Local(plan.StartsAt));
        if (plan.IsCancelled || plan.IsAllDay)
            html.Add($"<span class=\"badge\">{(plan.IsCancelled ? T["Events.Cancelled"] : day)}</span>");
        else
            html.Add($"<time class=\"badge\" datetime=\"{Times.Iso(plan.StartsAt)}\" data-format=\"{T["Format.Date"]}\">{day}</time>");
    }

    /// <summary>board.js posts data-answer, and shows the changed post. Without scripts, the link leads to a form.</summary>
    private static void AddButtons(HtmlBuilder html, string address, string own)
    {
        html.Add($"<p class=\"event-answers\">");
        foreach (var answer in (string[])[Attendance.Going, Attendance.Maybe])
        {
            html.Add($"<a class=\"button quiet\" rel=\"nofollow\" href=\"{address}#{answer}\" data-send=\"{address}\" ");
            if (answer == own)
                html.Add($"data-answer=\"{Attendance.None}\" aria-current=\"true\" title=\"{T["Events.Withdraw"]}\">✓ ");
            else
                html.Add($"data-answer=\"{answer}\">");
            html.Add($"{LabelOf(answer)}</a>");
        }
        html.Add($"</p>");
    }
}
