using System.Collections.Concurrent;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.SharedPosts;

/// <summary>Knows from memory which posts are shared. A moved post is a copy, so the latest decision on any of its copies counts.</summary>
public sealed class SharingDirectory(BoardDatabase database, DecisionReader decisions, ChangeFeed feed) : IProjection, ISharedPosts
{
    /// <summary>The maximum number of moved posts whose copies are cached, about 200 bytes each.</summary>
    private const int MaxMoved = 20_000;

    private readonly Cache<Guid, Guid[]> _copies = new(MaxMoved, feed.Versions, (post, _) =>
        feed.Versions.Of(post, CoreTables.PostRevision)
    );

    private volatile ConcurrentDictionary<Guid, Decision> _latest = new();
    private volatile bool _isUsed;

    /// <summary>False if no post was ever shared.</summary>
    public bool IsUsed => _isUsed;

    /// <summary>The posts that are or were shared, without their copies.</summary>
    public IEnumerable<Guid> Posts => _latest.Keys;

    public static bool HasCopies(PostView post) => post.State.Newest != Guid.Empty;

    public static bool Shares(Decision? decision) => decision?.Value == Values.Yes;

    public async ValueTask<bool> IsSharedNowAsync(PostView post, CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return Shares(await DecisionOnAsync(post, cancel));
    }

    public async ValueTask<Guid?> SharedSinceAsync(PostView post, CancellationToken cancel)
    {
        await feed.RecentAsync(cancel);
        return await DecisionOnAsync(post, cancel) is { } decision && Shares(decision) ? decision.Id : null;
    }

    /// <summary>As of the feed's last step; null if the post was never shared.</summary>
    public async ValueTask<Decision?> DecisionOnAsync(PostView post, CancellationToken cancel) =>
        IsUsed && HasCopies(post) ? LatestOf((await CopiesAsync([post.Id], cancel))[post.Id]) : _latest.GetValueOrDefault(post.Id);

    public Decision? LatestOf(IEnumerable<Guid> copies) =>
        RowOrder.Latest(copies.Select(_latest.GetValueOrDefault).OfType<Decision>(), decision => decision.Id);

    /// <summary>For each post, itself and its copies.</summary>
    public Task<Dictionary<Guid, Guid[]>> CopiesAsync(IEnumerable<Guid> posts, CancellationToken cancel) =>
        _copies.GetAllAsync(
            posts,
            async missing =>
            {
                var families = await database.ReadAsync(c => PostFamilies.Of(c, missing));
                return missing.ToDictionary(id => id, id => families.GetValueOrDefault(id)?.Posts.Select(p => p.Id).ToArray() ?? [id]);
            },
            cancel
        );

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var decided = changes.Where(c => c.Table == CoreTables.Decision && c.TextIn("property") == SharedPostKinds.Shared);
        if (changes.Any(c => c.Table == CoreTables.ImportNote))
            await ResetAsync(cancel);
        else if (decided.Select(c => c.IdIn("subject_id")).ToList() is [_, ..] posts)
        {
            foreach (var (post, state) in await database.ReadAsync(c => decisions.Of(c, posts), cancel))
                if (state[SharedPostKinds.Shared] is { } decision)
                    _latest[post] = decision;
            _isUsed = true;
        }
        else
            return;
        // Pages for guests can have been made since the rows arrived.
        if (IsUsed)
            feed.Versions.Add(CoreTables.Decision);
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var all = await database.ReadAsync(c => decisions.Latest(c, SharedPostKinds.Shared, "", int.MaxValue), cancel);
        _latest = new(all.ToDictionary(decision => decision.Subject));
        _isUsed = all.Count > 0;
    }
}
