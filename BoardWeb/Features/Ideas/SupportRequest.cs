using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The author of a request waits for a reply.</summary>
/// <param name="Since">The first of their posts that has none. So asking once more does not cost them their place.</param>
/// <param name="IsAgain">That post is not the question.</param>
public sealed record RequestWait(Guid Since, bool IsAgain);

/// <summary>What follows for a topic in a channel for support from its decisions, its public posts and its accepted answer.</summary>
/// <param name="IsSolved">Its accepted answer is why it is done.</param>
/// <param name="Wait">Null if it needs no reply.</param>
public sealed record SupportRequest(string Status, bool IsSolved, RequestWait? Wait)
{
    /// <summary>The id up to which the posts of a topic do not matter.</summary>
    public static Guid StartOf(SubjectState state, LastReply reply) =>
        state[IdeaKinds.Status] is { } set && EndsWithPost(set.Value) && RowOrder.IsAfter(reply.Post, set.Id) ? set.Id : reply.Post;

    /// <param name="own">The public posts of its author after <see cref="StartOf"/>, oldest first.</param>
    /// <param name="accepted">The row that has accepted its answer; the empty id if it has none.</param>
    public static SupportRequest Of(SubjectState state, LastReply reply, List<LatePost> own, Guid accepted)
    {
        var (decided, decision) = (IdeaKinds.StatusIn(state.Text(IdeaKinds.Status)), state[IdeaKinds.Status]?.Id ?? Guid.Empty);
        var hasEnded = EndsWithPost(decided) && own.Exists(post => RowOrder.IsAfter(post.Id, decision));
        var isReopened = hasEnded && Idea.IsFinished(decided);
        // Only a later status outranks the answer. A post after it mostly says thanks.
        if (accepted != Guid.Empty && (RowOrder.IsAfter(accepted, decision) || isReopened))
            return new(IdeaKinds.Done, IsSolved: true, null);

        var status = hasEnded ? IdeaKinds.Open : decided;
        var handled = isReopened && RowOrder.IsAfter(decision, reply.Post) ? decision : reply.Post;
        var first = own.Find(post => !post.IsImported && RowOrder.IsAfter(post.Id, handled));
        if (first is null || Idea.IsFinished(status) || !TakesReplies(state))
            return new(status, IsSolved: false, null);
        return new(status, IsSolved: false, new(first.Id, IsAgain: reply.Post != Guid.Empty || first != own[0]));
    }

    /// <summary>A pinned topic is a notice. A merge hides a topic only while it has no public post.</summary>
    private static bool TakesReplies(SubjectState state) =>
        !state.Is(DecisionProperty.Pinned)
        && !state.Is(DecisionProperty.Locked)
        && state.Text(DecisionProperty.Review) is null
        && (!state.Is(DecisionProperty.Hidden) || IdMarks.IsDerived(state[DecisionProperty.Hidden]!.Id));

    /// <summary>True for the statuses that a later post of the author ends.</summary>
    private static bool EndsWithPost(string status) => status == IdeaKinds.Waiting || Idea.IsFinished(status);
}
