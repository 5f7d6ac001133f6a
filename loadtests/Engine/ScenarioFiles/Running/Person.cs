using System.Net;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.LoadTests.ScenarioFiles.Steps;

namespace Connect.LoadTests.ScenarioFiles.Running;

/// <summary>The end of a request and its redirects.</summary>
/// <param name="Answer">Null if there is none.</param>
/// <param name="IsRefused">True if the board was too busy to begin the request, so that it can be sent again.</param>
internal sealed record Exchange(Response Response, Answer? Answer, bool IsRefused = false);

/// <summary>A simulated person: their cookies, and their requests. None of them goes to another site than the target.</summary>
/// <param name="http">Has the target as its base address, and handles neither cookies nor redirects.</param>
/// <param name="record">Gets the requests that an open page sends by itself.</param>
internal sealed class Person(HttpClient http, Values values, AcknowledgedPosts posts, Action<Sample> record)
{
    /// <summary>As in browsers.</summary>
    private const int MaxRedirects = 20;

    private readonly CookieContainer _cookies = new(CookieContainer.DefaultCookieLimit, CookieContainer.DefaultCookieLimit, 1 << 16);

    private OpenPage? _page;

    public Uri Target => http.BaseAddress!;

    /// <summary>What the person's preparation has taken.</summary>
    public Values Values => values;

    public bool HasListened => _page is not null;

    public bool HasOpenPage => _page is { Reading.IsCompleted: false };

    public void ClosePage() => _page?.Closing.Cancel();

    /// <summary>Connects to the last stream again.</summary>
    public Task ReopenPageAsync() => _page?.ReopenAsync() ?? Task.CompletedTask;

