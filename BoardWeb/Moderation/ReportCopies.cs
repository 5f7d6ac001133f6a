using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Moderation;

/// <summary>A post as it was when somebody reported it.</summary>
/// <param name="Author">The name that its author had, or the person who had saved this text of a shared post.</param>
/// <param name="Title">That of its topic.</param>
/// <param name="Details">Its poll, and the tags and the words in the drawing of a first post, as plain text; may be empty.</param>
/// <param name="Reason">What the reporter wrote.</param>
public sealed record ReportedPost(string Author, string Title, string Body, string Details, string Reason);

/// <summary>The copies that open reports hold for moderators. Exports and webhooks have only the report. Copies end like other texts:
/// by a decision to erase, which each daemon applies.</summary>
public sealed class ReportCopies(BoardDatabase database, WriteBatcher writes, TimeProvider time)
{
    /// <summary>The longest life of a copy. 90 days.</summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(90);

    /// <summary>The time between two calls of <see cref="EndLeftAsync"/>. 1 hour.</summary>
    public static readonly TimeSpan SweepPause = TimeSpan.FromHours(1);

    /// <summary>The number of erasures in one transaction.</summary>
    private const int EndedAtOnce = 200;

    private static readonly Table Copies = CoreTables.ReportCopy;

    /// <summary>The copy <c>x</c> has no decision that erases it.</summary>
    private static readonly string IsKept = $"NOT {Folding.Ever("x.report_id", Erasure.Property)}";

    /// <summary>The copy for a new report.</summary>
    public static NewRow Row(Guid id, Guid report, Guid post, Guid topic, ReportedPost copy) =>
        new(id, Copies, [report, post, topic, copy.Author, copy.Title, copy.Body, copy.Details, copy.Reason]);

    /// <summary>The copies of those reports that have one. The caller must have checked that the reader gets the reports.</summary>
    public async Task<Dictionary<Guid, ReportedPost>> OfAsync(IReadOnlyCollection<Guid> reports, CancellationToken cancel)
    {
        if (reports.Count == 0)
            return [];
        var sql = $"""
            SELECT x.report_id, x.name, x.title, x.body, {ErasedContent.Value(Copies, "details")}, x.reason FROM report_copy x
            WHERE x.report_id IN @reports AND x.report_id >= @oldest AND {ErasedContent.Value(Copies, "reason")} <> ''
            """;
        var values = new { reports = reports.Select(Ids.Bytes), oldest = Ids.Bytes(Uuid7.LowestAt(time.GetUtcNow() - Lifetime)) };
        var rows = await database.ReadAsync(
            c => c.Query<(byte[] Report, string Name, string Title, string Body, string Details, string Reason)>(sql, values).AsList(),
            cancel
        );
        return rows.DistinctBy(row => Ids.Of(row.Report))
            .ToDictionary(row => Ids.Of(row.Report), row => new ReportedPost(row.Name, row.Title, row.Body, row.Details, row.Reason));
    }

    /// <summary>Those of these reports whose copies need an <see cref="End"/>.</summary>
    public async Task<List<Guid>> KeptAmongAsync(IReadOnlyCollection<Guid> reports) =>
        reports.Count == 0
            ? []
            : await database.ReadAsync(c => Kept(c, "x.report_id IN @reports", new { reports = reports.Select(Ids.Bytes) }));

    /// <summary>The decision that erases the copy of a report. It has no account as its author, so it is in nobody's export.</summary>
    public static NewRow End(Guid id, Guid report) => new NewDecision(id, report, Erasure.Property, Erasure.Report, report, "");

    /// <summary>Ends the copies that would outlive <see cref="Lifetime"/> before the next call, and those whose reports have left the queue
    /// without an <see cref="End"/>, for example with all posts of their author.</summary>
    public async Task EndLeftAsync(CancellationToken cancel)
    {
        var hasLeft = $"EXISTS (SELECT 1 FROM report r WHERE r.id = x.report_id AND NOT ({OpenReports.Condition}))";
        var which = $"(x.report_id < @oldest OR {hasLeft})";
        var values = new { oldest = Ids.Bytes(Uuid7.LowestAt(time.GetUtcNow() - Lifetime + (2 * SweepPause))) };
        foreach (var some in (await database.ReadAsync(c => Kept(c, which, values), cancel)).Chunk(EndedAtOnce))
            await writes.WriteAsync(new(next => [.. some.Select(report => End(next(), report))]));
    }

    private static List<Guid> Kept(DbConnection connection, string which, object values) =>
        [
            .. connection
                .Query<byte[]>($"SELECT DISTINCT x.report_id FROM report_copy x WHERE x.reason <> '' AND {which} AND {IsKept}", values)
                .Select(Ids.Of),
        ];
}
