using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>The notification levels of a topic or a channel.</summary>
public static class NotificationLevel
{
    /// <summary>Follow: notifications for new posts. Normal: the topic is marked if it has unread posts. Mute: neither.</summary>
    public const string Follow = "follow",
        Normal = "normal",
        Mute = "mute";

    /// <summary>Set automatically when the user posts in the topic. It means "follow", unless the user muted the topic.</summary>
    internal const string Joined = "joined";

    public static readonly IReadOnlyList<string> All = [Follow, Normal, Mute];

    /// <summary>
    /// The level that results from these rows, in any order. The latest one is valid. But a muted topic stays muted until the user chooses
    /// another level, even if they post in it on a node where the choice has not arrived yet.
    /// </summary>
    /// <param name="rows">The rows of one user and topic: the latest one for each level.</param>
    public static string Of(IEnumerable<(Guid Id, string Level)> rows)
    {
        var latest = RowOrder.LatestFirst(rows, r => r.Id).Select(r => r.Level).ToList();
        if (latest.Find(l => l != Joined) == Mute)
            return Mute;
        return latest is [Follow or Joined, ..] ? Follow : Normal;
    }
}

/// <summary>The notification levels that users chose for topics and channels. Each choice is a row.</summary>
public sealed class NotificationLevels(ReaderTopics reader, Commitments commitments, WriteBatcher writes, ChangeFeed feed)
{
    private const int MaxKnown = 10_000;

    /// <summary>Each post adds a read mark, so <see cref="ReaderTopics"/> alone would need a query for each post.</summary>
    private readonly Cache<(Guid Account, Guid Topic), string?> _levels = new(MaxKnown, feed.Versions, (key, _) =>
        Math.Min(feed.Versions.Of(key.Account, CoreTables.Attention), feed.Versions.Of(key.Topic, CoreTables.Attention))
    );

    /// <summary>The level of just this topic or channel, as of the feed's last step; null if it has none.</summary>
    public ValueTask<string?> OfAsync(Guid account, Guid topic, CancellationToken cancel) =>
        _levels.GetAsync((account, topic), async () => (await reader.OfAsync([(account, topic)], default)).Values.Single().Level, cancel);

    /// <summary>Sets the level of a topic or a channel. Nothing is written if this changes nothing.</summary>
    /// <param name="level">One of <see cref="NotificationLevel.All"/>.</param>
    public async Task<Outcome> ChooseAsync(Guid account, Guid topic, string? level, CancellationToken cancel)
    {
        if (!NotificationLevel.All.Contains(level))
            return Refusal.Invalid("level", $"The level must be one of {string.Join(", ", NotificationLevel.All)}.");
        await feed.CurrentAsync(cancel);
        var endsCommitment = level == NotificationLevel.Normal && await commitments.HasAsync(account, topic, cancel);
        return await OfAsync(account, topic, cancel) == level && !endsCommitment
            ? await writes.WriteAsync(Write.Nothing)
            : await writes.WriteAsync(new(next => [new NewNotificationLevel(next(), account, topic, level!)]));
    }
}
