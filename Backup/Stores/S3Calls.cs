using System.Net;
using System.Net.Sockets;
using Amazon.Runtime;
using Amazon.S3;
using Connect.Backup.Support;
using Connect.Node;

namespace Connect.Backup.Stores;

/// <summary>Sends requests to S3, each with a deadline, and repeats them after faults that can pass.</summary>
/// <param name="connect">Creates the client. That can fail, for example without credentials.</param>
internal sealed class S3Calls(Func<AmazonS3Config, AmazonS3Client> connect, IRingProgress progress) : IDisposable
{
    /// <summary>With the first pause of a second, they bridge half a minute.</summary>
    public const int Attempts = 6;

    /// <summary>For a request without a backup's contents, and for each piece of a download.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    /// <summary>Other servers usually have no host name for each bucket.</summary>
    private static readonly string[] EndpointVariables = ["AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"];

    private AmazonS3Client? _client;

    /// <summary>It doubles after each attempt. Cloudflare R2 takes one write per second for an object.</summary>
    public TimeSpan FirstPause { get; init; } = TimeSpan.FromSeconds(1);

    /// <param name="url">What the request is about, for messages.</param>
    /// <param name="call">Gets the client and the source of its deadline, which it can extend.</param>
    /// <param name="position">How far a transfer is. Only attempts that get no further are counted.</param>
    /// <exception cref="BackupException">The server refused the request, or all attempts failed.</exception>
    public async Task<T> SendAsync<T>(
        string url,
        Func<AmazonS3Client, CancellationTokenSource, Task<T>> call,
        CancellationToken cancel,
        Func<long>? position = null
    )
    {
        var (failures, furthest) = (0, 0L);
        while (true)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            limit.CancelAfter(Deadline);
            try
            {
                return await call(_client ??= connect(Configuration()), limit);
            }
            catch (Exception e) when (IsFailure(e))
            {
                cancel.ThrowIfCancellationRequested();
                var reason = limit.IsCancellationRequested ? "the server did not answer in time" : ReasonOf(e);
                if (position?.Invoke() is { } now && now > furthest)
                    (failures, furthest) = (0, now);
                if (++failures == Attempts || !CanPass(e))
                    throw new BackupException(
                        $"{url}: {reason}. Check the address, the credentials and the region (docs/operate/backup.md).",
                        e
                    );
                progress.Doing($"Trying {url} again ({failures + 1} of {Attempts}): {reason}");
                await Task.Delay(FirstPause * (1 << (failures - 1)), cancel);
            }
        }
    }

    public void Dispose() => _client?.Dispose();

    private static AmazonS3Config Configuration() =>
        new()
        {
            ForcePathStyle = EndpointVariables.Any(variable => Environment.GetEnvironmentVariable(variable) is { Length: > 0 }),
            // The SDK needs one repetition of its own to correct its clock.
            MaxErrorRetry = 1,
            // Otherwise it appends checksums to uploads, which Cloudflare R2 and others refuse.
            RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED,
            ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED,
        };

    private static string ReasonOf(Exception e) =>
        e is AmazonServiceException { Message: "", ErrorCode: { } code } ? code : e.Message.Trim().TrimEnd('.');

    private static bool IsFailure(Exception e) => e is AmazonServiceException or AmazonClientException || IsOfNetwork(e);

    private static bool IsOfNetwork(Exception? e) =>
        e is HttpRequestException or IOException or SocketException or TimeoutException or OperationCanceledException;

    private static bool CanPass(Exception e) =>
        IsOfNetwork(e)
        || IsOfNetwork(e.InnerException)
        || e
            is AmazonServiceException
                {
                    StatusCode: HttpStatusCode.RequestTimeout
                        or HttpStatusCode.TooManyRequests
                        or (>= HttpStatusCode.InternalServerError and not HttpStatusCode.NotImplemented)
                }
                or AmazonServiceException
                {
                    ErrorCode: "InternalError"
                        or "SlowDown"
                        or "RequestTimeout"
                        or "RequestTimeTooSkewed"
                        or "IncompleteBody"
                        or "BadDigest"
                };
}
