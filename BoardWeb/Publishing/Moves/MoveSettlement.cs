using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Moves;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Publishing.Moves;

/// <summary>
/// Writes the <see cref="PostFamily.Corrections"/> of moved posts. Texts are hidden without them, but counts, lists and open pages
/// know only a post's own rows. Families ignore these rows, so every node may write them.
/// </summary>
public sealed class MoveSettlement(BoardDatabase database, WriteBatcher writes, RowDates dates, TimeProvider time) : IProjection
{
    /// <summary>The number of posts with revisions that one call checks after a start or a repair.</summary>
    private const int CheckedAtOnce = 5000;

    /// <summary>If more posts and topics wait, all posts are checked instead.</summary>
    private const int MaxChanged = 100_000;

    /// <summary>The maximum number of corrections of one post in an hour. A node that lacks a row and the others undo each other's
    /// corrections until a repair.</summary>
    private const int MaxPerHour = 50;

    private readonly ConcurrentDictionary<Guid, bool> _changed = new();

    /// <summary>The post after which the check of all posts goes on; null if it has ended.</summary>
    private StrongBox<Guid>? _checked;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var imported = changes.Where(c => c.Table == CoreTables.ImportNote).Select(c => c.IdIn("topic_id"));
        foreach (var subject in PostFamilies.SubjectsOf(changes).Concat(imported))
            if (_changed.TryAdd(subject, true) && _changed.Count > MaxChanged)
                return ResetAsync(cancel);
        return Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel)
    {
        _changed.Clear();
        Volatile.Write(ref _checked, new(Guid.Empty));
        return Task.CompletedTask;
    }

    /// <summary>Checks the posts that have changed since the last call, and some more after a reset.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer, or the node accepts no writes.</exception>
    public async Task SettleAsync(CancellationToken cancel)
    {
        List<Guid> changed = [.. _changed.Keys.Where(subject => _changed.TryRemove(subject, out _))];
        try
        {
            await SettleAsync(changed, cancel);
        }
        catch
        {
            changed.ForEach(subject => _changed[subject] = true);
            throw;
        }
        if (Volatile.Read(ref _checked) is not { } after)
            return;
        var (copies, last) = await database.ReadAsync(c => PostFamilies.CopiesAfter(c, after.Value, CheckedAtOnce), cancel);
        await SettleAsync(copies, cancel);
        Interlocked.CompareExchange(ref _checked, last is { } post ? new(post) : null, after);
    }

    private async Task SettleAsync(List<Guid> subjects, CancellationToken cancel)
    {
        await foreach (var families in PostFamilies.OfMovedAsync(database, subjects, cancel))
            await Task.WhenAll(families.Where(family => family.Corrections(() => Guid.Empty).Any()).Select(CorrectAsync));
    }

    private async Task CorrectAsync(PostFamily family)
    {
        if (family.CorrectedAfter(time.GetUtcNow().AddHours(-1), dates) >= MaxPerHour)
            _changed[family.Id] = true;
        else
            await writes.WriteAsync(new(next => [.. family.Corrections(next)]) { After = family.State.Newest });
    }
}
