using System.Collections.Frozen;
using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Reading.Notifications;

/// <param name="Since">Posts after this id count. Null while it has no effect, for example because its post is deleted.</param>
public readonly record struct Commitment(Guid Topic, Guid? Since);

/// <summary>What people have committed to, for example by saying that they come. A feature registers it as a service. Both methods are as
/// of the feed's last step, and their callers check who can see the topics.</summary>
/// <remarks>A change must count as a decision, as a post of the topic, or with <see cref="Commitments.Announce"/>.</remarks>
public interface ICommitments
{
    /// <summary>Each page of a topic asks for them, so they must mostly come from memory.</summary>
    ValueTask<IEnumerable<Commitment>> OfAsync(Guid person, CancellationToken cancel);

    ValueTask<IEnumerable<Guid>> PeopleAsync(IReadOnlySet<Guid> topics, CancellationToken cancel);
}

/// <summary>People follow the topics to which they have committed, unless they mute them or choose "normal" afterwards. No row says so.
/// So it ends with the commitment, goes along when that is moved or merged, and leaves a level that they have chosen as it was.</summary>
public sealed class Commitments(IEnumerable<ICommitments> sources, BoardDatabase database, Versions versions)
{
    /// <summary>8 MiB: 10,000 people with a few choices each.</summary>
    private const int MaxBytes = 8 << 20;

    /// <summary>The number of a person's latest choices that count.</summary>
    private const int MaxChoices = 10_000;

    private static readonly string Choices = $"""
        SELECT topic_id, id, level FROM attention WHERE account_id = @me AND level <> '{NotificationLevel.Joined}' AND {ValidId.Is("id")}
        ORDER BY id DESC LIMIT {MaxChoices}
        """;

    private readonly ICommitments[] _sources = [.. sources];

    private readonly Cache<Guid, Dictionary<Guid, Choice>> _chosen = new(MaxBytes, versions, (person, _) =>
        versions.Of(person, CoreTables.Attention)
    )
    {
        SizeOf = choices => 200 + (100 * choices.Count),
    };

    /// <summary>Outdates what is kept of a person's notifications, as a new level does.</summary>
    public static void Announce(Versions versions, Guid person) => versions.Add(CoreTables.Attention, person);

    /// <summary>By topic, the <see cref="Commitment.Since"/> of the earliest one that has an effect.</summary>
    public async ValueTask<IReadOnlyDictionary<Guid, Guid?>> OfAsync(Guid person, CancellationToken cancel)
    {
        List<Commitment> all = [];
        foreach (var source in _sources)
            all.AddRange(await source.OfAsync(person, cancel));
        return all.Count == 0 ? FrozenDictionary<Guid, Guid?>.Empty : await WithChoicesAsync(person, all, cancel);
    }

    /// <summary>The level that a topic has for the person.</summary>
    /// <param name="stored">The one that results from their choices and posts.</param>
    public async ValueTask<string> LevelAsync(Guid person, Guid topic, string stored, CancellationToken cancel) =>
        stored != NotificationLevel.Follow && await HasAsync(person, topic, cancel) ? NotificationLevel.Follow : stored;

    public async ValueTask<bool> HasAsync(Guid person, Guid topic, CancellationToken cancel) =>
        (await OfAsync(person, cancel)).GetValueOrDefault(topic) is not null;

    /// <summary>All who have committed to one of these topics, whatever they have chosen since.</summary>
    public async Task<HashSet<Guid>> PeopleAsync(IReadOnlySet<Guid> topics, CancellationToken cancel)
    {
        HashSet<Guid> people = [];
        foreach (var source in topics.Count == 0 ? [] : _sources)
            people.UnionWith(await source.PeopleAsync(topics, cancel));
        return people;
    }

    /// <summary>Those who follow the topic because they have committed to it.</summary>
    public async Task<List<Guid>> FollowersAsync(Guid topic, CancellationToken cancel)
    {
        if (await PeopleAsync(new HashSet<Guid> { topic }, cancel) is not { Count: > 0 } people)
            return [];
        // One query finds the few who have chosen anything.
        const string Choosers =
            $"SELECT account_id FROM attention WHERE account_id IN @ids AND topic_id = @topic AND level <> '{NotificationLevel.Joined}'";
        var values = new { ids = people.Select(Ids.Bytes), topic = Ids.Bytes(topic) };
        foreach (var person in (await database.ReadAsync(c => c.Query<byte[]>(Choosers, values), cancel)).Select(Ids.Of).Distinct())
            if (!await HasAsync(person, topic, cancel))
                people.Remove(person);
        return [.. people.Order()];
    }

    private static Dictionary<Guid, Choice> Read(DbConnection connection, Guid person) =>
        connection
            .Query<(byte[] Topic, byte[] Id, string Level)>(Choices, new { me = Ids.Bytes(person) })
            .GroupBy(row => Ids.Of(row.Topic), row => new Choice(Ids.Of(row.Id), row.Level))
            .ToDictionary(topic => topic.Key, topic => RowOrder.Latest(topic, choice => choice.Id));

    private async Task<IReadOnlyDictionary<Guid, Guid?>> WithChoicesAsync(Guid person, List<Commitment> all, CancellationToken cancel)
    {
        var chosen = await _chosen.GetAsync(person, () => database.ReadAsync(c => Read(c, person)), cancel);
        return all.GroupBy(each => each.Topic, each => Ends(chosen.GetValueOrDefault(each.Topic), each) ? null : each.Since)
            .ToDictionary(topic => topic.Key, topic => topic.Min());

        static bool Ends(Choice choice, Commitment commitment) =>
            choice.Level == NotificationLevel.Mute
            || (choice.Level == NotificationLevel.Normal && RowOrder.IsAfter(choice.Id, commitment.Since.GetValueOrDefault()));
    }

    private readonly record struct Choice(Guid Id, string Level);
}
