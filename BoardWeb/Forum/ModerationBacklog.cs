using System.Collections.Concurrent;
using System.Collections.Immutable;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum;

/// <summary>The subjects that may wait for a moderator. Queries still check each of them.</summary>
/// <param name="Held">Posts and topics that are held for review.</param>
/// <param name="Reports">Reports that are not closed.</param>
/// <param name="Applicants">Accounts that wait for approval.</param>
/// <param name="Topics">What all moderators can read. They share the lists and their count.</param>
public sealed record Undecided(UndecidedIds Held, UndecidedIds Reports, UndecidedIds Applicants, TopicSql Topics)
{
    /// <summary>The maximum number of counted entries of each kind, and of listed posts.</summary>
    public const int MaxCounted = 100;

    /// <summary>Whose queue it is. If they have an account, queries need it as <c>@me</c>.</summary>
    public Viewer Viewer { get; init; } = Viewer.Staff;

    /// <summary>The accounts that were merged into the reader's. Their posts are the reader's own.</summary>
    public IReadOnlyList<Guid> OwnParts { get; init; } = [];

    /// <summary>The open reports that were written while their topic was closed to the reader, or are about their edits.</summary>
    public IReadOnlyList<Guid> ForOthers { get; init; } = [];

    /// <summary>Posts that <see cref="HeldPosts"/> leaves out.</summary>
    public IReadOnlyList<Guid> Skipped { get; init; } = [];

    private string SkippedPosts => string.Join(',', Skipped.Append(Guid.Empty).Select(id => $"0x{id:N}"));

    private string ReportsForOthers => string.Join(',', ForOthers.Append(Guid.Empty).Select(id => $"0x{id:N}"));

    private string OwnAccounts => string.Join(',', OwnParts.Select(id => $"0x{id:N}").Prepend("@me"));

    /// <summary>
    /// SQL for the posts that are held for review, oldest first: <c>subject_id</c>, <c>value</c> and <c>post</c>. A topic is represented by
    /// its first post. Posts that were deleted or removed need no decision.
    /// </summary>
    public string HeldPosts =>
        $"""
            SELECT x.subject_id, x.value, x.post FROM (
              SELECT d.id, d.subject_id, d.value, COALESCE({FirstPost.In("d.subject_id")}, d.subject_id) AS post
              FROM decision d WHERE {Held.MayInclude("d.subject_id")} AND {Approval.IsWaiting}) x
            WHERE {Topics.Shows(PostSql.Public.Without(PostFacts.Review | PostFacts.HeldTopic), "x.post")}
              AND {IsModerated("x.post", "x.post")} AND x.post NOT IN ({SkippedPosts})
            ORDER BY x.id LIMIT {MaxCounted}
            """;

    /// <summary>An SQL condition: the report <c>r</c> is open, and moderators can read its post, which can be a duplicate.</summary>
    public string IsOpenReport =>
        $"{Reports.MayInclude("r.id")} AND {OpenReports.Condition} AND {Topics.Shows(new(Viewer.Staff, Facts: default), "r.post_id")}"
        + $" AND {IsModerated("r.post_id", "r.id")}";

    /// <summary>SQL for the number of reported posts, held posts and applicants that the page shows.</summary>
    public string Count =>
        $"""
            SELECT (SELECT COUNT(*) FROM (SELECT DISTINCT r.post_id FROM report r
                WHERE {IsOpenReport} AND {new PostSql(Viewer.Staff, PostFacts.Duplicate).Admits("r.post_id")} LIMIT {MaxCounted}) a)
              + (SELECT COUNT(*) FROM ({HeldPosts}) b)
              + (SELECT COUNT(*) FROM (SELECT d.id FROM decision d
                WHERE {Applicants.MayInclude("d.subject_id")} AND {DecisionReader.IsReaderByChoice} LIMIT {MaxCounted}) c)
            """;

