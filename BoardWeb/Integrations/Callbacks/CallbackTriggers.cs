using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Callbacks;

/// <summary>Finds the people who may have a new notification: from the change feed, and from the rows of the last day when this node
/// becomes the sender or was repaired. So no position is stored, and an idle node sends no statement.</summary>
public sealed class CallbackTriggers(
    BoardDatabase database,
    ReadAccess access,
    DecisionReader decisions,
    TopicDirectory directory,
    GroupDirectory groups,
    IEnumerable<ICallbackRoute> routes,
    MailSubscriptions subscriptions,
    FollowedPosts followed,
    Commitments commitments,
    TimeProvider time
) : IProjection
{
    /// <summary>The maximum number of noted rows. With more, the last day is read again.</summary>
    private const int MaxNoted = 20_000;

    /// <summary>The number of accounts in one query.</summary>
    private const int AtOnce = 900;

    private readonly Lock _gate = new();

    /// <summary>Null if rows may have been missed.</summary>
    private List<RowChange>? _noted;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        lock (_gate)
        {
            _noted?.AddRange(changes.Where(c => c.Table == CoreTables.Mention || c.Table == CoreTables.Post || IsReview(c)));
            if (_noted?.Count > MaxNoted)
                _noted = null;
        }
        return Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel)
    {
        Forget();
        return Task.CompletedTask;
    }

    /// <summary>Notes nothing until the next <see cref="TakeAsync"/>, which reads the last day.</summary>
    public void Forget()
    {
        lock (_gate)
            _noted = null;
    }

    /// <summary>The turns for the rows since the last call. After an exception, call <see cref="Forget"/>.</summary>
    public async Task<List<(Guid Account, TurnKind Kind)>> TakeAsync(CancellationToken cancel)
    {
        List<RowChange>? noted;
        lock (_gate)
            (noted, _noted) = (_noted, []);
        var (people, topics) = noted is null ? await database.ReadAsync(OfLastDay, cancel) : await OfRowsAsync(noted, cancel);
        // Further messages of a conversation have no row for each recipient.
        foreach (var topic in topics)
            people.UnionWith(await access.PeopleAsync(topic, cancel));
        if (people.Remove(Conversations.Moderators))
            people.UnionWith(await database.ReadAsync(c => decisions.WithRole(c, Roles.Moderator, Roles.Administrator), cancel));
        var crowd = await commitments.PeopleAsync(noted is null ? ActiveTopics().Select(topic => topic.Id).ToHashSet() : topics, cancel);
        foreach (var group in people.Where(id => groups.Known.Find(id) is not null).ToList())
        {
            people.Remove(group);
            crowd.UnionWith(groups.Known.MembersOf(group).Select(member => member.Account));
        }
        List<(Guid, TurnKind)> turns = [.. people.Select(id => (id, TurnKind.Personal))];
        // Each turn needs queries, so those who cannot be called get none.
        foreach (var some in crowd.Except(people).Chunk(AtOnce))
            turns.AddRange((await database.ReadAsync(c => SubscribersAmong(c, some), cancel)).Select(id => (id, TurnKind.Crowd)));
        if ((noted is not null && topics.Count == 0) || await subscriptions.ListReadersAsync(cancel) is not { Count: > 0 } readers)
            return turns;
        // A topic that has not arrived can be in any channel.
        var channels = topics.Select(directory.Known.ChannelOf).ToHashSet();
        var among = noted is null || channels.Contains(Guid.Empty) ? null : channels;
        return [.. turns, .. (await followed.FollowersAsync(readers.Keys, among, cancel)).Select(id => (id, TurnKind.List))];
    }

    private HashSet<Guid> SubscribersAmong(DbConnection connection, IEnumerable<Guid> accounts)
    {
        var tables = routes.Select(route => route.Subscribers).OfType<Table>();
        var sql = string.Join(" UNION ", tables.Select(table => $"SELECT {table.Owner} FROM {table} WHERE {table.Owner} IN @ids"));
        return sql is "" ? [] : IdsOf(connection, sql, new { ids = accounts.Select(Ids.Bytes).ToList() });
    }

    private Guid DayAgo => Uuid7.LowestAt(time.GetUtcNow() - CallbackRules.MaxAge);

    /// <summary>Those with a post that was written or approved in the last day.</summary>
    private List<TopicEntry> ActiveTopics()
    {
        var since = DayAgo;
        var approved = directory.Posts.Published.Select(all => all.TakeWhile(p => p.Published > since).Where(p => p.Approval is not null));
        return
        [
            .. directory.Known.ActiveSince(since).Union(approved.Select(p => directory.Known.ListedEntryOf(p.Topic)).OfType<TopicEntry>()),
        ];
    }

    private async Task<(HashSet<Guid> People, HashSet<Guid> Topics)> OfRowsAsync(List<RowChange> rows, CancellationToken cancel)
    {
        var topics = rows.Where(r => r.Table == CoreTables.Post).Select(r => r.IdIn("topic_id")).ToHashSet();
        if (rows.Where(IsReview).Select(r => r.IdIn("subject_id")).ToList() is { Count: > 0 } reviewed)
            topics.UnionWith((await database.ReadAsync(c => StoredRows.OfPosts(c, reviewed), cancel)).Select(post => post.Place));
        // An answer to a topic has no row for its author. Their own posts there need no turn.
        var writers = rows.Where(r => r.Table == CoreTables.Post).ToLookup(r => r.IdIn("topic_id"), r => r.IdIn("author_id"));
        var askers =
            from topic in topics
            let author = directory.Known.AuthorOf(topic)
            where author is not null && (!writers.Contains(topic) || writers[topic].Any(writer => writer != author))
            select author.Value;
        return ([.. rows.Where(r => r.Table == CoreTables.Mention).Select(r => r.IdIn("account_id")), .. askers], topics);
    }

    private (HashSet<Guid> People, HashSet<Guid> Topics) OfLastDay(DbConnection connection)
    {
        var since = new { since = Ids.Bytes(DayAgo) };
        var mentioned = IdsOf(connection, "SELECT DISTINCT account_id FROM mention FORCE INDEX (PRIMARY) WHERE id > @since", since);
        var active = ActiveTopics();
        return (
            [
                .. mentioned.Chunk(AtOnce).SelectMany(some => SubscribersAmong(connection, some)),
                .. IdsOf(connection, $"SELECT account_id FROM mention WHERE id > @since AND named LIKE '{Mentions.OfGroup}%'", since),
                .. active.Select(topic => topic.Author),
            ],
            [.. active.Where(topic => topic.People is not null).Select(topic => topic.Id)]
        );
    }

    private static bool IsReview(RowChange row) => row.Table == CoreTables.Decision && row.TextIn("property") == DecisionProperty.Review;

    private static HashSet<Guid> IdsOf(DbConnection connection, string sql, object? parameters = null) =>
        [.. connection.Query<byte[]>(sql, parameters).Select(Ids.Of)];
}
