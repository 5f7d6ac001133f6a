using System.Data.Common;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Data.Acts;

/// <summary>A row among those that replace each other.</summary>
/// <param name="Act">Null if it has none.</param>
/// <param name="WasHeld">It was granted with a revoked right. A confirmation writes another row.</param>
public sealed record PastRow(NewRow Row, Act? Act, bool WasHeld)
{
    /// <summary>Somebody with the right has chosen it: it is no held grant, and does not take one back.</summary>
    public bool IsChosen => !WasHeld && Act?.Role != Act.Holding;
}

/// <summary>Reads acts with their rows. An act whose row is missing is left out.</summary>
public sealed class ActReader(BoardDatabase database, ChangeFeed feed)
{
    /// <summary>The number of acts in one query, so that it meets its deadline.</summary>
    private const int AtOnce = 500;

    private const string IsUnjudged = "NOT EXISTS (SELECT 1 FROM held_grant h WHERE h.act_id = a.id)";

    private static readonly RowOrder Holds = new(CoreTables.HeldGrant);

    private static readonly string[] BasisColumns = ["account_id", "credential_id", "maker_id", "source_id"];

    /// <summary>An SQL condition: the row is in the name of this account, or came with a token that it made.</summary>
    /// <param name="row">The alias of a table with an <c>author_id</c>.</param>
    public static string IsBy(string row, Guid account) =>
        $"IF({row}.author_id = 0x{account:N}, NOT {IsOfBoard(row)}, {HasAct(row, $"maker_id = 0x{account:N}")})";

    /// <summary>An SQL condition: the board wrote the row to hold a grant back, whoever its author is.</summary>
    public static string IsOfBoard(string row) => HasAct(row, $"acted_as = '{Act.Holding}'");

    /// <summary>An SQL expression: the <see cref="Act.Maker"/> of a row, or NULL.</summary>
    public static string MakerOf(string row) => $"(SELECT MIN(made.maker_id) FROM act made WHERE made.row_id = {row}.id)";

    /// <summary>The rows from one id to another that came with a token which this account made.</summary>
    public async Task<HashSet<Guid>> ThroughAsync(Guid maker, Guid first, Guid last, CancellationToken cancel)
    {
        var sql = $"SELECT row_id FROM act WHERE maker_id = @me AND row_id BETWEEN 0x{first:N} AND 0x{last:N} AND table_name <> 'post'";
        return [.. (await database.ReadAsync(c => c.QueryOnce<byte[]>(sql, maker), cancel)).Select(Ids.Of)];
    }

    /// <inheritdoc cref="ActRecording.Turns"/>
    public Task<Dictionary<long, long>> TurnsAsync(CancellationToken cancel) => database.ReadAsync(ActRecording.Turns, cancel);

    /// <summary>The acts of an origin after one turn and up to another that give or take, without grants that were held.</summary>
    public Task<List<Act>> BetweenAsync(long origin, long after, long last, CancellationToken cancel) =>
        ReadAsync($"a.node = {origin} AND a.turn > {after} AND a.turn <= {last} AND (a.takes OR {IsUnjudged})", cancel);

    /// <summary>Those of the same acts from whose subjects the board has taken a row of that table back.</summary>
    public Task<List<Act>> NearHoldsAsync(long origin, long after, long last, CancellationToken cancel) =>
        ReadAsync(
            $"""
            a.node = {origin} AND a.turn > {after} AND a.turn <= {last} AND EXISTS (SELECT 1 FROM act b FORCE INDEX (by_account)
              WHERE b.account_id IS NULL AND b.acted_as = '{Act.Holding}' AND b.table_name = a.table_name AND b.subject_id <=> a.subject_id)
            """,
            cancel
        );

    /// <summary>Null if no grant waits for an administrator.</summary>
    public async Task<HeldGrantCount?> CountWaitingAsync(CancellationToken cancel)
    {
        var sql = $"""
            SELECT COUNT(*), COUNT(IF(a.acted_as IN ('{Roles.Moderator}', '{Roles.Administrator}'), 1, NULL))
            FROM held_grant h JOIN act a ON a.id = h.act_id WHERE h.state = '{NewHold.Held}' AND {Holds.IsLatest("h")}
            """;
        var (all, ofStaff) = await database.ReadAsync(c => c.QuerySingle<(int, int)>(sql), cancel);
        return all == 0 ? null : new(all, ofStaff);
    }