    /// <summary>SQL for what <see cref="Count"/> counts: 0 for a reported post, 1 for a held one or 2 for an applicant, and an id that
    /// stays the same while it waits.</summary>
    public string Waiting =>
        $"""
            (SELECT 0, MIN(r.id) FROM report r
                WHERE {IsOpenReport} AND {new PostSql(Viewer.Staff, PostFacts.Duplicate).Admits("r.post_id")}
                GROUP BY r.post_id ORDER BY 2 DESC LIMIT {MaxCounted})
            UNION ALL (SELECT 1, b.subject_id FROM ({HeldPosts}) b)
            UNION ALL (SELECT 2, d.id FROM decision d
                WHERE {Applicants.MayInclude("d.subject_id")} AND {DecisionReader.IsReaderByChoice} ORDER BY 2 DESC LIMIT {MaxCounted})
            """;

    /// <summary>An SQL condition: the reader gets the post, and has <see cref="Right.Review"/> for it. It is always true
    /// for moderators of the board.</summary>
    /// <param name="post">A column with its id: a constant, never input.</param>
    /// <param name="row">A column with the id of the held post or the report.</param>
    public string IsModerated(string post, string row) =>
        Viewer.May(Right.ReadWholeQueue)
            ? "TRUE"
            : $"""
                ({Topics.Shows(new(Viewer, PostFacts.Absence & ~PostFacts.Duplicate), post)} AND {row} NOT IN ({ReportsForOthers})
                  AND (SELECT 1 FROM post theirs WHERE theirs.id = {post} AND theirs.author_id NOT IN ({OwnAccounts})
                    AND {TopicSql.Handles(Viewer.Channels, "theirs.topic_id", row)}) IS NOT NULL)
                """;
}

/// <summary>The subjects of one kind.</summary>
public sealed record UndecidedIds(ImmutableHashSet<Guid> All)
{
    /// <summary>With more, a query is faster without their list.</summary>
    private const int MaxListed = 2000;

    /// <summary>An SQL condition that is true for all of them.</summary>
    /// <param name="column">A constant, never input.</param>
    public string MayInclude(string column) =>
        All.Count switch
        {
            0 => "FALSE",
            > MaxListed => "TRUE",
            _ => $"{column} IN ({string.Join(',', All.Select(id => $"0x{id:N}"))})",
        };
}

