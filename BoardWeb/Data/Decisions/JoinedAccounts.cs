using System.Data.Common;
using Connect.Node.Database;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>Counts accounts by their ids. Loading each <see cref="StoredMember"/> would take seconds on a large board.</summary>
public static class JoinedAccounts
{
    /// <summary>The accounts that are not closed, by the day in UTC on which they were created. The authors of imported emails have the
    /// time 0, and are left out.</summary>
    public static List<(DateTimeOffset Day, int Count)> ByDay(DbConnection connection) =>
        connection
            .QueryOnce<(long Day, long Count)>(
                $"""
                SELECT CAST(CONV(HEX(LEFT(a.id, 6)), 16, 10) AS SIGNED) DIV {TimeSpan.MillisecondsPerDay} AS joined, COUNT(*) FROM account a
                WHERE a.id BETWEEN 0x{Uuid7.LowestAt(DateTimeOffset.UnixEpoch.AddMilliseconds(1)):N} AND {ValidId.LastSql}
                  AND a.id NOT IN ({Folding.Subjects(DecisionProperty.Erased)})
                GROUP BY joined
                """
            )
            .ConvertAll(row => (DateTimeOffset.UnixEpoch.AddDays(row.Day), (int)row.Count));
}
