using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Messages;

/// <summary>
/// The private conversations that a reader wants to get. Ignored people can still write, so that they are told nothing and no node has to
/// know of it when they do. Their conversations are left out here.
/// </summary>
public sealed class Inbox(TopicDirectory directory, TopicReader topics, IgnoredPeople ignoring, ParticipantHistory history)
{
    /// <summary>The number of conversations in one query, if the first ones were unwanted.</summary>
    private const int AtOnce = 500;

    /// <summary>The latest activity first.</summary>
    /// <param name="before">The <see cref="TopicView.LastPost"/> of the last one on the previous page; null for the first page.</param>
    public async Task<List<TopicView>> PageAsync(ClaimsPrincipal user, Guid? before, int limit, CancellationToken cancel)
    {
        await directory.CurrentAsync(cancel);
        return await topics.FindAsync((await LatestAsync(Viewer.Of(user), before, limit, cancel)).ConvertAll(c => c.Topic), user, cancel);
    }

    /// <summary>As <see cref="PageAsync"/>, as of the feed's last step.</summary>
    internal async Task<List<TopicPlace>> LatestAsync(Viewer viewer, Guid? before, int limit, CancellationToken cancel)
    {
        var found = new List<TopicPlace>();
        for (var size = limit; found.Count < limit; size = AtOnce)
        {
            var some = directory.Known.ConversationsOf(viewer, before, size);
            var unwanted = await UnwantedAsync(viewer, some.Select(c => c.Topic), cancel);
            found.AddRange(some.Where(c => !unwanted.Contains(c.Topic)).Take(limit - found.Count));
            if (some.Count < size)
                break;
            before = some[^1].Latest;
        }
        return found;
    }

    /// <summary>Those to which an ignored person has added the reader, and those with nobody but ignored people.</summary>
    internal async Task<HashSet<Guid>> UnwantedAsync(Viewer viewer, IEnumerable<Guid> conversations, CancellationToken cancel)
    {
        var ignored = await ignoring.OfAsync(viewer.Account, cancel);
        return ignored.IsEmpty
            ? []
            : [.. (await history.OfAsync(conversations, cancel)).Where(c => IsUnwanted(c.Key, c.Value)).Select(c => c.Key)];

        bool IsUnwanted(Guid topic, List<Participation> people)
        {
            if (viewer.May(Right.ReadMessagesToStaff) && directory.Known.PeopleOf(topic).Contains(Conversations.Moderators))
                return false;
            // A group that the reader was in before stays, because the others in it are not ignored.
            var mine = people.Find(p => p.Person == viewer.Account);
            return (mine is not null && ignored.Since.TryGetValue(mine.By, out var since) && mine.Id > since)
                || people.TrueForAll(p => p == mine || ignored.Contains(p.Person));
        }
    }
}
