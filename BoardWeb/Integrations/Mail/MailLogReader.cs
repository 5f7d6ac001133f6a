using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>The emails of one day (UTC) with one kind and result.</summary>
/// <param name="Mails">Null before the end of the day if they <see cref="MailKind.CanBePrivate"/>. Somebody who watched the number
/// would see when people write in private.</param>
/// <param name="Last">When the last one was counted; always null if they can be private.</param>
public sealed record MailTotal(DateTimeOffset Day, string Kind, string Result, long? Mails, DateTimeOffset? Last);

/// <summary>An email of the kind <see cref="MailKind.Link"/>.</summary>
public sealed record LoggedLink(DateTimeOffset At, AccountView To, string Result);

/// <summary>Reads the <see cref="MailLog"/> for administrators. The latest entries come first.</summary>
public sealed class MailLogReader(BoardDatabase database, MailLog log, AccountReader accounts, TimeProvider time)
{
    public const int Days = 30;

    private const int MaxLinks = 50;

    private const long MillisecondsOfDay = 24 * 3600 * 1000;

    private static readonly string IsRecent = $"id > @since AND {ValidId.Is("id")}";

    private object Since => new { since = Ids.Bytes(Uuid7.LowestAt(DayOf(Today - Days))) };

    private long Today => time.GetUtcNow().ToUnixTimeMilliseconds() / MillisecondsOfDay;

    public async Task<List<MailTotal>> TotalsAsync(CancellationToken cancel)
    {
        var today = Today;
        var stored = await QueryAsync<(long Day, string Kind, string Result, long Mails, byte[] Last)>(
            $"""
            SELECT CAST(CONV(HEX(LEFT(id, 6)), 16, 10) AS SIGNED) DIV {MillisecondsOfDay}, kind, outcome, CAST(SUM(mails) AS SIGNED),
              MAX(id)
            FROM mail_log WHERE {IsRecent} GROUP BY 1, 2, 3
            """,
            cancel
        );
        return
        [
            .. stored
                .Select(r => (r.Day, r.Kind, r.Result, r.Mails, Last: Uuid7.TimeOf(Ids.Of(r.Last))))
                .Concat(log.Unwritten().Select(u => (Day: today, u.Kind, u.Result, Mails: (long)u.Mails, u.Last)))
                .Where(r => MailKind.All.Contains(r.Kind) && MailResult.All.Contains(r.Result))
                .GroupBy(r => (Day: Math.Min(r.Day, today), r.Kind, r.Result))
                .Select(g => new MailTotal(
                    DayOf(g.Key.Day),
                    g.Key.Kind,
                    g.Key.Result,
                    g.Key.Day == today && MailKind.CanBePrivate(g.Key.Kind, g.Key.Result) ? null : g.Sum(r => r.Mails),
                    MailKind.CanBePrivate(g.Key.Kind, g.Key.Result) ? null : g.Max(r => r.Last)
                ))
                .OrderByDescending(total => total.Day)
                .ThenBy(total => total.Kind, StringComparer.Ordinal)
                .ThenBy(total => total.Result, StringComparer.Ordinal),
        ];
    }

    public async Task<List<LoggedLink>> LinksAsync(CancellationToken cancel)
    {
        var rows = await QueryAsync<(byte[] Id, byte[] Account, string Result)>(
            $"SELECT id, account_id, outcome FROM mail_log WHERE {IsRecent} AND kind = '{MailKind.Link}' ORDER BY id DESC LIMIT {MaxLinks}",
            cancel
        );
        if (rows.Count == 0)
            return [];
        var people = (await accounts.FindAsync([.. rows.Select(r => Ids.Of(r.Account)).Distinct()], cancel)).ToLookup(a => a.Id);
        return
        [
            .. from row in rows
            from person in people[Ids.Of(row.Account)]
            where !person.IsClosed && MailResult.All.Contains(row.Result)
            select new LoggedLink(Uuid7.TimeOf(Ids.Of(row.Id)), person, row.Result),
        ];
    }

    private static DateTimeOffset DayOf(long day) => DateTimeOffset.UnixEpoch.AddDays(day);

    private async Task<List<TRow>> QueryAsync<TRow>(string sql, CancellationToken cancel) =>
        await database.ReadAsync(c => c.Query<TRow>(sql, Since).ToList(), cancel);
}
