using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;
using UAParser;

namespace Connect.BoardWeb.Accounts;

/// <param name="Browser">Like "Firefox, Linux", as the browser claimed; empty if it is unknown.</param>
public sealed record SessionView(DateTimeOffset Began, string Browser);

/// <param name="UserAgent">The HTTP header. Only its first 200 printable ASCII characters are saved.</param>
public sealed record NewBegunSession(Guid Id, Guid Account, DateTimeOffset Began, string UserAgent)
    : NewRow(
        Id,
        CoreTables.BegunSession,
        [Account, Began.ToUnixTimeMilliseconds(), string.Concat(UserAgent.Where(c => c is >= ' ' and <= '~').Take(200))]
    );

/// <summary>Lists the sessions of an account that have not been ended.</summary>
public sealed class SessionList(BoardDatabase database, TimeProvider time)
{
    /// <summary>The maximum number of listed sessions.</summary>
    public const int MaxListed = 50;

    private static readonly Lazy<Parser> Agents = new(() => Parser.GetDefault());

    /// <summary>The latest first.</summary>
    public async Task<IReadOnlyList<SessionView>> OfAsync(AccountView account, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var range = new
        {
            account = Ids.Bytes(account.Id),
            after = Math.Max((now - Sessions.MaxAge).ToUnixTimeMilliseconds(), account.SignedOutAt?.ToUnixTimeMilliseconds() ?? 0),
            last = Uuid7.LatestTime.ToUnixTimeMilliseconds(),
        };
        var query = $"""
            SELECT s.began_at, s.user_agent FROM begun_session s
            WHERE s.account_id = @account AND s.began_at > @after AND s.began_at <= @last
              AND NOT EXISTS (SELECT 1 FROM ended_session e WHERE e.account_id = s.account_id AND e.began_at = s.began_at)
            ORDER BY s.began_at DESC LIMIT {MaxListed}
            """;
        var rows = await database.ReadAsync(c => c.Query<(long Began, string Agent)>(query, range).AsList(), cancel);
        return [.. rows.Select(row => new SessionView(DateTimeOffset.FromUnixTimeMilliseconds(row.Began), BrowserOf(row.Agent)))];
    }

    /// <summary>The id of the row with the start of a session; null if it was not saved.</summary>
    public async Task<Guid?> RowOfAsync(Guid account, DateTimeOffset began, CancellationToken cancel)
    {
        var sql = $"SELECT MIN(id) FROM begun_session WHERE account_id = @me AND began_at = {began.ToUnixTimeMilliseconds()}";
        return Ids.OrNull((await database.ReadAsync(c => c.QueryOnce<byte[]?>(sql, account), cancel))[0]);
    }

    private static string BrowserOf(string agent) =>
        string.Join(", ", new[] { Agents.Value.ParseUserAgent(agent).Family, Agents.Value.ParseOS(agent).Family }.Except([Parser.Other]));
}
