using System.Collections;
using System.Data.Common;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Data.Rows;

/// <summary>Finds the rows that releases before schema step 19 ignore for their time, and that would add readers or rights now.</summary>
public static class IgnoredRows
{
    /// <summary>The reason in the log. Reasons are not copied, because their erasure would miss the copy.</summary>
    public const string Reason = "repeated after a wrong clock";

    private static readonly RowOrder[] Orders =
    [
        RowOrder.Decisions,
        RowOrder.Participants,
        RowOrder.Grants,
        RowOrder.MailAddresses,
        new(CoreTables.GroupMember),
        new(CoreTables.PostRevision),
        new(CoreTables.LoginKey),
        new(CoreTables.SecondFactor),
        new(CoreTables.Passkey),
        new(CoreTables.ExternalLogin, "account_id"),
        new(CoreTables.Hook),
    ];

    /// <summary>The rows that say what those releases show. Each has the id of the row that it must replace.</summary>
    public static List<NewRow> Corrections(DbConnection connection, DateTimeOffset now)
    {
        // They go by the server's clock. If only one of the two clocks is behind, right rows must not count as ignored.
        var ofServer = DateTimeOffset.FromUnixTimeSeconds(connection.ExecuteScalar<long>("SELECT UNIX_TIMESTAMP()"));
        var last = Uuid7.LowestAt((now > ofServer ? now : ofServer) + ValidId.FormerMaxAhead + Uuid7.MaxDrift);
        return
        [
            .. from order in Orders
            from pair in Pairs(connection, order, last)
            let kept = Kept(connection, pair.Ignored, pair.Shown, last)
            where kept is not null
            select new NewRow(pair.Ignored.Id, order.Table, kept.Values),
        ];
    }

    /// <summary>The latest row of each key if it is after <paramref name="last"/>, with the latest one that is not.</summary>
    private static List<(NewRow Ignored, NewRow? Shown)> Pairs(DbConnection connection, RowOrder order, Guid last)
    {
        var (table, pairs) = (order.Table, new List<(NewRow, NewRow?)>());
        List<string> columns = ["id", .. table.Columns.Select(column => column.Name)];
        var shown = order.OfLatest("o.id", "o", $"{order.IsSame("o", "f")} AND COALESCE(o.id) <= 0x{last:N} AND {Counts("o")}");
        using var reader = connection.ExecuteReader(
            $"""
            SELECT f.{string.Join(", f.", columns)}, s.{string.Join(", s.", columns)}
            FROM {table} f FORCE INDEX (PRIMARY) LEFT JOIN {table} s ON s.id = ({shown})
            WHERE f.id > 0x{last:N} AND {order.IsLatest("f", Counts)}
            """
        );
        while (reader.Read())
        {
            var values = Enumerable.Range(0, reader.FieldCount).Select(i => reader.IsDBNull(i) ? null : reader[i]).ToArray();
            pairs.Add((Row(values[..columns.Count])!, Row(values[columns.Count..])));
        }
        return pairs;

        string Counts(string row) =>
            table == CoreTables.PostRevision ? $"{row}.kind IN ('{RevisionKind.Delete}', '{RevisionKind.Restore}')" : "TRUE";

        NewRow? Row(object?[] values) => values[0] is byte[] id ? new(Ids.Of(id), table, values[1..]) : null;
    }

    /// <summary>What must replace the ignored row; null if it restricts, or changes no right.</summary>
    private static NewRow? Kept(DbConnection connection, NewRow ignored, NewRow? shown, Guid last)
    {
        var table = ignored.Table;
        // What was created under the wrong clock appears with its own first rows.
        if (shown is null && ignored.IdIn(table.Columns[0].Name) > last)
            return null;
        if (table == CoreTables.Decision)
            return KeptValue(connection, ignored, (string?)shown?["value"]) is { } value && value != (string)ignored["value"]!
                ? (shown ?? ignored).With("value", value).With("reason", Reason)
                : null;
        if (table == CoreTables.Participant || table == CoreTables.GroupMember)
            return ignored.Is("present") && (shown is null || !shown.Is("present")) ? (shown ?? ignored).With("present", false) : null;
        if (shown is null || StructuralComparisons.StructuralEqualityComparer.Equals(ignored.Values, shown.Values))
            return null;
        // A deletion with a text is a move.
        if (table == CoreTables.PostRevision)
            return (ignored["kind"], shown["kind"], shown["body"]) is (RevisionKind.Restore, RevisionKind.Delete, null)
                ? shown.With("reason", Reason)
                : null;
        var restricts = table.Name switch
        {
            "api_token_grant" => ignored["scopes"] is "",
            "second_factor" => ignored["secret"] is not "" || shown["secret"] is "",
            "passkey" => !ignored.Is("usable"),
            "external_login" => !ignored.Is("linked"),
            "hook" => ignored["state"] is not "on",
            _ => false,
        };
        return restricts ? null : shown;
    }

    /// <param name="shown">Null if there is no other decision.</param>
    /// <returns>Null if the ignored one can count.</returns>
    private static string? KeptValue(DbConnection connection, NewRow ignored, string? shown)
    {
        var (property, value) = ((string)ignored["property"]!, (string)ignored["value"]!);
        var values = DecisionKinds.ValuesOf(property);
        if (!values.IsState || !values.EffectOf(shown, value).HasFlag(Effect.Grants))
            return null;
        if (shown is not null || property != TopicKinds.Channel)
            return shown ?? values.Initial(value);
        return connection
            .QueryOnce<string>("SELECT LOWER(HEX(channel_id)) FROM topic WHERE id = @me", ignored.IdIn("subject_id"))
            .FirstOrDefault();
    }
}
