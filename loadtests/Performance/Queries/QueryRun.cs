using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Queries;

/// <summary>Fills two collections, lets the first node index them, and measures and checks its answers.</summary>
public sealed class QueryRun(RingUnderTest ring) : IDisposable
{
    public const int Page = 50;

    /// <summary>Each city has the same share of the documents, so it has more matches in the large collection.</summary>
    private const int Cities = 100;

    /// <summary>A prime above all sizes. It gives each document its own score, unrelated to the order of the keys.</summary>
    private const long Stride = 2_654_435_761;

    private const int PerTransaction = 10_000;

    /// <summary>The queries of each kind before those that count.</summary>
    private const int WarmUp = 50;

    /// <summary>Ends a build that hangs, for each million documents and at least once.</summary>
    private static readonly TimeSpan BuildDeadline = TimeSpan.FromMinutes(10);

    /// <summary>Each kind makes a city and a range of scores from the size of the collection and a random score.</summary>
    private static readonly (string Name, Func<int, int, Question> Ask)[] Kinds =
    [
        ("a value that one document has", (_, score) => new(null, score, score)),
        ("a value that none has", (size, score) => new(null, size + score, size + score)),
        ("a value that 1% have", (_, score) => new(score % Cities, null, null)),
        ("a range of 200 documents", (_, score) => new(null, score, score + 199)),
        ("a range of a tenth", (size, score) => new(null, score / 2, (score / 2) + (size / 10))),
        ("a value that 1% have, and a range of 1,000", (_, score) => new(score % Cities, score, score + 999)),
    ];

    private readonly HttpClient _http = PostingClient.Connect(ring.Nodes[0].Settings.Web.Url, ring.BoardToken);
    private readonly Random _random = new(1);
    private int _wrong;

    /// <exception cref="MeasurementException">The node did not do its part.</exception>
    public async Task<QueryReport> RunAsync(int small, int large, int queries, CancellationToken cancel)
    {
        Filled[] both = [await FillAsync(small, cancel), await FillAsync(large, cancel)];
        double[] builds = [await IndexAsync(both[0], cancel), await IndexAsync(both[1], cancel)];
        var times = Array.ConvertAll(both, _ => new Dictionary<string, Summary>());
        foreach (var (name, ask) in Kinds)
        {
            var samples = await both.TakeTurnsAsync(WarmUp + queries, c => AskAsync(c, ask(c.Size, _random.Next(c.Size)), cancel));
            (times[0][name], times[1][name]) = (Summary.Of(samples[0].Skip(WarmUp)), Summary.Of(samples[1].Skip(WarmUp)));
        }
        var settings = ring.Nodes[0].Settings;
        var bytes = new FileInfo($"{settings.Resolve(settings.Web.SearchFile)}.documents").Length;
        foreach (var collection in both)
            await CallAsync(HttpMethod.Delete, collection.Api, cancel);
        return new(new(small, builds[0], times[0]), new(large, builds[1], times[1]), _wrong, bytes);
    }

    public void Dispose() => _http.Dispose();

    private static string KeyOf(int number) => $"person-{number:00000000}";

    private static int ScoreOf(int number, int size) => (int)(number * Stride % size);

    /// <summary>Inserts the rows with SQL, because the API would need many minutes. They have a new origin, like those of another
    /// node.</summary>
    private async Task<Filled> FillAsync(int size, CancellationToken cancel)
    {
        var (name, origin) = ($"measured-{Guid.NewGuid():N}", 4_000_000 + Random.Shared.Next(1_000_000));
        var (collection, began) = (new Filled($"/api/v1/collections/{name}", size), Clock.Now);
        await CallAsync(HttpMethod.Put, collection.Api, cancel);
        using var database = ring.Nodes[0].OpenDatabase(driverSeconds: 60);
        var start = DateTimeOffset.UtcNow.AddHours(-1).ToUnixTimeMilliseconds();
        foreach (var some in Enumerable.Range(0, size).Chunk(PerTransaction))
            await BulkRows.InsertAsync(database, "document (id, node, collection, doc_key, author_id, body)", some.Select(RowOf), cancel);
        Console.WriteLine($"{size:N0} documents were inserted in {Clock.Milliseconds(began, Clock.Now) / 1000:N0} s");
        return collection;

        string RowOf(int i) =>
            $"(0x{BulkRows.Id(start + (i / 4096), i % 4096, _random):N}, {origin}, '{name}', '{KeyOf(i)}', 0x{Guid.Empty:N}, "
            + $$"""'{"name":"Person {{i}}","city":"City {{i % Cities}}","score":{{ScoreOf(i, size)}},"tags":["a","b"]}')""";
    }

