using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Connect.Node.Mail;
using Connect.Node.Security;

namespace Connect.BoardWeb.Accounts;

/// <summary>Creates accounts, checks sign-ins, and changes passwords.</summary>
public sealed class Registration(
    AccountReader accounts,
    ApiTokens tokens,
    WaysIn ways,
    Passwords passwords,
    Admission admission,
    BlockedIdentities blocked,
    WriteBatcher writes
)
{
    /// <summary>
    /// The account with this name or email address and this password, or null. An API token also works as a password, because a new
    /// administrator has only a token. Tokens with scopes and delegated ones do not, because a session has all permissions of its account.
    /// </summary>
    /// <exception cref="TooManyRequestsException">There were too many wrong passwords.</exception>
    public async Task<AccountView?> SignInAsync(string name, string password, HttpRequest request, CancellationToken cancel)
    {
        var (named, address) = (await accounts.SigningInAsync(name, cancel), name.Trim());
        List<AccountView> candidates = [.. named.UnionBy(await accounts.WithAddressAsync(address, cancel), a => a.Id)];
        if (password.StartsWith(ApiTokens.Prefix, StringComparison.Ordinal) && await tokens.OwnerAsync(password, cancel) is { } owner)
            return owner is { Scopes: null, IsDelegated: false } ? candidates.Find(a => a.Id == owner.Account.Id) : null;
        TooManyRequestsException? mustWait = null;
        foreach (var (i, candidate) in candidates.DefaultIfEmpty().Index())
        {
            // Addresses are private. So a delay must not show that an account has one, or which account.
            var subject =
                i >= named.Count && MailAddressForm.IsValid(address) ? WrongPasswords.SubjectOf(address, i - named.Count) : (Guid?)null;
            try
            {
                if (await passwords.VerifyForAsync(candidate?.PasswordHash, password, request, subject, cancel))
                    return await WithOwnHashAsync(candidate!, password, cancel);
            }
            catch (TooManyRequestsException e)
            {
                mustWait = e; // the password can belong to another account with this name
            }
        }
        return mustWait is null ? null : throw mustWait;
    }

    /// <summary>Changes a password and ends all sessions of the account.</summary>
    public async Task<WriteResult> SetPasswordAsync(Guid account, string password, Ending ending, CancellationToken cancel)
    {
        var hash = await passwords.HashAsync(password, cancel);
        return await ways.EndAsync(account, ending, "the password was changed", next => [new NewLoginKey(next(), account, hash)], cancel);
    }

    /// <summary>Changes a password after checking the old one. Known is false if the old one is wrong.</summary>
    public async Task<(bool Known, WriteResult? Result)> ChangePasswordAsync(
        AccountView account,
        string old,
        string password,
        bool revokesTokens,
        HttpRequest request,
        CancellationToken cancel
    )
    {
        if (!await passwords.VerifyAsync(account.PasswordHash, old, request, cancel))
            return (false, null);
        return (true, await SetPasswordAsync(account.Id, password, revokesTokens ? Ending.Tokens : Ending.OnlySessions, cancel));
    }

    /// <summary>Creates an account with further rows. <see cref="WriteResult.Existing"/> is set if the name exists on this node.</summary>
    /// <param name="invitation">The code of a link; null if there is none.</param>
    /// <param name="more">Creates the further rows; it gets the source of ids and the id of the account.</param>
    /// <returns>Null if only invited people can sign up, and the invitation does not work.</returns>
    public Task<WriteResult?> SignUpAsync(string name, string? invitation, Func<Func<Guid>, Guid, IReadOnlyList<NewRow>> more) =>
        admission.EnterAsync(invitation, (standing, everywhere) =>
            CreateAsync(name, (next, account) => [.. more(next, account), .. standing(next, account)], everywhere)
        );

    /// <summary>As <see cref="SignUpAsync"/>, for an administrator who creates a further account with that role for themselves.</summary>
    public Task<WriteResult> CreateOwnerAsync(string name, Guid by, Func<Func<Guid>, Guid, IReadOnlyList<NewRow>> more) =>
        CreateAsync(name, (next, account) =>
            [
                .. more(next, account),
                new NewDecision(next(), account, DecisionProperty.Role, Roles.Administrator, by, "their own account"),
                new NewDecision(next(), BoardSettings.Subject, BoardSettings.OwnerProperty, DecisionProperty.Yes, by, ""),
            ]
        );

    /// <summary>The write of a new account with further rows.</summary>
    internal static Write New(string name, Func<Func<Guid>, Guid, IReadOnlyList<NewRow>> more)
    {
        var key = AccountName.KeyOf(name);
        return new(
            next =>
            {
                var account = next();
                return [new NewAccount(account, name, key), .. more(next, account)];
            },
            new UniqueValue("account", "name_key", key)
        );
    }

    /// <summary>Replaces an imported hash. The password stays the same, so no session ends.</summary>
    private async Task<AccountView> WithOwnHashAsync(AccountView account, string password, CancellationToken cancel)
    {
        if (!OldPasswordHash.IsOld(account.PasswordHash!))
            return account;
        using var acting = Actors.OfProof(account.Id).Begin();
        try
        {
            var hash = Passwords.Carried + await passwords.HashAsync(OldPasswordHash.Meant(account.PasswordHash!, password), cancel);
            await writes.WriteAsync(new(next => [new NewLoginKey(next(), account.Id, hash)]));
            return account with { PasswordHash = hash };
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return account; // the next sign-in tries again
        }
    }

    private async Task<WriteResult> CreateAsync(string name, Func<Func<Guid>, Guid, IReadOnlyList<NewRow>> more, bool everywhere = false)
    {
        if (await accounts.NamedAsync(name, CancellationToken.None) is [{ } renamed, ..] && renamed.NameKey != AccountName.KeyOf(name))
            return WriteResult.Unchanged with { Existing = renamed.Id }; // the writer checks only first names
        if (await accounts.GroupNamedAsync(name, CancellationToken.None) is { } group)
            return WriteResult.Unchanged with { Existing = group };
        if (await blocked.HolderOfNameAsync(name, CancellationToken.None) is { } banned)
            return WriteResult.Unchanged with { Existing = banned };
        return await writes.WriteAsync(New(name, more) with { Everywhere = everywhere });
    }
}
