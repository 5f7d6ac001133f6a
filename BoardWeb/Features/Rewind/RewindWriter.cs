using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Gate;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>A request to do what a <see cref="RewindPreview"/> has shown.</summary>
public sealed record RewindOrder(Guid Person, DateTimeOffset Since, Guid Last, string? Digest, string? Reason, bool AllowMoreReaders);

/// <summary>Carries out a rewind in small transactions. They are ordinary decisions of the administrator, so the log has each, and another
/// rewind undoes them. Repeating a call does what is left.</summary>
public sealed class RewindWriter(
    Rewinding rewinding,
    TopicEditing editing,
    MoreReaders readers,
    RowReaders rowReaders,
    ReadAccess access,
    DecisionWriter decisions,
    Uuid7 ids,
    IServiceProvider services
) : IDisposable
{
    /// <summary>A transaction ends after so many changes. Each can have the text of a post.</summary>
    private const int WrittenAtOnce = 25;

    /// <summary>The number of questions, and of refusals, that an answer names.</summary>
    private const int MaxNamed = 10;

    /// <summary>So that a form which is sent twice changes each thing once.</summary>
    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <returns>After a refusal with the status 409, a part can be done.</returns>
    public async Task<Outcome> RewindAsync(ClaimsPrincipal user, RewindOrder order, CancellationToken cancel)
    {
        if (!user.May(Right.Rewind))
            return Refusal.Forbidden(T["OnlyAdministratorsDoThis"]);
        if (Refusal.OfFields(("reason", PostRules.Reason(order.Reason))) is { } invalid)
            return invalid;
        await _turn.WaitAsync(cancel);
        try
        {
            using var undoing = ActorScope.Undo();
            var compared = new ComparedReaders(rowReaders, access, ids.Next());
            var preview = await rewinding.PreviewAsync(user, order.Person, order.Since, order.Last, cancel);
            if (preview is null || preview.Digest != order.Digest)
                return Refusal.Conflict(T["Rewind.Outdated"]);
            var all = new List<UndoWork>();
            var stepsOf = new Dictionary<ModerationPlan, int>();
            foreach (var (plan, steps) in preview.Steps.Where(step => step.State == UndoState.Possible).CountBy(step => step.Plan!))
            {
                cancel.ThrowIfCancellationRequested();
                all.Add(new(new(editing, readers, decisions), user, order.Reason ?? "", order.AllowMoreReaders, services));
                stepsOf[all[^1].Plan] = steps;
                await plan(all[^1]);
                if (!order.AllowMoreReaders && all[^1].Plan.Question is null)
                    all[^1].Plan.Ask(await compared.CompareAsync(user, [.. all[^1].Plan.Draft()]));
            }
            var questions = all.Select(work => work.Plan.Question?.Reason).OfType<string>().ToList();
            if (questions.Count > 0 && !order.AllowMoreReaders)
                return MoreReaders.OfRights(Named(questions));
            return all.Count == 0 ? await decisions.DecideAsync(user, null, []) : await WriteAsync(user, order, all, stepsOf, compared);
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    /// <summary>It goes on if the browser stops waiting, and past calls that their writer refuses.</summary>
    /// <param name="stepsOf">How many of the changes that the preview counts are done with each plan and its calls.</param>
    private async Task<Outcome> WriteAsync(
        ClaimsPrincipal user,
        RewindOrder order,
        List<UndoWork> all,
        Dictionary<ModerationPlan, int> stepsOf,
        ComparedReaders compared
    )
    {
        var undone = WriteProgress.Count(stepsOf.Values.Sum());
        var last = await decisions.DecideAsync(user, order.Reason, [new(order.Person, Rewinding.Logged, Times.Iso(order.Since))]);
        var refusals = new List<Refusal>();
        foreach (var call in all.SelectMany(work => work.FirstCalls))
            Note(await Outcome.OfAsync(order.AllowMoreReaders, call));
        foreach (var stage in all.GroupBy(StageOf).OrderBy(stage => stage.Key))
        {
            // What could not be closed must not get content back.
            if (refusals.Exists(refusal => refusal.Status == StatusCodes.Status503ServiceUnavailable))
                break;
            var withCalls = stage.Where(work => work.Calls.Count > 0).Select(work => work.Plan).ToHashSet();
            foreach (var some in Transactions(stage))
            {
                var outcome = await SaveAsync(some, order.AllowMoreReaders);
                // Earlier stages can have taken readers away for a moment. Giving them back needs no consent.
                if (outcome.Refusal is { IsQuestion: true } && !await compared.WasOpenedAsync([.. some.SelectMany(p => p.Draft())]))
                    outcome = await SaveAsync(some, allowMoreReaders: true);
                if (outcome.Refusal is { } stopped)
                    return Refusal.Conflict(T["Rewind.Partly", stopped.Reason]);
                Note(outcome);
                undone.Add(some.Where(plan => !withCalls.Contains(plan)).Sum(plan => stepsOf[plan]));
            }
            foreach (var work in stage.Where(work => work.Calls.Count > 0))
            {
                var refused = refusals.Count;
                foreach (var call in work.Calls)
                    Note(await Outcome.OfAsync(order.AllowMoreReaders, call));
                undone.Add(refusals.Count == refused ? stepsOf[work.Plan] : 0);
            }
        }
        if (refusals.Find(refusal => refusal.Errors is [(MoreReaders.Field, _)]) is { } question)
            return question;
        return refusals.Count == 0 ? last : Refusal.Conflict(T["Rewind.Partly", Named(refusals.Select(refusal => refusal.Reason))]);

        Task<Outcome> SaveAsync(List<ModerationPlan> some, bool allowMoreReaders) =>
            Outcome.OfAsync(allowMoreReaders, async () =>
                await decisions.DecideAsync(user, order.Reason, [.. some.SelectMany(p => p.Changes)], next => RowsOf(some, next))
            );

        void Note(Outcome outcome)
        {
            if (outcome.Refusal is { } refusal)
                refusals.Add(refusal);
            else if (outcome.Result!.Ids.Count > 0)
                last = outcome.Result;
        }
    }

    private static UndoStage StageOf(UndoWork work) => work.Stage ?? (work.Plan.Question is null ? UndoStage.Closing : UndoStage.Opening);

    private static IEnumerable<NewRow> RowsOf(List<ModerationPlan> plans, Func<Guid> next) =>
        plans.SelectMany(plan => plan.Rows).SelectMany(rows => rows(next));

    /// <summary>The changes of one plan stay together.</summary>
    private static IEnumerable<List<ModerationPlan>> Transactions(IEnumerable<UndoWork> all)
    {
        var (some, count) = (new List<ModerationPlan>(), 0);
        foreach (var plan in all.Select(work => work.Plan))
        {
            some.Add(plan);
            count += plan.Changes.Count + plan.Rows.Count;
            if (count < WrittenAtOnce)
                continue;
            yield return some;
            (some, count) = ([], 0);
        }
        if (count > 0)
            yield return some;
    }

    private static string Named(IEnumerable<string> sentences)
    {
        var all = sentences.Distinct().ToList();
        return string.Join(' ', all.Count > MaxNamed ? all.Take(MaxNamed).Append(T["Rewind.More", all.Count - MaxNamed]) : all);
    }
}
