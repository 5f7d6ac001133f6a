using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.FileStores;

/// <summary>Finds the contents for <see cref="ContentCleanup"/>: soon after an erasure, and else by their uploads. Each move begins with
/// an upload. Recent ones are read often, and all only once a day.</summary>
public sealed class CleanupWatch : SenderWork, IProjection, IDisposable
{
    /// <summary>How often uploads are read, and how far back from the previous time.</summary>
    private static readonly TimeSpan Often = TimeSpan.FromMinutes(1),
        OftenBack = TimeSpan.FromHours(1),
        Seldom = TimeSpan.FromHours(1),
        SeldomBack = ContentHistory.Expiry + Seldom,
        Wholly = TimeSpan.FromDays(1);

    private readonly ContentRows _rows;
    private readonly ContentCleanup _cleanup;
    private readonly WriteBatcher _writes;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private readonly SemaphoreSlim _turn = new(1);
    private HashSet<Guid> _erased = [],
        _waiting = [];
    private DateTimeOffset _lastOften,
        _lastSeldom,
        _lastWhole;
    private long _erasures,
        _erasuresRead;

    public CleanupWatch(ContentRows rows, ContentCleanup cleanup, WriteBatcher writes, SenderSelection sender, TimeProvider time)
        : base("bucket cleanup", sender)
    {
        (_rows, _cleanup, _writes, _time) = (rows, cleanup, writes, time);
        _timer = time.CreateTimer(_ => Want(), null, TimeSpan.Zero, Often);
    }

    protected override Exception? PartFault => _cleanup.Fault;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel) =>
        changes.Any(c => c.Table == CoreTables.Decision && c.TextIn("property") == Erasure.Property)
            ? ResetAsync(cancel)
            : Task.CompletedTask;

    public Task ResetAsync(CancellationToken cancel)
    {
        Interlocked.Increment(ref _erasures);
        Want();
        return Task.CompletedTask;
    }

    /// <summary>Does the work that is due now.</summary>
    /// <param name="wholly">Reads all uploads and erasures.</param>
    public async Task LookAsync(bool wholly, CancellationToken cancel)
    {
        // A node that accepts no writes can lack rows.
        if (_writes.Closed is not null)
            return;
        await _turn.WaitAsync(cancel);
        try
        {
            var now = _time.GetUtcNow();
            await LookAsync(now, wholly || (now - _lastWhole).Duration() > Wholly, cancel);
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose()
    {
        _timer.Dispose();
        _turn.Dispose();
    }

    protected override Task WorkAsync(CancellationToken cancel) => LookAsync(wholly: false, cancel);

    private async Task LookAsync(DateTimeOffset now, bool isWhole, CancellationToken cancel)
    {
        var (isSeldom, erasures) = (isWhole || (now - _lastSeldom).Duration() > Seldom, Interlocked.Read(ref _erasures));
        HashSet<Guid> known = [.. _waiting],
            waiting = [];
        // The row that names an erased content can arrive after the decision.
        if ((isSeldom || erasures != _erasuresRead) && await _rows.HasObjectsAsync(cancel))
        {
            var erased = await _rows.ErasedAsync(cancel);
            known.UnionWith(isWhole ? erased : erased.Except(_erased));
            (_erased, _erasuresRead, _waiting) = (erased, erasures, known);
        }
        _cleanup.Fault = null;
        foreach (var some in known.Chunk(ContentRows.Page))
            waiting.UnionWith(await _cleanup.RunAsync(some, _erased, cancel));
        var after = Guid.Empty;
        if (!isWhole)
            after = Uuid7.LowestAt(isSeldom ? _lastSeldom - SeldomBack : _lastOften - OftenBack);
        while (await _rows.UploadsAsync(after, cancel) is [.., var last] uploads)
        {
            List<Guid> contents = [.. uploads.Select(upload => upload.Content).Where(id => !known.Contains(id)).Distinct()];
            if (contents.Count > 0)
                waiting.UnionWith(await _cleanup.RunAsync(contents, _erased, cancel));
            after = last.Id;
        }
        (_waiting, _lastOften) = (waiting, now);
        if (isSeldom)
            _lastSeldom = now;
        if (isWhole)
            _lastWhole = now;
    }
}
