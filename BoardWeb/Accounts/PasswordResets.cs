using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts.TwoFactor;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Microsoft.AspNetCore.DataProtection;

namespace Connect.BoardWeb.Accounts;

/// <summary>
/// Password reset codes. An administrator creates a code, and the user chooses a new password with it. Codes are not stored: they are
/// encrypted with the ring's keys, so every node can check them. A code expires after <see cref="Lifetime"/> and contains a hash of the old
/// password, so it works only once.
/// </summary>
public sealed class PasswordResets(
    IDataProtectionProvider protection,
    AccountReader accounts,
    Registration registration,
    SecondFactors factors,
    WriteBatcher writes,
    DecisionReader decisions,
    TimeProvider time
)
{
    /// <summary>How long a code is valid. 24 hours.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(24);

    /// <summary>The maximum length of a code in characters.</summary>
    private const int MaxCode = 1000;

    /// <summary>Marks a code that also turns the second factor off. Codes that are sent by email never have it.</summary>
    private const string AllFactors = " all";

    /// <summary>Creates a code. The log shows who created it, but not the code.</summary>
    public async Task<(string Code, WriteResult Result)> MakeAsync(AccountView account, Guid by)
    {
        var result = await writes.WriteAsync(new(next => [new NewDecision(next(), account.Id, DecisionProperty.Reset, "", by, "")]));
        var resetsAll = by != account.Id && await factors.OfAsync(account.Id, CancellationToken.None) is not null;
        return (
            CreateProtector().Protect(Content(account) + (resetsAll ? AllFactors : ""), Uuid7.TimeOf(result.Ids[0]) + Lifetime),
            result
        );
    }

    /// <summary>Changes the password and ends all sessions; null if the code is invalid, expired or already used.</summary>
    /// <param name="revokesTokens">Also revokes all API tokens.</param>
    public async Task<WriteResult?> RedeemAsync(string? code, string password, bool revokesTokens, CancellationToken cancel)
    {
        if (await OwnerAsync(code, cancel) is not var (account, resetsAll))
            return null;
        // The password changes last. If an earlier step fails, the code can be used again.
        if (resetsAll)
            await factors.TurnOffAsync(account.Id, cancel);
        return await registration.SetPasswordAsync(account.Id, password, revokesTokens, cancel);
    }

    /// <summary>The account whose password a code can change; null if the code is invalid, expired or already used.</summary>
    public async Task<AccountView?> AccountOfAsync(string? code, CancellationToken cancel) => (await OwnerAsync(code, cancel))?.Account;

    private async Task<(AccountView Account, bool ResetsAll)?> OwnerAsync(string? code, CancellationToken cancel)
    {
        if (string.IsNullOrWhiteSpace(code) || code.Length > MaxCode)
            return null;
        try
        {
            var content = CreateProtector().Unprotect(code.Trim(), out var end);
            return
                Guid.TryParseExact(content.Split(' ')[0], "N", out var id)
                && await accounts.FindAsync(id, cancel) is { } account
                && (content == Content(account) || content == Content(account) + AllFactors)
                && await IsAuthorizedAsync(id, end - Lifetime, cancel)
                ? (account, content != Content(account))
                : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>A code for somebody else works only while its creator is an administrator. Its time leads to its entry in the
    /// log.</summary>
    private async Task<bool> IsAuthorizedAsync(Guid account, DateTimeOffset created, CancellationToken cancel)
    {
        var logged = await decisions.HistoryAsync(account, DecisionProperty.Reset, cancel);
        if (logged.GroupBy(d => (d.At - created).Duration(), d => d.ById).MinBy(same => same.Key) is not { } nearest)
            return false;
        var creators = await accounts.FindAsync([.. nearest.Where(by => by != account)], cancel);
        return creators.All(by => Standings.RoleOf(by, time.GetUtcNow()) == Roles.Administrator);
    }

    private ITimeLimitedDataProtector CreateProtector() => protection.CreateProtector("password-reset").ToTimeLimitedDataProtector();

    private static string Content(AccountView account)
    {
        // A used code must stay invalid if the new password is removed later. Both end all sessions.
        var old = account.PasswordHash ?? $"{account.SignedOutAt?.ToUnixTimeMilliseconds()}";
        return $"{account.Id:N} {Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(old)))}";
    }
}
