using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Accounts.TwoFactor;
using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.KeyRing;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;

namespace Connect.BoardWeb.Accounts;

/// <summary>
/// Password reset codes. An administrator creates a code, and the user chooses a new password with it. Codes are not stored: they are
/// encrypted with the ring's keys, so every node can check them. A code expires after <see cref="Lifetime"/> and contains a hash of the old
/// password, so it works only once. It also ends with <see cref="AccountView.Basis"/>, with a claim of the account, and with the
/// address to which it went.
/// </summary>
public sealed class PasswordResets(
    ExpiringTokens protection,
    AccountReader accounts,
    Registration registration,
    SecondFactors factors,
    WriteBatcher writes,
    DecisionReader decisions,
    BoardSettingsReader settings,
    AccountCache creators,
    RowDates dates,
    LatestRows rows,
    ActReader acts
)
{
    /// <summary>How long a code is valid. 24 hours.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(24);

    /// <summary>The maximum length of a code in characters.</summary>
    private const int MaxCode = 1000;

    /// <summary>Marks a code that also turns the second factor off. Codes that are sent by email never have it.</summary>
    private const string AllFactors = " all";

    /// <summary>Creates a code. The log shows who created it, but not the code.</summary>
    /// <param name="address">The id of the row with the address to which it is sent; null if there is none.</param>
    public async Task<(string Code, WriteResult Result)> MakeAsync(AccountView account, Guid by, Guid? address = null)
    {
        var sentTo = address is { } row ? DecisionProperty.IdText(row) : "";
        var result = await writes.WriteAsync(new(next => [new NewDecision(next(), account.Id, DecisionProperty.Reset, sentTo, by, "")]));
        var resetsAll = by != account.Id && await factors.OfAsync(account.Id, CancellationToken.None) is not null;
        return (
            CreateProtector().Protect(Content(account) + (resetsAll ? AllFactors : ""), Uuid7.TimeOf(result.Ids[0]) + Lifetime),
            result
        );
    }

    /// <summary>Changes the password and ends the other ways in; null if the code is invalid, expired or already used.</summary>
    public async Task<WriteResult?> RedeemAsync(string? code, string password, CancellationToken cancel)
    {
        if (await OwnerAsync(code, cancel) is not var (account, resetsAll, isMailed))
            return null;
        using var acting = Actors.OfProof(account.Id).Begin();
        if (isMailed && IsStranger(account))
            await writes.WriteAsync(
                new(next => [new NewDecision(next(), account.Id, DecisionProperty.Role, Roles.Reader, account.Id, "")])
            );
        // The password changes last. If an earlier step fails, the code can be used again.
        if (resetsAll)
            await factors.TurnOffAsync(account.Id, cancel);
        return await registration.SetPasswordAsync(account.Id, password, Ending.Reset, cancel);
    }

    /// <summary>The account whose password a code can change; null if the code is invalid, expired or already used.</summary>
    public async Task<AccountView?> AccountOfAsync(string? code, CancellationToken cancel) => (await OwnerAsync(code, cancel))?.Account;

    /// <summary>Anybody may have written to a mailing list. So its authors become applicants, unless anybody can sign up.</summary>
    private bool IsStranger(AccountView account) =>
        account.IsUnclaimed
        && account.State[DecisionProperty.Role] is null
        && settings.Current.SignUp is SignUpPolicy.Approval or SignUpPolicy.Invitation;

    /// <summary>What a code allows; null if it is invalid, expired or already used.</summary>
    /// <returns><c>IsMailed</c> is false if an administrator has seen the code.</returns>
    public async Task<(AccountView Account, bool ResetsAll, bool IsMailed)?> OwnerAsync(string? code, CancellationToken cancel)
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
                && !(account.State[AccountProperty.Claimed]?.At >= end - Lifetime)
                && await IsMailedAsync(id, end - Lifetime, cancel) is { } isMailed
                ? (account, content != Content(account), isMailed)
                : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>The time of a code leads to its entry in the log. Null if there is none, or if the code has ended with its
    /// creator or address. A code with a time in the future expires by its date.</summary>
    private async Task<bool?> IsMailedAsync(Guid account, DateTimeOffset created, CancellationToken cancel)
    {
        var logged = await decisions.HistoryAsync(account, DecisionProperty.Reset, cancel);
        var nearest = logged.GroupBy(d => (d.At - created).Duration()).MinBy(same => same.Key);
        if (nearest?.Any(d => dates.IsOlderThan(d.Id, Lifetime)) == true)
            return null;
        foreach (var entry in nearest?.Where(d => d.ById != account) ?? [])
            if (!await creators.StillMayAsync(entry.ById, entry.Id, Right.GiveAccess, cancel))
                return null;
        foreach (var entry in nearest?.AsEnumerable() ?? [])
            if (await acts.StateOfAsync(entry.Id, cancel) is not null)
                return null;
        if (nearest is null)
            return null;
        if (nearest.Any(d => d.ById != account))
            return false;
        var address = await rows.FindAsync<AddressRow>(RowOrder.MailAddresses, new { account }, cancel);
        return address is null || nearest.All(link => WentTo(link, address.Id)) ? true : null;
    }

    /// <summary>An entry that names no address is about the one that the account had at that time.</summary>
    private static bool WentTo(Decision link, Guid address) =>
        link.Value.Length > 0 ? link.Value == DecisionProperty.IdText(address) : !RowOrder.IsAfter(address, link.Id);

    private ExpiringTokens CreateProtector() => protection.For("password-reset");

    private static string Content(AccountView account)
    {
        // A used code must stay invalid if the new password is removed later. Both end all sessions.
        var old = account.PasswordHash ?? $"{account.SignedOutAt?.ToUnixTimeMilliseconds()}";
        return $"{account.Id:N} {Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(old + account.Basis)))}";
    }

    private sealed record AddressRow(Guid Id);
}
