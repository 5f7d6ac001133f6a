using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>A webhook.</summary>
/// <param name="Version">The id of its latest row.</param>
/// <param name="Secret">The encrypted secret. <paramref name="Before"/> is the previous one.</param>
public sealed record Webhook(
    Guid Id,
    Guid Version,
    Guid Author,
    string Url,
    WebhookOptions Options,
    string Secret,
    string Before,
    long BeforeUntil,
    string State,
    Guid Since
)
{
    public IReadOnlyList<string> Events => Options.Events;

    public DateTimeOffset CreatedAt => Uuid7.TimeOf(Id);

    public DateTimeOffset ChangedAt => Uuid7.TimeOf(Version);

    public bool IsOn => State == WebhookState.On;

    /// <summary>The host for logs, because the rest of the URL can contain a secret.</summary>
    public string Host => Uri.TryCreate(Url, UriKind.Absolute, out var address) ? address.Host : "";

    /// <summary>The encrypted secrets that sign deliveries at this time.</summary>
    public IEnumerable<string> SecretsAt(DateTimeOffset now)
    {
        yield return Secret;
        if (Before.Length > 0 && now.ToUnixTimeMilliseconds() < BeforeUntil)
            yield return Before;
    }
}

/// <summary>An attempt to deliver an event.</summary>
public sealed record WebhookDelivery(Guid Id, Guid EventId, string Event, int Attempt, string Outcome, int Status, string Note, long Origin)
{
    public DateTimeOffset At => Uuid7.TimeOf(Id);
}

/// <summary>Reads webhooks. The latest row of a webhook is valid.</summary>
public sealed class WebhookReader(BoardDatabase database, Versions versions, RowDates dates, AccountCache accounts)
{
    /// <summary>The maximum number of listed deliveries.</summary>
    public const int MaxShown = 50;

    private const string Columns =
        "SELECT h.id, h.hook_id, h.author_id, h.url, h.events, h.secret, h.secret_before, h.before_until, h.state, h.since_id FROM hook h";

    private static readonly string IsLatest = $"h.state <> '{WebhookState.Deleted}' AND {new RowOrder(CoreTables.Hook).IsLatest("h")}";

    private readonly Cache<bool, List<Stored>> _known = new(1, versions, (_, _) => versions.Of(CoreTables.Hook));

    public async Task<List<Webhook>> AllAsync(CancellationToken cancel) => await WithBansAsync(await ReadAsync(null, cancel), cancel);

    public async Task<Webhook?> FindAsync(Guid id, CancellationToken cancel) =>
        (await WithBansAsync(await ReadAsync(id, cancel), cancel)).FirstOrDefault();

    /// <summary>The webhooks that are on, as of the last step of the feed. Mostly without a query.</summary>
    public async Task<List<Webhook>> EnabledAsync(CancellationToken cancel)
    {
        var known = await _known.GetAsync(true, () => ReadAsync(null, CancellationToken.None), cancel);
        return (await WithBansAsync(known, cancel)).FindAll(hook => hook.IsOn);
    }

    /// <summary>The deliveries of a webhook, latest first.</summary>
    /// <param name="before">The id of the last delivery on the previous page; null for the first page.</param>
    public Task<List<WebhookDelivery>> DeliveriesAsync(Guid hook, Guid? before, int limit, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.Query(
                        $"""
                        SELECT id, event_id, event, attempt, outcome, status, note, node
                        FROM hook_delivery
                        WHERE hook_id = @hook AND {ValidId.Is("id")} AND {WebhookOutcome.WasTried}
                          {(before is null ? "" : "AND id < @before")}
                        ORDER BY id DESC LIMIT {limit}
                        """,
                        new { hook = Ids.Bytes(hook), before = before is { } b ? Ids.Bytes(b) : null }
                    )
                    .Select(r => new WebhookDelivery(
                        Ids.Of((byte[])r.id),
                        Ids.Of((byte[])r.event_id),
                        (string)r.@event,
                        (int)r.attempt,
                        (string)r.outcome,
                        (int)r.status,
                        (string)r.note,
                        (long)r.node
                    ))
                    .ToList(),
            cancel
        );

    /// <summary>Webhooks get more than guests see. So one is off while somebody who turned it on or has changed it since is
    /// banned or demoted. Another administrator takes it over by turning it on.</summary>
    private async Task<List<Webhook>> WithBansAsync(List<Stored> stored, CancellationToken cancel)
    {
        var hooks = stored.ConvertAll(s => s.Hook);
        foreach (var (i, (hook, edits)) in stored.Index())
        foreach (var (author, at) in edits)
            if (!await accounts.BacksAsync(author, at, program: null, cancel))
                hooks[i] = hook with { State = WebhookState.Off };
        return hooks;
    }

    /// <param name="id">Null for all webhooks.</param>
    private async Task<List<Stored>> ReadAsync(Guid? id, CancellationToken cancel)
    {
        var sql = $"{Columns} WHERE {IsLatest} {(id is null ? "ORDER BY h.hook_id LIMIT 100" : "AND h.hook_id = @id")}";
        var found = await database.ReadAsync(c => Views(c, c.Query(sql, new { id = Ids.Bytes(id ?? Guid.Empty) })), cancel);
        if (!found.Exists(hook => hook.IsOn))
            return found.ConvertAll(hook => new Stored(hook, []));
        var editors = await database.ReadAsync(
            c =>
                c.Query<(byte[] Hook, byte[] Author, byte[] Id)>(
                    """
                    SELECT e.hook_id, e.author_id, e.id FROM hook h JOIN hook e ON e.hook_id = h.hook_id AND e.id >= h.since_id
                    WHERE h.id IN @on
                    """,
                    new { on = found.Where(hook => hook.IsOn).Select(hook => Ids.Bytes(hook.Version)) }
                ),
            cancel
        );
        var ofHook = editors.ToLookup(e => Ids.Of(e.Hook), e => (Ids.Of(e.Author), Ids.Of(e.Id)));
        return found.ConvertAll(hook => new Stored(hook, ofHook[hook.Id]));
    }

    private List<Webhook> Views(DbConnection connection, IEnumerable<dynamic> rows) =>
        [
            .. from r in rows
            let stored = WebhookOptions.Read(connection, (string)r.url, (string)r.events)
            select new Webhook(
                Ids.Of((byte[])r.hook_id),
                Ids.Of((byte[])r.id),
                Ids.Of((byte[])r.author_id),
                stored.Url,
                stored.Options,
                (string)r.secret,
                (string)r.secret_before,
                (long)r.before_until,
                (string)r.state,
                dates.Of(Ids.Of((byte[])r.since_id))
            ),
        ];

    private sealed record Stored(Webhook Hook, IEnumerable<(Guid Author, Guid At)> Edits);
}
