using System.Security.Claims;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;

namespace Connect.BoardWeb.Accounts;

/// <summary>What a new token can do.</summary>
/// <param name="Scopes">Null for all permissions of the account.</param>
public sealed record TokenRequest(string Label, bool Unlimited, TokenScopes? Scopes);

/// <param name="Logged">The log entry if the token does not come from the account's owner; else null.</param>
public sealed record CreatedToken(string Token, Guid Id, WriteResult Result, NewDecision? Logged, bool IsDelegated);

/// <summary>Creates API tokens, and logs each one that does not come from the owner of its account.</summary>
public sealed class TokenCreation(AccountReader accounts, WriteBatcher writes)
{
    /// <summary>Creates a token for the account with this name. The account is created if it does not exist.</summary>
    public async Task<CreatedToken> CreateAsync(ClaimsPrincipal user, string name, TokenRequest wanted, CancellationToken cancel)
    {
        if (await accounts.NamedAsync(name, cancel) is [var account, ..])
            return await CreateAsync(user, account.Id, wanted, cancel);
        var token = new Token(wanted, Identity.ActorOf(user, null), DecisionProperty.ProgramToken);
        var result = await writes.WriteAsync(Registration.New(name, token.Rows));
        return result.Existing is { } existing
            ? await CreateAsync(user, existing, wanted, cancel)
            : token.Saved(result, isDelegated: false);
    }

    /// <summary>Creates a token for an existing account. A token from an administrator passes its origin on to those it creates.</summary>
    public async Task<CreatedToken> CreateAsync(ClaimsPrincipal user, Guid account, TokenRequest wanted, CancellationToken cancel)
    {
        var isOwner = Identity.AccountOf(user) == account && !Identity.IsDelegated(user) && !Identity.IsUnconfirmed(user);
        var token = isOwner
            ? new Token(wanted, await GiverOfAsync(user, account, cancel), DecisionProperty.ProgramToken)
            {
                IsOfPerson = await accounts.IsOfPersonAsync(account, Guid.Empty, cancel),
            }
            : new Token(wanted, Identity.ActorOf(user, account), DecisionProperty.Token);
        var isDelegated = !isOwner && await accounts.IsOfPersonAsync(account, Guid.AllBitsSet, cancel);
        return token.Saved(await writes.WriteAsync(new(next => [.. token.Rows(next, account)])), isDelegated);
    }

    /// <summary>A session of an account without a sign-in method began with a token, which its giver knows too.</summary>
    private async Task<Guid?> GiverOfAsync(ClaimsPrincipal user, Guid account, CancellationToken cancel)
    {
        if (Identity.BeganAt(user) is not { } began)
            return Identity.GiverOf(user);
        return await accounts.SourcesAsync(account, Uuid7.LowestAt(began), cancel) is [var last, ..] ? last.Id : null;
    }

    private sealed class Token(TokenRequest wanted, Guid? giver, string property)
    {
        private readonly string _secret = ApiTokens.New(wanted.Scopes, isGiven: giver is not null);
        private Guid _id;
        private NewDecision? _logged;

        /// <summary>The person creates it for themselves, so it needs no confirmation.</summary>
        public bool IsOfPerson { get; init; }

        public List<NewRow> Rows(Func<Guid> next, Guid account)
        {
            var hash = ApiTokens.HashOf(_secret);
            _id = IsOfPerson ? UnconfirmedTokens.OwnId(next(), hash) : next();
            List<NewRow> rows = [new NewApiToken(_id, account, hash, wanted.Label, wanted.Unlimited)];
            if (wanted.Scopes is { } scopes)
                rows.Add(new NewApiTokenGrant(next(), _id, string.Join(' ', scopes.Entries)));
            if (giver is { } by)
                rows.Add(_logged = new(next(), account, property, DecisionProperty.IdText(_id), by, ""));
            return rows;
        }

        public CreatedToken Saved(WriteResult result, bool isDelegated) => new(_secret, _id, result, _logged, isDelegated);
    }
}
