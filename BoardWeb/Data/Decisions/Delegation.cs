using System.Data.Common;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Dapper;
using static Connect.Node.Database.UnconfirmedTokens;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>An administrator through whom an account got its access.</summary>
/// <param name="IsDirect">They gave the account a token themselves.</param>
public readonly record struct AccessSource(Guid Id, bool IsDirect);

/// <summary>Where a token comes from.</summary>
/// <param name="IsConfirmed">The owner of its account has confirmed it.</param>
internal readonly record struct TokenGift(Guid Giver, bool IsDelegated, bool IsConfirmed);

/// <summary>
/// Tells the accounts of people from those of programs. A token that an administrator created for a person is delegated: it acts for the
/// person, but opens no private conversation and no way to sign in. Administrators write imported rows, so these can only restrict tokens.
/// </summary>
internal static class Delegation
{
    /// <summary>The account <c>a</c> was imported with private conversations. They are a person's, also if it has no password.</summary>
    private static readonly string HasOldConversations = $"""
        (a.node = {ImportedRow.Origin} AND EXISTS (SELECT 1 FROM participant k WHERE k.node = {ImportedRow.Origin} AND k.account_id = a.id))
        """;

    /// <summary>The decision <c>d</c> records who created a token.</summary>
    private static readonly string IsAboutToken =
        $"d.property IN ('{DecisionProperty.Token}', '{DecisionProperty.ProgramToken}') AND d.node <> {ImportedRow.Origin}";

    /// <summary>When the decision <c>d</c> was made, also if its id is from a wrong clock.</summary>
    private static readonly string Given = RowDates.EarliestSql("d.id");

    /// <summary>The tokens and codes that others made for an account, and whether each had stopped working.</summary>
    private static readonly string Gifts = $"""
        SELECT d.author_id, {Given}, d.property = '{DecisionProperty.Reset}' AS is_code,
          EXISTS (SELECT 1 FROM api_token_grant g WHERE g.token_id = UNHEX(d.value) AND g.scopes = '' AND g.id < @before)
            OR EXISTS (SELECT 1 FROM decision x WHERE x.subject_id = d.author_id AND {RowOrder.IsAfter("x.id", "d.id")} AND x.id < @at
              AND (x.property = '{DecisionProperty.Banned}' AND x.value <> ''
                OR x.property = '{DecisionProperty.Role}' AND x.value <> '{Roles.Administrator}')) AS had_ended
        FROM account a JOIN decision d ON d.subject_id = a.id
        WHERE a.id = @to AND d.author_id <> a.id AND {Given} < @before AND {ValidId.Is("d.id")}
          AND ({IsAboutToken} AND NOT {HasSignInMethod} AND NOT {IsFounder}
            OR d.property = '{DecisionProperty.Reset}' AND {Given} BETWEEN @from AND @until)
        ORDER BY is_code, {RowOrder.LatestFirst("d.id")}
        """;

    /// <summary>Who created each token, and whether it is delegated. A token is left out until its log entry has arrived.</summary>
    public static Dictionary<Guid, TokenGift> Of(DbConnection connection, List<Guid> tokens)
    {
        if (tokens.Count == 0)
            return [];
        var sql = $"""
            SELECT t.id, d.author_id, {IsPerson($"AND d.property = '{DecisionProperty.Token}' AND s.id < t.id")} AS is_delegated,
              EXISTS (SELECT 1 FROM decision c WHERE c.subject_id = a.id AND c.property = '{Confirmation}' AND c.value = d.value
                AND c.author_id = a.id AND c.node <> {ImportedRow.Origin}) AS is_confirmed
            FROM api_token t JOIN account a ON a.id = t.account_id
              STRAIGHT_JOIN decision d FORCE INDEX (by_subject) ON d.subject_id = t.account_id
            WHERE t.id IN @tokens AND {IsAboutToken} AND d.value = LOWER(HEX(t.id)) AND {ValidId.Is("d.id")} ORDER BY d.id
            """;
        return connection
            .Query<(byte[] Token, byte[] Giver, bool IsDelegated, bool IsConfirmed)>(sql, new { tokens = tokens.Select(Ids.Bytes) })
            .DistinctBy(row => Ids.Of(row.Token))
            .ToDictionary(row => Ids.Of(row.Token), row => new TokenGift(Ids.Of(row.Giver), row.IsDelegated, row.IsConfirmed));
    }

