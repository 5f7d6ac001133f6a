using System.Security.Cryptography;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.S3.Transfer;
using Connect.Cli.Local;
using Connect.Cli.Output;

namespace Connect.Cli.Backup;

/// <summary>Backups in a bucket of S3 or of a compatible server. Credentials, region and endpoint are found as by other AWS tools. Files
/// pass through the cache folder, encrypted, so that a slow network does not keep a snapshot open.</summary>
internal sealed class S3Store : IBackupStore
{
    public const string Scheme = "s3://";

    /// <summary>For requests without a backup's contents, with their retries.</summary>
    private static readonly TimeSpan RequestDeadline = TimeSpan.FromMinutes(2);

    /// <summary>For an upload or download. Enough for 20 GB at 1 MB/s.</summary>
    private static readonly TimeSpan TransferDeadline = TimeSpan.FromHours(6);

    /// <summary>Other servers usually have no host name for each bucket.</summary>
    private static readonly string[] EndpointVariables = ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"];

    private readonly string _bucket;
    private readonly string _prefix;
    private readonly FolderStore _local = new(Path.Combine(CacheFolder.Path, "backups"));
    private AmazonS3Client? _client;

    /// <param name="url">Like <c>s3://bucket/prefix</c>.</param>
    /// <exception cref="UsageException">It has no bucket.</exception>
    public S3Store(string url)
    {
        var parts = url[Scheme.Length..].Split('/', 2);
        if (parts[0].Length == 0 || !parts[0].All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_'))
            throw new UsageException("The address must be like s3://bucket/prefix, without credentials or a port (docs/backup.md).");
        var folder = parts is [_, var rest] ? rest.Trim('/') : "";
        (_bucket, _prefix) = (parts[0], folder.Length == 0 ? "" : folder + "/");
    }

    public string Locate(string name) => $"{Scheme}{_bucket}/{_prefix}{name}";

    public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancel)
    {
        var names = new List<string>();
        var request = new ListObjectsV2Request
        {
            BucketName = _bucket,
            Prefix = _prefix,
            Delimiter = "/",
        };
        await CallAsync(
            "",
            async (s3, limit) =>
            {
                await foreach (var page in s3.Paginators.ListObjectsV2(request).Responses.WithCancellation(limit))
                    names.AddRange((page.S3Objects ?? []).Select(found => found.Key[_prefix.Length..]));
            },
            RequestDeadline,
            cancel
        );
        return names;
    }

    public string NewTemporaryFile() => _local.NewTemporaryFile();

    /// <remarks>An object appears only when its upload is complete. It is downloaded again and compared.</remarks>
    public async Task<string> PublishAsync(string temporaryFile, string name, CancellationToken cancel)
    {
        var isEqual = false;
        await CallAsync(
            name,
            async (s3, limit) =>
            {
                using var transfer = new TransferUtility(s3);
                await transfer.UploadAsync(temporaryFile, _bucket, _prefix + name, limit);
                using var stored = await s3.GetObjectAsync(_bucket, _prefix + name, limit);
                await using var sent = File.OpenRead(temporaryFile);
                var received = await SHA256.HashDataAsync(stored.ResponseStream, limit);
                isEqual = Enumerable.SequenceEqual(received, await SHA256.HashDataAsync(sent, limit));
            },
            TransferDeadline,
            cancel
        );
        if (isEqual)
            return temporaryFile;
        await DeleteAsync(name, cancel);
        throw new BackupException($"{Locate(name)} had other contents than were uploaded, and was deleted. Check the server.");
    }

    public async Task<string> FetchAsync(string name, CancellationToken cancel)
    {
        var path = NewTemporaryFile();
        await CallAsync(
            name,
            async (s3, limit) =>
            {
                using var stored = await s3.GetObjectAsync(_bucket, _prefix + name, limit);
                await stored.WriteResponseStreamToFileAsync(path, append: false, limit);
            },
            TransferDeadline,
            cancel
        );
        return path;
    }

    public Task DeleteAsync(string name, CancellationToken cancel) =>
        CallAsync(name, (s3, limit) => s3.DeleteObjectAsync(_bucket, _prefix + name, limit), RequestDeadline, cancel);

    public void Dispose()
    {
        _client?.Dispose();
        _local.Dispose();
    }

    private async Task CallAsync(
        string name,
        Func<AmazonS3Client, CancellationToken, Task> call,
        TimeSpan deadline,
        CancellationToken cancel
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(deadline);
        try
        {
            var hasEndpoint = EndpointVariables.Any(variable => Environment.GetEnvironmentVariable(variable) is { Length: > 0 });
            _client ??= new(new AmazonS3Config { ForcePathStyle = hasEndpoint });
            await call(_client, limit.Token);
        }
        catch (Exception e) when (IsFailure(e) && !cancel.IsCancellationRequested)
        {
            var reason = limit.IsCancellationRequested
                ? $"no result after {deadline.TotalMinutes:0} minutes"
                : e.Message.Trim().TrimEnd('.');
            throw new BackupException($"{Locate(name)}: {reason}. Check the address, the credentials and the region (docs/backup.md).", e);
        }
    }

    private static bool IsFailure(Exception e) =>
        e is AmazonServiceException or AmazonClientException or HttpRequestException or TimeoutException or OperationCanceledException;
}
