using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Changes events and answers. Pages and the API share these rules.</summary>
/// <remarks>Each method gets a post that the user can see. Repeating a call changes nothing.</remarks>
public sealed class EventWriter(
    BoardDatabase database,
    WriteBatcher writes,
    Attendance attendance,
    ReviewPolicy review,
    TopicLocks locks,
    TimeProvider time
)
{
    public static Refusal NoEvent => Refusal.NotFound(T["Events.NotFound"]);

    public static Refusal NoDate => Refusal.NotFound(T["Events.NoSuchDate"]);

    /// <summary>A change by a moderator is also logged, and the author of the post is told.</summary>
    public static IReadOnlyList<NewRow> Rows(Func<Guid> next, PostView post, Guid by, EventPlan plan)
    {
        var what = plan.State == EventPlan.Planned ? "event changed" : $"event {plan.State}";
        return
        [
            .. SeriesTables.Rows(next, post.Id, by, plan, post.DetailOf<PostEvent>()?.Plan),
            plan.ToRow(next(), post.Id, by),
            .. PostPermissions.Logged(next, post, by, RevisionKind.Edit, what),
        ];
    }

    /// <summary>The same for cancelling one date, or taking that back.</summary>
    public static IReadOnlyList<NewRow> Rows(Func<Guid> next, PostView post, Guid by, DateOnly day, bool isCancelled) =>
        [
            new DateChange(next(), post.Id, by, day, isCancelled).ToRow(),
            .. PostPermissions.Logged(next, post, by, RevisionKind.Edit, isCancelled ? "event date cancelled" : "event date restored"),
        ];

    /// <summary>The same for the times and places of dates.</summary>
    public static IReadOnlyList<NewRow> Rows(Func<Guid> next, PostView post, Guid by, IReadOnlyCollection<DateVariant> variants) =>
        [
            .. VariantTable.Rows(next, post.Id, by, variants),
            .. PostPermissions.Logged(next, post, by, RevisionKind.Edit, "event date changed"),
        ];

    /// <summary>Why the user cannot add or change the event of this post; null if they can. Lists show an event under the title of its
    /// topic, so a reply has one only after a move.</summary>
    /// <param name="ends">To cancel or remove it. Authors can do that in a locked topic too, or people would come in vain.</param>
    public async Task<string?> WhyNotChangeAsync(ClaimsPrincipal user, PostView post, bool ends, CancellationToken cancel)
    {
        if (!user.May(Right.EditPost, post))
            return T["OnlyAuthorAndModerators"];
        if ((PostPermissions.WhyNotEdit(post, user) ?? (ends ? null : await locks.WhyLockedAsync(post.Topic, user, cancel))) is { } why)
            return why;
        var fits =
            PostEvent.Of(post) is not null
            || (post.Channel != Conversations.Channel && await database.ReadAsync(c => FirstPost.Of(c, post.Topic), cancel) == post.Id);
        return fits ? null : T["Events.OnlyFirstPost"];
    }

    public async Task<Outcome> SaveAsync(ClaimsPrincipal user, PostView post, EventBody body, CancellationToken cancel)
    {
        if (await WhyNotChangeAsync(user, post, ends: false, cancel) is { } why)
            return Refusal.Forbidden(why);
        var before = PostEvent.Of(post)?.Plan;
        var (plan, invalid) = body.Read(before, time.GetUtcNow());
        if (plan is null)
            return invalid!;
        if (await ReviewAsync(user, post, before?.Place, plan.Place, cancel) is { } refused)
            return refused;
        return await WriteAsync(user, post, plan, rewritesPast: body.Scope == EventBody.All);
    }

    /// <summary>Gives one date of a series its own time or place, or else cancels or restores it. Its answers stay. A past date can be
    /// corrected.</summary>
    public async Task<Outcome> SaveDateAsync(
        ClaimsPrincipal user,
        PostView post,
        DateOnly day,
        EventDateBody body,
        CancellationToken cancel
    )
    {
        if (await WhyNotChangeAsync(user, post, ends: true, cancel) is { } barred)
            return Refusal.Forbidden(barred);
        if (PostEvent.Of(post) is not { Plan: var before })
            return NoEvent;
        if (before.Repeats is null)
            return Refusal.Conflict(T["Events.DoesNotRepeat"]);
        if (!before.HasDate(day))
            return NoDate;
        var (plan, invalid) = body.Read(before, day, time.GetUtcNow());
        if (plan is null)
            return invalid!;
        // Programs send back what they have read.
        if (plan == before && body.Cancelled is { } isCancelled)
            return await SetDateAsync(user, post, day, isCancelled, cancel);
        if (await WhyNotChangeAsync(user, post, ends: false, cancel) is { } why)
            return Refusal.Forbidden(why);
        var date = before.On(day);
        if (body.Cancelled == !date.IsCancelled)
            return Refusal.Invalid("cancelled", T["Events.CancelApart"]);
        var place = plan.On(day).Place;
        var refusal = TooFar(date, time.GetUtcNow());
        if (refusal is null && place != before.UsuallyOn(day).Place)
            refusal = await ReviewAsync(user, post, date.Place, place, cancel);
        if (refusal is not null)
            return refusal;
        return await WriteVariantsAsync(user, post, VariantTable.Between(before, plan));
    }

    /// <summary>Cancels an event, takes that back, or removes it. Only a rewind brings back the answers of a removed one.</summary>
    public async Task<Outcome> SetStateAsync(ClaimsPrincipal user, PostView post, string state, CancellationToken cancel)
    {
        if (await WhyNotChangeAsync(user, post, state != EventPlan.Planned, cancel) is { } why)
            return Refusal.Forbidden(why);
        var plan = PostEvent.Of(post)?.Plan;
        if (state == EventPlan.Removed)
            return await WriteAsync(user, post, plan?.AsRemoved());
        return plan is null ? NoEvent : await WriteAsync(user, post, plan with { State = state });
    }

    /// <summary>Cancels one date of a series, or takes that back. Its answers stay.</summary>
    public async Task<Outcome> SetDateAsync(ClaimsPrincipal user, PostView post, DateOnly day, bool isCancelled, CancellationToken cancel)
    {
        if (await WhyNotChangeAsync(user, post, ends: isCancelled, cancel) is { } why)
            return Refusal.Forbidden(why);
        if (PostEvent.Of(post) is not { Plan: var plan } shown)
            return NoEvent;
        if (plan.Repeats is null)
            return Refusal.Conflict(T["Events.DoesNotRepeat"]);
        if (!plan.HasDate(day))
            return NoDate;
        var now = time.GetUtcNow();
        if (plan.IsCancelled || plan.On(day).OverAt <= now)
            return Refusal.Conflict(T["Events.IsOver"]);
        if (TooFar(plan.On(day), now) is { } refusal)
            return refusal;
        var write = new Write(next => Rows(next, post, Identity.AccountOf(user)!.Value, day, isCancelled)) { After = shown.Version };
        return await writes.WriteAsync(plan.On(day).IsCancelled == isCancelled ? Write.Nothing : write);
    }

    /// <summary>Why the user cannot say that they go; null if they can. The right to reply is not needed, so that people can answer
    /// announcements.</summary>
    public async Task<Refusal?> WhyNotAnswerAsync(ClaimsPrincipal user, ListedEvent listed, CancellationToken cancel)
    {
        if (listed.Date.IsCancelled && !listed.Event.Plan.IsCancelled)
            return Refusal.Conflict(T["Events.DateIsCancelled"]);
        if (!listed.Date.TakesAnswersAt(time.GetUtcNow()))
            return Refusal.Conflict(T["Events.IsOver"]);
        var why = user.WhyBarred(Right.Contribute) ?? await locks.WhyLockedAsync(listed.Topic.Id, user, cancel);
        return (PostPermissions.WhyNotRespond(listed.Post) ?? why) is { } reason ? Refusal.Forbidden(reason) : null;
    }

    /// <summary>People can also withdraw after the event, and in a locked topic.</summary>
    public async Task<Outcome> AnswerAsync(ClaimsPrincipal user, ListedEvent listed, string? answer, CancellationToken cancel)
    {
        if (answer is not (Attendance.Going or Attendance.Maybe or Attendance.Cannot or Attendance.None))
            return Refusal.Invalid("answer", T["Events.AnswerInvalid"]);
        if (answer != Attendance.None && await WhyNotAnswerAsync(user, listed, cancel) is { } refusal)
            return refusal;
        if (TooFar(listed.Date, time.GetUtcNow()) is { } tooFar)
            return tooFar;
        // A withdrawal is always written, because it must also replace an answer that has not arrived yet.
        var (post, me) = (listed.Post.Id, Identity.AccountOf(user)!.Value);
        var table = listed.Event.Plan.IsDated ? CoreTables.EventDateAnswer : CoreTables.EventAnswer;
        object?[] values = listed.Event.Plan.IsDated ? [post, me, Repetition.TextOf(listed.Date.Day), answer] : [post, me, answer];
        // It can replace an answer in the other table.
        var own = (await attendance.OwnAsync(user, cancel))[post].Select(row => row.Id);
        var write = new Write(next => [new NewRow(next(), table, values)]) { After = own.Append(listed.Event.Version).Max() };
        return await writes.WriteAsync(answer == listed.Answer ? Write.Nothing : write);
    }

    private static Refusal? TooFar(EventPlan date, DateTimeOffset now) =>
        date.StartsAt > now.AddYears(EventBody.MaxYears) ? Refusal.Invalid("date", T["Events.TooFar", EventBody.MaxYears]) : null;

    private async Task<Refusal?> ReviewAsync(ClaimsPrincipal user, PostView post, string? before, string place, CancellationToken cancel) =>
        place != before && await review.ReviewEditAsync(user, before ?? "", place, cancel, new(post.Topic)) is { } refused
            ? refused with
            {
                Errors = [("place", refused.Reason)],
            }
            : null;

    private async Task<Outcome> WriteVariantsAsync(ClaimsPrincipal user, PostView post, List<DateVariant> variants)
    {
        var after = PostEvent.Of(post)?.Version ?? Guid.Empty;
        var write = new Write(next => Rows(next, post, Identity.AccountOf(user)!.Value, variants)) { After = after };
        return await writes.WriteAsync(variants.Count == 0 ? Write.Nothing : write);
    }

    /// <summary>An event that is added after a removal begins without answers. They were given to other words, and perhaps for fewer
    /// readers.</summary>
    private async Task<Outcome> WriteAsync(ClaimsPrincipal user, PostView post, EventPlan? plan, bool rewritesPast = false)
    {
        var before = PostEvent.Of(post)?.Plan;
        var variants =
            before is not null && plan is { IsShown: true }
                ? VariantTable.Between(before, PastDates.Keep(before, plan, rewritesPast, time.GetUtcNow()))
                : [];
        // Nobody is told of a change that is only about the past.
        if (plan?.With([]) == before?.With([]))
            return await WriteVariantsAsync(user, post, variants);
        var isAnew = post.DetailOf<PostEvent>() is { Plan.IsShown: false };
        var lastAnswer = isAnew ? await database.ReadAsync(c => EventTable.LastAnswer(c, post.Id)) : Guid.Empty;
        var by = Identity.AccountOf(user)!.Value;
        return await writes.WriteAsync(
            new(next =>
                [
                    .. isAnew ? AnswerRounds.OfEvents.Rows(next, post.Id, by) : [],
                    .. VariantTable.Rows(next, post.Id, by, variants),
                    .. Rows(next, post, by, plan!),
                ]
            )
            {
                // An answer can be from a clock that was ahead.
                After = lastAnswer,
            }
        );
    }
}
