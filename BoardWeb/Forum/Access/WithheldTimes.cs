using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>The past times in which a topic was rejected, or removed with all posts of its author. Moderators could still change it then.
/// A time that has not ended is left out, because its end asks about all changes.</summary>
internal static class WithheldTimes
{
    /// <summary>True if one of the rows was written in such a time.</summary>
    public static bool Include(DbConnection connection, DecisionReader decisions, Guid topic, IReadOnlyList<Guid> rows)
    {
        if (StoredRows.OfTopics(connection, topic) is not [var stored])
            return false;
        return decisions
            .History(connection, [topic, stored.Author], DecisionProperty.Review, Removal.Property)
            .GroupBy(d => d.Subject)
            .Any(history =>
                rows.Any(row =>
                    Withholds(history.LastOrDefault(d => RowOrder.IsAfter(row, d.Id)))
                    && history.Any(d => RowOrder.IsAfter(d.Id, row) && !Withholds(d))
                )
            );
    }

    private static bool Withholds(Decision? decision) =>
        decision is { Property: Removal.Property, Value.Length: > 0 } or { Property: DecisionProperty.Review, Value: Approval.Rejected };
}
