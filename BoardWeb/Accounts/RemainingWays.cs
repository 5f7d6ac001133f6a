using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Accounts.Passkeys;
using Connect.BoardWeb.Data.Decisions;

namespace Connect.BoardWeb.Accounts;

/// <param name="Given">The tokens that the account has created for programs and other people.</param>
public sealed record WaysToReview(
    IReadOnlyList<Passkey> Passkeys,
    IReadOnlyList<ExternalLogin> Logins,
    IReadOnlyList<TokenView> Tokens,
    IReadOnlyList<GivenToken> Given
)
{
    public bool IsEmpty => Passkeys.Count + Logins.Count + Tokens.Count + Given.Count == 0;
}

/// <summary>Finds the access that outlasts <see cref="Ending.Everything"/>, because ending it could lock the owner out or stop a program.
/// A thief can have added it, so the owner reviews it.</summary>
public sealed class RemainingWays(AccountReader accounts, PasskeyService passkeys, ExternalLogins logins, AccountTokens tokens)
{
    public async Task<WaysToReview> OfAsync(Guid account, CancellationToken cancel)
    {
        var lasting = await tokens.LastingAsync(account, getsPassword: false, cancel);
        // A reset can make an account a person's. The tokens that it had as a program have outlasted that.
        var revoked = (await accounts.FindAsync(account, cancel))?.State[DecisionProperty.SecretsRevoked]?.Id;
        return new(
            await passkeys.OfAsync(account, cancel),
            await logins.OfAsync(account, cancel),
            (await tokens.OfAsync(account, cancel)).FindAll(token => lasting.Contains(token.Id) || token.Id < revoked),
            await tokens.GivenByAsync(account, cancel)
        );
    }
}
