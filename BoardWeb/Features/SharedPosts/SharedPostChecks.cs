using System.Collections.Concurrent;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.SharedPosts;

/// <summary>Runs <see cref="LateTicks"/>, <see cref="ReplacedEdits"/> and <see cref="WithdrawnEdits"/> for the shared or ticked posts about
/// which rows have arrived.</summary>
public sealed class SharedPostChecks(
    SharingDirectory sharing,
    BoardDatabase database,
    WriteBatcher writes,
    ReplacedEdits replaced,
    WithdrawnEdits withdrawn,
    LateTicks late
) : IProjection
{
    /// <summary>The number of posts in one run, so that a start causes little load.</summary>
    private const int AtOnce = 200;

    /// <summary>If more posts wait, all shared posts are checked instead.</summary>
    private const int MaxChanged = 100_000;

    private readonly ConcurrentDictionary<Guid, bool> _changed = new();

    /// <summary>The next run must find the ticked posts, which are not in memory.</summary>
    private volatile bool _lacksTicked;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var decided = changes.Where(c => c.Table == CoreTables.Decision).ToLookup(c => c.TextIn("property"), c => c.IdIn("subject_id"));
        if (decided.Contains(Removal.Property) || decided.Contains(DecisionProperty.PostsErased) || _changed.Count > MaxChanged)
            return ResetAsync(cancel);
        var revised = changes.Where(c => c.Table == CoreTables.PostRevision).Select(c => c.IdIn("post_id"));
        foreach (var post in revised.Concat(decided[SharedPostKinds.Shared]))
            _changed[post] = true;
        return Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel)
    {
        _changed.Clear();
        _lacksTicked = true;
        foreach (var post in sharing.Posts)
            _changed[post] = true;
        return Task.CompletedTask;
    }

    public async Task LookAsync(CancellationToken cancel)
    {
        if ((_changed.IsEmpty && !_lacksTicked) || writes.Closed is not null)
            return;
        if (_lacksTicked)
            await AddTickedAsync(cancel);
        List<Guid> some = [.. _changed.Keys.Take(AtOnce).Where(post => _changed.TryRemove(post, out _))];
        if (some.Count == 0)
            return;
        try
        {
            var all = (await sharing.CopiesAsync(some, cancel)).Values;
            var ticked = await database.ReadAsync(c => EditParents.PostsAmong(c, [.. all.SelectMany(copies => copies)]), cancel);
            foreach (var copies in all.Where(each => sharing.LatestOf(each) is not null || each.Any(ticked.Contains)))
                await CheckAsync(copies, cancel);
        }
        catch
        {
            some.ForEach(post => _changed[post] = true);
            throw;
        }
    }

    private async Task AddTickedAsync(CancellationToken cancel)
    {
        _lacksTicked = false;
        try
        {
            foreach (var post in await database.ReadAsync(c => EditParents.PostsAmong(c, null), cancel))
                _changed[post] = true;
        }
        catch
        {
            _lacksTicked = true;
            throw;
        }
    }

    private async Task CheckAsync(Guid[] copies, CancellationToken cancel)
    {
        var changes = await database.ReadAsync(c => PostRevisions.Every(c, copies), cancel);
        List<Revision> edits =
        [
            .. changes.Where(change => change.Kind == RevisionKind.Edit && !IdMarks.IsDerived(change.Id)).OrderBy(edit => edit.Id),
        ];
        if (edits.Count == 0 || changes.Exists(change => change.Kind == RevisionKind.Erase))
            return;
        // Its rows lead to the next check.
        if (await late.SettleAsync(copies, edits, cancel) || sharing.LatestOf(copies) is null)
            return;
        await replaced.TellAsync([.. edits.TakeLast(PostReader.MaxHistory)], cancel);
        await withdrawn.TakeBackAsync(copies, edits, cancel);
    }
}

/// <summary>Its job needs no query unless rows have arrived.</summary>
public sealed class SharedPostWatch(SharedPostChecks checks) : IJobSource
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    public IEnumerable<Job> Jobs => [Job.Every("shared posts", Pause, checks.LookAsync)];
}
