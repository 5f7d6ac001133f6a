using System.Data.Common;
using System.Threading.Channels;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Dapper;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Accounts;

/// <summary>How long a visit waits for others, so that they are saved together.</summary>
public sealed record VisitDelay(TimeSpan Value);

/// <summary>
/// Saves when people last opened a page. A request only notes it in memory. Each new row deletes the rows of its account that the node
/// knows, so an account has one, or a few after a partition. Calls with a token are no visits.
/// </summary>
public sealed class LastVisits(
    BoardDatabase database,
    IWriteState gate,
    Uuid7 ids,
    VisitDelay delay,
    TimeProvider time,
    ILogger<LastVisits> log
) : BackgroundService
{
    /// <summary>The ring saves one visit of a person in this time. 15 minutes.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromMinutes(15);

    /// <summary>Further visits are noted by a later request.</summary>
    private const int MaxWaiting = 10_000;

    /// <summary>The accounts in memory, about 100 bytes each. One that has left it costs a query, and no write.</summary>
    private const int MaxNoted = 50_000;

    private const int SavedAtOnce = 200;

    private readonly Channel<Guid> _waiting = Channel.CreateBounded<Guid>(MaxWaiting);
    private readonly Cache<Guid, DateTimeOffset> _noted = new(MaxNoted);

    /// <summary>The time in the last row of this node. The feed needs a higher one in each row.</summary>
    private long _last;

    /// <summary>Must run after authentication.</summary>
    public static void Use(WebApplication app) => app.Use(app.Services.GetRequiredService<LastVisits>().NoteAsync);

    /// <summary>Saves the visits that wait. If it cannot, the next request of each person notes theirs again.</summary>
    public async Task SaveAsync()
    {
        while (Next() is { Count: > 0 } accounts)
            if (!await TrySaveAsync(accounts))
                foreach (var account in accounts)
                    _noted.Remove(account);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (await _waiting.Reader.WaitToReadAsync(stoppingToken))
            {
                await Task.Delay(delay.Value, time, stoppingToken);
                await SaveAsync();
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // The next page that these people open notes their visit again.
        }
    }

    private Task NoteAsync(HttpContext context, RequestDelegate next)
    {
        if (
            Identity.AccountOf(context.User) is { } account
            && account != Rehearsal.Account
            && context.GetEndpoint()?.Metadata.GetMetadata<PageActionDescriptor>() is not null
        )
        {
            var now = time.GetUtcNow();
            if ((now - _noted.Last(account)).Duration() >= Period && _waiting.Writer.TryWrite(account))
                _noted.Put(account, now);
        }
        return next(context);
    }

    private HashSet<Guid> Next()
    {
        var accounts = new HashSet<Guid>();
        while (accounts.Count < SavedAtOnce && _waiting.Reader.TryRead(out var account))
            accounts.Add(account);
        return accounts;
    }

    private async Task<bool> TrySaveAsync(HashSet<Guid> accounts)
    {
        if (gate.Closed is not null)
            return false;
        try
        {
            await database.TemporaryRows.RunAsync(c => Write(c, accounts), BoardDatabase.PageDeadline);
            return true;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            log.LogWarning("{Count} visits were not saved: {Reason}", accounts.Count, e.Message);
            return false;
        }
    }

    /// <returns>The number of changed rows.</returns>
    private int Write(DbConnection connection, HashSet<Guid> accounts)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        var stored = connection
            .Query<(byte[] Id, byte[] Account, long At)>(
                "SELECT id, account_id, visited_at FROM last_visit WHERE account_id IN @accounts",
                new { accounts = accounts.Select(Ids.Bytes) }
            )
            .ToLookup(row => Ids.Of(row.Account));
        var due = accounts.Where(account => !stored[account].Any(row => IsRecent(row.At))).ToList();
        if (due.Count == 0)
            return 0;
        var node = connection.ExecuteScalar<uint>("SELECT @@server_id");
        var rows = new List<string>();
        foreach (var account in due)
        {
            _last = IsRecent(_last) ? Math.Max(_last + 1, now) : now;
            rows.Add($"(0x{ids.Next():N}, {node}, 0x{account:N}, {_last})");
        }
        // Not with Dapper, which would keep each of these texts.
        using var insert = connection.CreateCommand();
        insert.CommandText = $"INSERT INTO last_visit (id, node, account_id, visited_at) VALUES {string.Join(',', rows)}";
        var added = insert.ExecuteNonQuery();
        var earlier = due.SelectMany(account => stored[account], (_, row) => row.Id).ToList();
        return added + (earlier.Count == 0 ? 0 : connection.Execute("DELETE FROM last_visit WHERE id IN @earlier", new { earlier }));

        // A time from a wrong clock is not recent, so it is replaced.
        bool IsRecent(long at) => at > now - Period.TotalMilliseconds && at < now + Uuid7.MaxDrift.TotalMilliseconds;
    }
}
