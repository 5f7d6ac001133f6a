using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Integrations.Mail;
using Connect.Node.Mail;
using Connect.Node.Settings;
using Dapper;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <summary>An account with an address that is in use.</summary>
/// <param name="State">It changes with each ban, address and <see cref="AccountView.Basis"/>, and never changes back.</param>
public sealed record Sender(AccountView Account, string Address, string State)
{
    public ReplySecret SecretFor(InboxSettings inbox, Guid subject) => ReplySecret.Of(inbox.Key, subject, Account.Id, State);
}

/// <summary>Finds the people behind the addresses of emails.</summary>
public sealed class Senders(BoardDatabase database, AccountReader accounts, IChannelModerators moderators, TimeProvider time)
{
    /// <summary>A family can share an address. Accounts that can write come first.</summary>
    public async Task<List<Sender>> WithAddressAsync(string address, CancellationToken cancel)
    {
        var found = new List<Sender>();
        foreach (var account in await accounts.WithAddressAsync(address, cancel))
            if (await OfAsync(account, cancel) is { } sender)
                found.Add(sender);
        return [.. found.OrderBy(sender => !CanWrite(sender.Account))];
    }

    /// <summary>Null if the account does not exist, is closed, or has no address in use.</summary>
    public async Task<Sender?> OfAsync(Guid account, CancellationToken cancel) =>
        await accounts.FindAsync(account, cancel) is { IsClosed: false } found ? await OfAsync(found, cancel) : null;

    /// <summary>Null if the account has no address in use.</summary>
    public async Task<Sender?> OfAsync(AccountView account, CancellationToken cancel)
    {
        var sql = $"SELECT m.id, m.address FROM mail_address m WHERE m.account_id = @id AND {MailAddresses.IsInUse()}";
        var (row, address) = await database.ReadAsync(
            c => c.QueryFirstOrDefault<(byte[] Id, string Address)>(sql, new { id = Ids.Bytes(account.Id) }),
            cancel
        );
        return MailAddressForm.IsValid(address)
            ? new(account, address, $"{Ids.Of(row):N} {account.State[DecisionProperty.Banned]?.Id:N}{account.Basis}")
            : null;
    }

    /// <summary>The account in whose name the sender posts. A merge counts only if the owner of both accounts has proved it.</summary>
    public async Task<AccountView> AuthorOfAsync(Sender sender, CancellationToken cancel) =>
        sender.Account.MergedInto is { IsProven: true } into && sender.Account.State.Text(DecisionProperty.Banned) is null
            ? await accounts.FindAsync(into.Id, cancel) ?? sender.Account
            : sender.Account;

    /// <summary>The user as a page would have them. Its messages are in the current language.</summary>
    public ValueTask<ClaimsPrincipal> UserOfAsync(AccountView author, CancellationToken cancel) =>
        moderators.AddToAsync(Identity.Of(author, "mail", time.GetUtcNow()), cancel);

    public bool CanWrite(AccountView account) => Standings.WhyNotWrite(account, time.GetUtcNow()) is null;
}
