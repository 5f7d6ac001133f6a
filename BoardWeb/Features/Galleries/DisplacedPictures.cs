using System.Collections.Concurrent;
using System.Data.Common;
using System.Threading.Channels;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>Two nodes can give one key to two pictures, at the same moment or during a partition. The later one has the key, so this adds
/// the earlier one again under another key. Every node does so when it has both rows, and all choose the same key.</summary>
public sealed partial class DisplacedPictures(
    DocumentStore store,
    GalleryTable table,
    FileReader files,
    TimeProvider time,
    ILogger<DisplacedPictures> log
) : BackgroundService, IProjection
{
    /// <summary>The number of latest revisions of a key that are compared.</summary>
    private const int MaxRevisions = 200;

    /// <summary>The maximum number of keys that wait. Beyond it, all galleries are searched.</summary>
    private const int MaxWaiting = 10_000;

    /// <summary>The pause after the database server has failed. 5 s.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5);

    /// <summary>Stands for all keys.</summary>
    private static readonly (string, string) All = ("", "");

    private readonly ConcurrentDictionary<(string Collection, string Key), bool> _waiting = new();
    private readonly Channel<bool> _arrived = Channel.CreateBounded<bool>(1);

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        foreach (var change in changes)
            if (
                change.Table == CoreTables.Document
                && change.TextIn("collection").StartsWith(PictureEntry.Collections, StringComparison.Ordinal)
            )
                Add(_waiting.Count < MaxWaiting ? (change.TextIn("collection"), change.TextIn("doc_key")) : All);
        return Task.CompletedTask;
    }

    public Task ResetAsync(CancellationToken cancel)
    {
        Add(All);
        return Task.CompletedTask;
    }

    /// <summary>Adds the pictures that have lost this key again, unless that was done before.</summary>
    /// <returns>Their files.</returns>
    public async Task<List<Guid>> RestoreAsync(string collection, string key, CancellationToken cancel)
    {
        var (restored, replaced) = (new List<Guid>(), new HashSet<Guid?>());
        var revisions = await store.RevisionsAsync(collection, key, null, MaxRevisions, cancel);
        var entries = revisions.ConvertAll(revision => revision.As<PictureEntry>());
        for (var i = 1; i < entries.Count; i++)
        {
            replaced.Add(entries[i - 1]?.Replaces);
            if (entries[i] is not { } lost || entries[i - 1]?.Displaces(lost) != true)
                continue;
            if (replaced.Contains(lost.File) || lost.File == entries[0]?.File)
                continue;
            await AddAsync(collection, revisions[i], lost, cancel);
            restored.Add(lost.File);
        }
        return restored;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var acting = Actor.OfJob("displaced pictures").Begin();
        await foreach (var _ in _arrived.Reader.ReadAllAsync(stoppingToken))
        foreach (var key in _waiting.Keys)
            await CheckAsync(key, stoppingToken);
    }

    private void Add((string, string) key)
    {
        _waiting[key] = true;
        _arrived.Writer.TryWrite(true);
    }

    private async Task CheckAsync((string Collection, string Key) waiting, CancellationToken cancel)
    {
        _waiting.TryRemove(waiting, out _);
        try
        {
            if (waiting == All)
                (await table.SharedKeysAsync(cancel)).ForEach(Add);
            else
                await RestoreAsync(waiting.Collection, waiting.Key, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            LogNotNow(e.Message);
            await Task.Delay(Pause, time, cancel);
            Add(waiting);
        }
        catch (Exception e) when (!cancel.IsCancellationRequested)
        {
            LogFailed(e, waiting.Collection); // no row may stop the board
        }
    }

    private async Task AddAsync(string collection, Document revision, PictureEntry lost, CancellationToken cancel)
    {
        // The daemon can be faster, and erase the key with the later picture. The earlier one then gets a plain name, unless it has one.
        var isErased = revision.Key.StartsWith(Erasure.NoKey, StringComparison.Ordinal);
        if (
            isErased
            && Guid.TryParse(collection.AsSpan(PictureEntry.Collections.Length), out var gallery)
            && await table.KeysWithAsync(gallery, lost.File, cancel) is [_, ..]
        )
            return;
        var key = PictureKeys.OfDisplaced(isErased ? PictureKeys.OfFile(null) : revision.Key, lost.File);
        // With any revision of the new key, the picture was added before. It can be deleted since then.
        if (
            await store.RevisionsAsync(collection, key, null, 1, cancel) is []
            && await files.FindAsync([lost.File], cancel) is not [{ IsErased: true }]
        )
            await store.WriteAsync(new(collection, key, revision.Author, lost) { If = current => current is null }, cancel);
    }

    [LoggerMessage(LogLevel.Debug, "Galleries were not searched for pictures with the same key, and will be later: {Reason}")]
    private partial void LogNotNow(string reason);

    [LoggerMessage(LogLevel.Error, "The search for pictures with the same key failed in {Collection}")]
    private partial void LogFailed(Exception error, string collection);
}
