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

/// <summary>
/// Knows what is <see cref="Undecided"/>. Rows never change, so no index separates it from all that was ever decided. The feed only notes
/// which subjects have new rows, and the next moderator's request reads them (docs/adr/0064).
/// </summary>
public sealed class ModerationBacklog(
    BoardDatabase database,
    ChangeFeed feed,
    TopicDirectory directory,
    TopicRenewal renewal,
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
        var topics = await access.SqlAsync(viewer, cancel);
        var reports = InChannels(all.Reports);
        return new(InChannels(all.Held), reports, new([]), topics)
        {
            Entries = all.Entries,
            Viewer = viewer,
            OwnParts = merged.PartsOf(viewer.Account ?? Guid.Empty),
            ForOthers = await ForOthersAsync(reports, viewer, cancel),
        };

        UndecidedIds InChannels(UndecidedIds subjects) => new([.. subjects.All.Where(subject => MayBeThere(all.Entries[subject].Topic))]);

        bool MayBeThere(Guid topic) => !directory.Known.Contains(topic) || viewer.Channels.Contains(directory.Known.ChannelOf(topic));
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
            SELECT 0, d.subject_id, d.id, d.subject_id,
              COALESCE((SELECT p.topic_id FROM post p WHERE p.id = d.subject_id), (SELECT t.id FROM topic t WHERE t.id = d.subject_id))
            FROM decision d WHERE {among("d.subject_id")} AND {Approval.IsWaiting}
            UNION ALL SELECT 1, r.id, r.id, r.post_id, (SELECT p.topic_id FROM post p WHERE p.id = r.post_id)
            FROM report r WHERE {among("r.id")} AND {Folding.Decided("r.id", DecisionProperty.Handled)} = ''
            UNION ALL SELECT 2, d.subject_id, d.id, d.subject_id, NULL
            FROM decision d WHERE {among("d.subject_id")} AND {DecisionReader.IsReaderByChoice}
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
        var examples = new Dictionary<Guid, Guid>();
        foreach (var (report, topic, post, mayBeInText, isInPart) in rows)
            if (
                isInPart
                || !await earlier.IncludeAsync(viewer, WithSamePast(Ids.Of(topic)), Ids.Of(report), seesHidden: true, cancel)
                || (mayBeInText && await database.ReadAsync(c => EditedWords.AreIn(c, Ids.Of(post), Ids.Of(report), own), cancel))
            )
                found.Add(Ids.Of(report));
        return found;

        // The topics without a decision have had the readers of their channel, so one of them stands for all.
        Guid WithSamePast(Guid topic)
        {
            if (renewal.AsWritten(topic) is not { People: null, Channel: var channel })
                return topic;
            examples.TryAdd(channel, topic);
            return examples[channel];
        }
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
            var rows = await database.ReadAsync(c =>
                c.QueryOnce<(int Kind, byte[] Subject, byte[] Since, byte[] Post, byte[]? Topic)>(sql)
            );
            var found = rows.ToLookup(row => row.Kind, row => Ids.Of(row.Subject));
            var entries = (before?.Entries ?? []).RemoveRange(changed.All).ToBuilder();
            foreach (var row in rows)
                entries[Ids.Of(row.Subject)] = new(Ids.Of(row.Since), Ids.Of(row.Post), Ids.OrNull(row.Topic) ?? Guid.Empty);
            var (held, reports) = (With(before?.Held, found[0]), With(before?.Reports, found[1]));
            var undecided = new Undecided(held, reports, With(before?.Applicants, found[2]), new(Viewer.Staff, []));
            return new(undecided with { Entries = entries.ToImmutable() }, epoch);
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
