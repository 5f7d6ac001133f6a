using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>The notification levels of a topic.</summary>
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
        var latest = rows.OrderByDescending(r => r.Id).Select(r => r.Level).ToList();
        if (latest.Find(l => l != Joined) == Mute)
            return Mute;
        return latest is [Follow or Joined, ..] ? Follow : Normal;
    }
}

/// <summary>The notification levels that users chose for topics. Each choice is a row.</summary>
public sealed class NotificationLevels(BoardDatabase database, WriteBatcher writes, Uuid7 ids, NotificationCount counts, TimeProvider time)
{
    /// <summary>How long it is remembered that a user need not start to follow a topic. One minute.</summary>
    private static readonly TimeSpan CacheDuration = TimeSpan.FromMinutes(1);

    private const int MaxKnown = 10_000;

    private readonly BoundedCache<(Guid Account, Guid Topic), bool> _chosen = new(MaxKnown, time);

    /// <summary>The levels of these topics. Topics where the user neither chose a level nor posted are left out.</summary>
    public IReadOnlyDictionary<Guid, string> Of(DbConnection connection, Guid account, IReadOnlyCollection<Guid> topics)
    {
        if (topics.Count == 0)
            return new Dictionary<Guid, string>();
        var rows = connection
            .Query<(byte[] Topic, string Level, byte[] Id)>(
                """
                SELECT topic_id, level, MAX(id)
                FROM attention
                WHERE account_id = @account AND topic_id IN @topics AND id <= @last
                GROUP BY topic_id, level
                """,
                new
                {
                    account = Ids.Bytes(account),
                    topics = topics.Select(Ids.Bytes),
                    last = ValidId.Last,
                }
            )
            .Select(r => (Topic: Ids.Of(r.Topic), r.Level, Id: Ids.Of(r.Id)))
            .ToList();
        // New ids must be higher than all ids that this node has read. Otherwise an older choice would win.
        if (rows.Count > 0)
            ids.Observe(rows.Max(r => r.Id));
        return rows.GroupBy(r => r.Topic).ToDictionary(g => g.Key, g => NotificationLevel.Of(g.Select(r => (r.Id, r.Level))));
    }

    /// <summary>Sets a level. Nothing is written if this changes nothing.</summary>
    /// <param name="level">One of <see cref="NotificationLevel.All"/>.</param>
    public async Task<WriteResult> ChooseAsync(Guid account, Guid topic, string level, CancellationToken cancel)
    {
        if (await database.ReadAsync(c => Level(c, account, topic), cancel) == level)
            return new([], topic, "", 0, true);
        var result = await writes.WriteAsync(new(next => [new NewNotificationLevel(next(), account, topic, level)]));
        _chosen.Forget((account, topic));
        counts.Forget(account);
        return result;
    }

    /// <summary>True if it is known that the account does not start to follow the topic when it posts.</summary>
    internal bool HasChosen(Guid account, Guid topic) =>
        _chosen.Find((account, topic), database.Rows.Number) is { } chosen && chosen.Age < CacheDuration;

    /// <summary>True if the account starts to follow the topic when it posts.</summary>
    internal bool Joins(DbConnection connection, Guid account, Guid topic)
    {
        var version = database.Rows.Number;
        if (Level(connection, account, topic) == NotificationLevel.Normal)
            return true;
        _chosen.Put((account, topic), true, version);
        return false;
    }

    private string Level(DbConnection connection, Guid account, Guid topic) =>
        Of(connection, account, [topic]).GetValueOrDefault(topic, NotificationLevel.Normal);
}
