using System.IO.Compression;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>Sends the same requests to both boards of a <see cref="BoardPair"/> in turns.</summary>
/// <param name="seconds">For each kind of page, both boards together. The warm-up takes half as long.</param>
/// <param name="only">Parts of the names of the kinds that are measured; empty for all.</param>
public sealed class ReleasePagesRun(BoardPair pair, double seconds, IReadOnlyList<string> only, TextWriter progress)
{
    /// <summary>The clients that post at the same time, and the posts of each before the other board gets as many.</summary>
    public const int Writers = 64,
        PostsEach = 4;

    public const string Posting = "posting replies";

    /// <summary>Slow kinds get so many turns, also if their time is over.</summary>
    private const int MinTurns = 7;

    /// <summary>Posts get so many times the time of a page, because their turns are longer.</summary>
    private const int PostingFactor = 3;

    private readonly PageKinds _kinds = new(pair.Board);
    private int _asked;

    /// <summary>Gives the next request, which can then be sent to each board. Its argument is true for the release.</summary>
    private delegate Func<bool, Task<TimedAnswer>> Requests();

    /// <param name="failures">Gets the kinds that could not be measured, and why.</param>
    public async Task<List<ComparedKind>> RunAsync(List<string> failures, CancellationToken cancel)
    {
        var (pages, results) = (_kinds.BesideRelease().FindAll(kind => IsWanted(kind.Name)), new List<ComparedKind>());
        if (pages.Count == 0 && !IsWanted(Posting))
            throw new MeasurementException("No kind of request has such a name.");
        await pair.StartAsync(cancel);
        await pair.RestAsync(cancel);
        await progress.WriteLineAsync("Warming up");
        foreach (var kind in pages.ToArray())
            if (await TryAsync(kind.Name, () => Page(kind, cancel), seconds / 2, 1) is null)
                pages.Remove(kind);
        await pair.RestAsync(cancel);
        foreach (var kind in pages)
            if (await TryAsync(kind.Name, () => Page(kind, cancel), seconds, MinTurns) is { } result)
                await AddAsync(result with { IsRanked = kind.IsRanked });
        if (!IsWanted(Posting))
            return results;
        using var http = PostingClient.Connect(pair.Url, pair.Ring.BoardToken);
        var path = $"/api/v1/topics/{(await BoardTopic.CreateAsync(http, "Posts", cancel)).Id}/posts";
        Requests posts = () => isRelease => PostAsync(http, UrlOf(isRelease) + path, cancel);
        if (
            await TryAsync(Posting, posts, seconds * PostingFactor / 2, 1) is not null
            && await TryAsync(Posting, posts, seconds * PostingFactor, MinTurns) is { } posted
        )
            await AddAsync(posted);
        return results;

        Task AddAsync(ComparedKind kind)
        {
            results.Add(kind);
            return progress.WriteLineAsync(kind.Row());
        }

        async Task<ComparedKind?> TryAsync(string name, Requests next, double length, int minTurns)
        {
            try
            {
                return await TurnsAsync(name, next, length, minTurns);
            }
            catch (Exception e) when (e is MeasurementException or HttpRequestException or { InnerException: TimeoutException })
            {
                failures.Add($"{pair.Board.Size.Posts:n0} posts, {name}: {e.Message.TrimEnd('.')}");
                await progress.WriteLineAsync(failures[^1]);
                return null;
            }
        }
    }

    /// <summary>A turn has two requests. Each board gets one of them first, because the server is faster the second time.</summary>
    private static async Task<ComparedKind> TurnsAsync(string name, Requests next, double length, int minTurns)
    {
        var kind = new ComparedKind(name, [], []);
        for (var end = Clock.After(Clock.Now, TimeSpan.FromSeconds(length)); Clock.Now < end || kind.Checkout.Count < 2 * minTurns; )
        {
            var (one, other) = (next(), next());
            kind.Checkout.Add(await one(false));
            kind.Release.Add(await one(true));
            kind.Release.Add(await other(true));
            kind.Checkout.Add(await other(false));
        }
        return kind;
    }

    private static async Task<TimedAnswer> PostAsync(HttpClient http, string url, CancellationToken cancel)
    {
        var began = Clock.Now;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(_ => WriteAsync()));
        return new(Clock.Milliseconds(began, Clock.Now), Writers * PostsEach);

        async Task WriteAsync()
        {
            for (var i = 0; i < PostsEach; i++)
            {
                using var request = new HttpRequestMessage(HttpMethod.Post, url);
                request.Content = JsonContent.Create(new { body = "A short reply of one or two sentences, as most replies are." });
                request.Headers.Add("Idempotency-Key", $"{Guid.NewGuid():N}");
                using var answer = await http.SendAsync(request, cancel);
                if (answer.StatusCode != HttpStatusCode.Created)
                    throw new MeasurementException($"{url} answered {(int)answer.StatusCode}.");
            }
        }
    }

    /// <summary>The topic of each item of an answer of the API, if it names one.</summary>
    private static List<string?> TopicsIn(string json) =>
        [.. JsonNode.Parse(json)!["items"]!.AsArray().Select(i => i!["topic"]?.ToString())];

    private bool IsWanted(string name) => only.Count == 0 || only.Any(part => name.Contains(part, StringComparison.OrdinalIgnoreCase));

    private string UrlOf(bool isRelease) => isRelease ? pair.ReleaseUrl : pair.Url;

    private Func<bool, Task<TimedAnswer>> Page(PageKind kind, CancellationToken cancel)
    {
        var path = kind.Address();
        // A new address for each request, so that cached pages are not used.
        path += $"{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}n={++_asked}";
        return isRelease => GetAsync(kind, path, isRelease, cancel);
    }

    private async Task<TimedAnswer> GetAsync(PageKind kind, string path, bool isRelease, CancellationToken cancel)
    {
        var isRanked = kind.IsRanked && !isRelease;
        var url = UrlOf(isRelease) + path + (isRanked ? "&order=best" : "");
        var began = Clock.Now;
        using var answer = await pair.Board.ClientOf(kind.Reader, _kinds.Random).GetAsync(url, cancel);
        var took = Clock.Milliseconds(began, Clock.Now);
        if (answer.StatusCode != HttpStatusCode.OK)
            throw new MeasurementException($"{url} answered {(int)answer.StatusCode}.");
        var body = await answer.Content.ReadAsStreamAsync(cancel);
        var isCompressed = answer.Content.Headers.ContentEncoding.Contains("br");
        using var reader = new StreamReader(isCompressed ? new BrotliStream(body, CompressionMode.Decompress) : body);
        var text = await reader.ReadToEndAsync(cancel);
        var topics = kind.Reader == Reader.Program ? TopicsIn(text) : null;
        var items = topics?.Count ?? (text.AsSpan().Count("<a class=\"title\"") + text.AsSpan().Count(" id=\"p-"));
        // A search of a release can give up early if most matches are hidden.
        if (items == 0 && !(isRelease && kind.NeedsSearch))
            throw new MeasurementException($"The answer of {url} is empty.");
        if (kind.Reader < Reader.Guest && !text.Contains("/signout", StringComparison.Ordinal))
            throw new MeasurementException($"{url} answered as if to a guest.");
        if (isRanked && topics!.Distinct().Count() < items)
            throw new MeasurementException($"{url} names a topic twice, so it does not know this order.");
        return new(took, items);
    }
}
