using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>Who follows which tags. A choice is a notification level whose subject is the id of a name. It goes through later changes of
/// moderators, as the tags of topics do.</summary>
public sealed class TagFollowing(BoardDatabase database, ChangeFeed feed, TagDirectory tags, WriteBatcher writes)
    : IFollowedTopics,
        IProjection
{
    /// <summary>8 MiB: 25,000 people with a few choices each.</summary>
    private const int MaxBytes = 8 << 20;

    /// <summary>The number of a reader's latest choices that count.</summary>
    private const int MaxChoices = 2000;

    /// <summary>Each post in another topic adds a level too. So <see cref="ApplyAsync"/> counts the choices of tags separately.</summary>
    private readonly Cache<Guid, List<Choice>> _choices = new(MaxBytes, feed.Versions, (account, _) =>
        feed.Versions.Of(account, CoreTables.TopicTag)
    )
    {
        SizeOf = choices => 200 + (40 * choices.Count),
    };

    /// <summary>The ids of the visible tags that the user follows; empty for guests.</summary>
    public async Task<IReadOnlySet<Guid>> FollowedAsync(ClaimsPrincipal user, VisibleTags visible, CancellationToken cancel) =>
        (await ResolveAsync(Identity.ReaderOf(user), visible, cancel)).Select(followed => followed.Tag.Name.Id).ToHashSet();

    /// <summary>Nothing is written if this changes nothing.</summary>
    /// <param name="tag">One of <paramref name="visible"/>.</param>
    public async Task<WriteResult> SetAsync(ClaimsPrincipal user, VisibleTags visible, TagView tag, bool follows, CancellationToken cancel)
    {
        var me = Identity.AccountOf(user)!.Value;
        var names = (await ResolveAsync(me, visible, cancel)).Where(f => f.Tag.Name.Id == tag.Name.Id).Select(f => f.Name).ToList();
        if (follows == (names.Count > 0))
            return await writes.WriteAsync(Write.Nothing);
        // Choices and renamings apply in the order of their ids.
        var after = (await ChoicesAsync(me, cancel)).Select(choice => choice.Id).Append(visible.Table.LatestChange).Max();
        var level = follows ? NotificationLevel.Follow : NotificationLevel.Normal;
        return await writes.WriteAsync(
            new(next => [.. names.Union([tag.Name.Id]).Select(name => new NewNotificationLevel(next(), me, name, level))]) { After = after }
        );
    }

    /// <remarks>Only the latest topics can cause notifications. The samples name the channels in which a post can change these.</remarks>
    public async ValueTask<IEnumerable<(Guid Topic, Guid Since)>> OfAsync(Viewer viewer, CancellationToken cancel) =>
        from followed in await ResolveAsync(viewer.Account, tags.KnownTo(viewer), cancel)
        let latest = tags.RecentOf(followed.Tag, viewer, null, NotificationScopes.MaxInChannels)
        from topic in latest.Select(place => place.Topic).Union(followed.Tag.Topics.Samples)
        select (topic, followed.Since);

    public async Task<List<Guid>> AmongAsync(List<Guid> accounts, CancellationToken cancel)
    {
        var sql = $"""
            SELECT DISTINCT account_id FROM attention FORCE INDEX (by_topic) WHERE account_id IN @ids
              AND topic_id BETWEEN 0x{TagName.FirstId:N} AND 0x{TagName.LastId:N} AND level = '{NotificationLevel.Follow}'
            """;
        return [.. (await database.ReadAsync(c => c.Query<byte[]>(sql, new { ids = accounts.Select(Ids.Bytes) }), cancel)).Select(Ids.Of)];
    }

    public long VersionOf(Guid reader) =>
        _choices.Last(reader) is [] ? feed.Versions.Of(reader, CoreTables.TopicTag) : feed.Versions.Of(CoreTables.TopicTag);

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        foreach (var change in changes.Where(c => c.Table == CoreTables.Attention))
            if (change.IdIn("topic_id") is var subject && subject >= TagName.FirstId && subject <= TagName.LastId)
                feed.Versions.Add(CoreTables.TopicTag, change.IdIn("account_id"));
        return Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel) => Task.CompletedTask;

    /// <summary>The followed names after all choices and changes, each with the id of its choice.</summary>
    private static Dictionary<Guid, Guid> Replay(List<Choice> choices, IReadOnlyList<TagChange> changes)
    {
        var followed = new Dictionary<Guid, Guid>();
        var steps = choices.Select(c => (c.Id, Step: (object)c)).Concat(changes.Select(c => (c.Id, Step: (object)c)));
        foreach (var (id, step) in RowOrder.LatestFirst(steps, s => s.Id).Reverse())
        {
            if (step is Choice { Follows: true } begin)
                followed.TryAdd(begin.Name, id);
            else if (step is Choice end)
                followed.Remove(end.Name);
            else if (step is TagChange change && followed.Remove(change.From.Id, out var since) && change.To is { } to)
                followed.TryAdd(to.Id, since);
        }
        return followed;
    }

    private static List<Choice> Read(DbConnection connection, Guid account) =>
        connection
            .Query<(byte[] Id, byte[] Name, string Level)>(
                $"""
                SELECT id, topic_id, level FROM attention FORCE INDEX (by_topic)
                WHERE account_id = @me AND topic_id BETWEEN 0x{TagName.FirstId:N} AND 0x{TagName.LastId:N} AND {ValidId.Is("id")}
                ORDER BY id DESC LIMIT {MaxChoices}
                """,
                new { me = Ids.Bytes(account) }
            )
            .Select(row => new Choice(Ids.Of(row.Id), Ids.Of(row.Name), row.Level == NotificationLevel.Follow))
            .ToList();

    private ValueTask<List<Choice>> ChoicesAsync(Guid account, CancellationToken cancel) =>
        _choices.GetAsync(account, () => database.ReadAsync(c => Read(c, account)), cancel);

    /// <summary>A name can be a former one: it was chosen on the other side of a partition.</summary>
    private async Task<List<(Guid Name, Guid Since, TagView Tag)>> ResolveAsync(Guid? reader, VisibleTags visible, CancellationToken cancel)
    {
        var found = new List<(Guid, Guid, TagView)>();
        if (reader is not { } account || visible.Table.IsEmpty || await ChoicesAsync(account, cancel) is not [_, ..] choices)
            return found;
        foreach (var (name, since) in Replay(choices, visible.Table.Changes))
            if (await visible.FindAsync(name, cancel) is { } tag)
                found.Add((name, since, tag));
        return found;
    }

    private sealed record Choice(Guid Id, Guid Name, bool Follows);
}
