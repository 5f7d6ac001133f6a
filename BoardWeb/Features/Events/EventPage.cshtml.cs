using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Events;

/// <summary>One date of an event: the form to answer, and who goes. People answer a list of events faster than they may post.</summary>
[RateLimit("event", burst: 30, everySeconds: 2)]
public sealed class EventPageModel(EventReader events, Attendance attendance, EventWriter writer, PostReader posts, MovedPlaces moved)
    : BoardPage
{
    private const int PageSize = 200;

    /// <summary>The cursor of this page of people; null for the first one.</summary>
    [FromQuery]
    public Guid? Before { get; set; }

    /// <summary>Null for the next date.</summary>
    [FromQuery]
    public DateOnly? Date { get; set; }

    public ListedEvent Shown { get; private set; } = null!;

    public IReadOnlyList<AttendeeItem> People { get; private set; } = [];

    public Guid? Next { get; private set; }

    /// <summary>Why the user cannot say that they go; null if they can, or only have to sign in.</summary>
    public string? WhyNot { get; private set; }

    /// <summary>The user can cancel dates.</summary>
    public bool CanCancel { get; private set; }

    /// <summary>The list of dates has a button for coming ones.</summary>
    public bool CanChangeDate => CanCancel && Shown.Date.OverAt <= Now;

    private DateTimeOffset Now => HttpContext.RequestServices.GetRequiredService<TimeProvider>().GetUtcNow();

    public async Task<IActionResult> OnGetAsync(Guid id, CancellationToken cancel)
    {
        // Notifications also lead here after the event was removed or moved.
        if (await events.FindAsync(id, User, cancel) is not { } found)
            return (await moved.FindShownAsync(id, User, cancel) ?? await posts.FindAsync(id, User, cancel)) is { } post
                ? LocalRedirect(post.Address)
                : NotFound();
        // They can also name a date that the series has lost.
        if (found.On(Date) is not { } shown)
            return LocalRedirect($"/p/{id}/event");
        Shown = shown;
        WhyNot = (await writer.WhyNotAnswerAsync(User, shown, cancel))?.Reason;
        CanCancel = shown.Event.Plan.Repeats is not null && await writer.WhyNotChangeAsync(User, shown.Post, ends: true, cancel) is null;
        (People, Next) = await attendance.PageAsync(shown, Attendance.Answers, User, Before, PageSize, cancel);
        return Page();
    }

    public async Task<IActionResult> OnPostAsync(Guid id, string? answer, CancellationToken cancel)
    {
        // The click before can have gone to another node.
        await LastWrite.HasArrivedAsync(HttpContext);
        if (await events.FindAsync(id, User, cancel, counts: false) is not { } next || next.On(Date) is not { } found)
            return NotFound();
        // An unreadable date must not answer for the next one.
        if (Date is null && Request.Query.ContainsKey(nameof(Date)))
            return BadRequest();
        var back = found.Date == next.Date ? found.Post.Address : found.Address;
        return WrittenOrErrorPage(back, await writer.AnswerAsync(User, found, answer, cancel));
    }
}