    /// <summary>The administrators whose tokens an account without another way in can have used at an id, their own sources, and so on.
    /// The last one who gave it a token comes first, and always counts.</summary>
    /// <param name="codes">Also those who created a reset code for the account between these ids.</param>
    public static List<AccessSource> SourcesOf(DbConnection connection, Guid account, Guid at, (Guid From, Guid Until) codes = default)
    {
        var sources = new List<AccessSource>();
        Add(account, at, isLast: true, codes);
        return sources.FindAll(source => source.Id != account);

        void Add(Guid to, Guid before, bool isLast, (Guid From, Guid Until) reset)
        {
            var values = new
            {
                to = Ids.Bytes(to),
                at = Ids.Bytes(at),
                before = Ids.Bytes(before),
                from = Ids.Bytes(reset.From),
                until = Ids.Bytes(reset.Until),
            };
            foreach (var gift in connection.Query<(byte[] Giver, byte[] Id, bool IsCode, bool HadEnded)>(Gifts, values))
            {
                var giver = Ids.Of(gift.Giver);
                isLast &= !gift.IsCode;
                if (isLast || !(gift.HadEnded || sources.Exists(source => source.Id == giver)))
                {
                    sources.Add(new(giver, to == account && !gift.IsCode));
                    Add(giver, Ids.Of(gift.Id), isLast, default);
                }
                isLast = false;
            }
        }
    }

    /// <param name="sessionsBefore">Sessions count up to this id. A token must not lock itself out by being used as a password.</param>
    public static bool IsOfPerson(DbConnection connection, Guid account, Guid sessionsBefore) =>
        connection.ExecuteScalar<bool>(
            $"SELECT COUNT(*) FROM account a WHERE a.id = @id AND {IsPerson("AND s.id < @before")}",
            new { id = Ids.Bytes(account), before = Ids.Bytes(sessionsBefore) }
        );

    /// <summary>An SQL condition: a person has signed in to the account <c>a</c> on this board, or has set up a way to do so.</summary>
    public static string IsUsed =>
        $"""
            (EXISTS (SELECT 1 FROM login_key k WHERE k.account_id = a.id AND k.node <> {ImportedRow.Origin})
              OR EXISTS (SELECT 1 FROM passkey k WHERE k.account_id = a.id)
              OR EXISTS (SELECT 1 FROM external_login k WHERE k.account_id = a.id AND k.node <> {ImportedRow.Origin})
              OR {IsFounder} OR {HasSession("")})
            """;

    /// <summary>The accounts whose sessions can have begun with a token from this administrator as the password.</summary>
    public static List<Guid> SignedInThrough(DbConnection connection, Guid giver) =>
        [
            .. connection
                .Query<byte[]>(
                    $"""
                    SELECT DISTINCT a.id FROM decision d JOIN account a ON a.id = d.subject_id
                    WHERE {IsAboutToken} AND d.author_id = @giver AND a.id <> @giver
                      AND NOT {HasSignInMethod} AND NOT {IsFounder} AND {HasSession()}
                    """,
                    new { giver = Ids.Bytes(giver), before = Ids.Bytes(Guid.AllBitsSet) }
                )
                .Select(Ids.Of),
        ];

