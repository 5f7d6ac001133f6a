using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Harness;

/// <summary>People post in a new topic through the load balancer, at a steady rate, while a measurement does something else.</summary>
public sealed class BackgroundPosts(RingUnderTest ring) : IAsyncDisposable
{
    private static readonly TimeSpan HealthyTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Longest = TimeSpan.FromHours(24);

    private readonly HttpClient _http = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
    private readonly CancellationTokenSource _stop = new();
    private Task<LoadResult>? _load;

    public Ledger Ledger { get; } = new();

    /// <summary>Creates the topic, and begins when every node has it.</summary>
    /// <param name="rate">Posts per second.</param>
    /// <param name="limits">Adds the limits and the warm-up.</param>
    public async Task<BoardTopic> StartAsync(string title, double rate, Func<Scenario, Scenario> limits, CancellationToken cancel)
    {
        using var daemons = new DaemonApi(ring);
        var topic = await BoardTopic.CreateAsync(_http, title, cancel);
        await daemons.HealthyAsync(HealthyTimeout, cancel);
        var client = new PostingClient(_http, topic.Id, Ledger);
        var posts = Scenario.Create("posts through the load balancer", _ => client.PostAsync(LedgerJudge.NewToken()));
        _load = LoadRunner.RunAsync(limits(posts).WithLoad(LoadSimulation.Inject(rate, Longest)), _stop.Token);
        return topic;
    }

    /// <summary>Waits for open requests.</summary>
    public async Task<LoadResult> StopAsync()
    {
        await _stop.CancelAsync();
        return await (_load ?? throw new InvalidOperationException("Posting has not begun."));
    }

    public async ValueTask DisposeAsync()
    {
        _http.Dispose(); // first, so that open requests end at once
        if (_load is not null)
            await StopAsync();
        _stop.Dispose();
    }
}
