using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Adds an event to a post, or changes, cancels or removes it, or cancels one of its dates.</summary>
[Authorize]
public sealed class EditEventModel(PostReader posts, EventReader events, EventWriter writer) : BoardPage
{
    public PostView Post { get; private set; } = null!;

    public EventForm Form { get; private set; } = EventForm.Of(FormCollection.Empty);

    /// <summary>Null if the post has no event.</summary>
    public EventPlan? Plan => PostEvent.Of(Post)?.Plan;

    /// <summary>Its next date; null unless it repeats.</summary>
    public ListedEvent? Series { get; private set; }

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        if (Plan is { } plan)
            Form = EventForm.Of(plan);
        return await writer.WhyNotChangeAsync(User, Post, ends: Plan is not null, cancel) is { } why ? Refused(why) : Page();
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        if (await writer.WhyNotChangeAsync(User, Post, ends: false, cancel) is { } why)
            return Refused(why); // before the form is shown with its errors
        if (Request.HasFormContentType)
            Form = EventForm.Of(Request.Form);
        var (body, invalid) = Form.Read();
        return Written(Post.Address, invalid ?? await writer.SaveAsync(User, Post, body! with { Cancelled = Plan?.IsCancelled }, cancel));
    }

    /// <param name="date">Null for the whole event.</param>
    public async Task<IActionResult> OnPostStateAsync(string? state, [FromQuery] DateOnly? date, CancellationToken cancel)
    {
        if (Plan is { } plan)
            Form = EventForm.Of(plan);
        // An unreadable date must not cancel all of them.
        if (!Request.Query.ContainsKey(nameof(date)) && state is EventPlan.Planned or EventPlan.Cancelled or EventPlan.Removed)
            return Written(Post.Address, await writer.SetStateAsync(User, Post, state, cancel));
        if (date is not { } day || state is not (EventPlan.Planned or EventPlan.Cancelled))
            return BadRequest();
        var outcome = await writer.SetDateAsync(User, Post, day, state == EventPlan.Cancelled, cancel);
        return Written($"/p/{Post.Id}/event?date={Repetition.TextOf(day)}", outcome);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await posts.FindAsync(RouteId, User, cancel) is not { } post)
            return false;
        Post = post;
        Series = Plan?.Repeats is null ? null : await events.FindAsync(post.Id, User, cancel);
        return true;
    }
}
