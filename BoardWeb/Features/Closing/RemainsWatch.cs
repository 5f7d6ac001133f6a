using System.Data.Common;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Closing;

/// <summary>Erases <see cref="Remains"/>. The node that closes an account begins at once. The node that sends mail looks again afterwards:
/// the first one can fail, and rows can arrive later from the other side of a partition.</summary>
public sealed class RemainsWatch(
    Remains remains,
    ClosedAccounts accounts,
    SenderSelection sender,
    IHostApplicationLifetime lifetime,
    ILogger<RemainsWatch> log
) : SenderWork("closed accounts", sender), IProjection
{
    private volatile Dictionary<Guid, bool> _closed = [];

    /// <summary>Erases what these accounts have left. A failure is only logged, because the next look repeats the work.</summary>
    public async Task EraseAsync(params Guid[] closed)
    {
        using var acting = Actor.OfJob("closed accounts").Begin();
        try
        {
            await remains.EraseAsync(closed, lifetime.ApplicationStopped);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            log.LogWarning("The work is not finished, and will be repeated: {Reason}", e.Message);
        }
    }

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        List<Guid> decided =
        [
            .. changes
                .Where(c => PropertyOf(c) is DecisionProperty.Erased or DecisionProperty.PostsErased)
                .Select(c => c.IdIn("subject_id")),
        ];
        if (decided.Count > 0 && await accounts.ReadAsync(decided, cancel) is { Count: > 0 })
            await ResetAsync(cancel);
        if (_closed.Count == 0)
            return;
        if (changes.Any(MayRemain) || await HasCopiedPostsAsync(changes, cancel))
            Want();
        foreach (var rows in changes.Where(RemainsIfOwn).GroupBy(c => c.Table, c => c.Id))
            if (await accounts.HaveWrittenAsync(rows.Key, rows, cancel))
                Want();
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        _closed = await accounts.ReadAsync(null, cancel);
        if (_closed.Count > 0)
            Want();
    }

    protected override Task WorkAsync(CancellationToken cancel) => remains.EraseAsync(null, cancel);

    /// <summary>A move on another node can copy a post before its erasure has arrived there.</summary>
    private async Task<bool> HasCopiedPostsAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel) =>
        changes.Where(c => c.Table == CoreTables.ImportNote).Select(c => c.IdIn("topic_id")).Distinct().ToList() is [_, ..] topics
        && _closed.Where(account => account.Value).Select(account => account.Key).ToList() is [_, ..] erasing
        && await accounts.HavePostsLeftAsync(erasing, topics, cancel);

    private static string? PropertyOf(RowChange change) => change.Table == CoreTables.Decision ? change.TextIn("property") : null;

    /// <summary>The feed does not name their authors. Collections with a colon are the board's own: galleries and rides.</summary>
    private static bool RemainsIfOwn(RowChange change) =>
        change.Table == CoreTables.TopicTag
        || PropertyOf(change) == DecisionProperty.Title
        || (change.Table == CoreTables.Document && change.TextIn("collection").Contains(':', StringComparison.Ordinal));

    /// <summary>Files are not followed. They come with a post, a picture, or the choice of an avatar.</summary>
    private bool MayRemain(RowChange change) =>
        change.IsImport
        || (change.Table == CoreTables.Post && _closed.GetValueOrDefault(change.IdIn("author_id")))
        || (change.Table == CoreTables.Decision && _closed.ContainsKey(change.IdIn("subject_id")))
        || PropertyOf(change) == AccountProperty.Merged;
}
