using System.Collections.Concurrent;
using System.Net.ServerSentEvents;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Histories.Model;
using Connect.BoardWeb.Tests.Stage;

namespace Connect.BoardWeb.Tests.Histories.Leaks;

/// <summary>The live streams of one reader on one board: of the header, of the list, and of some topics.</summary>
internal sealed class OpenPages(HistoryBoard board, Person reader) : IAsyncDisposable
{
    /// <summary>A position before all rows, so that the stream begins with everything in its topic.</summary>
    private static readonly string Start = $"1.{Guid.Empty:N}";

    private readonly CancellationTokenSource _end = new();
    private readonly List<Listener> _all = [];
    private readonly List<(string Route, Listener Listener)> _topics = [];
    private Listener _header = null!,
        _list = null!;

    public async Task OpenAsync(IEnumerable<Guid> topics)
    {
        _header = await ListenAsync("/header/live");
        _list = await ListenAsync("/live");
        foreach (var topic in topics)
        {
            _topics.Add(("/t/$topic/live", await ListenAsync($"/t/{topic}/live")));
            _topics.Add(("/t/$topic/live?after=", await ListenAsync($"/t/{topic}/live?after={Start}")));
        }
    }

    /// <summary>Waits until the header has sent the numbers for the rows so far. Call it before visible rows arrive. Each board looks at
    /// its numbers on its own timer, so otherwise one could skip a number that the other sends.</summary>
    public async Task WaitForNumbersAsync()
    {
        await board.StepAsync();
        await Wait.UntilAsync(async () => _header.Reading.IsCompleted || await HasNumbersAsync(), "/header/live has sent its numbers");
    }

    /// <summary>Waits for the end of a delivery, and returns what each stream has sent, without what depends on timers.</summary>
    /// <param name="word">It is in the last post of each topic.</param>
    public async Task<List<(string Route, string Text)>> ReadAsync(string word, Guid lastTopic)
    {
        var fresh = await ListenAsync("/header/live");
        await fresh.UntilAsync(() => fresh.Data("bell").Count > 0);
        await _header.UntilAsync(() => _header.Data("bell").LastOrDefault() == fresh.Data("bell").LastOrDefault());
        await WaitForNumbersAsync();
        await _list.UntilAsync(() => _list.Data("topic").Exists(row => row.Contains($"{lastTopic}")));
        var first = _list.Events.TakeWhile(item => item.EventType != "topic").Where(item => item.EventType == "unread").Take(1);
        var numbers = _header.Named("bell").Concat(_header.Named("queue").Distinct());
        List<(string, string)> found =
        [
            ("/header/live, events", Lines([.. numbers, .. _header.Named("reload")])),
            ("/live, rows", Lines(_list.Data("topic").Select(Answer.WithoutNoise).Distinct().Order(StringComparer.Ordinal))),
            ("/live, other events", Lines([.. first.Select(item => item.EventType), .. _list.Data("reload").Distinct()])),
        ];
        foreach (var (route, listener) in _topics)
        {
            await listener.UntilAsync(HasLastPost);
            found.Add(($"{route}, end", HasLastPost() ? "the last post has arrived" : "the stream was refused, or has ended early"));
            var events = listener.Events.Where(item => item.EventType is "post" or "reload" || item.Data == "hello").ToList();
            found.Add(($"{route}, events", Lines(events.Select(item => $"{item.EventType} {item.Data}"))));
            found.Add(($"{route}, ids", Lines(events.Select(item => $"{item.EventType} {item.EventId}"))));

            bool HasLastPost() => listener.Data("post").Exists(post => post.Contains(word));
        }
        return found;
    }

    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await Task.WhenAll(_all.Select(listener => listener.Reading)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _end.Dispose();
    }

    private static string Lines(IEnumerable<string> lines) => string.Join('\n', lines);

    private async Task<bool> HasNumbersAsync()
    {
        var (node, cancel) = (board.Node, _end.Token);
        var account = await node.Service<AccountReader>().FindAsync(Guid.Parse(reader.Id), cancel);
        var user = await node.Service<IChannelModerators>().AddToAsync(Identity.Of(account!, "test", DateTimeOffset.UtcNow), cancel);
        var bell = await node.Service<NotificationCount>().OfAsync(user, cancel);
        var queue = await node.Service<ModerationCount>().OfAsync(user, cancel);
        return _header.Data("bell").LastOrDefault() == $"{bell}"
            && (!Viewer.Of(user).ModeratesAny || _header.Data("queue").LastOrDefault() == $"{queue}");
    }

    private async Task<Listener> ListenAsync(string address)
    {
        _all.Add(new(address, await board.OpenAsync(reader.Browser, address), _end.Token));
        return _all[^1];
    }

    private sealed class Listener
    {
        private readonly string _address;

        public Listener(string address, HttpResponseMessage answer, CancellationToken end)
        {
            _address = address;
            Reading = ReadAsync(answer, end);
        }

        public ConcurrentQueue<SseItem<string>> Events { get; } = new();

        public Task Reading { get; }

        public List<string> Data(string type) => [.. Events.Where(item => item.EventType == type).Select(item => item.Data)];

        public List<string> Named(string type) => Data(type).ConvertAll(data => $"{type} {data}");

        /// <summary>The wait also ends with the stream, which may have been refused.</summary>
        public Task UntilAsync(Func<bool> condition) =>
            Wait.UntilAsync(() => Task.FromResult(Reading.IsCompleted || condition()), $"{_address} has sent its events");

        private async Task ReadAsync(HttpResponseMessage answer, CancellationToken end)
        {
            using var _ = answer;
            if (!answer.IsSuccessStatusCode)
                return;
            await foreach (var item in SseParser.Create(await answer.Content.ReadAsStreamAsync(end)).EnumerateAsync(end))
                Events.Enqueue(item);
        }
    }
}
