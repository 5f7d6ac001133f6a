using System.Collections.Concurrent;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Views;

/// <summary>The saved views of all topics, so that no page needs a query for them. After a reset and on each new day, all are read again.
/// A job reads what is too much for one step of the feed, while pages show the sums from before.</summary>
public sealed class ViewDirectory(BoardDatabase database, ViewTable table, ViewCounter counter, ChangeFeed feed, TimeProvider time)
    : IProjection,
        IJobSource,
        ITopicFigure
{
    /// <summary>A topic can have thousands of rows, and pages wait for the feed.</summary>
    private const int TopicsAtOnce = 20;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5),
        BetweenParts = TimeSpan.FromMilliseconds(100);

    private readonly ConcurrentDictionary<Guid, TopicViews> _sums = new();

    /// <summary>The topics with rows that are not in their sums yet.</summary>
    private readonly HashSet<Guid> _changed = [];

    /// <summary>Null if all topics have been read since <see cref="_day"/> began.</summary>
    private volatile Pass? _pass;
    private DateTime _day;
    private bool _hasNews;

    /// <summary>As of the feed's last step, whoever can see the topics. A change counts in the version of the table.</summary>
    public IReadOnlyDictionary<Guid, TopicViews> Known => _sums;

    public IEnumerable<Job> Jobs => [new("sums of views", Period, ContinueAsync)];

    private bool HasWork => _pass is not null || _changed.Count > 0;

    private DateTime Today => time.GetUtcNow().UtcDateTime.Date;

    public string? TextOf(Guid topic) => Known.GetValueOrDefault(topic).Total is > 0 and var views ? T.Count("Top.Views", views) : null;

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var (waiting, imported) = (_changed.Count, new HashSet<Guid>());
        foreach (var row in changes)
            if (row.Table == CoreTables.ViewCount)
                _changed.Add(row.IdIn("topic_id"));
            else if (row.Table == CoreTables.ImportNote)
                imported.Add(row.IdIn("topic_id"));
            else if (row.Table == CoreTables.Decision && row.TextIn("property") == TopicKinds.ViewsReset)
            {
                _changed.Add(row.IdIn("subject_id"));
                counter.Unsaved.TryRemove(row.IdIn("subject_id"), out _);
            }
        if (imported.Count > 0)
            _changed.UnionWith(await database.ReadAsync(c => ViewTable.WithRows(c, imported), cancel));
        if (_changed.Count > waiting)
            await ReadChangedAsync();
        Announce();
    }

    public Task ResetAsync(CancellationToken cancel)
    {
        _day = Today;
        _pass = new(Guid.Empty, [.. _sums.Keys]);
        return ReadPartAsync();
    }

    private async Task<TimeSpan?> ContinueAsync(CancellationToken cancel)
    {
        if (feed.Started.IsCompleted && (HasWork || _day != Today))
            await feed.InTurnAsync(() => _day == Today ? ReadPartAsync() : ResetAsync(cancel), cancel);
        return HasWork ? BetweenParts : null;
    }

    private async Task ReadChangedAsync()
    {
        if (_changed.Take(TopicsAtOnce).ToList() is not [_, ..] topics)
            return;
        Set(await database.ReadAsync(c => table.Of(c, topics, Today)));
        _changed.ExceptWith(topics);
    }

    private async Task ReadPartAsync()
    {
        await ReadChangedAsync();
        if (_pass is { } pass)
            await ReadAfterAsync(pass);
        Announce();
    }

    private async Task ReadAfterAsync(Pass pass)
    {
        var (sums, last) = await database.ReadAsync(c => table.After(c, pass.After, Today));
        Set(sums);
        _pass = last is null ? null : pass with { After = last.Value };
        if (last is null)
            Set(pass.NotFound.ToDictionary(topic => topic, _ => default(TopicViews)));
    }

    private void Set(Dictionary<Guid, TopicViews> sums)
    {
        foreach (var (topic, views) in sums)
        {
            _hasNews |= Known.GetValueOrDefault(topic) != views;
            _sums[topic] = views;
            _pass?.NotFound.Remove(topic);
        }
    }

    /// <summary>Once for all parts, because it outdates the pages of guests and the lists of top topics.</summary>
    private void Announce()
    {
        if (!_hasNews || HasWork)
            return;
        _hasNews = false;
        feed.Versions.Add(CoreTables.ViewCount);
    }

    /// <param name="NotFound">Those that are left at the end have lost their rows.</param>
    private sealed record Pass(Guid After, HashSet<Guid> NotFound);
}
