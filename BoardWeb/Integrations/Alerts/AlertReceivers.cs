using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>An administrator with a confirmed email address.</summary>
public sealed record Administrator(string Name, string Address);

/// <summary>Who gets alerts. The lists are in memory, because the database server may be down when they are needed.</summary>
public sealed class AlertReceivers(
    BoardDatabase database,
    ChangeFeed feed,
    DecisionReader decisions,
    AccountCache accounts,
    WebhookReader hooks,
    NodeSettings settings,
    TimeProvider time,
    ILogger<AlertReceivers> log
)
{
    /// <summary>The maximum number of administrators who get emails. Each needs its own connection to the mail server.</summary>
    private const int MaxAdministrators = 20;

    private readonly Cache<bool, IEnumerable<(byte[], string)>> _addresses = new(1, feed.Versions, (_, _) =>
        Math.Max(
            feed.Versions.Of(DecisionProperty.Role, CoreTables.Decision),
            feed.Versions.Of(CoreTables.MailAddress, CoreTables.LoginKey)
        )
    );

    private List<Administrator> _administrators = [];

    /// <summary>Also the addresses in the settings. Empty if no mail server is configured.</summary>
    public IReadOnlyList<Administrator> Administrators =>
        settings.AlertMail().IsSetUp
            ? [.. _administrators.Concat(settings.AlertAddresses.Select(to => new Administrator("", to))).DistinctBy(a => a.Address)]
            : [];

    /// <summary>The enabled webhooks that get problems or warnings.</summary>
    public IReadOnlyList<Webhook> Webhooks { get; private set; } = [];

    /// <param name="name">One of <see cref="WebhookEvent.OfAlerts"/>.</param>
    public IReadOnlyList<Webhook> WebhooksOf(string name) => [.. Webhooks.Where(hook => hook.Events.Contains(name))];

    /// <inheritdoc cref="WebhooksOf"/>
    public bool AnyGets(string name) => Administrators.Count + WebhooksOf(name).Count > 0;

    /// <summary>Updates the lists. If that fails, they stay as they are.</summary>
    public async Task RefreshAsync(CancellationToken cancel)
    {
        try
        {
            Webhooks = [.. (await hooks.EnabledAsync(cancel)).Where(h => h.Events.Intersect(WebhookEvent.OfAlerts).Any())];
            if (settings.AlertMail().IsSetUp)
                _administrators = await AdministratorsAsync(cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException or TimeoutException)
        {
            log.LogDebug("The receivers of alerts cannot be read: {Reason}", e.Message);
        }
    }

    /// <summary>Administrators with a confirmed address, the oldest accounts first.</summary>
    private IEnumerable<(byte[], string)> Addresses(DbConnection connection) =>
        connection.Query<(byte[], string)>(
            $"""
            SELECT m.account_id, m.address FROM mail_address m WHERE m.account_id IN @ids AND {MailAddresses.IsInUse()}
            ORDER BY m.account_id LIMIT {MaxAdministrators}
            """,
            new { ids = decisions.WithRole(connection, Roles.Administrator).Select(Ids.Bytes) }
        );

    private async Task<List<Administrator>> AdministratorsAsync(CancellationToken cancel)
    {
        var rows = await _addresses.GetAsync(true, () => database.ReadAsync(Addresses, CancellationToken.None), cancel);
        var found = new List<Administrator>();
        foreach (var (id, address) in rows.Where(row => MailRules.Fault(row.Item2) is null))
            if (await accounts.FindAsync(Ids.Of(id), cancel) is { } account && !Standings.Of(account, time.GetUtcNow()).IsExcluded())
                found.Add(new(account.Name, address));
        return found;
    }
}
