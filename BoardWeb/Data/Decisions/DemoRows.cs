using System.Data.Common;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>What <c>connect up --demo</c> has added to this board.</summary>
/// <param name="People">The invented people whose accounts nobody has taken over, each with whether it is still open.</param>
/// <param name="Channels">Those that it has created or filled.</param>
/// <param name="Times">Its accounts, groups and settings of channels all have one time, for each time that it was added.</param>
public sealed record Demonstration(IReadOnlyDictionary<Guid, bool> People, IReadOnlySet<Guid> Channels, IReadOnlySet<DateTimeOffset> Times)
{
    public bool IsPresent => People.Values.Contains(true);

    public bool HasCreated(Guid channel, long origin) => Channels.Contains(channel) && origin == ImportedRow.Origin;

    /// <param name="id">Of a group, a membership, or a decision on a channel.</param>
    public bool HasWritten(Guid id) => Times.Contains(Uuid7.TimeOf(id));
}

/// <summary>Recognizes the demonstration by its ids, which the command line computes from the name of the ring.</summary>
public sealed class DemoRows(BoardDatabase database, NodeSettings settings)
{
    /// <summary>The stored reason for deleting its channels.</summary>
    public const string Removed = "removed with the demonstration";

    /// <summary>Far more than it has of people or channels.</summary>
    private const int MaxRows = 1000;

    public Task<Demonstration> FindAsync(CancellationToken cancel) => database.ReadAsync(Find, cancel);

    public Demonstration Find(DbConnection connection)
    {
        var sql = $"""
            SELECT id, subject_id FROM decision
            WHERE property = '{DecisionProperty.Place}' AND node = {ImportedRow.Origin} AND {ValidId.Is("id")} LIMIT {MaxRows}
            """;
        var places = (
            from row in connection.Query<(byte[] Id, byte[] Channel)>(sql)
            let place = (Time: Uuid7.TimeOf(Ids.Of(row.Id)), Channel: Ids.Of(row.Channel))
            where Ids.Of(row.Id) == NamedId.Of(place.Time, $"demo {DecisionProperty.Place}", $"{settings.Cluster}\n{place.Channel}")
            where !NamedId.HasNoTime(Ids.Of(row.Id))
            select place
        ).ToList();
        var times = places.Select(place => place.Time).ToHashSet();
        return new(times.SelectMany(time => PeopleAt(connection, time)).ToDictionary(), places.Select(p => p.Channel).ToHashSet(), times);
    }

    /// <summary>True if anybody else has written in one of these topics, also if that is held or deleted.</summary>
    public Task<bool> HasOtherPostsAsync(Demonstration demo, IEnumerable<Guid> topics, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.ExecuteScalar<bool>(
                    "SELECT EXISTS (SELECT 1 FROM post WHERE topic_id IN @topics AND author_id NOT IN @people)",
                    new { topics = topics.Select(Ids.Bytes), people = demo.People.Keys.Select(Ids.Bytes) }
                ),
            cancel
        );

    /// <summary>Administrators can import any id. So an account counts only if it never had a way in, an address or imported
    /// conversations.</summary>
    private static IEnumerable<(Guid, bool)> PeopleAt(DbConnection connection, DateTimeOffset time) =>
        connection
            .Query<(byte[] Id, bool IsOpen)>(
                $"""
                SELECT a.id, {NameQueries.IsOpen("a.id")} FROM account a
                WHERE a.id >= @first AND a.id < @end AND a.node = {ImportedRow.Origin}
                  AND NOT {Delegation.IsUsed} AND NOT {UnconfirmedTokens.HasSignInMethod}
                  AND NOT EXISTS (SELECT 1 FROM mail_address k WHERE k.account_id = a.id)
                  AND NOT EXISTS (SELECT 1 FROM participant k WHERE k.account_id = a.id AND k.node = {ImportedRow.Origin})
                  AND NOT EXISTS (SELECT 1 FROM decision d WHERE d.subject_id = a.id AND d.property IN ('{DecisionProperty.Token}',
                    '{DecisionProperty.ProgramToken}', '{DecisionProperty.Reset}', '{AccountProperty.Merged}',
                    '{AccountProperty.Received}'))
                LIMIT {MaxRows}
                """,
                new { first = Ids.Bytes(Uuid7.LowestAt(time)), end = Ids.Bytes(Uuid7.LowestAt(time.AddMilliseconds(1))) }
            )
            .Select(row => (Ids.Of(row.Id), row.IsOpen));
}
