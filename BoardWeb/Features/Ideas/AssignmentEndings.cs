using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>A topic that a person takes care of, or once did.</summary>
/// <param name="Decisions">Those that gave it to them, oldest first.</param>
/// <param name="Ending">Null if it is among their assigned topics.</param>
internal sealed record Assignment(Guid Topic, Guid Person, List<Decision> Decisions, CommitmentEnd? Ending);

/// <summary>Finds what has taken a topic from the list of its assignee.</summary>
internal sealed class AssignmentEndings(
    IdeaDirectory ideas,
    TopicReader topics,
    PostReader posts,
    DecisionReader decisions,
    MergedAccounts merged,
    BoardDatabase database
)
{
    /// <summary>Topics that are held or were removed as spam are left out.</summary>
    /// <param name="wanted">At least one.</param>
    public async Task<List<Assignment>> OfAsync(IReadOnlyCollection<Guid> wanted, CancellationToken cancel)
    {
        var history = (await database.ReadAsync(c => decisions.History(c, wanted, IdeaKinds.Assignee), cancel)).ToLookup(d => d.Subject);
        List<Assignment> found = [];
        foreach (var topic in (await topics.FindAsync(wanted, Viewer.Staff, cancel)).Where(topic => !topic.IsHeld))
        {
            var (all, ofTopic) = (history[topic.Id].ToList(), await OfTopicAsync(topic, cancel));
            // Only a removal empties a topic without a deletion or a merge.
            if (topic.IsEmpty && ofTopic is null)
                continue;
            // After a merge, the assignee of both topics goes on with the remaining one.
            var continues = topic is { IsMerged: true, MergedInto: { } into } ? ideas.AssigneeOf(into) : null;
            found.AddRange(
                from own in all.GroupBy(PersonIn)
                where own.Key is not null && own.Key != continues
                let last = own.Last()
                // A topic that was already finished or hidden never came into their list.
                where ofTopic is null || RowOrder.IsAfter(ofTopic.Id, last.Id)
                let replaced = CommitmentEnd.Of(all.ElementAtOrDefault(all.IndexOf(last) + 1))
                select new Assignment(topic.Id, own.Key!.Value, [.. own], CommitmentEnd.Earliest(replaced, ofTopic))
            );
        }
        return found;
    }

    private Guid? PersonIn(Decision assignment) => Guid.TryParse(assignment.Value, out var id) ? merged.Resolve(id) : null;

    private async Task<CommitmentEnd?> OfTopicAsync(TopicView topic, CancellationToken cancel)
    {
        // An accepted answer is the expected end of the work, and no news.
        var status = ideas.RequestOf(topic.Id)?.Status ?? ideas.StatusOf(topic.Id);
        var isSetToFinished = Idea.IsFinished(status) && Idea.IsFinished(topic.State.Text(IdeaKinds.Status) ?? "");
        var duplicate = ideas.StatusOf(topic.Id) == IdeaKinds.Declined ? topic.State[TopicKinds.DuplicateOf] : null;
        var finished = isSetToFinished ? topic.State[IdeaKinds.Status] : duplicate;
        var left = ideas.KindOf(topic.Channel) is null ? await LeftAsync(topic, cancel) : null;
        var deleted =
            topic.IsEmpty && !topic.IsHidden ? await posts.AfterAsync(topic.Id, null, PostReader.PageSize, Viewer.Staff, cancel) : [];
        var emptied = RowOrder.Latest(deleted.Select(CommitmentEnd.Of).OfType<CommitmentEnd>(), ending => ending.Id);
        return CommitmentEnd.Earliest(CommitmentEnd.Of(topic), CommitmentEnd.Of(finished), CommitmentEnd.Of(left), emptied);
    }

    /// <summary>The decision that moved the topic to an ordinary channel, or that made its channel one.</summary>
    private async Task<Decision?> LeftAsync(TopicView topic, CancellationToken cancel)
    {
        var kind = (await decisions.OfAsync(topic.Channel, cancel))[ChannelKinds.Kind];
        Decision?[] causes = IdeaChannels.Is(kind?.Value) ? [] : [topic.State[DecisionProperty.Channel], kind];
        return RowOrder.Latest(causes.OfType<Decision>(), decision => decision.Id);
    }
}
