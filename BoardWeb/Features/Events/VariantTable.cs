using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

internal sealed record StoredVariant(Guid Id, Guid Post, Guid By, DateVariant Variant);

/// <summary>The rows of <see cref="DateVariant"/>s.</summary>
internal static class VariantTable
{
    /// <summary>The values of the column <c>extent</c>.</summary>
    public const string OneDate = "date",
        Before = "before";

    public static IReadOnlyList<NewRow> Rows(Func<Guid> next, Guid post, Guid by, IReadOnlyCollection<DateVariant> variants) =>
        [.. variants.Select(each => RowOf(next(), post, by, each))];

    /// <summary>What must be written to get from the variants of one plan to those of another.</summary>
    public static List<DateVariant> Between(EventPlan before, EventPlan after) =>
        [
            .. after.Variants.Items.Except(before.Variants.Items),
            .. before.Variants.Items.Select(each => each.Key).Except(after.Variants.Items.Select(each => each.Key)).Select(EndOf),
        ];

    /// <summary>These latest versions of events, with their variants.</summary>
    public static List<StoredEvent> WithVariants(DbConnection connection, List<StoredEvent> events)
    {
        var rows = History(connection, events.FindAll(each => each.Plan.IsDated).ConvertAll(each => each.Post));
        var latest = RowOrder.LatestFirst(rows, row => row.Id).DistinctBy(row => (row.Post, row.Variant.Key)).ToLookup(row => row.Post);
        return events.ConvertAll(each =>
            each with
            {
                LastChange = Ids.Highest(each.LastChange, latest[each.Post].FirstOrDefault()?.Id ?? Guid.Empty),
                Plan = each.Plan.With(each.Plan.Repeats is null ? [] : latest[each.Post].Select(row => row.Variant)),
            }
        );
    }

    /// <inheritdoc cref="SeriesTables.Changes"/>
    public static List<StoredVariant> History(DbConnection connection, IReadOnlyCollection<Guid> posts, DateTimeOffset? since = null)
    {
        if (posts.Count == 0)
            return [];
        var isInRound = since is { } start ? $"v.id >= 0x{Uuid7.LowestAt(start):N}" : AnswerRounds.OfEvents.Includes("v");
        var sql = $"""
            SELECT id, post_id, author_id, extent, day, starts_at, ends_at, all_day, time_zone, place,
              repeats, every_weeks, last_date, cancelled
            FROM event_variant v WHERE post_id IN ({EventTable.ListOf(posts)}) AND {ValidId.Is("v.id")} AND {isInRound} ORDER BY id
            """;
        var rows = connection.QueryOnce<(
            byte[] Id,
            byte[] Post,
            byte[] By,
            string Extent,
            string Day,
            ulong Start,
            ulong End,
            bool AllDay,
            string Zone,
            string? Place,
            string Kind,
            uint Weeks,
            string LastDate,
            bool Cancelled
        )>(sql);
        List<StoredVariant> found = [];
        foreach (var row in rows)
        {
            var (first, last, isPast) = (EventTable.TimeOf(row.Start), EventTable.TimeOf(row.End), row.Extent == Before);
            // An imported row can have any values.
            if (Repetition.DayOf(row.Day) is not { } day || Math.Max(first.Year, last.Year) >= Repetition.EndOfTime.Year)
                continue;
            var state = isPast && row.Cancelled ? EventPlan.Cancelled : EventPlan.Planned;
            var times = new EventPlan(state, first, last > first ? last : null, row.AllDay, row.Zone, "")
            {
                Repeats = isPast ? Repetition.Of(row.Kind, row.Weeks, Repetition.DayOf(row.LastDate)) : null,
            };
            var variant = new DateVariant(day, isPast, row.Start == 0 ? null : times, isPast && row.Start == 0 ? null : row.Place);
            found.Add(new(Ids.Of(row.Id), Ids.Of(row.Post), Ids.Of(row.By), variant));
        }
        return found;
    }

    public static DateVariant EndOf((DateOnly Day, bool IsPast) key) => new(key.Day, key.IsPast);

    private static NewRow RowOf(Guid id, Guid post, Guid by, DateVariant variant)
    {
        var (times, repeats) = (variant.Times, variant.Times?.Repeats);
        return new(
            id,
            CoreTables.EventVariant,
            [
                post,
                by,
                variant.IsPast ? Before : OneDate,
                Repetition.TextOf(variant.Day),
                times?.StartsAt.ToUnixTimeMilliseconds() ?? 0,
                times?.EndsAt?.ToUnixTimeMilliseconds() ?? 0,
                times?.IsAllDay ?? false,
                times?.Zone ?? "",
                variant.Place,
                repeats?.Kind ?? Repetition.Never,
                repeats?.Weeks ?? 0,
                Repetition.TextOf(repeats?.LastDate),
                times?.IsCancelled ?? false,
            ]
        );
    }
}
