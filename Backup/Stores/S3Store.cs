using Amazon.S3.Model;
using Connect.Backup.Format;
using Connect.Backup.Support;
using Connect.Node;
using Connect.Node.Files;
using Connect.Node.Settings;
using Microsoft.Win32.SafeHandles;

namespace Connect.Backup.Stores;

/// <summary>Backups in a bucket of S3 or of a compatible server. Credentials, region and endpoint are found as by other AWS tools. Files
/// pass through the cache folder, encrypted, so that a slow network does not keep a snapshot open.</summary>
internal sealed class S3Store : IBackupStore
{
    public const string Scheme = "s3://";

    /// <summary>For deleting an object after a failure. An interrupted command is killed after two minutes.</summary>
    private static readonly TimeSpan CleanUpDeadline = TimeSpan.FromMinutes(1);

    private readonly string _bucket;
    private readonly string _prefix;
    private readonly FolderStore _local;
    private readonly S3Calls _calls;
    private readonly OldVersions _versions;

    /// <param name="server">Its address and keys; null for those of this process.</param>
    public S3Store(string url, FileSettings? server, IRingProgress progress)
        : this(
            url,
            new(configuration => server is null ? new(configuration) : Bucket.ClientOf(server), progress),
            Path.Combine(CacheFolder.Path, "backups")
        ) => SecretKey = server?.SecretKey ?? Environment.GetEnvironmentVariable("AWS_SECRET_ACCESS_KEY");

    /// <param name="url">Like <c>s3://bucket/prefix</c>.</param>
    /// <param name="cache">The folder through which files pass.</param>
    /// <exception cref="UsageException">It has no bucket.</exception>
    public S3Store(string url, S3Calls calls, string cache)
    {
        (_calls, _local) = (calls, new(cache));
        var parts = url[Scheme.Length..].Split('/', 2);
        if (parts[0].Length == 0 || !parts[0].All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_'))
            throw new UsageException(
                "The address must be like s3://bucket/prefix, without credentials or a port (docs/operate/backup.md)."
            );
        var folder = parts is [_, var rest] ? rest.Trim('/') : "";
        (_bucket, _prefix) = (parts[0], folder.Length == 0 ? "" : folder + "/");
        _versions = new(calls, _bucket, _prefix);
    }

    public string? SecretKey { get; }

    public bool KeepsVersions => _versions.Stay;

    public string Locate(string name) => $"{Scheme}{_bucket}/{_prefix}{name}";

    public Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel) => ListAsync("", cancel);

    public Task<IReadOnlyList<string>> ListAsync(string inner, CancellationToken cancel) =>
        ListAsync(inner, page => page.S3Objects?.Select(found => found.Key), cancel);

    public Task<IReadOnlyList<string>> FoldersAsync(string inner, CancellationToken cancel) =>
        ListAsync(inner, page => page.CommonPrefixes?.Select(folder => folder[..^1]), cancel);

    private Task<IReadOnlyList<string>> ListAsync(
        string inner,
        Func<ListObjectsV2Response, IEnumerable<string>?> keys,
        CancellationToken cancel
    ) =>
        _calls.SendAsync<IReadOnlyList<string>>(
            Locate(inner),
            async (s3, limit) =>
            {
                var (names, prefix) = (new List<string>(), inner.Length == 0 ? _prefix : $"{_prefix}{inner}/");
                var request = new ListObjectsV2Request
                {
                    BucketName = _bucket,
                    Prefix = prefix,
                    Delimiter = "/",
                };
                await foreach (var page in s3.Paginators.ListObjectsV2(request).Responses.WithCancellation(limit.Token))
                {
                    names.AddRange((keys(page) ?? []).Select(key => key[prefix.Length..]));
                    limit.CancelAfter(S3Calls.Deadline);
                }
                return names;
            },
            cancel
        );

    /// <remarks>The next backup deletes the parts that a failure leaves.</remarks>
    public async Task PutAsync(string name, Func<Stream, Task> write, CancellationToken cancel)
    {
        await using var file = _local.OpenScratch();
        await write(file);
        await file.FlushAsync(cancel);
        var stored = ObjectOf(name);
        using var note = file.Length > StoredObject.PartBytes ? UncheckedUpload.Begin(_local.Locate(""), stored.Url) : null;
        var version = await stored.UploadAsync(file.SafeFileHandle, id => note?.NoteParts(id), cancel);
        note?.Forget();
        _versions.Note(version);
        // Only the head and the state of a run are replaced, and only their names have no ending.
        if (!Path.HasExtension(name))
            await _versions.ReplaceAsync(_prefix + name, version, cancel);
    }