/// <summary>
/// Knows what is <see cref="Undecided"/>. Rows never change, so no index separates it from all that was ever decided. The feed only notes
/// which subjects have new rows, and the next moderator's request reads them (docs/adr/0064).
/// </summary>
public sealed class ModerationBacklog(
    BoardDatabase database,
    ChangeFeed feed,
    ReadAccess access,
    EarlierReaders earlier,
    MergedAccounts merged
) : IProjection
{
    /// <summary>With more new rows, everything is read again.</summary>
    private const int MaxChanged = 1000;

    private readonly ConcurrentQueue<Guid> _changed = new();

    private readonly Cache<int, State> _known = new(1, feed.Versions, (_, _) => feed.Versions.Of(CoreTables.Decision, CoreTables.Report));

    /// <summary>Counts how often subjects with new rows were not noted, or could not be read.</summary>
    private long _losses;

    /// <summary>As of the feed's last step, and with the writes of this node.</summary>
    /// <param name="viewer">Moderators of channels get only the posts and reports there.</param>
    public async ValueTask<Undecided> RecentAsync(Viewer viewer, CancellationToken cancel)
    {
        await feed.IncludeAsync(feed.Own.Of(CoreTables.Decision, CoreTables.Report), cancel);
        var all = (await _known.GetAsync(0, LoadAsync, cancel)).Undecided;
        if (viewer.May(Right.ReadWholeQueue))
            return all;
        return new(all.Held, all.Reports, new([]), await access.SqlAsync(viewer, cancel))
        {
            Viewer = viewer,
            OwnParts = merged.PartsOf(viewer.Account ?? Guid.Empty),
            ForOthers = await ForOthersAsync(all.Reports, viewer, cancel),
        };
    }

    /// <summary>After <see cref="ChangeFeed.CurrentAsync"/>.</summary>
    public async Task<Undecided> CurrentAsync(Viewer viewer, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return await RecentAsync(viewer, cancel);
    }

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        foreach (var change in changes)
        {
            if (SubjectOf(change) is not { } subject)
                continue;
            if (_changed.Count < MaxChanged)
                _changed.Enqueue(subject);
            else
                Interlocked.Increment(ref _losses);
        }
        return Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel)
    {
        Interlocked.Increment(ref _losses);
        return Task.CompletedTask;
    }

    private static Guid? SubjectOf(RowChange change)
    {
        if (change.Table != CoreTables.Decision)
            return change.Table == CoreTables.Report ? change.Id : null;
        var property = change.TextIn("property");
        var isAboutApplicant = property is DecisionProperty.Role or DecisionProperty.Refused or AccountProperty.Unconfirmed;
        return isAboutApplicant || property is DecisionProperty.Review or DecisionProperty.Handled ? change.IdIn("subject_id") : null;
    }

    /// <param name="among">Gets a column, and returns the condition for the subjects that are read.</param>
    private static string Sql(Func<string, string> among) =>
        $"""
            SELECT 0, d.subject_id FROM decision d WHERE {among("d.subject_id")} AND {Approval.IsWaiting}
            UNION ALL SELECT 1, r.id FROM report r WHERE {among("r.id")} AND {Folding.Decided("r.id", DecisionProperty.Handled)} = ''
            UNION ALL SELECT 2, d.subject_id FROM decision d WHERE {among("d.subject_id")} AND {DecisionReader.IsReaderByChoice}
            """;

    /// <summary>A moved report keeps its time, and its copy names the topic in which it was written.</summary>
    private async Task<List<Guid>> ForOthersAsync(UndecidedIds reports, Viewer viewer, CancellationToken cancel)
    {
        List<Guid> found = [];
        if (reports.All.IsEmpty || viewer.Channels.IsEmpty)
            return found;
        const string OfCopy = "(SELECT c.topic_id FROM report_copy c WHERE c.report_id = r.id LIMIT 1)";
        List<Guid> own = [viewer.Account!.Value, .. merged.PartsOf(viewer.Account.Value)];
        var accounts = string.Join(',', own.Select(id => $"0x{id:N}"));
        var sql = $"""
            SELECT r.id, COALESCE({OfCopy}, p.topic_id) AS topic, r.post_id, {EditedWords.MayBeIn(accounts)},
              {EditedWords.AreInParts(feed.FollowedHere, accounts)}
            FROM report r JOIN post p ON p.id = r.post_id
            WHERE {reports.MayInclude("r.id")} AND {OpenReports.Condition} AND {TopicSql.Handles(viewer.Channels, "p.topic_id", "r.id")}
            """;
        var rows = await database.ReadAsync(c => c.QueryOnce<(byte[], byte[], byte[], bool, bool)>(sql), cancel);
        foreach (var (report, topic, post, mayBeInText, isInPart) in rows)
            if (
                isInPart
                || !await earlier.IncludeAsync(viewer, Ids.Of(topic), Ids.Of(report), seesHidden: true, cancel)
                || (mayBeInText && await database.ReadAsync(c => EditedWords.AreIn(c, Ids.Of(post), Ids.Of(report), own), cancel))
            )
                found.Add(Ids.Of(report));
        return found;
    }

    /// <summary>The cache runs one load at a time.</summary>
    private async Task<State> LoadAsync()
    {
        // The version without a table changes when any row may have changed, as after an import.
        var epoch = (All: feed.Versions.Of(), Losses: Interlocked.Read(ref _losses));
        var before = _known.Last(0) is { } last && last.Epoch == epoch ? last.Undecided : null;
        var subjects = ImmutableHashSet.CreateBuilder<Guid>();
        while (_changed.TryDequeue(out var subject))
            subjects.Add(subject);
        if (before is not null && subjects.Count == 0)
            return new(before, epoch);
        var changed = new UndecidedIds(subjects.ToImmutable());
        var sql = Sql(column => before is null ? "TRUE" : changed.MayInclude(column));
        try
        {
            var rows = await database.ReadAsync(c => c.QueryOnce<(int Kind, byte[] Subject)>(sql));
            var found = rows.ToLookup(row => row.Kind, row => Ids.Of(row.Subject));
            var topics = new TopicSql(Viewer.Staff, []);
            return new(
                new(With(before?.Held, found[0]), With(before?.Reports, found[1]), With(before?.Applicants, found[2]), topics),
                epoch
            );
        }
        catch
        {
            Interlocked.Increment(ref _losses);
            throw;
        }

        UndecidedIds With(UndecidedIds? known, IEnumerable<Guid> found) => new((known?.All.Except(changed.All) ?? []).Union(found));
    }

    private sealed record State(Undecided Undecided, (long All, long Losses) Epoch);
}
