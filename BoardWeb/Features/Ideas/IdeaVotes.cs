using System.Collections.Concurrent;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The votes in memory. They stay with the topic for which they were given, and also count for the one that it is merged into.
/// So a merge copies nothing, can be undone, and includes the votes from the other side of a partition.</summary>
public sealed class IdeaVotes(BoardDatabase database, ChangeFeed feed, IdeaDirectory ideas, TopicDirectory topics, MergedAccounts merged)
    : IProjection
{
    public static readonly Table Declaration = new()
    {
        Name = "idea_vote",
        Step = 22,
        Columns = [Column.Id("topic_id"), Column.Id("author_id"), Column.Flag("given")],
        Key = ["topic_id", "author_id"],
        Owner = "author_id",
        Place = Place.Topic("topic_id"),
        Export = new("idea-vote"),
        Erasure = [],
        Move = Move.Stays,
        Followed = ["topic_id"],
    };

    /// <summary>The number of rows in one query, so that it meets its deadline.</summary>
    private const int ReadAtOnce = 20_000;

    /// <summary>The maximum number of cached sums, about 100 bytes each.</summary>
    private const int MaxCounted = 100_000;

    private readonly Cache<Guid, int> _counts = new(MaxCounted, feed.Versions, (topic, _) => feed.Versions.Of(topic, CoreTables.Post));

    /// <summary>By topic, the last row of each account, the latest first.</summary>
    private volatile ConcurrentDictionary<Guid, Vote[]> _rows = new();

    /// <summary>The same by account, so that a person's votes are found without reading those of all others.</summary>
    private volatile ConcurrentDictionary<Guid, Vote[]> _byAccount = new();

    /// <summary>The number of people. Merged accounts are one person, and removed accounts do not count.</summary>
    public int CountOf(Guid topic)
    {
        var since = feed.Versions.Now;
        if (_counts.TryGet(topic, out var count))
            return count;
        count = VotersOf(topic).Count();
        _counts.Put(topic, count, since);
        return count;
    }

    /// <summary>Also those of the topics that were merged into it, each person once.</summary>
    public IEnumerable<Guid> VotersOf(Guid topic) =>
        ideas.WithSources(topic).SelectMany(each => RowsOf(each).DistinctBy(PersonOf)).Where(v => v.IsGiven).Select(PersonOf).Distinct();

    /// <summary>The votes that the person has not taken back.</summary>
    public IEnumerable<Vote> GivenBy(Guid person) =>
        LatestByTopic(merged.WithParts(person).SelectMany(account => _byAccount.GetValueOrDefault(account, [])).Where(Counts))
            .Where(vote => vote.IsGiven);

    /// <summary>The last row of a person for the topic, and for each one that was merged into it.</summary>
    public IEnumerable<Vote> Of(Guid topic, Guid person) =>
        ideas.WithSources(topic).SelectMany(each => RowsOf(each).Where(vote => PersonOf(vote) == person).Take(1));

    public bool HasVoted(Guid topic, Guid person) => Of(topic, person).Any(vote => vote.IsGiven);

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var found = new List<Vote>();
        if (changes.Where(c => c.Table == Declaration).Select(c => c.Id).ToList() is [_, ..] rows)
            found.AddRange(await ReadAsync("id IN @ids", rows, cancel));
        if (changes.Where(c => c.Table == CoreTables.ImportNote).Select(c => c.IdIn("topic_id")).ToList() is [_, ..] imported)
            found.AddRange(await ReadAsync("topic_id IN @ids", imported, cancel));
        foreach (var topic in found.GroupBy(vote => vote.Topic))
        {
            _rows[topic.Key] = Latest(topic.Concat(_rows.GetValueOrDefault(topic.Key, [])));
            ideas.Announce(topic.Key);
        }
        foreach (var account in found.GroupBy(vote => vote.Account))
        {
            _byAccount[account.Key] = LatestByTopic(account.Concat(_byAccount.GetValueOrDefault(account.Key, [])));
            Commitments.Announce(feed.Versions, merged.Resolve(account.Key));
        }
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var all = await ReadAsync("TRUE", [], cancel);
        _rows = new(all.GroupBy(vote => vote.Topic).ToDictionary(topic => topic.Key, Latest));
        _byAccount = new(all.GroupBy(vote => vote.Account).ToDictionary(account => account.Key, LatestByTopic));
    }

    private static Vote[] LatestByTopic(IEnumerable<Vote> votes) => [.. RowOrder.LatestFirst(votes, v => v.Id).DistinctBy(v => v.Topic)];

    private static Vote[] Latest(IEnumerable<Vote> votes) => [.. RowOrder.LatestFirst(votes, v => v.Id).DistinctBy(v => v.Account)];

    private Guid PersonOf(Vote vote) => merged.Resolve(vote.Account);

    private IEnumerable<Vote> RowsOf(Guid topic) => _rows.GetValueOrDefault(topic, []).Where(Counts);

    private bool Counts(Vote vote) => !topics.Removals.Covers(vote.Id, vote.Account);

    /// <param name="which">An SQL condition, which can use <c>@ids</c>.</param>
    private async Task<List<Vote>> ReadAsync(string which, List<Guid> ids, CancellationToken cancel)
    {
        var sql = $"""
            SELECT id, topic_id, author_id, given FROM idea_vote WHERE {which} AND id > @after AND {ValidId.Is("id")}
            ORDER BY id LIMIT {ReadAtOnce}
            """;
        var all = new List<Vote>();
        for (var hasMore = true; hasMore; )
        {
            var values = new { ids = ids.ConvertAll(Ids.Bytes), after = Ids.Bytes(all.LastOrDefault().Id) };
            var rows = await database.ReadAsync(
                c => c.Query<(byte[] Id, byte[] Topic, byte[] By, bool Given)>(sql, values).AsList(),
                cancel
            );
            all.AddRange(rows.Select(row => new Vote(Ids.Of(row.Id), Ids.Of(row.Topic), Ids.Of(row.By), row.Given)));
            hasMore = rows.Count == ReadAtOnce;
        }
        return all;
    }

    /// <param name="IsGiven">False if it takes a vote back.</param>
    public readonly record struct Vote(Guid Id, Guid Topic, Guid Account, bool IsGiven);
}
