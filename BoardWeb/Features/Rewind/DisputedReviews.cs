using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Publishing.Undoing;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>The reviews of posts that are or were disputed. A dispute is about the place of a post and a review about its text, so neither
/// replaces the other, although they share a property.</summary>
internal static class DisputedReviews
{
    /// <summary>The steps for those entries that are about such posts.</summary>
    public static async Task<List<UndoStep>> ExamineAsync(UndoScope scope, IEnumerable<Decision> reviews, CancellationToken cancel)
    {
        var entries = reviews.ToLookup(entry => entry.Subject);
        var places = (await FamiliesAsync(entries.Select(of => of.Key))).ToLookup(family => family.Current, family => family.Id);
        return
        [
            .. from post in await FamiliesAsync(places.Select(place => place.Key))
            where IsDispute(post.Review) || post.Reviews.Any(IsAboutPlace)
            from step in StepsOf(post, [.. places[post.Id].SelectMany(copy => entries[copy]).OrderBy(entry => entry.Id)])
            select step,
        ];

        async Task<List<PostFamily>> FamiliesAsync(IEnumerable<Guid> posts)
        {
            var found = new List<PostFamily>();
            foreach (var some in posts.Chunk(UndoScope.ReadAtOnce))
                found.AddRange((await scope.Database.ReadAsync(c => PostFamilies.Of(c, some), cancel)).Values);
            return found;
        }
    }

    private static bool IsDispute(Decision? review) => review?.Value == Approval.Disputed;

    private static bool IsAboutPlace(Decision review) => IsDispute(review) || ReviewHistory.EndsDispute(review);

    private static IEnumerable<UndoStep> StepsOf(PostFamily post, List<Decision> entries)
    {
        var (text, place) = (Reverse(review => !IsAboutPlace(review)), Reverse(ReviewHistory.EndsDispute));
        if (place is not null)
            place = place with { Earlier = Approval.Disputed, Current = IsDispute(post.Review) ? Approval.Disputed : Approval.Approved };
        Func<UndoWork, Task> plan = PlanAsync;
        // Undoing the first review would publish what began as held.
        if (text is not null)
            yield return text.ToStep(plan, text.Earlier is null ? T["Rewind.Not.Created"] : null);
        if (place is not null)
            yield return place.ToStep(plan);
        foreach (var entry in entries.Where(IsDispute))
            yield return UndoStep.Impossible([entry], T["Rewind.Not.Kind"]);

        Reversal? Reverse(Func<Decision, bool> counts)
        {
            var own = entries.Where(counts).ToList();
            var history = post
                .Reviews.Where(review => counts(review) && !IdMarks.IsDerived(review.Id))
                .Select(review => new PastValue(review.Id, review.ById, review.Value, own.Exists(entry => entry.Id == review.Id)));
            return Reversal.Of(entries[0].Subject, DecisionProperty.Review, history) is { } undo ? undo with { Entries = own } : null;
        }

        async Task PlanAsync(UndoWork work)
        {
            work.Stage = UndoStage.Posts;
            var earlier = text?.State == UndoState.Possible ? text.Earlier : null;
            if (earlier is not null)
                Decide(earlier);
            if (IsDispute(post.Review) || place?.State == UndoState.Possible)
                Decide(Approval.Disputed);
            else if (earlier == Approval.Approved)
                await work.Plan.BringsBackAsync(post.Posts.First(p => p.Id == post.Id).Topic, text!.Rows.First, CancellationToken.None);

            void Decide(string value) => work.Plan.Changes.Add(new(post.Id, DecisionProperty.Review, value) { After = post.State.Newest });
        }
    }
}