    /// <summary>The first stored turn of an origin after this one; null if there is none.</summary>
    public Task<long?> TurnAfterAsync(long origin, long turn, CancellationToken cancel) =>
        database.ReadAsync(
            c => c.ExecuteScalar<long?>("SELECT MIN(turn) FROM act WHERE node = @origin AND turn > @turn", new { origin, turn }),
            cancel
        );

    public Task<List<Act>> FindAsync(IEnumerable<Guid> ids, CancellationToken cancel) => AmongAsync("a.id", ids, "TRUE", cancel);

    /// <summary>The acts that take rights from these subjects.</summary>
    public Task<List<Act>> TakingFromAsync(IEnumerable<Guid> subjects, CancellationToken cancel) =>
        AmongAsync("a.subject_id", subjects, "a.takes", cancel);

    /// <summary>The grants that depend on the subject of an act, where neither has seen the other.</summary>
    public Task<List<Act>> BesideAsync(Act act, CancellationToken cancel)
    {
        var unseen = act.Seen.Select(turn => $" AND NOT (a.node = {turn.Key} AND a.turn <= {turn.Value})");
        return DependingAsync(act, $"NOT {Saw(act)}{string.Concat(unseen)}", cancel);
    }

    /// <summary>The grants that depend on the subject of an act, and have seen it.</summary>
    /// <param name="until">An act that they have not seen; null for none.</param>
    public Task<List<Act>> AfterAsync(Act act, Act? until, CancellationToken cancel) =>
        DependingAsync(act, until is null ? Saw(act) : $"{Saw(act)} AND NOT {Saw(until)}", cancel);

    /// <summary>The state of the grant in this row, as in <see cref="NewHold"/>; null if it was never held.</summary>
    public async Task<string?> StateOfAsync(Guid row, CancellationToken cancel)
    {
        var sql = $"SELECT h.state FROM act a JOIN held_grant h ON h.act_id = a.id WHERE a.row_id = @me AND {Holds.IsLatest("h")}";
        return (await database.ReadAsync(c => c.QueryOnce<string>(sql, row), cancel)).FirstOrDefault();
    }

    /// <summary>The acts that wait for an administrator and their causes, the earliest first.</summary>
    /// <param name="first">The lowest id of such an act.</param>
    public async Task<List<(Guid Act, Guid Cause)>> WaitingAsync(Guid first, int limit, CancellationToken cancel)
    {
        var sql = $"""
            SELECT h.act_id, h.cause_id FROM held_grant h
            WHERE h.state = '{NewHold.Held}' AND h.act_id >= @me AND {Holds.IsLatest("h")} ORDER BY h.act_id LIMIT {limit}
            """;
        var rows = await database.ReadAsync(c => c.QueryOnce<(byte[] Act, byte[] Cause)>(sql, first), cancel);
        return rows.ConvertAll(row => (Ids.Of(row.Act), Ids.Of(row.Cause)));
    }

    /// <summary>The stored rows with the key of this one, the oldest first.</summary>
    public async Task<List<PastRow>> HistoryAsync(NewRow like, CancellationToken cancel)
    {
        // Several accounts can link one login.
        var key = like.Table == CoreTables.ExternalLogin ? [.. like.Table.Key, "account_id"] : like.Table.Key;
        var rows = await database.ReadAsync(c => Rows(c, like.Table, WriteOrder.Same(like, key)), cancel);
        var acts = (await AmongAsync("a.row_id", rows.Select(row => row.Id), "TRUE", cancel)).ToLookup(act => act.Row.Id);
        var held = (await AmongAsync("a.row_id", acts.Select(of => of.Key), $"NOT {IsUnjudged}", cancel)).ToLookup(act => act.Row.Id);
        return [.. rows.OrderBy(row => row.Id).Select(row => new PastRow(row, acts[row.Id].FirstOrDefault(), held.Contains(row.Id)))];
    }

