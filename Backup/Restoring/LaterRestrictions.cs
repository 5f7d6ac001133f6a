using System.Data.Common;
using Connect.Backup.Snapshots;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Dapper;

namespace Connect.Backup.Restoring;

/// <summary>Adds to a board that goes back in time the later rows that restrict or erase. It compares the last state with the earlier one,
/// so a ban that was lifted again is not kept. The later rows wait in tables named <c>later_…</c>.</summary>
internal sealed class LaterRestrictions
{
    public const string DropOption = "--drop-later-restrictions";

    /// <summary>A post that has moved more often counts as restricted.</summary>
    private const int MaxMoves = 100;

    /// <summary>Rows about something that did not exist yet are dropped.</summary>
    private static readonly string[] Subjects = ["account", "topic", "post", "file", "api_token"],
        SubjectColumns = ["subject_id", "account_id", "topic_id", "post_id", "token_id"];

    /// <summary>For each table, the condition for a later row <c>x</c> that stays.</summary>
    private static readonly Dictionary<Table, string> Rules = Declare();

    private static readonly HashSet<string> Waiting =
    [
        .. Rules.Keys.Select(table => table.Name),
        .. LaterWords.Tables.Select(table => table.Name),
        .. Subjects,
        "decision",
        "channel",
        "act",
    ];

    private readonly DbConnection _connection;

    public LaterRestrictions(DbConnection connection)
    {
        _connection = connection;
        foreach (var table in Waiting)
            Execute($"DROP TABLE IF EXISTS later_{table}; CREATE TABLE later_{table} LIKE `{table}`");
    }

    /// <summary>The tables whose later rows are needed.</summary>
    public static IEnumerable<string> Tables => Waiting;

    /// <summary>The line of a report about the result of <see cref="Keep"/>.</summary>
    public static string Describe(long kept) =>
        $"Later restrictions, removals and erasures that were found and kept: {kept:N0}. "
        + $"To undo those of a vandal, restore with {DropOption}.";

    /// <summary>Where the later rows of a table go; null if none is needed.</summary>
    public static string? TableFor(string table) => Waiting.Contains(table) ? $"later_{table}" : null;

    /// <summary>For a source that knows only the real names of the tables: what it inserts meanwhile counts as later rows.</summary>
    /// <param name="insert">It may insert only into <see cref="Tables"/>.</param>
    public void Receive(Action insert)
    {
        Swap();
        insert();
        Swap();

        void Swap() =>
            Execute($"RENAME TABLE {string.Join(", ", Waiting.Select(t => $"`{t}` TO aside, later_{t} TO `{t}`, aside TO later_{t}"))}");
    }

    /// <summary>Takes the rows that only seem to be later: those that were sent again, and the copies that an earlier move has made.
    /// </summary>
    public void Settle()
    {
        const string Copies =
            "SELECT CAST(UNHEX(body) AS BINARY(16)) FROM post_revision WHERE kind = 'delete' AND body REGEXP '^[0-9a-f]{32}$'";
        foreach (var table in Waiting)
            Execute($"DELETE x FROM later_{table} x JOIN `{table}` e ON e.id = x.id");
        var copies = _connection.Query<byte[]>($"SELECT id FROM later_post WHERE id IN ({Copies})").Select(Uuid7.FromBytes).ToList();
        foreach (var (table, column) in new[] { ("post", "id"), ("post_revision", "post_id"), ("decision", "subject_id") })
        {
            var rows = $"FROM later_{table} WHERE node = 0 AND {column} IN @ids";
            Execute($"INSERT INTO {table} SELECT * {rows}; DELETE {rows}", copies);
        }
    }

