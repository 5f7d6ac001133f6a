using Connect.Node.Ring;
using Connect.Node.Settings;
using MailKit;
using MailKit.Security;

namespace Connect.Node.Mail;

/// <summary>Signs in to a mail server, for SMTP and IMAP.</summary>
public static class MailSignIn
{
    /// <summary>A refresh token that ends sooner is not accepted as a setting. Google's for applications in testing last a week.</summary>
    private static readonly TimeSpan ShortestRefreshToken = TimeSpan.FromDays(30);

    /// <summary>Fails if an account that has just signed in will soon be unable to.</summary>
    public static Trial WillLast(IMailAccount account) =>
        account.TokenUrl.Length > 0 && AccessTokens.Of(account).RefreshTokenLasts is { } left && left < ShortestRefreshToken
            ? new(
                $"the refresh token of {account.Account} ends within {Math.Ceiling(left.TotalDays)} days, and email would stop then. "
                    + "At Google, change the application's status from Testing to In production, and then get a new token"
            )
            : Trial.Passed;

    /// <summary>Uses the password, or XOAUTH2 if the account has a token URL. Without an account it does nothing.</summary>
    /// <exception cref="AuthenticationException">The server or the provider does not accept the account.</exception>
    /// <exception cref="IOException">One of them cannot be reached.</exception>
    public static async Task SignInAsync(this MailService client, IMailAccount account, CancellationToken cancel)
    {
        if (account.Account.Length == 0)
            return;
        if (account.TokenUrl.Length == 0)
        {
            await client.AuthenticateAsync(account.Account, account.Password, cancel);
            return;
        }
        var tokens = AccessTokens.Of(account);
        try
        {
            await client.AuthenticateAsync(new SaslMechanismOAuth2(account.Account, await tokens.GetAsync(cancel)), cancel);
        }
        catch (AuthenticationException)
        {
            // The token can have been revoked, or lack a permission that was given since. The next attempt gets a new one.
            tokens.Expire();
            throw;
        }
    }
}
