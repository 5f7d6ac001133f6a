using System.Data.Common;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data;

/// <summary>
/// The decision that removes everything that an account has written (docs/use/moderation.md). It is saved after a ban, and covers the rows
/// from before the end of that ban, or before its next change. So nobody writes posts that only they can see. Columns and aliases must be
/// constants, never input.
/// </summary>
public static class Removal
{
    /// <summary>The property of the account. Its value is the lowest id at the end of the ban; empty if it was undone. Two more
    /// ids can follow: the first and the last post that a wrong clock has put after that end.</summary>
    public const string Property = AccountKinds.AllRemoved;

    public static string ValueOf(DateTimeOffset endOfBan) => DecisionProperty.IdText(Uuid7.LowestAt(endOfBan));

    /// <summary>The value that also covers the posts and topics which the account has now, whatever time they have.</summary>
    /// <param name="value">Of <see cref="ValueOf"/>.</param>
    public static string WithRowsAhead(DbConnection connection, Guid account, string value)
    {
        var which = $"WHERE id >= 0x{Guid.Parse(value):N} AND id <= {ValidId.LastSql} AND author_id = @me";
        var ids = connection
            .QueryOnce<byte[]>($"SELECT id FROM post {which} UNION SELECT id FROM topic {which}", account)
            .ConvertAll(Ids.Of);
        return ids.Count == 0 ? value : $"{value}{ids.Min():N}{ids.Max():N}";
    }

    /// <summary>This value with its end moved to now; null if it has ended already.</summary>
    public static string? EndedAt(string value, DateTimeOffset now) =>
        ValueOf(now) is var end && value.Length >= end.Length && string.CompareOrdinal(value, end) > 0 ? end + value[end.Length..] : null;

    /// <summary>An SQL condition: the row is not removed.</summary>
    /// <param name="row">A table or alias with the column <c>id</c>.</param>
    /// <param name="author">Its column with the account.</param>
    public static string Spares(string row, string author = "author_id") =>
        "COALESCE(("
        + RowOrder.Decisions.OfLatest(
            Covers("rm", row),
            "rm",
            $"rm.subject_id = {row}.{author} AND rm.property = '{Property}'",
            "FORCE INDEX (by_subject)"
        )
        + "), 0) = 0";

    /// <summary>Joins the decision that removes a row with an <c>author_id</c>. For many rows it is faster than <see
    /// cref="Spares"/>.</summary>
    public static string Join(string decision, string row) =>
        $"""
            LEFT JOIN decision {decision} FORCE INDEX (by_subject)
              ON {decision}.subject_id = {row}.author_id AND {decision}.property = '{Property}'
              AND {RowOrder.Decisions.IsLatest(decision)} AND {Covers(decision, row)}
            """;

    /// <summary>An SQL condition: the author of the row ever had a removal. Else <see cref="Join"/> finds none.</summary>
    public static string MayCover(string row, string author = "author_id") =>
        "(SELECT 1 FROM decision rm FORCE INDEX (by_subject) "
        + $"WHERE rm.subject_id = {row}.{author} AND rm.property = '{Property}' LIMIT 1) IS NOT NULL";

    /// <summary>A query for the accounts with a removal, each with the lowest id that <see cref="Covers"/> spares.</summary>
    public static string Ends =>
        $"""
            SELECT rm.subject_id, LEAST(LEFT(UNHEX(rm.value), 16), COALESCE((SELECT MIN(ban.id) FROM decision ban FORCE INDEX (by_subject)
              WHERE ban.subject_id = rm.subject_id AND ban.property = '{DecisionProperty.Banned}'
              AND {RowOrder.IsAfter("ban.id", "rm.id")}), UNHEX(rm.value)))
            FROM decision rm WHERE rm.property = '{Property}' AND LENGTH(UNHEX(rm.value)) IN (16, 48) AND {RowOrder.Decisions.IsLatest(
                "rm"
            )}
            """;

    private static string Covers(string decision, string row) =>
        $"""
            ((UNHEX({decision}.value) > {row}.id
              OR {row}.id BETWEEN UNHEX(SUBSTRING({decision}.value, 33, 32)) AND UNHEX(SUBSTRING({decision}.value, 65)))
              AND NOT EXISTS (SELECT 1 FROM decision ban FORCE INDEX (by_subject)
              WHERE ban.subject_id = {decision}.subject_id
              AND ban.property = '{DecisionProperty.Banned}'
              AND {RowOrder.IsAfter("ban.id", $"{decision}.id")} AND ban.id < {row}.id AND UNHEX({decision}.value) > {row}.id))
            """;
}
