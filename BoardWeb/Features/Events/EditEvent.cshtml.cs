using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Adds an event to a post, or changes, cancels or removes it, or does that with one of its dates.</summary>
[Authorize]
public sealed class EditEventModel(PostReader posts, EventReader events, EventWriter writer) : BoardPage
{
    /// <summary>The state that gives a date the time and the place of its series again.</summary>
    public const string Usual = "usual";

    /// <summary>The scope of a change besides those of <see cref="EventBody.Scope"/>.</summary>
    private const string OneDate = "date";

    public PostView Post { get; private set; } = null!;

    public EventForm Form { get; private set; } = EventForm.Of(FormCollection.Empty);

    /// <summary>Null if the post has no event.</summary>
    public EventPlan? Plan => PostEvent.Of(Post)?.Plan;

    /// <summary>Its next date; null unless it repeats.</summary>
    public ListedEvent? Series { get; private set; }

    /// <summary>The date whose times the form has; null unless single dates can be changed.</summary>
    public EventPlan? Shown { get; private set; }

    /// <summary>The chosen one of <see cref="Scopes"/>.</summary>
    public string Scope { get; private set; } = EventBody.Coming;

    /// <summary>The form has the values of the series. So it does not offer to write them over those of a date that differs.</summary>
    public IEnumerable<(string Scope, string Label)> Scopes
    {
        get
        {
            if (Shown is { Differs: false })
                yield return (OneDate, T["Events.ScopeDate", Times.Date(Shown.Local(Shown.StartsAt))]);
            yield return (EventBody.Coming, T["Events.ScopeComing"]);
            yield return (EventBody.All, T["Events.ScopeAll"]);
        }
    }

    /// <param name="date">Null for the whole event.</param>
    public async Task<IActionResult> OnGetAsync([FromQuery] DateOnly? date, CancellationToken cancel)
    {
        if (await writer.WhyNotChangeAsync(User, Post, ends: Plan is not null, cancel) is { } why)
            return Refused(why);
        Show(date);
        return date is null || Form.IsOneDate ? Page() : NotFound();
    }

    /// <param name="date">Null for the form of the whole event.</param>
    public async Task<IActionResult> OnPostAsync([FromQuery] DateOnly? date, CancellationToken cancel)
    {
        var sent = Request.HasFormContentType ? Request.Form : FormCollection.Empty;
        // The next date can be another one than when the form was opened.
        var day = date ?? Repetition.DayOf(sent["EventShown"]);
        Show(date);
        Shown = Shown is null ? null : Series!.On(day)?.Date ?? Shown;
        Form = EventForm.Of(sent) with { IsOneDate = Form.IsOneDate };
        Scope = sent["EventScope"].FirstOrDefault() ?? Scope;
        if (await writer.WhyNotChangeAsync(User, Post, ends: false, cancel) is { } why)
            return Refused(PostPermissions.RefusalOfForm(Post, User, why));
        var (body, invalid) = Form.Read();
        if (body is null)
            return Refused(invalid!);
        if (Scope == OneDate || Request.Query.ContainsKey(nameof(date)))
            return day is { } one ? await SaveDateAsync(one, OfOneDate(body), cancel) : BadRequest();
        body = body with { Cancelled = Plan?.IsCancelled, Scope = Scope };
        if (day is { } shown && shown == Repetition.DayOf(Form.Day) && Plan is { Repeats: not null } series)
            body = InSeries(body, series, shown);
        return Written(Post.Address, await writer.SaveAsync(User, Post, body, cancel));
    }

    /// <param name="date">Null for the whole event.</param>
    public async Task<IActionResult> OnPostStateAsync(string? state, [FromQuery] DateOnly? date, CancellationToken cancel)
    {
        Show(state == Usual ? date : null);
        // An unreadable date must not cancel all of them.
        if (!Request.Query.ContainsKey(nameof(date)) && state is EventPlan.Planned or EventPlan.Cancelled or EventPlan.Removed)
        {
            return (state == EventPlan.Removed ? await AskToRemoveAsync(cancel) : null)
                ?? Written(Post.Address, await writer.SetStateAsync(User, Post, state, cancel));
        }
        if (date is not { } day || state is not (EventPlan.Planned or EventPlan.Cancelled or Usual))
            return BadRequest();
        return await SaveDateAsync(day, state == Usual ? new(day, null) { Reset = true } : new(day, state == EventPlan.Cancelled), cancel);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await posts.FindAsync(RouteId, User, cancel) is not { } post)
            return false;
        Post = post;
        Series = Plan?.Repeats is null ? null : await events.FindAsync(post.Id, User, cancel);
        return true;
    }

    /// <summary>The form has the next date. The series keeps its first one unless the repetition changes, and keeps its earlier dates if
    /// it stops repeating.</summary>
    private static EventBody InSeries(EventBody body, EventPlan series, DateOnly shown)
    {
        if (body.Repeats == Repetition.Never && series.DaysFrom(DateOnly.MinValue).First() < shown)
            return body with { Repeats = null, EveryWeeks = null, LastDate = Repetition.TextOf(shown) };
        return body.Repeats == series.Repeats?.Kind ? body with { Repeats = null } : body;
    }

    private static EventDateBody OfOneDate(EventBody body) =>
        new(null, null)
        {
            StartsAt = body.StartsAt,
            EndsAt = body.EndsAt,
            AllDay = body.AllDay,
            TimeZone = body.TimeZone,
            Place = body.Place,
        };

    /// <summary>Null if the user has confirmed it, and if there is nothing that they could remove.</summary>
    private async Task<IActionResult?> AskToRemoveAsync(CancellationToken cancel)
    {
        if (PostEvent.Of(Post) is not { } shown || await writer.WhyNotChangeAsync(User, Post, ends: true, cancel) is not null)
            return null;
        var answers = shown.Counts.Items.Sum(date => date.Going + date.Maybe + date.Cannot);
        return AskUnlessConfirmed(
            new(T["Events.Remove"], T.Count("Events.RemoveEffect", answers), T["Events.Remove"])
            {
                Hint = shown.Plan.IsCancelled ? null : T["Events.RemoveHint"],
                Version = $"{shown.Version}",
            }
        );
    }

    private async Task<IActionResult> SaveDateAsync(DateOnly day, EventDateBody body, CancellationToken cancel) =>
        Written($"/p/{Post.Id}/event?date={Repetition.TextOf(day)}", await writer.SaveDateAsync(User, Post, day, body, cancel));

    /// <summary>Fills the form with one date, or with the series on its next date.</summary>
    private void Show(DateOnly? date)
    {
        if (Plan is not { } plan)
            return;
        Shown = Series?.On(date)?.Date;
        if (Shown is null)
            Form = EventForm.Of(plan);
        else if (date is not null)
            Form = EventForm.Of(Shown) with { IsOneDate = true };
        else
            Form = EventForm.Of(plan.With([]).On(Shown.Day) with { Repeats = plan.Repeats });
    }
}
