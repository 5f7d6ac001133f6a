using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Moderation;

/// <summary>The author of a topic is told about a change.</summary>
/// <param name="IsClosing">See <see cref="Reading.Notifications.NewMention.Closing"/>.</param>
public sealed record Notice(Change Change, Guid Account, Guid Topic, bool IsClosing);

/// <summary>Finds the authors who are told about changes.</summary>
public sealed class DecisionNotices(TopicDirectory directory)
{
    /// <summary>Call this before the changes are saved, because it asks who can read the topics until then.</summary>
    public async Task<ILookup<Change, Notice>> OfAsync(IReadOnlyList<Change> changes, CancellationToken cancel)
    {
        var notices = new List<Notice>();
        foreach (var change in changes)
        {
            if (change.Tells is not { } author)
                continue;
            var isClosing = change.Property is DecisionProperty.TopicAudience or DecisionProperty.Channel
                && (await directory.CurrentAsync(cancel)).IsOpenTo(AsMember(author), change.Subject);
            notices.Add(new(change, author, change.Subject, isClosing));
        }
        return notices.ToLookup(n => n.Change);
    }

    /// <summary>Also for moderators, because their digests must contain only what members can see.</summary>
    private static Viewer AsMember(Guid account) => new(account, IsMember: true, IsModerator: false);
}
