using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.TwoFactor;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation.People;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>Tells the confirmed address of an account about each new way into it. It follows the rows that this node writes, so no page
/// or endpoint can forget it.</summary>
public sealed class CredentialMails(
    WriteBatcher writes,
    MailAddresses addresses,
    MailSender sender,
    LinkMails mail,
    Outbox outbox,
    AccountReader accounts,
    TimeProvider time,
    ILogger<CredentialMails> log
) : IHostedService
{
    /// <summary>For one account and kind of change. A program that creates many tokens must not fill the outbox or a mailbox.</summary>
    private const int MaxInAnHour = 5;

    private readonly LeakyBuckets<(Guid Account, string Table)> _told = new(MaxInAnHour, TimeSpan.FromHours(1), time);

    public Task StartAsync(CancellationToken cancellationToken)
    {
        writes.Written += TellAll;
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        writes.Written -= TellAll;
        return Task.CompletedTask;
    }

    /// <summary>Null if the row is no news. Imported rows, and those that take a grant back, have none of these types.</summary>
    private static Func<string>? NewsOf(NewRow row) =>
        row switch
        {
            NewAddressRequest { Address.Length: > 0 } request => () => T["Changed.AddressRequested", MemberAddress.Masked(request.Address)],
            NewMailAddress { Confirmed: true } address => () => T["Changed.Address", MemberAddress.Masked(address.Address)],
            NewMailAddress { Address: "" } => () => T["Changed.AddressRemoved"],
            NewLoginKey { PasswordHash: [not Passwords.Carried, ..] } => () => T["Changed.Password"],
            NewSecondFactor { Secret: "" } => () => T["Changed.SecondFactorOff"],
            NewSecondFactor => () => T["Changed.SecondFactor"],
            NewPasskey { Usable: true } => () => T["Changed.Passkey"],
            NewExternalLogin { Linked: true } => () => T["Changed.Login"],
            NewApiToken => () => T["Changed.Token"],
            _ => null,
        };

    /// <summary>A new account has no address yet, and <see cref="AccessMails"/> tells of a token from an administrator.</summary>
    private static bool Covers(NewRow other, NewRow row) =>
        other is NewDecision { Property: DecisionProperty.Token } gift
            ? gift.Value == DecisionProperty.IdText(row.Id)
            : other is NewAccount && other.Id == row.IdIn("account_id");

    private void TellAll(IReadOnlyList<NewRow> rows)
    {
        foreach (var row in rows)
        {
            if (NewsOf(row) is not { } news || !sender.IsSetUp || rows.Any(other => Covers(other, row)))
                continue;
            var (account, kind) = (row.IdIn("account_id"), row.Table.Name);
            if (_told.WaitFor((account, kind), 1) is not null)
                continue;
            _told.Add((account, kind), 1);
            if (!outbox.TryPost(cancel => MakeAsync(account, row, news, cancel)))
                log.LogWarning("Account {Account} gets no email about a change of its sign-in, because too many emails wait.", account);
        }
    }

    private async Task<LinkMail?> MakeAsync(Guid account, NewRow row, Func<string> news, CancellationToken cancel)
    {
        var to = await (row is NewMailAddress change ? addresses.ReplacedByAsync(change, cancel) : addresses.InUseAsync(account, cancel));
        // People confirm their address again to end a pause.
        var isSame = row is NewMailAddress or NewAddressRequest && Equals(row["address"], to);
        return !isSame && MailRules.Fault(to) is null && await accounts.FindAsync(account, cancel) is { } owner
            ? await mail.MakeAsync(owner, to!, null, () => AccessMails.LetterOf(news), cancel)
            : null;
    }
}