    public async Task<Stream> OpenAsync(string name, CancellationToken cancel)
    {
        var file = _local.OpenScratch();
        try
        {
            await DownloadAsync(name, file.SafeFileHandle, cancel);
            return file;
        }
        catch
        {
            await file.DisposeAsync();
            throw;
        }
    }

    public Task<byte[]> ReadAsync(string name, long from, int bytes, CancellationToken cancel) =>
        ObjectOf(name).ReadAsync(from, bytes, cancel);

    public string NewTemporaryFile() => _local.NewTemporaryFile();

    public void DeleteTemporaryFiles() => _local.DeleteTemporaryFiles();

    /// <remarks>The object is downloaded again and compared. If that does not succeed, it is deleted, now or by the next backup.</remarks>
    public async Task<string> PublishAsync(string temporaryFile, string name, CancellationToken cancel)
    {
        using var file = File.OpenHandle(temporaryFile);
        var (stored, notes) = (ObjectOf(name), _local.Locate(""));
        using var note = UncheckedUpload.Begin(notes, stored.Url);
        try
        {
            _versions.Note(await stored.UploadAsync(file, note.NoteParts, cancel));
            if (!await stored.HasContentsOfAsync(file, cancel))
                throw new BackupException($"{stored.Url} had other contents than were uploaded. Check the server.");
        }
        catch (Exception e) when (e is BackupException or OperationCanceledException)
        {
            var isDeleted = await TryDeleteAsync(note);
            cancel.ThrowIfCancellationRequested();
            var rest = isDeleted ? "The unchecked upload was deleted." : "The next backup will try to delete the unchecked upload.";
            throw new BackupException($"{e.Message} {rest}", e);
        }
        note.Forget();
        foreach (var left in UncheckedUpload.LeftIn(notes).Where(left => IsShared(left) || left.Url == Locate(Path.GetFileName(left.Url))))
        {
            // A sender has found that backup meanwhile, and its pieces need it.
            if (
                BackupName.In([Path.GetFileName(left.Url)]) is [var full]
                && (await FoldersAsync(BackupName.ChangesPrefix + full.Ring, cancel)).Any(run => run.Split('_')[0] == full.Stem)
            )
                left.Forget();
            else
                await TryDeleteAsync(left);
        }
        return temporaryFile;
    }

    public async Task<string> FetchAsync(string name, CancellationToken cancel)
    {
        var path = NewTemporaryFile();
        using var file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);
        await DownloadAsync(name, file, cancel);
        return path;
    }

    public async Task DeleteAsync(string name, CancellationToken cancel) => _versions.Note(await ObjectOf(name).DeleteAsync(cancel));

    public Task DeleteVersionsAsync(Func<string, bool> isUnneeded, CancellationToken cancel) => _versions.DeleteAsync(isUnneeded, cancel);

    public void Dispose()
    {
        _calls.Dispose();
        _local.Dispose();
    }

    private Task<long> DownloadAsync(string name, SafeFileHandle file, CancellationToken cancel)
    {
        return ObjectOf(name).DownloadAsync(Write, cancel);

        void Write(long at, ArraySegment<byte> piece)
        {
            try
            {
                RandomAccess.Write(file, piece.AsSpan(), at);
            }
            catch (IOException e) // otherwise it would count as a fault of the network
            {
                throw new BackupException($"The backup could not be saved: {e.Message.TrimEnd('.')}. Check the free disk space.", e);
            }
        }
    }

    /// <summary>Other backups can need such an object, so only its parts are deleted.</summary>
    private bool IsShared(UncheckedUpload upload) =>
        upload.Url.StartsWith(Locate(BackupObjects.FolderPrefix), StringComparison.Ordinal)
        || upload.Url.StartsWith(Locate(BackupName.ChangesPrefix), StringComparison.Ordinal);

    private StoredObject ObjectOf(string name) => new(_calls, _bucket, _prefix + name);

    private async Task<bool> TryDeleteAsync(UncheckedUpload upload)
    {
        using var limit = new CancellationTokenSource(CleanUpDeadline);
        var stored = ObjectOf(upload.Url[Locate("").Length..]);
        try
        {
            // Both are tried, because an account can have the right to only one.
            await Task.WhenAll(
                upload.UploadId is { } id ? stored.AbortAsync(id, limit.Token) : Task.CompletedTask,
                IsShared(upload) ? Task.CompletedTask : stored.DeleteAsync(limit.Token)
            );
        }
        catch (Exception e) when (e is BackupException or OperationCanceledException)
        {
            return false;
        }
        upload.Forget();
        return true;
    }
}