    /// <summary>The tokens of an account that outlast a reset: those of a program, and those that a first administrator got from the ring
    /// itself. If the account has no other sign-in method and none of them serves as its password, its own tokens that do stay too.
    /// </summary>
    /// <param name="getsPassword">The account is about to get a password, so it needs no token as one.</param>
    public static HashSet<Guid> Lasting(DbConnection connection, Guid account, bool getsPassword)
    {
        // Only the cluster key creates a token without a session or another token.
        const string IsByKey = "EXISTS (SELECT 1 FROM act x WHERE x.row_id = t.id AND x.account_id = a.id AND x.credential_id IS NULL)";
        var isFirst = $"t.id = (SELECT MIN(o.id) FROM api_token o WHERE o.account_id = a.id AND {ValidId.Is("o.id")})";
        var isRestored = $"t.node = {ImportedRow.Origin}";
        var sql = $"""
            SELECT t.id, NOT {IsPerson("AND s.id < t.id")} OR {IsFounder} AND ({isFirst} OR {isRestored} OR {IsByKey}) AS stays,
              NOT {HasSignInMethod} AND NOT EXISTS (SELECT 1 FROM api_token_grant g
                WHERE g.token_id = t.id AND g.scopes NOT LIKE '%unrestricted' AND {RowOrder.Grants.IsLatest("g")}) AS is_password,
              EXISTS (SELECT 1 FROM decision d
                WHERE d.subject_id = a.id AND d.property = '{DecisionProperty.Token}' AND d.value = LOWER(HEX(t.id))) AS is_given
            FROM account a JOIN api_token t ON t.account_id = a.id WHERE a.id = @id
            """;
        var tokens = connection
            .Query<(byte[] Id, bool Stays, bool IsPassword, bool IsGiven)>(sql, new { id = Ids.Bytes(account) })
            .ToList();
        var needsPassword = !getsPassword && !tokens.Exists(token => token.Stays && token.IsPassword);
        return [.. tokens.Where(t => t.Stays || (needsPassword && t.IsPassword && !t.IsGiven)).Select(token => Ids.Of(token.Id))];
    }

    /// <summary>The tokens that an account has created for other open accounts, and that are not revoked, the latest first.</summary>
    public static List<(Guid Id, string Label, Guid Account, string Name)> GivenBy(DbConnection connection, Guid giver)
    {
        var sql = $"""
            SELECT t.id, t.label, a.id, {NameQueries.Shown("a")} FROM decision d
              STRAIGHT_JOIN api_token t ON t.id = UNHEX(d.value) AND t.account_id = d.subject_id
              STRAIGHT_JOIN account a ON a.id = t.account_id
            WHERE {IsAboutToken} AND d.author_id = @me AND a.id <> @me AND {ValidId.Is("t.id")} AND {NameQueries.IsOpen("a.id")}
              AND NOT {IsRevoked("t.id")}
            ORDER BY t.id DESC
            """;
        return connection
            .QueryOnce<(byte[] Id, string Label, byte[] Account, string Name)>(sql, giver)
            .ConvertAll(row => (Ids.Of(row.Id), row.Label, Ids.Of(row.Account), row.Name));
    }

    /// <summary>The first administrator, and the accounts that operators have created in its place, the earliest first.</summary>
    public static List<Guid> Founders(DbConnection connection) =>
        connection.QueryOnce<byte[]>($"SELECT a.id FROM account a WHERE {IsFounder} ORDER BY a.id").ConvertAll(Ids.Of);

    private static string IsRevoked(string token) =>
        $"EXISTS (SELECT 1 FROM api_token_grant g WHERE g.token_id = {token} AND g.scopes = '' AND {RowOrder.Grants.IsLatest("g")})";

    /// <param name="sessions">Conditions for the sessions <c>s</c> that count.</param>
    private static string IsPerson(string sessions) =>
        $"({HasSignInMethod} OR {IsFounder} OR {HasSession(sessions)} OR {HasOldConversations})";

    private static string HasSession(string which = "AND s.id < @before") =>
        $"EXISTS (SELECT 1 FROM begun_session s WHERE s.account_id = a.id {which})";
}
