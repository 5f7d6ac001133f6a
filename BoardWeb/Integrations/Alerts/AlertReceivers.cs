using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>An administrator with a confirmed email address.</summary>
public sealed record Administrator(string Name, string Address);

/// <summary>Who gets alerts. The lists are in memory, because the database server may be down when they are needed.</summary>
public sealed class AlertReceivers(
    BoardDatabase database,
    AccountReader accounts,
    MailAddresses addresses,
    WebhookReader hooks,
    NodeSettings settings,
    TimeProvider time,
    ILogger<AlertReceivers> log
)
{
    /// <summary>The maximum number of administrators who get emails. Each needs its own connection to the mail server.</summary>
    private const int MaxAdministrators = 20;

    /// <summary>Administrators with a confirmed address, the oldest accounts first.</summary>
    private static readonly string AdministratorIds = $"""
        SELECT d.subject_id FROM decision d JOIN mail_address m ON m.account_id = d.subject_id
        WHERE d.property = '{DecisionProperty.Role}' AND d.value = '{Roles.Administrator}' AND m.confirmed
          AND {Folding.IsLatest("decision", "d", "subject_id", "property")} AND {Folding.IsLatest("mail_address", "m", "account_id")}
        ORDER BY d.subject_id LIMIT {MaxAdministrators}
        """;

    /// <summary>Empty if no mail server is configured.</summary>
    public IReadOnlyList<Administrator> Administrators { get; private set; } = [];

    /// <summary>The enabled webhooks with the event <see cref="WebhookEvent.RingHealth"/>.</summary>
    public IReadOnlyList<Webhook> Webhooks { get; private set; } = [];

    /// <summary>Reads the lists again. If that fails, they stay as they are.</summary>
    public async Task RefreshAsync(CancellationToken cancel)
    {
        try
        {
            Webhooks = [.. (await hooks.AllAsync(cancel)).Where(h => h.IsOn && h.Events.Contains(WebhookEvent.RingHealth))];
            if (settings.Mail.IsSetUp)
                Administrators = await AdministratorsAsync(cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or TimeoutException)
        {
            log.LogDebug("The receivers of alerts cannot be read: {Reason}", e.Message);
        }
    }

    private async Task<List<Administrator>> AdministratorsAsync(CancellationToken cancel)
    {
        var ids = await database.ReadAsync(c => c.Query<byte[]>(AdministratorIds).Select(Ids.Of).ToList(), cancel);
        var found = new List<Administrator>();
        foreach (var account in await accounts.FindAsync(ids, cancel))
        {
            if (Standings.Of(account, time.GetUtcNow()).IsExcluded())
                continue;
            if ((await addresses.OfAsync(account.Id, cancel)).ConfirmedAddress is { } address && MailRules.Fault(address) is null)
                found.Add(new(account.Name, address));
        }
        return [.. found.DistinctBy(a => a.Address)];
    }
}
