using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Reading.Lists;

/// <summary>What a list of work shows of a topic.</summary>
/// <param name="Assignee">Shown instead of the participants; null for nobody.</param>
/// <param name="Wait">Shown instead of the excerpt and of the time of the latest post; null to keep these.</param>
public sealed record RowWork(RecentAuthor? Assignee, (string Text, DateTimeOffset Since)? Wait);

/// <summary>A topic in a list.</summary>
/// <param name="Channel">Null if it has not arrived on this node yet.</param>
/// <param name="Unread">Null for guests, and if there are no unread posts.</param>
public sealed record TopicRow(TopicView Topic, ChannelView? Channel, TopicActivity Activity, UnreadPosts? Unread)
{
    /// <summary>The next post for a reader who has stopped among those from before their sign-up, which are never unread.</summary>
    public Guid? Next { get; init; }

    /// <summary>Null in ordinary lists.</summary>
    public RowWork? Work { get; init; }

    /// <summary>The people whose avatars the row shows beside its title.</summary>
    public IReadOnlyList<RecentAuthor> Faces =>
        Work switch
        {
            null => Activity.Participants,
            { Assignee: { } assignee } => [assignee],
            _ => [],
        };

    /// <summary>The time that the row shows.</summary>
    public DateTimeOffset Time => Work?.Wait?.Since ?? Topic.LastActivity;

    /// <summary>Guests get this topic too, unless the board is for members only.</summary>
    public bool IsPublic =>
        Channel is { Audience: Audience.Everybody } && Topic is { Audience: Audience.Everybody, IsHidden: false, IsHeld: false };
}

/// <summary>Adds to topics what lists show about them.</summary>
public sealed class TopicRows(
    ChannelReader channels,
    TopicActivityReader activity,
    Unread unread,
    IgnoredPeople ignoring,
    IEnumerable<ITopicPart> parts
)
{
    /// <returns>One row for each topic, in the same order.</returns>
    public async Task<IReadOnlyList<TopicRow>> OfAsync(IReadOnlyList<TopicView> topics, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (topics.Count == 0)
            return [];
        topics = await parts.DescribeAsync(topics, cancel);
        var known = (await channels.AllAsync(user, cancel)).ToDictionary(c => c.Id);
        var active = await activity.OfAsync([.. topics.Select(t => t.Id)], cancel);
        var (posts, begun) = Identity.ReaderOf(user) is { } account ? await unread.OfListAsync(account, topics, cancel) : default;
        var ignored = await ignoring.OfAsync(Identity.ReaderOf(user), cancel);
        var rows = new TopicRow[topics.Count];
        for (var i = 0; i < rows.Length; i++)
        {
            var topic = topics[i];
            var happened = active.GetValueOrDefault(topic.Id, TopicActivity.None);
            rows[i] = new(
                topic,
                known.GetValueOrDefault(topic.Channel),
                ignored.IsEmpty ? happened : Without(ignored, topic, happened),
                posts is not null && posts.TryGetValue(topic.Id, out var some) ? some : null
            )
            {
                Next = begun is not null && begun.TryGetValue(topic.Id, out var rest) ? rest.First : null,
            };
        }
        return rows;
    }

    /// <summary>Lists show neither the faces nor the posts of ignored people.</summary>
    private static TopicActivity Without(IgnoreList ignored, TopicView topic, TopicActivity activity) =>
        ignored.Contains(topic.AuthorId) || activity.Participants.Any(p => ignored.Contains(p.Id))
            ? activity with
            {
                Participants = [.. activity.Participants.Where(p => !ignored.Contains(p.Id))],
                First = ignored.Contains(topic.AuthorId) ? Excerpt.Empty : activity.First,
                Latest = activity.Recent is [var latest, ..] && ignored.Contains(latest.Author) ? Excerpt.Empty : activity.Latest,
            }
            : activity;
}
