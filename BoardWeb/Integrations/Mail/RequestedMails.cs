using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Languages;
using Connect.Node.Database;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Sends emails that users request: to confirm an address, and to reset a password.</summary>
public sealed class RequestedMails(
    MailAddresses addresses,
    MailSender sender,
    LinkMails mail,
    Outbox outbox,
    AccountReader accounts,
    PasswordResets resets,
    DecisionReader decisions,
    TimeProvider time
)
{
    /// <summary>The message that the board cannot send emails.</summary>
    public static string NotSetUp => T["MailNotSetUp"];

    public bool IsSetUp => sender.IsSetUp;

    /// <summary>Saves an address and sends a confirmation link to it.</summary>
    /// <param name="address">A valid address, see <see cref="MailRules"/>.</param>
    /// <returns>The result of the write, or the reason why nothing was written.</returns>
    public async Task<(WriteResult? Result, string? Fault)> GiveAsync(AccountView account, string address, CancellationToken cancel)
    {
        if (!IsSetUp)
            return (null, NotSetUp);
        if (await addresses.WhyNotAskAsync(account.Id, address, cancel) is { } why)
            return (null, why);
        if (!outbox.HasRoom)
            throw new NodeBusyException(T["BusyMails"]);
        var result = await addresses.GiveAsync(account.Id, address);
        AskToConfirm(account, address);
        return (result, null);
    }

    /// <summary>Why a new account cannot get this address, as a message for the user; null if it can.</summary>
    public async Task<string?> FaultOfFirstAsync(string address, CancellationToken cancel) =>
        MailRules.Fault(address) ?? await addresses.WhyNotAskAsync(Guid.Empty, address, cancel);

    /// <summary>Sends the confirmation link to an address that was just saved. If the queue is full, the user can ask again.</summary>
    public void AskToConfirm(AccountView account, string address)
    {
        var language = Language.OfPage;
        outbox.TryPost(async cancel => await mail.ConfirmationAsync(account, address, language, cancel));
    }

    /// <summary>
    /// Sends a link that resets the password to the confirmed address of an account. It returns immediately, so that the response time does
    /// not show whether the account or address exists.
    /// </summary>
    /// <exception cref="NodeBusyException">Too many emails are waiting.</exception>
    public void AskForReset(string nameOrAddress)
    {
        var language = Language.OfPage;
        if (!outbox.TryPost(QueueAsync))
            throw new NodeBusyException(T["BusyMails"]);

        async Task<LinkMail?> QueueAsync(CancellationToken cancel)
        {
            var found = await FindAsync(nameOrAddress, cancel);
            foreach (var further in found.Skip(1))
                outbox.TryPost(later => ResetAsync(further, nameOrAddress, language, later));
            return found is [var first, ..] ? await ResetAsync(first, nameOrAddress, language, cancel) : null;
        }
    }

    /// <summary>If several accounts have the same name, the name alone selects its owner, and the one that is spelled like this.</summary>
    private async Task<IReadOnlyList<AccountView>> FindAsync(string nameOrAddress, CancellationToken cancel)
    {
        if (await accounts.WithAddressAsync(nameOrAddress, cancel) is [_, ..] addressed)
            return addressed;
        var named = await accounts.NamedAsync(nameOrAddress, cancel);
        return [.. named.Take(1).Union(named.Where(a => a.FirstName == nameOrAddress).Take(1))];
    }

    private async Task<LinkMail?> ResetAsync(AccountView account, string typed, string language, CancellationToken cancel)
    {
        var known = await addresses.OfAsync(account.Id, cancel);
        var address = known.Address.Length == 0 && account.Id == NamedId.OfMailAuthor(typed) ? typed : known.ConfirmedAddress;
        if (MailRules.Fault(address) is not null || await ResetsAsync(account.Id, cancel) >= MailRules.MaxResets)
            return null;
        var (code, _) = await resets.MakeAsync(account, account.Id, known.Row);
        return await mail.ResetAsync(account, address!, code, language, cancel);
    }

    private async Task<int> ResetsAsync(Guid account, CancellationToken cancel)
    {
        var codes = await decisions.HistoryAsync(account, DecisionProperty.Reset, cancel);
        return codes.Count(code => code.ById == account && code.At > time.GetUtcNow().AddDays(-1));
    }
}
