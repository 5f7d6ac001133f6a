using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Accounts;

/// <summary>Reads what people have answered to the owner's questions. It is only for moderators.</summary>
public sealed class SignUpAnswers(BoardDatabase database)
{
    /// <summary>More than a form has. An import can add rows.</summary>
    private const int MaxListed = 100;

    /// <summary>In the order of the form. A closed account has none, also before the daemons have erased them.</summary>
    public async Task<List<(string Question, string Answer)>> OfAsync(AccountView account, CancellationToken cancel)
    {
        if (account.IsClosed)
            return [];
        var sql = $"""
            SELECT question, answer FROM sign_up_answer WHERE account_id = @id AND {ValidId.Is("id")} ORDER BY id LIMIT {MaxListed}
            """;
        return await database.ReadAsync(c => c.Query<(string, string)>(sql, new { id = Ids.Bytes(account.Id) }).AsList(), cancel);
    }
}
