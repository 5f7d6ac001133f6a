using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum;
using Connect.Node.Database;
using Connect.Node.Moving;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.OldAddresses.Dumps;

/// <summary>Tells an import which names are in use, and what a staff role would show.</summary>
internal sealed class PresentRows(BoardDatabase database, DecisionReader reader)
{
    /// <summary>MariaDB turns a list of 1,000 ids into a table without an index.</summary>
    private const int AccountsInPage = 900;

    /// <param name="after">The id of the last account of the previous page; null for the first page.</param>
    public Task<PresentPage> ReadAsync(Guid forum, Guid? after, CancellationToken cancel) =>
        database.ReadAsync(c => Read(c, forum, after), cancel);

    private PresentPage Read(DbConnection connection, Guid forum, Guid? after)
    {
        var rows = connection
            .Query<(byte[] Id, string Name, string Key)>(
                $"SELECT id, name, name_key FROM account WHERE id > @after AND {ValidId.Is("id")} ORDER BY id LIMIT {AccountsInPage}",
                new { after = Ids.Bytes(after ?? Guid.Empty) }
            )
            .AsList();
        string[] properties = [DecisionProperty.Name, DecisionProperty.Role, AccountProperty.Homonym, Erasure.Property];
        var decisions = reader
            .History(connection, rows.Select(row => Ids.Of(row.Id)), properties)
            .ToLookup(d => (d.Subject, d.Property), d => d.Value);
        var accounts =
            from row in rows
            let id = Ids.Of(row.Id)
            let later = decisions[(id, DecisionProperty.Name)].Select(NameQueries.NameIn).ToList()
            where !decisions.Contains((id, Erasure.Property))
            select new PresentAccount(
                id,
                later.LastOrDefault(row.Name),
                [row.Key, .. later.Select(AccountName.KeyOf)],
                decisions.Contains((id, AccountProperty.Homonym)),
                Standings.RoleHas(decisions[(id, DecisionProperty.Role)].LastOrDefault(), Right.ReadWholeQueue)
            );
        return new(
            after is null ? PrivatePlaces(connection, forum) : 0,
            [.. accounts],
            rows.Count == AccountsInPage ? Ids.Of(rows[^1].Id).ToString() : null
        );
    }

    /// <summary>A deleted channel is for moderators. It counts if it has had a topic. So does a topic with notes.</summary>
    private static int PrivatePlaces(DbConnection connection, Guid forum) =>
        connection.ExecuteScalar<int>(
            $"""
            SELECT COUNT(*) + (
              SELECT COUNT(DISTINCT p.topic_id) FROM decision note JOIN post p ON p.id = note.subject_id
              WHERE note.property = '{DecisionProperty.Review}' AND note.value = '{Approval.ForStaff}' AND note.author_id <> @forum)
            FROM decision x WHERE x.property IN ('{DecisionProperty.ChannelAudience}', '{DecisionProperty.TopicAudience}')
              AND x.value <> '' AND x.value NOT LIKE 'everybody%' AND x.value NOT LIKE 'members%' AND x.author_id <> @forum
              AND {RowOrder.Decisions.IsLatest("x")} AND (EXISTS (SELECT 1 FROM topic t WHERE t.channel_id = x.subject_id)
                OR {Folding.Decided("x.subject_id", DecisionProperty.Deleted)} = '')
            """,
            new { forum = Ids.Bytes(forum) }
        );
}
