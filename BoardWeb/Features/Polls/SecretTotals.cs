using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Archive;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>Adds the results of closed secret polls to the export of the board, which contains none of their votes. It names all
/// open ones, also those without a vote: otherwise it would tell when the first one is cast.</summary>
internal sealed class SecretTotals(MergedAccounts merged, TimeProvider time) : IExportPart
{
    /// <summary>The number of polls whose votes one statement counts.</summary>
    private const int PagePolls = 20;

    private static readonly string Sql = $"""
        SELECT DISTINCT x.post_id FROM poll x
        WHERE x.post_id > @after AND x.kind = '{PollTable.Secret}' AND {ExportQuery.Where(
            CoreTables.Poll,
            onlyOwn: false,
            onlyShared: true
        )}
        ORDER BY x.post_id LIMIT {PagePolls}
        """;

    public (IReadOnlyList<NewRow> Rows, Guid? Next) Read(DbConnection connection, Guid after, ISet<(string Field, Guid Id)> lacking)
    {
        if (connection.Query<byte[]>(Sql, new { after = Ids.Bytes(after) }).AsList() is not [.., var last] posts)
            return ([], null);
        var now = time.GetUtcNow();
        var byClosed = PollTable.Read(connection, merged, posts.Select(Ids.Of)).ToLookup(found => found.Poll.IsClosedAt(now));
        lacking.UnionWith(byClosed[false].Where(found => !found.Poll.IsRemoved).Select(found => ("openSecretPolls", found.Poll.Post)));
        var rows =
            from found in byClosed[true]
            where found.Poll is { HasOnlyTotals: false, Voters: > 0 }
            orderby found.Poll.Post
            select PollTable.TotalsRow(IdOf(found.Poll, found.Latest), found.Poll);
        return ([.. rows], Ids.Of(last));
    }

    /// <summary>An id just after the poll's rows. The same result gets the same id in each export, and a later one replaces it.</summary>
    private static Guid IdOf(Poll poll, Guid latest)
    {
        var id = Ids.Bytes(Uuid7.LowestAt(Uuid7.TimeOf(latest).AddMilliseconds(1)));
        id[6] = 0x70; // the version
        var result = $"{poll.Post} {poll.Voters} {string.Join(' ', poll.Choices.Select(choice => choice.Votes))}";
        return Uuid7.WithTimeOf(Ids.Of(id), SHA256.HashData(Encoding.UTF8.GetBytes(result)).AsSpan(0, 8));
    }
}
