using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation.Spam;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Moderation;

/// <summary>A report of a post to the moderators.</summary>
/// <param name="By">The name of the person who reported it.</param>
public sealed record Report(Guid Id, Guid Post, string By, string Reason)
{
    public DateTimeOffset At => Uuid7.TimeOf(Id);
}

/// <summary>
/// Reads and saves reports. A report is open until a decision closes it. Reports that arrive later from another side of a partition are
/// open.
/// </summary>
public sealed class Reports(
    BoardDatabase database,
    ModerationBacklog backlog,
    TopicDirectory directory,
    ReportedContent content,
    ReportCopies copies,
    ReportHolds holds,
    WriteBatcher writes
)
{
    /// <summary>The maximum number of listed open reports.</summary>
    public const int MaxShown = ModerationCount.MaxCounted;

    private static readonly string Columns = $"""
        SELECT r.id, r.post_id, r.author_id, {ErasedContent.ValueOf(CoreTables.Report, "reason", "r.id")} AS reason,
          {NameQueries.Shown("a")} AS name
        FROM report r LEFT JOIN account a ON a.id = r.author_id
        """;

    private static readonly string IsOpen = OpenReports.Condition;

    private static readonly PostSql AllPosts = new(Viewer.Staff, Facts: default);

    /// <summary>The open reports that the reader handles, oldest first.</summary>
    public async Task<List<Report>> OpenAsync(Viewer viewer, CancellationToken cancel)
    {
        var sql = $"{Columns} WHERE {(await backlog.CurrentAsync(viewer, cancel)).IsOpenReport} ORDER BY r.id LIMIT {MaxShown}";
        var open = await database.ReadAsync(c => c.QueryOnce<dynamic>(sql, viewer.Account).ConvertAll<Report>(View), cancel);
        var moved = open.Count == 0 ? [] : await LeftBehindAsync(viewer, cancel);
        return open.ConvertAll(report => moved.TryGetValue(report.Id, out var post) ? report with { Post = post.Id } : report);
    }

    /// <summary>The ids of the open reports that have one of these ids, or are about a post with one.</summary>
    public async Task<List<Guid>> OpenAmongAsync(IReadOnlyCollection<Guid> ids, Viewer viewer, CancellationToken cancel)
    {
        var left = (await LeftBehindAsync(viewer, cancel)).Where(report => ids.Contains(report.Value.Id)).Select(report => report.Key);
        return await IdsAsync($"(r.id IN @ids OR r.post_id IN @ids) AND {IsOpen}", ids.Concat(left), viewer, cancel);
    }

    /// <summary>The ids of the open reports that the reader handles in a topic.</summary>
    public async Task<List<Guid>> OpenInAsync(Guid topic, Viewer viewer, CancellationToken cancel)
    {
        var isThere = $"r.post_id IN (SELECT p.id FROM {AllPosts.From} WHERE p.topic_id IN @ids) AND {IsOpen}";
        var (found, left) = (await IdsAsync(isThere, [topic], viewer, cancel), await LeftBehindAsync(viewer, cancel));
        return [.. found.Except(left.Keys), .. left.Keys.Where(report => left[report].Topic == topic)];
    }

    /// <summary>The rows that close those open reports of a post which the moderator handles, for a write that does not use
    /// <see cref="DecisionWriter"/>.</summary>
    public async Task<Func<Func<Guid>, IEnumerable<NewRow>>> PlanClosingAsync(Guid post, Viewer moderator)
    {
        var by = moderator.Account!.Value;
        var open = await OpenAmongAsync([post], moderator, CancellationToken.None);
        var kept = await copies.KeptAmongAsync(open);
        return next =>
            [
                .. open.Select(report => new NewDecision(next(), report, DecisionProperty.Handled, DecisionProperty.Yes, by, "")),
                .. kept.Select(report => ReportCopies.End(next(), report)),
            ];
    }

    /// <summary>The posts of these reports, by report.</summary>
    public Task<Dictionary<Guid, Guid>> PostsOfAsync(IEnumerable<Guid> reports, CancellationToken cancel) =>
        database.ReadAsync(c => PostsOf(c, [.. reports]), cancel);

    /// <inheritdoc cref="PostsOfAsync"/>
    internal static Dictionary<Guid, Guid> PostsOf(DbConnection connection, IReadOnlyCollection<Guid> reports) =>
        reports.Count == 0
            ? []
            : connection
                .Query<(byte[] Id, byte[] Post)>("SELECT id, post_id FROM report WHERE id IN @of", new { of = reports.Select(Ids.Bytes) })
                .ToDictionary(report => Ids.Of(report.Id), report => Ids.Of(report.Post));

    /// <summary>Those of these ids that belong to reports which the reader handles.</summary>
    public Task<List<Guid>> ExistingAsync(IEnumerable<Guid> ids, Viewer viewer, CancellationToken cancel) =>
        IdsAsync("r.id IN @ids", ids, viewer, cancel);

    public Task<Report?> FindAsync(Guid id, CancellationToken cancel) =>
        database.ReadAsync(c => c.Query($"{Columns} WHERE r.id = @id", new { id = Ids.Bytes(id) }).Select(View).FirstOrDefault(), cancel);

    /// <summary>
    /// Reports a post. <see cref="WriteResult.Existing"/> is set if this person's earlier report is still open. If the post is in a private
    /// conversation, moderators can read this conversation while the report is open.
    /// </summary>
    public async Task<Outcome> ReportAsync(ClaimsPrincipal user, PostView post, string? reason, CancellationToken cancel)
    {
        if ((UserText.IsInvisible(reason) ? T["ReportReasonMissing"] : PostRules.Reason(reason)) is { } fault)
            return Refusal.Invalid("reason", fault);
        var author = Identity.AccountOf(user)!.Value;
        var sql = $"SELECT r.id FROM report r WHERE r.post_id = @post AND r.author_id = @author AND {IsOpen} LIMIT 1";
        var parameters = new { post = Ids.Bytes(post.Id), author = Ids.Bytes(author) };
        if (await database.ReadAsync(c => c.QueryFirstOrDefault<byte[]>(sql, parameters), cancel) is { } before)
        {
            // The first request can have failed before this step.
            await holds.ConsiderAsync(post);
            return await writes.WriteAsync(Write.Again("report", Ids.Of(before))) with { Existing = Ids.Of(before) };
        }
        var isPrivate = directory.Known.ChannelOf(post.Topic) == Conversations.Channel;
        var copy = await content.OfAsync(post, user, reason!, cancel);
        var result = await writes.WriteAsync(
            new(next =>
            {
                var report = new NewReport(next(), post.Id, author, reason!);
                List<NewRow> rows = [report, ReportCopies.Row(next(), report.Id, post.Id, post.Topic, copy)];
                if (isPrivate)
                    rows.Add(new NewParticipant(next(), post.Topic, Conversations.Moderators, true, author));
                return rows;
            })
        );
        await holds.ConsiderAsync(post);
        return result;
    }

    /// <summary>Where the posts are now whose open reports a move has not taken along, by report. Only moderators of the board follow
    /// them, because they can read both places.</summary>
    private async Task<Dictionary<Guid, StoredPost>> LeftBehindAsync(Viewer viewer, CancellationToken cancel)
    {
        if (!viewer.May(Right.ReadWholeQueue))
            return [];
        var isLeft = $"{PostFamilies.WasMoved("r.post_id")} AND {(await backlog.RecentAsync(viewer, cancel)).IsOpenReport}";
        var sql = $"SELECT r.id, r.post_id FROM report r WHERE {isLeft} ORDER BY r.id LIMIT {MaxShown}";
        var reports = await database.ReadAsync(c => c.QueryOnce<(byte[] Id, byte[] Post)>(sql, viewer.Account), cancel);
        var families = await database.ReadAsync(c => PostFamilies.Of(c, reports.Select(report => Ids.Of(report.Post))), cancel);
        var left =
            from report in reports
            let family = families.GetValueOrDefault(Ids.Of(report.Post))
            where family is { IsHere: false }
            from post in family.Posts
            where post.Id == family.Current
            select (Ids.Of(report.Id), post);
        return left.ToDictionary();
    }

    private async Task<List<Guid>> IdsAsync(string where, IEnumerable<Guid> ids, Viewer viewer, CancellationToken cancel)
    {
        var parameters = new { ids = ids.Select(Ids.Bytes).ToList(), me = Ids.Bytes(viewer.Account ?? Guid.Empty) };
        var isTheirs = viewer.May(Right.ReadWholeQueue)
            ? "TRUE"
            : (await backlog.RecentAsync(viewer, cancel)).IsModerated("r.post_id", "r.id");
        var sql = $"SELECT r.id FROM report r WHERE {where} AND {isTheirs} ORDER BY r.id";
        return parameters.ids.Count == 0
            ? []
            : [.. (await database.ReadAsync(c => c.Query<byte[]>(sql, parameters), cancel)).Select(Ids.Of)];
    }

    private static Report View(dynamic row)
    {
        var by = Ids.Of((byte[])row.author_id);
        return new(Ids.Of((byte[])row.id), Ids.Of((byte[])row.post_id), AccountName.DisplayName((string?)row.name, by), (string)row.reason);
    }
}