    /// <summary>Follows <see cref="Settle"/>.</summary>
    /// <returns>The number of rows that restrict or erase, and what the operator must know about the result.</returns>
    public (long Rows, string[] Warnings) Keep()
    {
        var hadAdministrator = HasAdministrator();
        var words = new LaterWords(_connection);
        Execute("INSERT INTO channel SELECT * FROM later_channel");
        CloseMoves();
        var kept = KeepDecisions();
        foreach (var (table, rule) in Rules)
            kept += Execute($"INSERT INTO `{table}` SELECT x.* FROM later_{table} x WHERE ({rule}) AND {HasSubjects(table)}");
        kept += words.Keep();
        // These say who really wrote the rows.
        foreach (var table in Rules.Keys.Union(LaterWords.Tables).Union([CoreTables.Decision]))
            Execute($"INSERT INTO act SELECT x.* FROM later_act x JOIN `{table}` r ON r.id = x.row_id WHERE x.table_name = '{table}'");
        const string Lost = $"All administrators of that time have lost their role since. {DropOption} gives it back.";
        return (kept, hadAdministrator && !HasAdministrator() ? [Lost] : []);
    }

    /// <summary>Demotions are kept and promotions are not, so a board that has changed hands can lose all of them.</summary>
    private bool HasAdministrator() =>
        _connection.ExecuteScalar<bool>(
            $"""
            SELECT EXISTS (SELECT 1 FROM decision x WHERE x.property = '{AccountKinds.Role}' AND x.value = 'administrator'
              AND NOT EXISTS (SELECT 1 FROM decision l WHERE l.subject_id = x.subject_id AND l.property = x.property AND l.id > x.id))
            """
        );

    /// <summary>Where some rows of a key grant, the others take back. The further rules are for rows that replace a secret or an address,
    /// use something up, or withdraw a consent.</summary>
    private static Dictionary<Table, string> Declare()
    {
        var rules = CoreTables
            .All.Where(table => table is { Key.Count: > 0, Grants: not (Table.Always or Table.Never) })
            .ToDictionary(table => table, table => $"{IsLast(table)} AND NOT ({table.Grants})");
        Table[] always =
        [
            CoreTables.LoginKey,
            CoreTables.MailAddress,
            CoreTables.MailPause,
            CoreTables.EndedSession,
            CoreTables.UsedCode,
            CoreTables.PasskeyUse,
            CoreTables.BlockedIdentity,
            CoreTables.HookOption,
            CoreTables.Restriction,
            CoreTables.RemovedRow,
        ];
        foreach (var table in always)
            rules[table] = Table.Always;
        Last(CoreTables.SecondFactor, "x.secret <> ''");
        Last(CoreTables.MailChoice, "NOT x.enabled");
        Last(CoreTables.MailSubscription, "NOT x.enabled");
        Last(CoreTables.DigestChoice, "x.frequency = 'never'");
        Last(CoreTables.PersonNote, "x.body = ''");
        Last(
            CoreTables.Hook,
            "(SELECT e.state FROM hook e WHERE e.hook_id = x.hook_id ORDER BY e.id DESC LIMIT 1) = 'on' OR x.state <> 'on'"
        );
        // A person who has replaced a way to sign in needs the new one.
        const string Replaced = """
            x.account_id IN (SELECT account_id FROM later_login_key WHERE password_hash = ''
              UNION SELECT account_id FROM later_passkey WHERE NOT usable
              UNION SELECT account_id FROM later_external_login WHERE NOT linked)
            """;
        Last(CoreTables.Passkey, Replaced);
        Last(CoreTables.ExternalLogin, Replaced);
        Last(
            CoreTables.Document,
            "x.body IS NULL AND EXISTS (SELECT 1 FROM document e WHERE e.collection = x.collection AND e.doc_key = x.doc_key)"
        );
        rules[CoreTables.Document] += $" OR {HasDecision("x.id", ErasureKinds.Erased)}";
        // Only moderators can do these. Anyone can remove a shape, so that is undone.
        rules[CoreTables.DrawingEdit] = """x.body REGEXP '^[{]"op":"(clear|restore)"'""";
        // Without the edit, a hidden version would be the current text.
        rules[CoreTables.PostRevision] = $"""
            x.kind = 'erase'
            OR x.kind = 'delete' AND COALESCE(x.body, '') = '' AND {IsLast(CoreTables.PostRevision, "l.kind = 'restore'")}
            OR x.kind = 'edit' AND EXISTS (SELECT 1 FROM later_decision l JOIN decision d ON d.id = l.id
              WHERE l.subject_id = x.post_id AND l.property = '{PostKinds.Version}')
            """;
        return rules;

        void Last(Table table, string condition) => rules[table] = $"{IsLast(table)} AND ({condition})";
    }

