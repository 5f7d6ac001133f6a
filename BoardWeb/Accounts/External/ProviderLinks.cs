using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Dapper;
using static Connect.Node.Database.UnconfirmedTokens;

namespace Connect.BoardWeb.Accounts.External;

/// <summary>How an account relates to the providers that the board requires.</summary>
public enum ProviderLink
{
    /// <summary>The board requires none, or this is the first administrator, or nobody can use the account.</summary>
    NotNeeded,

    /// <summary>It has only tokens. They keep working, but give no session, because that would be a password for a person.</summary>
    Program,
    Missing,
    Present,
}

/// <summary>Reads the <see cref="ProviderLink"/> of accounts. It uses only rows, so a node without the provider agrees.</summary>
internal static class ProviderLinks
{
    /// <summary>Accounts that need no link are left out. An imported link counts after its first use, because no rule has admitted its
    /// person before.</summary>
    public static Dictionary<Guid, ProviderLink> Of(DbConnection connection, IEnumerable<Guid> accounts, IEnumerable<ClaimRule> rules)
    {
        var sql = $"""
            SELECT a.id, CASE
                WHEN EXISTS (SELECT 1 FROM external_login l WHERE l.account_id = a.id AND l.node <> {ImportedRow.Origin}
                  AND l.provider IN @names AND {ExternalLogins.IsLinked}) THEN {ProviderLink.Present:D}
                WHEN {HasSignInMethod} THEN {ProviderLink.Missing:D} ELSE {ProviderLink.Program:D} END
            FROM account a
            WHERE a.id IN @ids AND {ValidId.Is("a.id")} AND NOT {IsFounder} AND {NameQueries.IsOpen("a.id")}
              AND ({HasSignInMethod} OR a.id IN (SELECT t.account_id FROM api_token t))
            """;
        var values = new { ids = accounts.Select(Ids.Bytes), names = rules.Select(rule => rule.Provider).DefaultIfEmpty("") };
        return connection.Query<(byte[] Id, int Link)>(sql, values).ToDictionary(row => Ids.Of(row.Id), row => (ProviderLink)row.Link);
    }
}
