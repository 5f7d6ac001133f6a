using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>One date of a series was cancelled, or that was taken back.</summary>
internal sealed record DateChange(Guid Id, Guid Post, Guid By, DateOnly Day, bool IsCancelled)
{
    public NewRow ToRow() => new(Id, CoreTables.EventDate, [Post, By, Repetition.TextOf(Day), IsCancelled]);
}

/// <summary>The rows that say how events repeat, and which of their dates are cancelled.</summary>
internal static class SeriesTables
{
    /// <summary>They precede the row of the plan. There are none if it repeats as before.</summary>
    /// <param name="before">The latest version, also if it was removed.</param>
    public static IReadOnlyList<NewRow> Rows(Func<Guid> next, Guid post, Guid by, EventPlan plan, EventPlan? before)
    {
        if (plan.Repeats == before?.Repeats && plan.UndatedDay == before?.UndatedDay)
            return [];
        var (kind, weeks) = (plan.Repeats?.Kind ?? Repetition.Never, plan.Repeats?.Weeks ?? 0);
        var (lastDate, undatedDay) = (Repetition.TextOf(plan.Repeats?.LastDate), Repetition.TextOf(plan.UndatedDay));
        return [new NewRow(next(), CoreTables.EventSeries, [post, by, kind, weeks, lastDate, undatedDay])];
    }

    /// <summary>These versions of events, each with the repetition that was saved last before it.</summary>
    public static List<StoredEvent> WithRepetition(DbConnection connection, List<StoredEvent> versions)
    {
        if (versions.Count == 0)
            return versions;
        var sql = $"""
            SELECT id, post_id, repeats, every_weeks, last_date, undated_day FROM event_series
            WHERE post_id IN ({EventTable.ListOf(versions.Select(each => each.Post).Distinct())}) AND {ValidId.Is("id")} ORDER BY id
            """;
        var series = connection
            .QueryOnce<(byte[] Id, byte[] Post, string Kind, uint Weeks, string LastDate, string UndatedDay)>(sql)
            .ToLookup(row => Ids.Of(row.Post));
        return versions.ConvertAll(version =>
        {
            var (plan, row) = (version.Plan, series[version.Post].LastOrDefault(each => RowOrder.IsAfter(version.Id, Ids.Of(each.Id))));
            if (row.Id is null || (plan.EndsAt ?? plan.StartsAt).Year >= Repetition.EndOfTime.Year)
                return version;
            var repeats = Repetition.Of(row.Kind, row.Weeks, Repetition.DayOf(row.LastDate));
            var undated = Repetition.DayOf(row.UndatedDay) ?? (repeats is null ? null : (DateOnly?)plan.Day);
            return version with { Plan = plan with { Repeats = repeats, UndatedDay = undated } };
        });
    }

    /// <summary>These latest versions of events, with their cancelled dates.</summary>
    public static List<StoredEvent> WithDates(DbConnection connection, List<StoredEvent> events)
    {
        var changes = Changes(connection, events.FindAll(each => each.Plan.IsDated).ConvertAll(each => each.Post));
        var latest = RowOrder.LatestFirst(changes, row => row.Id).DistinctBy(row => (row.Post, row.Day)).ToLookup(row => row.Post);
        return events.ConvertAll(each =>
            each with
            {
                LastChange = Ids.Highest(each.Id, latest[each.Post].FirstOrDefault()?.Id ?? Guid.Empty),
                Plan = each.Plan with { CancelledDays = new([.. latest[each.Post].Where(c => c.IsCancelled).Select(c => c.Day).Order()]) },
            }
        );
    }

    /// <summary>Oldest first. Those of an event that was removed do not count for the next one.</summary>
    /// <param name="since">The start of another round than the present one.</param>
    public static List<DateChange> Changes(DbConnection connection, IReadOnlyCollection<Guid> posts, DateTimeOffset? since = null)
    {
        if (posts.Count == 0)
            return [];
        var isInRound = since is { } start ? $"d.id >= 0x{Uuid7.LowestAt(start):N}" : AnswerRounds.OfEvents.Includes("d");
        var sql = $"""
            SELECT id, post_id, author_id, day, cancelled FROM event_date d
            WHERE post_id IN ({EventTable.ListOf(posts)}) AND {ValidId.Is("d.id")} AND {isInRound} ORDER BY id
            """;
        return
        [
            .. from row in connection.QueryOnce<(byte[] Id, byte[] Post, byte[] By, string Day, bool IsCancelled)>(sql)
            let day = Repetition.DayOf(row.Day)
            where day is not null
            select new DateChange(Ids.Of(row.Id), Ids.Of(row.Post), Ids.Of(row.By), day.Value, row.IsCancelled),
        ];
    }

    /// <summary>The days of some notifications of one account, by their causes.</summary>
    public static ILookup<Guid, DateOnly?> DaysOfNotices(DbConnection connection, Guid account, IEnumerable<Guid> causes)
    {
        var sql = $"SELECT cause_id, day FROM notice_date WHERE account_id = 0x{account:N} AND cause_id IN ({EventTable.ListOf(causes)})";
        var rows = connection.QueryOnce<(byte[] Cause, string Day)>(sql);
        return rows.ToLookup(row => Ids.Of(row.Cause), row => Repetition.DayOf(row.Day));
    }

    /// <summary>The day that a row of one of these tables is about; null if none has the row.</summary>
    public static DateOnly? DayOf(DbConnection connection, Guid row)
    {
        var sql =
            $"SELECT day FROM event_date WHERE id = 0x{row:N} UNION ALL SELECT day FROM event_date_answer WHERE id = 0x{row:N}"
            + $" UNION ALL SELECT day FROM event_variant WHERE id = 0x{row:N}";
        return Repetition.DayOf(connection.QueryOnce<string>(sql).FirstOrDefault());
    }
}
