using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Somebody who has answered an event.</summary>
/// <param name="Answer"><c>going</c> or <c>maybe</c>; <c>cannot</c> only if you ask for those.</param>
public sealed record AttendeeItem(Guid Account, string Name, string Answer);

/// <param name="Day">Null for an answer without a date.</param>
public sealed record StoredAnswer(Guid Id, Guid Post, Guid Account, string Answer, DateOnly? Day)
{
    /// <summary>Null if the person has given it; otherwise since when they are one of the <see cref="Regulars"/>.</summary>
    public DateTimeOffset? ImpliedSince { get; init; }

    public bool IsImplied => ImpliedSince is not null;

    /// <summary>The day for which it counts.</summary>
    public DateOnly DayIn(EventPlan plan) => Day ?? plan.UndatedDay ?? plan.Day;
}

/// <summary>Reads who goes. The latest row of a person and date counts, also after a partition. Merged accounts are one person.</summary>
public sealed class Attendance(BoardDatabase database, ChangeFeed feed, MergedAccounts merged, IgnoredPeople ignoring)
{
    public const string Going = "going",
        Maybe = "maybe",
        Cannot = "cannot",
        None = "none";

    /// <summary>In the order of their buttons.</summary>
    public static readonly IReadOnlyList<string> Answers = [Going, Maybe, Cannot];

    /// <summary>8 MiB: 10,000 people with a few answers each.</summary>
    private const int MaxBytes = 8 << 20;

    private static readonly string IsValid = $"{Removal.Spares("r")} AND {NameQueries.IsOpen("r.author_id")}",
        IsLatest = new RowOrder(CoreTables.EventAnswer).IsLatest("r"),
        IsLatestOfDay = $"r.day <> '' AND {new RowOrder(CoreTables.EventDateAnswer).IsLatest("r")}";

    private static readonly ILookup<Guid, StoredAnswer> NoAnswers = Array.Empty<StoredAnswer>().ToLookup(row => row.Post);

    private readonly Cache<Guid, ILookup<Guid, StoredAnswer>> _own = new(MaxBytes, feed.Versions, (person, _) =>
        Math.Max(
            feed.Versions.OfAny(merged.WithParts(person), CoreTables.EventAnswer, CoreTables.EventDateAnswer, CoreTables.Decision),
            feed.Versions.Of(CoreTables.AnswerRound)
        )
    )
    {
        SizeOf = answers => 300 + (150 * answers.Sum(ofPost => ofPost.Count())),
    };

    private static string IsInRound => AnswerRounds.OfEvents.Includes("r");

    /// <summary>Of the rows of one post, the latest of each person and date, unless it is a withdrawal. The latest is first.</summary>
    public static IEnumerable<StoredAnswer> Counting(IEnumerable<StoredAnswer> rows, EventPlan plan) =>
        RowOrder.LatestFirst(rows, row => row.Id).DistinctBy(row => (row.Account, row.DayIn(plan))).Where(r => Answers.Contains(r.Answer));

    /// <summary>The answers in the rows of one person and post, by day.</summary>
    public static Dictionary<DateOnly, string> ByDay(IEnumerable<StoredAnswer> own, EventPlan plan) =>
        Counting(own, plan).DistinctBy(row => row.DayIn(plan)).ToDictionary(row => row.DayIn(plan), row => row.Answer);

    /// <summary>The rows of the user by post, as of the feed's last step. See <see cref="ByDay"/>.</summary>
    public ValueTask<ILookup<Guid, StoredAnswer>> OwnAsync(ClaimsPrincipal? user, CancellationToken cancel) =>
        user is not null && Identity.AccountOf(user) is { } me ? OwnAsync(me, cancel) : new(NoAnswers);

    public async ValueTask<ILookup<Guid, StoredAnswer>> OwnAsync(Guid me, CancellationToken cancel)
    {
        return await _own.GetAsync(me, () => database.ReadAsync(c => ReadOwn(c, me)), cancel);

        ILookup<Guid, StoredAnswer> ReadOwn(DbConnection connection, Guid person) =>
            Read(connection, "author_id", merged.WithParts(person), IsInRound).ToLookup(row => row.Post);
    }

    /// <summary>A page of the people who gave one of these answers for a date, the latest first, and the cursor of the next page.</summary>
    public async Task<(List<AttendeeItem> Items, Guid? Next)> PageAsync(
        ListedEvent listed,
        IReadOnlyList<string> answers,
        ClaimsPrincipal user,
        Guid? before,
        int limit,
        CancellationToken cancel
    )
    {
        // Blocks are private, so an administrator's token for the person must not show their effect.
        var ignored = await ignoring.OfAsync(Identity.IsDelegated(user) ? null : Identity.AccountOf(user), cancel);
        var (plan, day) = (listed.Event.Plan, listed.Date.Day);
        var rows = Counting(await database.ReadAsync(c => Read(c, "post_id", [listed.Post.Id], IsInRound, day), cancel), plan)
            .Where(row => row.DayIn(plan) == day && answers.Contains(row.Answer) && !ignored.Contains(row.Account))
            .Where(row => RowOrder.IsAfter(before ?? Guid.AllBitsSet, row.Id))
            .Take(limit + 1)
            .ToList();
        if (rows.Count == 0)
            return ([], null);
        var names = await database.ReadAsync(c => NameQueries.Of(c, rows.ConvertAll(row => row.Account)), cancel);
        return ([.. rows.Take(limit).Select(ItemOf)], rows.Count > limit ? rows[limit - 1].Id : null);

        AttendeeItem ItemOf(StoredAnswer row) =>
            new(row.Account, AccountName.DisplayName(names.GetValueOrDefault(row.Account), row.Account), row.Answer);
    }

    internal long VersionOf(Guid post) => feed.Versions.Of(post, CoreTables.EventAnswer, CoreTables.EventDateAnswer);

    /// <summary>The rows of all people. See <see cref="Counting"/>.</summary>
    internal List<StoredAnswer> Of(DbConnection connection, IEnumerable<Guid> posts) => Read(connection, "post_id", posts, IsInRound);

    /// <summary>The rows for the events of this post that were removed before the present one.</summary>
    internal List<StoredAnswer> OfEarlierRounds(DbConnection connection, Guid post) =>
        Read(connection, "post_id", [post], $"NOT {IsInRound}");

    /// <param name="only">Leaves out the answers that name another day.</param>
    private List<StoredAnswer> Read(DbConnection connection, string column, IEnumerable<Guid> ids, string which, DateOnly? only = null)
    {
        var ofDay = only is null ? IsLatestOfDay : $"r.day = '{Repetition.TextOf(only)}' AND {IsLatestOfDay}";
        var where = $"WHERE {column} IN ({EventTable.ListOf(ids)}) AND {IsValid} AND {which}";
        var sql =
            $"SELECT id, post_id, author_id, answer, '' FROM event_answer r {where} AND {IsLatest}"
            + $" UNION ALL SELECT id, post_id, author_id, answer, day FROM event_date_answer r {where} AND {ofDay}";
        return
        [
            .. from row in connection.QueryOnce<(byte[] Id, byte[] Post, byte[] By, string Answer, string Day)>(sql)
            let day = Repetition.DayOf(row.Day)
            where day is not null || row.Day.Length == 0
            select new StoredAnswer(Ids.Of(row.Id), Ids.Of(row.Post), merged.Resolve(Ids.Of(row.By)), row.Answer, day),
        ];
    }
}