    /// <summary>Follows the redirects that the step does not expect. Of the checks, only the status is applied.</summary>
    /// <param name="page">For a stream, the address of its page.</param>
    /// <exception cref="StepException">The address is on another site.</exception>
    public async Task<Exchange> SendAsync(RequestStep step, Request request, IReadOnlyList<(string Name, string Value)> headers, Uri? page)
    {
        if (!IsOnTarget(request.Address))
            throw new StepException(step.Line, "the address is not on the target");
        using var limit = new CancellationTokenSource(step.Timeout);
        var received = new List<(string Name, string Value)>();
        string? node = null;
        var (isPending, isRecorded) = (false, false);
        try
        {
            for (var redirects = 0; ; redirects++)
            {
                using var message = MessageOf(request, headers, step.HasCookies);
                var until = step.Listens ? HttpCompletionOption.ResponseHeadersRead : HttpCompletionOption.ResponseContentRead;
                var answer = await http.SendAsync(message, until, limit.Token);
                var isStream = step.Listens && answer.Content.Headers.ContentType?.MediaType == "text/event-stream";
                using var finished = isStream ? null : answer;
                var status = (int)answer.StatusCode;
                node ??= NodeHeader.Of(answer);
                received.InsertRange(0, HeadersOf(answer));
                if (step.HasCookies)
                    KeepCookies(request.Address, answer);
                var next = answer.Headers.Location is { } location ? new Uri(request.Address, location) : null;
                isPending |= status == 202 || (request.Method == HttpMethod.Post && AcknowledgedPosts.IsPending(next));
                if (!isRecorded && status is not (307 or 308))
                {
                    posts.Record(request, status, next, node);
                    isRecorded = true;
                }
                if (next is null || status is not (301 or 302 or 303 or 307 or 308) || step.Checks.Accepts(status))
                {
                    var content = step.Listens ? [] : await answer.Content.ReadAsByteArrayAsync(CancellationToken.None);
                    var response = (step.Checks.Accepts(status), isPending) switch
                    {
                        (false, _) => Response.Unexpected(status),
                        _ when step.Listens && !isStream && status < 300 => Response.Wrong("the answer is no live stream"),
                        (_, true) => Response.Pending(),
                        _ => Response.Ok(),
                    };
                    var last = new Answer(status, request.Address, content, answer.Content.Headers.ContentType?.CharSet, received);
                    if (isStream)
                        Listen(answer, () => SendAsync(step, request, headers, page), ReloadOf(step, page, headers));
                    return new(response with { Node = node }, last, IsRefused: redirects == 0 && status is 429 or 503);
                }
                if (!IsOnTarget(next) || redirects == MaxRedirects)
                    return Without(Response.Wrong(IsOnTarget(next) ? "too many redirects" : "a redirect leaves the target"));
                request = status is 307 or 308 ? request with { Address = next } : new(HttpMethod.Get, next);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or HttpRequestException)
        {
            if (!isRecorded)
                posts.Record(request, null, null, null);
            var error = (e as HttpRequestException)?.HttpRequestError ?? HttpRequestError.ConnectionError;
            return Without(Response.Fail(e is OperationCanceledException ? "timeout" : $"{error}"));
        }

        Exchange Without(Response response) => new(response with { Node = node }, null);
    }

    private static IEnumerable<(string Name, string Value)> HeadersOf(HttpResponseMessage answer) =>
        answer.Headers.NonValidated.Concat(answer.Content.Headers.NonValidated).SelectMany(h => h.Value, (h, value) => (h.Key, value));

    private PageReload? ReloadOf(RequestStep step, Uri? page, IReadOnlyList<(string Name, string Value)> headers)
    {
        return step.ReloadsOn is { } name && page is not null ? new(name, LoadAsync) : null;

        async Task LoadAsync()
        {
            var sent = Clock.Now;
            var (response, _, _) = await SendAsync(step with { Listens = false }, new(HttpMethod.Get, page), headers, null);
            record(new($"reload on {step.ReloadsOn}", sent, sent, Clock.Now, response.Outcome, response.Detail) { Node = response.Node });
        }
    }

    /// <summary>A person has one open page, so this ends their last stream. Without a reload, events are read and dropped.</summary>
    private void Listen(HttpResponseMessage answer, Func<Task> reopen, PageReload? reload)
    {
        var closing = new CancellationTokenSource();
        Interlocked.Exchange(ref _page, new(closing, ReadAsync(), reopen))?.Closing.Cancel();

        async Task ReadAsync()
        {
            var reading = reload?.FollowAsync(answer.Content, closing.Token) ?? answer.Content.CopyToAsync(Stream.Null, closing.Token);
            using (answer)
                await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private bool IsOnTarget(Uri address) =>
        Uri.Compare(address, Target, UriComponents.SchemeAndServer, UriFormat.UriEscaped, StringComparison.OrdinalIgnoreCase) == 0;

    private HttpRequestMessage MessageOf(Request request, IReadOnlyList<(string Name, string Value)> headers, bool hasCookies)
    {
        var message = new HttpRequestMessage(request.Method, request.Address) { Content = request.Content?.Invoke() };
        foreach (var (name, value) in headers)
        {
            if (message.Headers.TryAddWithoutValidation(name, value) || message.Content is not { Headers: var ofContent })
                continue;
            ofContent.Remove(name);
            ofContent.TryAddWithoutValidation(name, value);
        }
        if (hasCookies && _cookies.GetCookieHeader(request.Address) is { Length: > 0 } cookies)
            message.Headers.TryAddWithoutValidation("Cookie", cookies);
        return message;
    }

    private void KeepCookies(Uri address, HttpResponseMessage answer)
    {
        foreach (var cookie in answer.Headers.TryGetValues("Set-Cookie", out var cookies) ? cookies : [])
        {
            try
            {
                _cookies.SetCookies(address, cookie);
            }
            catch (CookieException)
            {
                // Browsers ignore a cookie that is not valid.
            }
        }
    }

    private sealed record OpenPage(CancellationTokenSource Closing, Task Reading, Func<Task> ReopenAsync);
}
