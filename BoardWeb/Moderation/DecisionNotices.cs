using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Moderation;

/// <summary>The author of a topic is told about a change.</summary>
/// <param name="IsClosing">See <see cref="Reading.Notifications.NewMention.Closing"/>.</param>
public sealed record Notice(Change Change, Guid Account, Guid Topic, bool IsClosing);

/// <summary>Finds the authors who are told about changes.</summary>
public sealed class DecisionNotices(TopicDirectory directory, ChannelReader channels)
{
    /// <summary>The number of latest topics of a channel whose authors are told, so that one transaction stays small.</summary>
    private const int MaxTopics = 500;

    /// <summary>Call this before the changes are saved, because it asks who can read the topics until then.</summary>
    public async Task<ILookup<Change, Notice>> OfAsync(IReadOnlyList<Change> changes, CancellationToken cancel)
    {
        var notices = new List<Notice>();
        foreach (var change in changes)
        {
            notices.AddRange(change.AlsoTells.Where(id => id != change.Tells).Select(id => new Notice(change, id, change.Subject, false)));
            if (change.Tells is not { } author)
                continue;
            var isClosing =
                change.Property is DecisionProperty.TopicAudience or DecisionProperty.Channel
                && (await directory.CurrentAsync(cancel)).IsOpenTo(Viewer.Member(author), change.Subject);
            notices.Add(new(change, author, change.Subject, isClosing));
        }
        // A deletion also changes the audience. One notification is enough.
        var ofChannel = changes.FirstOrDefault(c => c is { Property: DecisionProperty.Deleted, Value.Length: > 0 })
            ?? changes.FirstOrDefault(c => c.Closes);
        if (ofChannel is not null)
            notices.AddRange(await OfChannelAsync(ofChannel, cancel));
        return notices.ToLookup(n => n.Change);
    }

    /// <summary>One notice for each author, about their newest topic. Subchannels close with their parent.</summary>
    private async Task<IEnumerable<Notice>> OfChannelAsync(Change change, CancellationToken cancel)
    {
        var (table, staff) = (await directory.CurrentAsync(cancel), Viewer.Of(Identity.Staff));
        var below = (await channels.AllAsync(Identity.Staff, cancel)).Where(c => c.Rules.Parent == change.Subject).Select(c => c.Id);
        var latest = below
            .Prepend(change.Subject)
            .SelectMany(c => table.Pinned(c, staff, MaxTopics).Concat(table.Recent(c, staff, null, MaxTopics)));
        // Moderators count as members, because their digests must contain only what members can see.
        return latest
            .Take(MaxTopics)
            .OrderByDescending(p => p.Topic)
            .Select(p => new Notice(change, table.AuthorOf(p.Topic).GetValueOrDefault(), p.Topic, IsClosing: true))
            .Where(n => table.IsSeenBy(Viewer.Member(n.Account), n.Topic))
            .DistinctBy(n => n.Account);
    }
}
