using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Performance.Drawings;

/// <summary>Lets people draw on all nodes of a ring, and compares all pages and nodes afterwards.</summary>
public sealed class DrawingRun(RingUnderTest ring, DrawingLoad load) : IDisposable
{
    private const int Side = 1000;

    /// <summary>Has no common factor with the number of pixels, so each pixel of a run is another one.</summary>
    private const int Stride = 7919;

    /// <summary>A board allows 500 streams for the guests at one address.</summary>
    private const int WatchersPerAddress = 400;

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2);

    private readonly HttpClient[] _nodes = [.. ring.Nodes.Select(node => Connect(node, address: 1))];
    private readonly List<HttpClient> _watching = [];
    private readonly ConcurrentDictionary<string, (long At, int Node)> _sent = new();
    private readonly ConcurrentBag<Guid> _saved = [];
    private readonly ConcurrentBag<double> _lags = [];
    private Guid _topic;

    private string Api => $"/api/v1/topics/{_topic}/drawing";

    /// <param name="loads">The first is the warm-up, which has no result.</param>
    public static async Task<List<DrawingNumbers>> RunAllAsync(RingUnderTest ring, DrawingLoad[] loads, CancellationToken cancel)
    {
        var tokens = await TokensAsync(ring, loads.Max(load => load.People), cancel);
        var runs = new List<DrawingNumbers>();
        foreach (var load in loads)
        {
            using var run = new DrawingRun(ring, load);
            runs.Add(await run.RunAsync(tokens, cancel));
            Console.WriteLine($"{load.Name}: {runs[^1].Rate:N0} edits per second, p99 {runs[^1].Lag.P99:N0} ms");
        }
        return runs[1..];
    }

    /// <param name="tokens">One for each person.</param>
    /// <exception cref="MeasurementException">The ring did not do its part.</exception>
    public async Task<DrawingNumbers> RunAsync(IReadOnlyList<string> tokens, CancellationToken cancel)
    {
        await CreateTopicAsync(cancel);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        DrawingPage[] pages = [.. Enumerable.Range(0, load.IsCanvas ? _nodes.Length : Math.Max(_nodes.Length, load.People)).Select(PageOn)];
        var following = Task.WhenAll(pages.Select(page => page.RunAsync(stop.Token)));
        await Task.WhenAll(pages.Select(page => page.Opened)).WaitAsync(Deadline, cancel);
        var watchers = await WatchAsync(stop.Token);

        Console.WriteLine($"{load.Name}: drawing for {load.Seconds} s");
        var (before, began) = (Ticks(), Clock.Now);
        await Task.WhenAll(
            Enumerable.Range(0, load.People).Select(person => DrawAsync(person, tokens[person], began, cancel)).Append(KillAsync(cancel))
        );
        var seconds = Math.Max(load.Seconds, Clock.Milliseconds(began, Clock.Now) / 1000);
        var used = Ticks()
            .ToDictionary(t => t.Key, t => 1e6 * (t.Value - before[t.Key]) / ProcessUsage.TicksPerSecond / Math.Max(1, _saved.Count));

        if (load.KillsNode)
            await ConnectCommand.RunAsync(Deadline, cancel, "start", ring.Nodes[1].Name, "--data", ring.Folder);
        var states = await SettledAsync(pages, cancel);
        await stop.CancelAsync();
        await following;
        var hash = load.IsCanvas
            ? (string)states[0]["hash"]!
            : DrawingPage.HashOf((await GetAsync(0, "/changes", cancel))["edits"]!.AsArray().Select(edit => (string)edit!["id"]!));
        var different =
            pages.Count(page => page.Hash != hash) + states.Count(state => (string?)state["hash"] != (string?)states[0]["hash"]);
        var disconnected = (await Task.WhenAll(watchers)).Count(lasted => !lasted);
        var (lost, bytes) = (await LostAsync(cancel), await SizeAsync(cancel));
        return new(load, _saved.Count, _saved.Count / seconds, Summary.Of(_lags), lost, different, disconnected, used, bytes);
    }

    /// <summary>Creates accounts whose tokens have no rate limits, because they all use one address. The waiting time still
    /// applies.</summary>
    public static async Task<string[]> TokensAsync(RingUnderTest ring, int count, CancellationToken cancel)
    {
        using var admin = PostingClient.Connect(ring.Nodes[0].Settings.Web.Url, ring.BoardToken);
        var tokens = new string[count];
        await Parallel.ForAsync(
            0,
            count,
            new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = cancel },
            async (person, token) =>
            {
                var body = new
                {
                    account = $"painter {person}",
                    label = "drawing",
                    unlimited = true,
                };
                tokens[person] = (string)(await PostAsync(admin, "/api/v1/tokens", body, token))["token"]!;
            }
        );
        return tokens;
    }

    public void Dispose()
    {
        foreach (var client in _nodes.Concat(_watching))
            client.Dispose();
    }

    private static HttpClient Connect(RingMember node, int address) =>
        PlainHttp.Connect(TimeSpan.FromSeconds(30), node.Settings.Web.Url, new IPAddress([127, 0, 2, (byte)address]));

    /// <summary>Repeats a request while the board is busy.</summary>
    private static async Task<JsonNode> PostAsync(HttpClient http, string path, object body, CancellationToken cancel)
    {
        for (var began = Clock.Now; ; await Task.Delay(500, cancel))
        {
            using var answer = await http.PostAsJsonAsync(path, body, cancel);
            var text = await answer.Content.ReadAsStringAsync(cancel);
            if (answer.IsSuccessStatusCode)
                return JsonNode.Parse(text)!;
            if (answer.StatusCode != HttpStatusCode.ServiceUnavailable || Clock.Now > Clock.After(began, Deadline))
                throw new MeasurementException($"POST {path}: {(int)answer.StatusCode} {text}");
        }
    }

    private async Task CreateTopicAsync(CancellationToken cancel)
    {
        using var admin = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        await BoardTopic.CreateAsync(admin, "Drawings", cancel); // creates the channel
        var topic = new
        {
            title = load.Name,
            body = "Created by loadtests.",
            drawing = new { kind = load.IsCanvas ? "canvas" : "whiteboard", waitSeconds = load.IsCanvas ? 1 : 0 },
        };
        _topic = (Guid)(await PostAsync(admin, "/api/v1/channels/measurements/topics", topic, cancel))["id"]!;
    }

    private DrawingPage PageOn(int number)
    {
        var node = number % _nodes.Length;
        return new([.. _nodes[node..], .. _nodes[..node]], _topic, load.IsCanvas ? Side * Side : 0, (name, at) =>
        {
            if (_sent.TryGetValue(name, out var sent) && sent.Node != node)
                _lags.Add(Clock.Milliseconds(sent.At, at));
        });
    }

    private async Task<Task<bool>[]> WatchAsync(CancellationToken stop)
    {
        for (var address = 0; address * WatchersPerAddress * _nodes.Length < load.Watchers; address++)
            _watching.AddRange(ring.Nodes.Select(node => Connect(node, address + 2)));
        var watchers = new Task<bool>[load.Watchers];
        await Parallel.ForAsync(
            0,
            load.Watchers,
            new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = stop },
            async (n, _) =>
                watchers[n] = DrawingPage.DrainAsync(
                    await _watching[n % _watching.Count].GetStreamAsync($"/t/{_topic}/drawing/live", stop),
                    stop
                )
        );
        return watchers;
    }

    /// <summary>A person who is late does not catch up after the planned end, so an overloaded ring shows as a lower rate.</summary>
    private async Task DrawAsync(int person, string token, long began, CancellationToken cancel)
    {
        var (random, node, end) = (new Random(person), person % _nodes.Length, Clock.After(began, TimeSpan.FromSeconds(load.Seconds)));
        for (
            var number = person;
            number < load.Rate * load.Seconds && Clock.Now < Clock.After(end, TimeSpan.FromSeconds(1));
            number += load.People
        )
        {
            await Task.Delay(
                TimeSpan.FromMilliseconds(Math.Max(0, (1000 * number / load.Rate) - Clock.Milliseconds(began, Clock.Now))),
                cancel
            );
            var (name, body) = load.IsCanvas ? Pixel(number, random) : Stroke(number, person, random);
            _sent[name] = (Clock.Now, node);
            while (await TrySaveAsync(_nodes[node], token, body, cancel) is { } pause && Clock.Now < Clock.After(end, Deadline))
            {
                node = load.KillsNode ? (node + 1) % _nodes.Length : node;
                await Task.Delay(pause, cancel);
            }
        }
    }

    private static (string, object) Pixel(int number, Random random)
    {
        var pixel = (int)((long)number * Stride % (Side * Side));
        return ($"{pixel}", new PixelEdit(X: pixel % Side, Y: pixel / Side, Color: random.Next(1, 16)));
    }

    /// <summary>Most edits are strokes of 40 points. The others move or remove one of the first shapes, as everybody else does.</summary>
    private static (string, object) Stroke(int number, int person, Random random)
    {
        var (key, shared, x, y) = ($"shape{number:D8}", $"shape{random.Next(20):D8}", random.Next(4000), random.Next(2500));
        object edit = (number > 100 ? random.Next(20) : -1) switch
        {
            0 => new
            {
                op = "move",
                key = shared,
                points = new[] { x / 10, y / 10 },
            },
            1 => new { op = person % 2 == 0 ? "remove" : "show", key = shared },
            _ => new
            {
                op = "pen",
                key,
                color = "#1e2427",
                width = 6,
                points = Enumerable.Range(0, 40).SelectMany(_ => new[] { x += random.Next(-4, 9), y += random.Next(-6, 7), 50 }).ToArray(),
            },
        };
        return (key, new { edits = new[] { edit } });
    }

    /// <returns>Null if it is saved; otherwise the pause before the next attempt.</returns>
    private async Task<TimeSpan?> TrySaveAsync(HttpClient node, string token, object body, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, Api + (load.IsCanvas ? "/pixels" : "/edits"))
        {
            // With its length, as a browser sends it.
            Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(body, JsonSerializerOptions.Web)),
        };
        request.Content.Headers.ContentType = new("application/json");
        request.Headers.Authorization = new("Bearer", token);
        try
        {
            using var answer = await node.SendAsync(request, cancel);
            if (!answer.IsSuccessStatusCode)
                return answer.StatusCode == HttpStatusCode.TooManyRequests
                    ? answer.Headers.RetryAfter?.Delta
                    : TimeSpan.FromMilliseconds(500);
            var saved = (await answer.Content.ReadFromJsonAsync<JsonNode>(cancel))!;
            _saved.Add((Guid)(saved["id"] ?? saved["ids"]![0])!);
            return null;
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            return TimeSpan.FromMilliseconds(100);
        }
    }

    private async Task KillAsync(CancellationToken cancel)
    {
        if (!load.KillsNode)
            return;
        await Task.Delay(TimeSpan.FromSeconds(load.Seconds / 2.0), cancel);
        foreach (var process in ring.Nodes[1].Processes)
            process.Send(KillSignal.Kill);
    }

    /// <summary>Waits until all nodes and pages have the same position, or the time is over.</summary>
    /// <returns>The state of each node.</returns>
    private async Task<JsonNode[]> SettledAsync(DrawingPage[] pages, CancellationToken cancel)
    {
        for (var began = Clock.Now; ; await Task.Delay(500, cancel))
        {
            var states = await Task.WhenAll(Enumerable.Range(0, _nodes.Length).Select(node => GetAsync(node, "/state", cancel)));
            var positions = states.Select(state => (string)state["position"]!).Concat(pages.Select(page => page.Position));
            if (positions.Distinct().Count() == 1 || Clock.Now > Clock.After(began, Deadline))
                return states;
        }
    }

    private async Task<JsonNode> GetAsync(int node, string path, CancellationToken cancel)
    {
        for (var began = Clock.Now; ; await Task.Delay(500, cancel))
        {
            using var answer = await _nodes[node].GetAsync($"/t/{_topic}/drawing{path}", cancel);
            if (answer.IsSuccessStatusCode)
                return (await answer.Content.ReadFromJsonAsync<JsonNode>(cancel))!;
            if (Clock.Now > Clock.After(began, Deadline))
                throw new MeasurementException($"{ring.Nodes[node].Name} answers {(int)answer.StatusCode} for the drawing.");
        }
    }

    private async Task<int> LostAsync(CancellationToken cancel)
    {
        var lost = new HashSet<Guid>();
        foreach (var node in ring.Nodes)
        {
            using var database = node.OpenDatabase(driverSeconds: 60);
            const string sql = "SELECT id FROM drawing_edit WHERE topic_id = @topic";
            var ids = await database.RunAsync(c => c.Query<byte[]>(sql, new { topic = Uuid7.ToBytes(_topic) }).AsList(), Deadline, cancel);
            lost.UnionWith(_saved.Except(ids.Select(Uuid7.FromBytes)));
        }
        return lost.Count;
    }

    private async Task<long> SizeAsync(CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/t/{_topic}/drawing/{(load.IsCanvas ? "pixels" : "changes")}");
        request.Headers.AcceptEncoding.ParseAdd("gzip, br");
        using var answer = await _nodes[0].SendAsync(request, cancel);
        return (await answer.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(cancel)).Length;
    }

    private Dictionary<string, long> Ticks() =>
        RingMember.Parts.ToDictionary(
            part => part,
            part => ring.Nodes.Sum(node => node.Process(part) is { } process ? ProcessUsage.TryRead(process.Pid)?.CpuTicks ?? 0 : 0)
        );

    private sealed record PixelEdit(int X, int Y, int Color);
}