    private static string IsLast(Table table, string among = "TRUE") =>
        $"NOT EXISTS (SELECT 1 FROM later_{table} l WHERE {string.Concat(table.Key.Select(c => $"l.{c} = x.{c} AND "))}"
        + $"l.id > x.id AND {ValidId.Is("l.id")} AND {among})";

    private static string HasDecision(string subject, string property) =>
        $"EXISTS (SELECT 1 FROM decision d WHERE d.subject_id = {subject} AND d.property = '{property}')";

    private static string HasSubjects(Table table) =>
        string.Concat(
            from column in table.Columns.Select(column => column.Name).Intersect(SubjectColumns)
            from subject in Subjects
            select $"NOT EXISTS (SELECT 1 FROM later_{subject} s WHERE s.id = x.{column}) AND "
        ) + "TRUE";

    /// <summary>Without the states in between, the effect of the last one is that of all together.</summary>
    private long KeepDecisions()
    {
        var table = CoreTables.Decision;
        var later = _connection
            .Query<(byte[] Id, string Property, bool IsLast)>(
                $"SELECT x.id, x.property, {IsLast(table)} FROM later_decision x WHERE {HasSubjects(table)}",
                commandTimeout: BoardServer.TableSeconds
            )
            .Select(row => (Id: Uuid7.FromBytes(row.Id), DecisionKinds.ValuesOf(row.Property).IsState, row.IsLast))
            .Where(row => row.IsLast || !row.IsState)
            .ToDictionary(row => row.Id, row => row.IsState);
        Execute("INSERT INTO decision SELECT * FROM later_decision WHERE id IN @ids", later.Keys);
        // An event that also grants is a merge of accounts.
        var kept = DecisionEffects
            .Of(_connection, later.Keys)
            .Where(row => row.Value.HasFlag(Effect.Restricts) && (later[row.Key] || !row.Value.HasFlag(Effect.Grants)))
            .Select(row => row.Key)
            .ToList();
        Execute("DELETE FROM decision WHERE id IN @ids", later.Keys.Except(kept));
        // Topics that had left a channel are not closed with it.
        var moves = _connection.Query<(byte[] Id, string? Moved, byte[] First)>(
            $"""
            SELECT x.id,
              (SELECT e.value FROM decision e WHERE e.subject_id = t.id AND e.property = x.property ORDER BY e.id DESC LIMIT 1),
              t.channel_id
            FROM later_decision x JOIN topic t ON t.id = x.subject_id WHERE x.property = '{TopicKinds.Channel}' AND {IsLast(table)}
            """
        );
        var restricted = _connection
            .Query<byte[]>("SELECT d.subject_id FROM later_decision l JOIN decision d ON d.id = l.id")
            .Select(Uuid7.FromBytes)
            .ToHashSet();
        var left = moves.Where(move =>
            restricted.Contains(Guid.TryParse(move.Moved, out var channel) ? channel : Uuid7.FromBytes(move.First))
        );
        // An account does not escape the ban of the one into which it was merged.
        var merges = _connection
            .Query<(byte[] Id, string Into)>(
                $"SELECT x.id, x.value FROM later_decision x WHERE x.property = '{AccountKinds.Merged}' "
                    + $"AND {IsLast(table)} AND {HasSubjects(table)}"
            )
            .Where(merge => Guid.TryParse(merge.Into, out var into) && restricted.Contains(into));
        var needed = left.Select(move => move.Id).Concat(merges.Select(merge => merge.Id)).Select(Uuid7.FromBytes);
        Execute("INSERT IGNORE INTO decision SELECT * FROM later_decision WHERE id IN @ids", needed);
        // The erasure of a title names the title that replaces it.
        Execute($"INSERT IGNORE INTO decision SELECT x.* FROM later_decision x WHERE {HasDecision("x.id", ErasureKinds.Erased)}");
        // A later channel stays if a topic or a channel was moved into it.
        Execute(
            """
            DELETE c FROM channel c JOIN later_channel n ON n.id = c.id WHERE NOT EXISTS (
              SELECT 1 FROM later_decision l JOIN decision d ON d.id = l.id
              WHERE LOCATE(CAST(LOWER(HEX(c.id)) AS BINARY), CAST(REPLACE(d.value, '-', '') AS BINARY)) > 0)
            """
        );
        return kept.Count
            - Execute("DELETE d FROM later_channel n JOIN decision d ON d.subject_id = n.id WHERE n.id NOT IN (SELECT id FROM channel)");
    }

