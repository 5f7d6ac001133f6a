using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Accounts;

/// <summary>The details of a token. The token itself is not stored.</summary>
/// <param name="Scopes">The permissions; null if it has all permissions of its account.</param>
public sealed record TokenView(Guid Id, string Label, bool Unlimited, TokenScopes? Scopes, bool IsUnconfirmed)
{
    public DateTimeOffset CreatedAt => Uuid7.TimeOf(Id);
}

/// <summary>A token that an administrator has created for another account.</summary>
/// <param name="Name">That of the account.</param>
public sealed record GivenToken(Guid Id, string Label, Guid Account, string Name)
{
    public DateTimeOffset CreatedAt => Uuid7.TimeOf(Id);
}

/// <summary>Lists, confirms and revokes the tokens of an account. The latest row of a token is valid.</summary>
public sealed class AccountTokens(BoardDatabase database, WriteBatcher writes, IEnumerable<IFurtherTokens> furtherTokens)
{
    private static string Columns =>
        $"""
            SELECT t.id, t.label, t.unlimited, g.scopes, {UnconfirmedTokens.Condition} AS unconfirmed
            FROM api_token t LEFT JOIN api_token_grant g ON g.token_id = t.id AND {RowOrder.Grants.IsLatest("g")}
            WHERE t.account_id = @account AND {ValidId.Is("t.id")} AND (g.scopes IS NULL OR g.scopes <> '')
            """;

    /// <summary>The error in a label, or null.</summary>
    public static string? LabelFault(string? label) => label is null or { Length: 0 or > 80 } ? T["LabelLength"] : null;

    /// <summary>All tokens that are not revoked, latest first.</summary>
    public Task<List<TokenView>> OfAsync(Guid account, CancellationToken cancel) =>
        database.ReadAsync(
            c => c.Query($"{Columns} ORDER BY t.id DESC", new { account = Ids.Bytes(account) }).Select(View).ToList(),
            cancel
        );

    /// <inheritdoc cref="Delegation.Lasting"/>
    public Task<HashSet<Guid>> LastingAsync(Guid account, bool getsPassword, CancellationToken cancel) =>
        database.ReadAsync(c => Delegation.Lasting(c, account, getsPassword), cancel);

    /// <summary>The tokens that an account has created for other open accounts, and that are not revoked.</summary>
    public Task<List<GivenToken>> GivenByAsync(Guid giver, CancellationToken cancel) =>
        database.ReadAsync(c => Delegation.GivenBy(c, giver).ConvertAll(t => new GivenToken(t.Id, t.Label, t.Account, t.Name)), cancel);

    /// <summary>Those of a person's tokens that an administrator has created (<see cref="Delegation"/>), and whether the person has
    /// confirmed each.</summary>
    public Task<Dictionary<Guid, bool>> DelegatedAsync(Guid account, IEnumerable<Guid> tokens, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                Delegation
                    .Of(c, [.. tokens])
                    .Where(token => token.Value.IsDelegated && token.Value.Giver != account)
                    .ToDictionary(token => token.Key, token => token.Value.IsConfirmed),
            cancel
        );

    /// <summary>
    /// Revokes a token; null if the account does not have it. A token without scopes can be used to sign in, so all sessions of the account
    /// end too. So do the <see cref="IFurtherTokens"/> of a program, which has no other way in.
    /// </summary>
    public async Task<WriteResult?> RevokeAsync(Guid account, Guid token, CancellationToken cancel)
    {
        if (await FindAsync(account, token, cancel) is not { } found)
            return null;
        List<Func<Guid, NewRow>> further = [];
        if (found.Scopes is null && !await database.ReadAsync(c => Delegation.IsOfPerson(c, account, token), cancel))
            foreach (var kind in furtherTokens)
                further.AddRange(await kind.RevocationsAsync(account, cancel));
        return await writes.WriteAsync(
            new(next =>
                found.Scopes is not null
                    ? [new NewApiTokenGrant(next(), token, "")]
                    :
                    [
                        new NewApiTokenGrant(next(), token, ""),
                        .. further.Select(revocation => revocation(next())),
                        new NewDecision(next(), account, DecisionProperty.SignedOut, "", account, "token revoked"),
                    ]
            )
        );
    }

    /// <summary>Opens conversations to a token. Null if the account does not have it, or if it needs no confirmation.</summary>
    public async Task<WriteResult?> ConfirmAsync(Guid account, Guid token, CancellationToken cancel) =>
        await FindAsync(account, token, cancel) is { } found
        && (found.IsUnconfirmed || (await DelegatedAsync(account, [token], cancel)).ContainsValue(false))
            ? await writes.WriteAsync(
                new(next => [new NewDecision(next(), account, UnconfirmedTokens.Confirmation, DecisionProperty.IdText(token), account, "")])
            )
            : null;

    private async Task<TokenView?> FindAsync(Guid account, Guid token, CancellationToken cancel)
    {
        var values = new { account = Ids.Bytes(account), token = Ids.Bytes(token) };
        return await database.ReadAsync(c => c.Query($"{Columns} AND t.id = @token", values).Select(View).FirstOrDefault(), cancel);
    }

    private static TokenView View(dynamic row) =>
        new(
            Ids.Of((byte[])row.id),
            (string)row.label,
            (bool)row.unlimited,
            TokenScopes.Read((string?)row.scopes),
            (bool)(row.unconfirmed != 0)
        );
}
