using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation.Spam;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations;

/// <summary>Holds the posts whose reports came through several nodes, of which none had them all.</summary>
public sealed class ReportHoldWatch(
    BoardDatabase database,
    Versions versions,
    BoardSettingsReader settings,
    ModerationBacklog backlog,
    PostReader posts,
    ReportHolds holds,
    SenderSelection sender
) : IJobSource
{
    /// <summary>The version of the reports at the last look.</summary>
    private long? _seen;

    public IEnumerable<Job> Jobs => [Job.Every("reported posts", TimeSpan.FromSeconds(10), LookAsync)];

    private async Task LookAsync(CancellationToken cancel)
    {
        var version = versions.Of(CoreTables.Report);
        if (!settings.Current.Spam.HasRules || !sender.IsThisNode || version == _seen)
            return;
        var sql = $"""
            SELECT r.post_id FROM report r WHERE {(await backlog.CurrentAsync(Viewer.Staff, cancel)).IsOpenReport}
            GROUP BY r.post_id HAVING COUNT(*) >= {ReportHolds.Reporters} ORDER BY r.post_id DESC LIMIT {Undecided.MaxCounted}
            """;
        var reported = (await database.ReadAsync(c => c.QueryOnce<byte[]>(sql), cancel)).ConvertAll(Ids.Of);
        foreach (var post in (await posts.Uncounted.FindAsync(reported, Viewer.Staff, cancel)).Values)
            await holds.ConsiderAsync(post);
        _seen = version;
    }
}