    private static string HasAct(string row, string which) =>
        $"EXISTS (SELECT 1 FROM act made WHERE made.row_id = {row}.id AND made.{which})";

    /// <summary><see cref="Act.Saw"/> for the act <c>a</c>. A missing origin gives an empty text.</summary>
    private static string Saw(Act other) =>
        $"(SUBSTRING_INDEX(SUBSTRING_INDEX(CONCAT(' ', a.seen), ' {other.Origin}:', -1), ' ', 1) + 0 >= {other.Turn})";

    private static string ListOf(IEnumerable<Guid> ids) => string.Join(',', ids.Select(id => $"0x{id:N}"));

    private static List<NewRow> Rows(DbConnection connection, Table table, string which)
    {
        var sql = $"SELECT id, {string.Join(',', table.Columns.Select(c => c.Name))} FROM {table} WHERE {which} AND {ValidId.Is("id")}";
        return
        [
            .. from IDictionary<string, object?> row in connection.QueryOnce<dynamic>(sql)
            select new NewRow(Ids.Of((byte[])row["id"]!), table, [.. table.Columns.Select(column => row[column.Name])]),
        ];
    }

    private static Act View(NewRow act, long origin, NewRow row) =>
        new(row)
        {
            Id = act.Id,
            Origin = origin,
            Account = Ids.OrNull((byte[]?)act["account_id"]),
            Credential = Ids.OrNull((byte[]?)act["credential_id"]),
            Maker = Ids.OrNull((byte[]?)act["maker_id"]),
            Source = Ids.OrNull((byte[]?)act["source_id"]),
            Role = (string)act["acted_as"]!,
            Subject = Ids.OrNull((byte[]?)act["subject_id"]),
            Gives = act.Is("gives"),
            Takes = act.Is("takes"),
            Turn = (long)act["turn"]!,
            Seen = Act.TurnsIn((string)act["seen"]!),
        };

    private List<Act> Views(DbConnection connection, Dictionary<Guid, long> origins) =>
        [
            .. from act in Rows(connection, CoreTables.Act, $"id IN ({ListOf(origins.Keys)})")
            join table in CoreTables.All.Where(table => table != CoreTables.Heartbeat && feed.Has(table))
                on act["table_name"] as string equals table.Name
            group act by table into acts
            let rows = Rows(connection, acts.Key, $"id IN ({ListOf(acts.Select(act => act.IdIn("row_id")))})").ToLookup(row => row.Id)
            from act in acts
            from row in rows[act.IdIn("row_id")]
            select View(act, origins[act.Id], row),
        ];

    private async Task<List<Act>> DependingAsync(Act act, string which, CancellationToken cancel)
    {
        if (act.Subject is not { } subject)
            return [];
        var parts = BasisColumns.Select(column => Keys($"a.{column} = 0x{subject:N} AND a.gives = 1 AND {which} AND {IsUnjudged}"));
        return await LoadAsync(string.Join(" UNION ", parts), cancel);
    }

    private static string Keys(string which) => $"SELECT a.id, a.node FROM act a WHERE {which}";

    private async Task<List<Act>> AmongAsync(string column, IEnumerable<Guid> ids, string which, CancellationToken cancel)
    {
        var found = new List<Act>();
        foreach (var some in ids.Distinct().Chunk(AtOnce))
            found.AddRange(await ReadAsync($"{column} IN ({ListOf(some)}) AND {which}", cancel));
        return found;
    }

    private Task<List<Act>> ReadAsync(string which, CancellationToken cancel) => LoadAsync(Keys(which), cancel);

    private async Task<List<Act>> LoadAsync(string keys, CancellationToken cancel)
    {
        var found = new List<Act>();
        foreach (var some in (await database.ReadAsync(c => c.QueryOnce<(byte[] Id, long Origin)>(keys), cancel)).Chunk(AtOnce))
            found.AddRange(await database.ReadAsync(c => Views(c, some.ToDictionary(key => Ids.Of(key.Id), key => key.Origin)), cancel));
        return found;
    }
}
