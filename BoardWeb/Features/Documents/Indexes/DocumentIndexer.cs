using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Reading.Search;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Microsoft.Data.Sqlite;

namespace Connect.BoardWeb.Features.Documents.Indexes;

/// <summary>
/// Builds and updates this node's indexes on fields, each second and when a query waits for it. Without a declared index there is no
/// file. If the file fails, for example because the disk is full, queries only get slower.
/// </summary>
internal sealed partial class DocumentIndexer(
    BoardDatabase database,
    ChangeFeed feed,
    IndexDeclarations declarations,
    NodeSettings settings,
    TimeProvider time,
    ILogger<DocumentIndexer> log
) : BackgroundService
{
    private static readonly TimeSpan UpdateInterval = TimeSpan.FromSeconds(1),
        RetryInterval = TimeSpan.FromSeconds(30);

    /// <summary>The pause between the steps of a build, so that pages are not delayed. 2 ms.</summary>
    private static readonly TimeSpan BuildPause = TimeSpan.FromMilliseconds(2);

    /// <summary>A query waits so long for the indexes to catch up. Then it reads the documents without them. 1 s.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(1);

    private readonly WakeSignal _wake = new();
    private volatile Progress _progress = new(null, null, -1, -1);
    private volatile SqliteException? _damage;
    private IndexUpdate? _update;
    private (long Version, HashSet<IndexName> Names) _declared = (-1, []);

    /// <summary>Why the file cannot be used; null if it can.</summary>
    public string? Fault { get; private set; }

    private string FilePath => settings.Resolve(settings.Web.SearchFile) + ".documents";

    /// <summary>When the <see cref="IndexSource.Stamp"/> may have changed. Imports and repairs raise all versions.</summary>
    private long StampVersion => feed.Versions.Of(Erasure.Property, CoreTables.Decision);

    public bool IsBuilt(IndexName name) =>
        _progress is { File: { } file } progress
        && progress.Rows == database.Rows
        && file.Tables.Any(index => index.Name == name && index.BuiltTo is null);

    public void Wake() => _wake.Wake();

    /// <summary>The file, with all changes of a collection that the server had before this call; null if that takes too long.</summary>
    public async Task<IndexFile?> CurrentAsync(string collection, CancellationToken cancel)
    {
        await feed.LatestAsync(cancel);
        // Subjects share versions, so that of a collection can be higher than that of the table.
        var documents = Math.Min(feed.Versions.Of(collection, CoreTables.Document), feed.Versions.Of(CoreTables.Document));
        var stamp = StampVersion;
        for (var progress = _progress; progress is { File: not null, IsLate: false }; progress = _progress)
        {
            if (progress.Rows == database.Rows && progress.Documents >= documents && progress.Stamp >= stamp)
                return progress.File;
            _wake.Wake();
            try
            {
                await progress.Replaced.Task.WaitAsync(MaxWait, time, cancel);
            }
            catch (TimeoutException)
            {
                progress.IsLate = true;
            }
        }
        return null;
    }

    /// <summary>A reader has failed. A damaged file is built again.</summary>
    public void Report(SqliteException e)
    {
        if (SearchIndex.IsCorrupt(e) || !File.Exists(FilePath))
            _damage = e;
        else
            Log.Unusable(log, e.Message);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await feed.Started.WaitAsync(stoppingToken);
            while (true)
            {
                await _wake.WaitAsync(await TurnAsync(stoppingToken), time, stoppingToken);
                stoppingToken.ThrowIfCancellationRequested();
            }
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            // Stopping.
        }
        finally
        {
            Close();
        }
    }

    /// <returns>The time until the next turn.</returns>
    private async Task<TimeSpan> TurnAsync(CancellationToken cancel)
    {
        try
        {
            await CatchUpAsync(cancel);
            Fault = null;
            if (_update is not null && await _update.BuildAsync(cancel))
                return BuildPause;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or TimeoutException or (DbException and not SqliteException))
        {
            Log.Unreadable(log, e.Message);
        }
        catch (Exception e) when (!cancel.IsCancellationRequested)
        {
            Log.Unusable(log, Fault = e.Message);
            Close();
            _damage = e is SqliteException corrupt && SearchIndex.IsCorrupt(corrupt) ? corrupt : _damage;
            return RetryInterval;
        }
        return time.UntilTick(UpdateInterval);
    }

    /// <summary>Sends no statement if nothing has changed.</summary>
    private async Task CatchUpAsync(CancellationToken cancel)
    {
        var (documents, stamp, rows) = (feed.Versions.Of(CoreTables.Document), StampVersion, database.Rows);
        var catalog = Math.Max(
            feed.Versions.Of(IndexDeclarations.Catalog, CoreTables.Document),
            feed.Versions.Of(Removal.Property, CoreTables.Decision)
        );
        if (_declared.Version != catalog)
        {
            _declared = (catalog, [.. await declarations.ListAsync(null, cancel)]);
            _update?.Keep(_declared.Names);
            if (_declared.Names.Count == 0)
                Delete();
        }
        if (_damage is { } damage)
        {
            Log.Unusable(log, damage.Message);
            Delete();
        }
        // Until the daemon has answered, it is not known whether rows were repaired while the board was stopped.
        if (_declared.Names.Count == 0 || rows.Name is null)
            return;
        if (_update is null || rows != _progress.Rows || stamp != _progress.Stamp)
        {
            var source = await IndexSource.OpenAsync(database, rows.Name, cancel);
            if (source.Stamp != _update?.Stamp)
            {
                Close();
                _update = await IndexUpdate.OpenAsync(FilePath, source, feed, cancel);
                _update.Keep(_declared.Names);
            }
        }
        if (documents != _progress.Documents)
            await _update!.FollowAsync(cancel);
        Publish(new(_update!.File, rows, documents, stamp));
    }

    private void Publish(Progress next)
    {
        (var last, _progress) = (_progress, next);
        last.Replaced.TrySetResult();
    }

    private void Close()
    {
        Publish(new(null, null, -1, -1));
        _update?.File.Dispose();
        _update = null;
    }

    private void Delete()
    {
        Close();
        if (Directory.Exists(Path.GetDirectoryName(FilePath)))
            SearchIndex.Delete(FilePath);
        _damage = null;
    }

    /// <summary>What the file contains: the rows up to these <see cref="Versions"/>.</summary>
    private sealed record Progress(IndexFile? File, RowsVersion? Rows, long Documents, long Stamp)
    {
        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>A query has waited in vain, so further ones do not wait.</summary>
        public bool IsLate { get; set; }
    }

    private static partial class Log
    {
        [LoggerMessage(LogLevel.Debug, "Documents for the indexes cannot be read: {Reason}")]
        public static partial void Unreadable(ILogger logger, string reason);

        [LoggerMessage(LogLevel.Warning, "The indexes of documents cannot be used, so queries are slower: {Reason}")]
        public static partial void Unusable(ILogger logger, string reason);
    }
}
