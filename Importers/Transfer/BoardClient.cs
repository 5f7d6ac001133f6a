using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Node;

namespace Connect.Importers.Transfer;

/// <summary>
/// Calls the board's API for exports and imports. If a node is busy or unavailable, requests are repeated for a while. With a load balancer
/// they then reach another node.
/// </summary>
/// <param name="token">Null asks as a guest, who gets redirects instead of following them.</param>
internal sealed class BoardClient(string url, string? token) : IDisposable
{
    /// <summary>The deadline for the start of a response. 30 s.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    /// <summary>The same for a piece of a file. After the last one, some buckets copy the whole object. 100 s.</summary>
    private static readonly TimeSpan PieceDeadline = TimeSpan.FromSeconds(100);

    /// <summary>The longest time without data during a response. 60 s.</summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromSeconds(60);

    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = token is not null,
            ConnectTimeout = TimeSpan.FromSeconds(5),
            PooledConnectionIdleTimeout = TimeSpan.FromSeconds(30),
        }.WrapSocketErrors()
    )
    {
        Timeout = Timeout.InfiniteTimeSpan,
    };

    private FileTerms? _fileStore;

    /// <summary>How long a request is repeated.</summary>
    public TimeSpan RetryFor { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Sends a batch. Sending it twice is harmless.</summary>
    /// <exception cref="DaemonUnreachableException">The board was not available for two minutes.</exception>
    /// <exception cref="DaemonRefusedException">The board refused the request permanently.</exception>
    public Task<(JsonNode Answer, bool Pending)> ImportAsync(ReadOnlyMemory<byte> lines, CancellationToken cancel) =>
        PostAsync("/api/v1/import", lines, cancel);

    /// <summary>The answer that <see cref="ImportAsync"/> would get. Nothing is written.</summary>
    /// <inheritdoc cref="ImportAsync"/>
    public Task<(JsonNode Answer, bool Pending)> CheckImportAsync(ReadOnlyMemory<byte> lines, CancellationToken cancel) =>
        PostAsync("/api/v1/import/check", lines, cancel);

    /// <summary>It asks only once.</summary>
    public async Task<FileTerms> FileStoreAsync(CancellationToken cancel)
    {
        if (_fileStore is null)
        {
            var (answer, _) = await CheckImportAsync("\n"u8.ToArray(), cancel);
            var endings = answer["fileEndings"].Deserialize<List<string>>()!;
            _fileStore = new((string?)answer["fileStore"] == "s3", (long)answer["maxFileBytes"]!, endings);
        }
        return _fileStore;
    }

    /// <summary>Reads from the API.</summary>
    /// <inheritdoc cref="ImportAsync"/>
    public async Task<JsonNode> ReadAsync(string path, CancellationToken cancel) =>
        await FindAsync(path, cancel) ?? throw new DaemonRefusedException(url, path, (int)HttpStatusCode.NotFound, "", isBoard: true);

    /// <summary>Reads from the API; null if the answer is 404.</summary>
    /// <inheritdoc cref="ImportAsync"/>
    public Task<JsonNode?> FindAsync(string path, CancellationToken cancel) =>
        AgainAsync(
            path,
            async limit =>
            {
                using var request = Request(HttpMethod.Get, path);
                using var answer = await _http.SendAsync(request, limit);
                if (answer.StatusCode == HttpStatusCode.NotFound)
                    return null;
                await CheckAsync(answer, path, limit);
                return JsonNode.Parse(await answer.Content.ReadAsStringAsync(limit));
            },
            cancel
        );

    /// <summary>Whether a topic exists and is in a channel. It blocks, because mailboxes are read by a thread of their own.</summary>
    /// <inheritdoc cref="ImportAsync"/>
    public bool IsInChannel(Guid topic, Guid channel, CancellationToken cancel) =>
        (Guid?)FindAsync($"/api/v1/topics/{topic}", cancel).GetAwaiter().GetResult()?["channel"] == channel;

    /// <summary>Starts a download.</summary>
    /// <inheritdoc cref="ImportAsync"/>
    public Task<HttpResponseMessage> DownloadAsync(string path, CancellationToken cancel) => OpenAsync(HttpMethod.Get, path, cancel);

    /// <summary>Starts a request with a long answer. Repeating it must be harmless.</summary>
    /// <inheritdoc cref="ImportAsync"/>
    public Task<HttpResponseMessage> OpenAsync(HttpMethod method, string path, CancellationToken cancel) =>
        AgainAsync(
            path,
            async limit =>
            {
                using var request = Request(method, path);
                var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit);
                await CheckAsync(answer, path, limit);
                return answer;
            },
            cancel
        );

    /// <summary>As <see cref="OpenAsync"/>, but it also returns refusals, unless the board is only busy.</summary>
    public Task<HttpResponseMessage> AskAsync(HttpMethod method, string path, CancellationToken cancel) =>
        AgainAsync(
            path,
            async limit =>
            {
                using var request = Request(method, path);
                var answer = await _http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit);
                if (IsBusy(answer.StatusCode))
                    await CheckAsync(answer, path, limit);
                return answer;
            },
            cancel
        );

    /// <summary>Copies the rest of a download.</summary>
    /// <exception cref="DaemonUnreachableException">The connection ended, or no data arrived for a minute.</exception>
    public async Task CopyAsync(HttpResponseMessage answer, Stream to, Action<ReadOnlyMemory<byte>> copied, CancellationToken cancel)
    {
        await using var from = await answer.Content.ReadAsStreamAsync(cancel);
        var buffer = new byte[1 << 16];
        try
        {
            while (true)
            {
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
                limit.CancelAfter(IdleTimeout);
                var read = await from.ReadAsync(buffer, limit.Token);
                if (read == 0)
                    return;
                await to.WriteAsync(buffer.AsMemory(0, read), cancel);
                copied(buffer.AsMemory(0, read));
            }
        }
        catch (Exception e)
            when (e is HttpIOException or HttpRequestException || (e is OperationCanceledException && !cancel.IsCancellationRequested))
        {
            throw new DaemonUnreachableException($"The answer of {url} was cut off and is incomplete. Try again.", e);
        }
    }

    public void Dispose() => _http.Dispose();

    /// <summary>Sends lines of JSON to a path for which a repeated request is harmless.</summary>
    /// <inheritdoc cref="ImportAsync"/>
    public Task<(JsonNode Answer, bool Pending)> PostAsync(string path, ReadOnlyMemory<byte> lines, CancellationToken cancel) =>
        PostAsync(path, lines, "application/jsonl", Deadline, cancel);

    /// <summary>The same for a piece of a file.</summary>
    /// <inheritdoc cref="ImportAsync"/>
    public async Task<JsonNode> PostBytesAsync(string path, ReadOnlyMemory<byte> bytes, CancellationToken cancel) =>
        (await PostAsync(path, bytes, "application/octet-stream", PieceDeadline, cancel)).Answer;

    private Task<(JsonNode Answer, bool Pending)> PostAsync(
        string path,
        ReadOnlyMemory<byte> body,
        string type,
        TimeSpan deadline,
        CancellationToken cancel
    ) =>
        AgainAsync(
            path,
            async limit =>
            {
                using var request = Request(HttpMethod.Post, path);
                request.Content = new ReadOnlyMemoryContent(body);
                request.Content.Headers.ContentType = new(type);
                using var answer = await _http.SendAsync(request, limit);
                await CheckAsync(answer, path, limit);
                return (JsonNode.Parse(await answer.Content.ReadAsStringAsync(limit))!, answer.StatusCode == HttpStatusCode.Accepted);
            },
            cancel,
            deadline
        );

    private async Task<T> AgainAsync<T>(string path, Func<CancellationToken, Task<T>> send, CancellationToken cancel, TimeSpan? time = null)
    {
        var deadline = time ?? Deadline;
        var began = System.Diagnostics.Stopwatch.GetTimestamp();
        while (true)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            limit.CancelAfter(deadline);
            TimeSpan pause;
            Exception why;
            try
            {
                return await send(limit.Token);
            }
            catch (BusyException e)
            {
                (pause, why) = (
                    e.After,
                    new DaemonUnreachableException($"{url} has been busy for {RetryFor.TotalMinutes:0} minutes: {e.Message}")
                );
            }
            catch (HttpRequestException e)
            {
                (pause, why) = (
                    TimeSpan.FromSeconds(1),
                    new DaemonUnreachableException($"{url} cannot be reached: {e.InnerException?.Message ?? e.Message}", e)
                );
            }
            catch (OperationCanceledException e) when (!cancel.IsCancellationRequested)
            {
                (pause, why) = (
                    TimeSpan.FromSeconds(1),
                    new DaemonUnreachableException($"{url} did not answer {path} within {deadline.TotalSeconds:0} s.", e)
                );
            }
            if (System.Diagnostics.Stopwatch.GetElapsedTime(began) + pause > RetryFor)
                throw why;
            await Task.Delay(pause, cancel);
        }
    }

    private HttpRequestMessage Request(HttpMethod method, string path)
    {
        var request = new HttpRequestMessage(method, url.TrimEnd('/') + path);
        request.Headers.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        return request;
    }

    private async Task CheckAsync(HttpResponseMessage answer, string path, CancellationToken cancel)
    {
        if (answer.IsSuccessStatusCode)
            return;
        var problem = Detail(await answer.Content.ReadAsStringAsync(cancel));
        var (status, after) = (answer.StatusCode, answer.Headers.RetryAfter?.Delta ?? TimeSpan.FromSeconds(1));
        answer.Dispose();
        if (IsBusy(status))
            throw new BusyException(problem, after < TimeSpan.FromSeconds(10) ? after : TimeSpan.FromSeconds(10));
        if (status == HttpStatusCode.Unauthorized)
            throw new UsageException(DaemonRefusedException.WrongToken(url));
        throw new DaemonRefusedException(url, path, (int)status, problem);
    }

    private static bool IsBusy(HttpStatusCode status) =>
        status
            is HttpStatusCode.TooManyRequests
                or HttpStatusCode.ServiceUnavailable
                or HttpStatusCode.BadGateway
                or HttpStatusCode.GatewayTimeout;

    private static string Detail(string text)
    {
        try
        {
            return (string?)JsonNode.Parse(text)?["detail"] ?? "";
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return "";
        }
    }

    /// <summary>The request can be repeated later.</summary>
    private sealed class BusyException(string message, TimeSpan after) : Exception(message)
    {
        public TimeSpan After => after;
    }
}