    /// <returns>The seconds until the indexes are ready.</returns>
    private async Task<double> IndexAsync(Filled collection, CancellationToken cancel)
    {
        var began = Clock.Now;
        var deadline = Clock.After(began, BuildDeadline * Math.Max(1, collection.Size / 1e6));
        await CallAsync(HttpMethod.Put, $"{collection.Api}/indexes/city", cancel);
        await CallAsync(HttpMethod.Put, $"{collection.Api}/indexes/score", cancel);
        while (true)
        {
            var indexes = (await CallAsync(HttpMethod.Get, $"{collection.Api}/indexes", cancel))["items"]!.AsArray();
            if (indexes.All(index => (bool)index!["ready"]!))
                return Clock.Milliseconds(began, Clock.Now) / 1000;
            if (Clock.Now > deadline)
                throw new MeasurementException($"The indexes did not get ready: {indexes.ToJsonString()}");
            await Task.Delay(TimeSpan.FromMilliseconds(250), cancel);
        }
    }

    /// <returns>The milliseconds until the whole answer was read.</returns>
    private async Task<double> AskAsync(Filled collection, Question question, CancellationToken cancel)
    {
        var began = Clock.Now;
        var page = await CallAsync(HttpMethod.Get, $"{collection.Api}/documents?limit={Page}{question.Parameters}", cancel);
        var time = Clock.Milliseconds(began, Clock.Now);
        // Reading all documents here would empty the processor's caches before the next query, and more so in the large collection.
        var (from, to) = (question.From ?? 0, Math.Min(question.To ?? int.MaxValue, collection.Size - 1));
        var candidates =
            to - from < 1000
                ? Enumerable.Range(from, Math.Max(0, to - from + 1)).Select(score => collection.ByScore[score]).Order()
                : Enumerable.Range(0, collection.Size).Where(i => ScoreOf(i, collection.Size) is var score && score >= from && score <= to);
        var expected = candidates.Where(i => i % Cities == (question.City ?? i % Cities)).Take(Page).Select(KeyOf);
        if (!expected.SequenceEqual(page["items"]!.AsArray().Select(item => (string)item!["key"]!)))
            _wrong++;
        return time;
    }

    private async Task<JsonNode> CallAsync(HttpMethod method, string path, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(method, path);
        using var answer = await _http.SendAsync(request, cancel);
        return answer.IsSuccessStatusCode
            ? (await answer.Content.ReadFromJsonAsync<JsonNode>(cancel))!
            : throw new MeasurementException($"{method} {path}: {(int)answer.StatusCode} {await answer.Content.ReadAsStringAsync(cancel)}");
    }

    private sealed record Filled(string Api, int Size)
    {
        /// <summary>The number of the document with each score.</summary>
        public int[] ByScore { get; } = [.. Enumerable.Range(0, Size).OrderBy(i => ScoreOf(i, Size))];
    }

    /// <param name="From">The lowest score; null for any.</param>
    private sealed record Question(int? City, int? From, int? To)
    {
        public string Parameters => (City is null ? "" : $"&field=city&value=City+{City}") + (From is null ? "" : Scores);

        private string Scores => From == To ? $"&where=score={From}" : $"&where=score%3E={From}&where=score%3C={To}";
    }
}
