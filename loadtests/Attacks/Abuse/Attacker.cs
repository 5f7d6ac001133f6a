using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Connect.LoadTests.Ring;
using Connect.Node;

namespace Connect.LoadTests.Attacks.Abuse;

/// <summary>Sends requests from one address until it is stopped, ignores <c>Retry-After</c>, and counts the answers.</summary>
internal sealed class Attacker : IDisposable
{
    /// <summary>The names of answers that are no status.</summary>
    public const string Closed = "closed",
        Left = "left early",
        WithoutRetryAfter = "429 without Retry-After";

    /// <summary>The shortest time between two requests of a connection. Otherwise the attacker's own processor time would be measured,
    /// because it usually shares the machine with the ring. 100 ms.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>The time between two new connections. 1 ms.</summary>
    private static readonly TimeSpan OpenEvery = TimeSpan.FromMilliseconds(1);

    /// <summary>The time after which a refused or closed connection is opened again. 5 s.</summary>
    private static readonly TimeSpan ReopenAfter = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, int> _answers = new();
    private readonly HttpClient _http;
    private readonly IPAddress _from;
    private readonly CancellationToken _stop;

    public Attacker(string url, IPAddress from, CancellationToken stop)
    {
        (_from, _stop) = (from, stop);
        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
            MaxResponseDrainSize = 0,
        };
        _http = new(handler.From(from).WrapSocketErrors()) { BaseAddress = new(url), Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <summary>How often each answer was given.</summary>
    public IReadOnlyDictionary<string, int> Answers => new SortedDictionary<string, int>(_answers, StringComparer.Ordinal);

    /// <summary>Sends one request after the other on each connection, and reads the answers.</summary>
    /// <param name="request">Gets the number of the connection.</param>
    /// <param name="patience">The time after which the attacker closes the connection; null to wait for the answer.</param>
    public Task RepeatAsync(int connections, Func<int, HttpRequestMessage> request, TimeSpan? patience = null) =>
        EachAsync(connections, OpenEvery, Interval, async number =>
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop);
            limit.CancelAfter(patience ?? Timeout.InfiniteTimeSpan);
            using var message = request(number);
            using var answer = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, limit.Token);
            await answer.Content.CopyToAsync(Stream.Null, limit.Token);
            Count(answer);
        });

    /// <summary>Sends a request on each connection, and never reads the body of the answer.</summary>
    /// <param name="openEvery">The time between two new connections; null for <see cref="OpenEvery"/>.</param>
    public Task HoldAsync(int connections, Func<int, HttpRequestMessage> request, TimeSpan? openEvery = null) =>
        EachAsync(connections, openEvery ?? OpenEvery, ReopenAfter, async number =>
        {
            using var message = request(number);
            using var answer = await _http.SendAsync(message, HttpCompletionOption.ResponseHeadersRead, _stop);
            Count(answer);
            if (answer.IsSuccessStatusCode)
                await Task.Delay(Timeout.Infinite, _stop);
        });

    /// <summary>Opens connections and sends nothing.</summary>
    public Task IdleAsync(int connections) => EachAsync(connections, OpenEvery, ReopenAfter, async _ =>
        {
            using var socket = await SourceAddress.ConnectAsync(
                _from,
                new DnsEndPoint(_http.BaseAddress!.Host, _http.BaseAddress.Port),
                _stop
            );
            await socket.ReceiveAsync(new byte[1], _stop);
            Count(Closed);
        });

    public void Dispose() => _http.Dispose();

    /// <summary>The connections begin one after the other. Each repeats its attempt, at most once in the interval.</summary>
    private Task EachAsync(int connections, TimeSpan openEvery, TimeSpan interval, Func<int, Task> attempt) =>
        Task.WhenAll(
            Enumerable
                .Range(0, connections)
                .Select(async number =>
                {
                    await Task.Delay(number * openEvery, _stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    while (!_stop.IsCancellationRequested)
                    {
                        var pause = Task.Delay(interval, _stop);
                        await TryAsync(() => attempt(number));
                        await pause.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                    }
                })
        );

    private async Task TryAsync(Func<Task> attempt)
    {
        try
        {
            await attempt();
        }
        catch (Exception e) when (e is OperationCanceledException or HttpRequestException or IOException or SocketException)
        {
            if (!_stop.IsCancellationRequested)
                Count(e is OperationCanceledException ? Left : Closed);
        }
    }

    private void Count(HttpResponseMessage answer) =>
        Count(
            answer is { StatusCode: HttpStatusCode.TooManyRequests, Headers.RetryAfter: null }
                ? WithoutRetryAfter
                : $"{(int)answer.StatusCode}"
        );

    private void Count(string answer) => _answers.AddOrUpdate(answer, 1, (_, count) => count + 1);
}