    /// <summary>A moved post returns to its topic. If it had fewer readers at the end, it returns as a deleted one.</summary>
    private void CloseMoves()
    {
        var moves = _connection.Query<(byte[] Id, byte[] Topic, string Copy)>(
            "SELECT x.id, p.topic_id, x.body FROM later_post_revision x JOIN post p ON p.id = x.post_id "
                + "WHERE x.kind = 'delete' AND x.body <> ''"
        );
        var closed = moves.Where(move => HasFewerReaders(move.Topic, move.Copy)).Select(move => Uuid7.FromBytes(move.Id)).ToList();
        Execute("UPDATE later_post_revision SET body = NULL WHERE id IN @ids", closed);
    }

    private bool HasFewerReaders(byte[] from, string copy)
    {
        for (var moves = 0; moves < MaxMoves && Guid.TryParse(copy, out var id); moves++)
        {
            var post = Uuid7.ToBytes(id);
            var state = "IF(kind = 'restore', NULL, COALESCE(body, ''))";
            if (Latest<string>("post_revision", state, "post_id = @id AND kind IN ('delete', 'restore', 'erase')", post) is { } next)
            {
                copy = next;
                continue;
            }
            if (Latest<byte[]>("post", "topic_id", "id = @id", post) is not { } topic || ChannelOf(topic) is not { } channel)
                return true;
            return Restricts(post, PostKinds.Review, PostKinds.Version)
                || Restricts(topic, TopicKinds.Hidden, TopicKinds.Audience, PostKinds.Review)
                || (ChannelOf(from) is { } source && !channel.AsSpan().SequenceEqual(source) && IsNarrower(channel, source));
        }
        return true;
    }

    private bool IsNarrower(byte[] channel, byte[] source)
    {
        var (own, parent) = AudienceValues.Parse(ValueOf(channel, ChannelKinds.Audience) ?? "");
        var above = parent is { } id ? ValueOf(Uuid7.ToBytes(id), ChannelKinds.Audience) : null;
        var before = AudienceValues.Parse(ValueOf(source, ChannelKinds.Audience) ?? "").Audience;
        return Restricts(channel, ChannelKinds.Deleted)
            || new[] { own, above ?? "" }.Any(to =>
                to == AudienceValues.People || AudienceValues.Plain.EffectOf(before, to) == Effect.Restricts
            );
    }

    /// <summary>Null for a private conversation.</summary>
    private byte[]? ChannelOf(byte[] topic)
    {
        var channel = Guid.TryParse(ValueOf(topic, TopicKinds.Channel), out var moved)
            ? Uuid7.ToBytes(moved)
            : Latest<byte[]>("topic", "channel_id", "id = @id", topic);
        return Latest<byte[]>("channel", "id", "id = @id", channel ?? []);
    }

    private bool Restricts(byte[] subject, params string[] properties) =>
        properties.Any(name => ValueOf(subject, name) is { } value && DecisionKinds.EffectOf(name, null, value).HasFlag(Effect.Restricts));

    private string? ValueOf(byte[] subject, string property) =>
        Latest<string>("decision", "value", $"subject_id = @id AND property = '{property}'", subject);

    /// <summary>A value of the last row among the earlier and the later ones.</summary>
    private T? Latest<T>(string table, string value, string where, byte[] id) =>
        _connection.ExecuteScalar<T>(
            $"SELECT {value} AS v, id FROM {table} WHERE {where} UNION ALL SELECT {value}, id FROM later_{table} WHERE {where} "
                + "ORDER BY id DESC LIMIT 1",
            new { id }
        );

    private int Execute(string sql) => _connection.Execute(sql, commandTimeout: BoardServer.TableSeconds);

    private void Execute(string sql, IEnumerable<Guid> all)
    {
        foreach (var ids in all.Select(Uuid7.ToBytes).Chunk(500))
            _connection.Execute(sql, new { ids });
    }
}
