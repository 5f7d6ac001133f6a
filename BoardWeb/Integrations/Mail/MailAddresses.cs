using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.Screening;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>The email settings of an account.</summary>
/// <param name="Address">The email address; empty if there is none.</param>
/// <param name="Digest">One of <see cref="DigestFrequency.All"/>.</param>
public sealed record MailPreferences(string Address, bool Confirmed, string Digest)
{
    /// <summary>The address to which emails can be sent; null if there is none.</summary>
    public string? ConfirmedAddress => Confirmed && Address.Length > 0 ? Address : null;
}

/// <summary>An account that gets digests.</summary>
/// <param name="Row">The id of the row with the email address.</param>
public sealed record Subscriber(Guid Account, string Address, string Frequency, Guid Row);

/// <summary>
/// Reads and saves email addresses and digest settings. The latest row of an account is valid. Before an address is confirmed, only the
/// confirmation email is sent to it.
/// </summary>
public sealed class MailAddresses(
    BoardDatabase database,
    ChangeFeed feed,
    WriteBatcher writes,
    MailChoices choices,
    Admission admission,
    BlockedIdentities blocked,
    SignUpScreening screening,
    TimeProvider time
)
{
    private static readonly string Latest = RowOrder.MailAddresses.IsLatest("m");

    private static readonly RowOrder Digests = new(CoreTables.DigestChoice);

    /// <summary>An SQL condition: the board can write to the address <c>m</c> without being asked. An imported one waits for the first
    /// sign-in, so that a trial import sends nothing.</summary>
    public static string IsInUse(ChangeFeed feed) =>
        $"m.confirmed AND {Latest} AND (m.node <> {ImportedRow.Origin} "
        + $"OR EXISTS (SELECT 1 FROM account a WHERE a.id = m.account_id AND {Delegation.IsUsed(feed)}))";

    /// <summary>The address of an account if it <see cref="IsInUse"/>; else null.</summary>
    public Task<string?> InUseAsync(Guid account, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.QueryFirstOrDefault<string?>(
                    $"SELECT m.address FROM mail_address m WHERE m.account_id = @account AND m.address <> '' AND {IsInUse(feed)}",
                    new { account = Ids.Bytes(account) }
                ),
            cancel
        );

    public Task<MailPreferences> OfAsync(Guid account, CancellationToken cancel) => database.ReadAsync(c => Of(c, account), cancel);

    /// <summary>
    /// True if another confirmation email can be sent, for this account and to this address (<see cref="MailRules.MaxConfirmations"/>).
    /// </summary>
    public Task<bool> MayAskAsync(Guid account, string address, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
            {
                var parameters = new
                {
                    account = Ids.Bytes(account),
                    address,
                    since = Ids.Bytes(Uuid7.LowestAt(time.GetUtcNow().AddDays(-1))),
                };
                return c.ExecuteScalar<long>(
                        "SELECT COUNT(*) FROM mail_address WHERE account_id = @account AND id > @since AND NOT confirmed AND address <> ''",
                        parameters
                    ) < MailRules.MaxConfirmations
                    && c.ExecuteScalar<long>(
                        "SELECT COUNT(*) FROM mail_address WHERE LOWER(address) = LOWER(@address) AND id > @since AND NOT confirmed",
                        parameters
                    ) < MailRules.MaxConfirmations;
            },
            cancel
        );

    /// <summary>Why the account cannot ask to confirm this address, as a message for its user; null if it can.</summary>
    public async Task<string?> WhyNotAskAsync(Guid account, string address, CancellationToken cancel)
    {
        if (await blocked.HasAddressAsync(address, account, cancel))
            return T["Entry.AddressBlocked"];
        if (await screening.FaultOfLaterAsync(account, address, cancel) is { } fault)
            return fault;
        return await MayAskAsync(account, address, cancel) ? null : T["MailAskedTooOften", MailRules.MaxConfirmations];
    }

    /// <summary>Saves an unconfirmed address.</summary>
    public Task<WriteResult> GiveAsync(Guid account, string address) =>
        writes.WriteAsync(new(next => [new NewMailAddress(next(), account, address, false)]));

    /// <summary>Confirms an address; null if the account has another address now, or none, or if the address is blocked.</summary>
    public async Task<WriteResult?> ConfirmAsync(Guid account, string address, CancellationToken cancel)
    {
        using var acting = Actors.OfProof(account).Begin();
        var choice = await OfAsync(account, cancel);
        if (choice.Address != address)
            return null;
        if (choice.Confirmed)
            return Unchanged(account);
        if (await blocked.HasAddressAsync(address, account, cancel))
            return null;
        await choices.WelcomeAsync(account, cancel);
        return await admission.EndWaitAsync(account, next => [new NewMailAddress(next(), account, address, true)], cancel);
    }

    /// <summary>Removes the address.</summary>
    public async Task<WriteResult> RemoveAsync(Guid account, CancellationToken cancel) =>
        (await OfAsync(account, cancel)).Address.Length == 0
            ? Unchanged(account)
            : await writes.WriteAsync(new(next => [new NewMailAddress(next(), account, "", false)]));

    /// <summary>Sets the frequency of digests. Nothing is written if this changes nothing.</summary>
    public async Task<WriteResult> ChooseAsync(Guid account, string frequency, CancellationToken cancel) =>
        (await OfAsync(account, cancel)).Digest == frequency
            ? Unchanged(account)
            : await writes.WriteAsync(new(next => [new NewDigestChoice(next(), account, frequency)]));

    /// <summary>Accounts with digests and a confirmed address, in the order of their ids.</summary>
    public static List<Subscriber> Subscribers(DbConnection connection, Guid after, int limit) =>
        [
            .. connection
                .Query<(byte[] Account, string Address, string Frequency, byte[] Row)>(
                    $"""
                    SELECT d.account_id, m.address, d.frequency, m.id FROM digest_choice d
                      JOIN mail_address m ON m.account_id = d.account_id
                    WHERE d.account_id > @after AND d.frequency <> '{DigestFrequency.Never}' AND m.confirmed AND m.address <> ''
                      AND {Latest} AND {Digests.IsLatest("d")}
                    ORDER BY d.account_id LIMIT {limit}
                    """,
                    new { after = Ids.Bytes(after) }
                )
                .Select(r => new Subscriber(Ids.Of(r.Account), r.Address, r.Frequency, Ids.Of(r.Row))),
        ];

    private static MailPreferences Of(DbConnection connection, Guid account)
    {
        var address = LatestRows.Find<AddressRow>(connection, RowOrder.MailAddresses, new { account }) ?? new("", false);
        var digest = LatestRows.Find<DigestRow>(connection, Digests, new { account });
        return new(address.Address, address.Confirmed, digest?.Frequency ?? DigestFrequency.Never);
    }

    private static WriteResult Unchanged(Guid account) => new([], account, "", 0, true);

    private sealed record AddressRow(string Address, bool Confirmed);

    private sealed record DigestRow(string Frequency);
}
