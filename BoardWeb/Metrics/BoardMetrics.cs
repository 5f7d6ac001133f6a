using Prometheus;

namespace Connect.BoardWeb.Metrics;

/// <summary>The metrics of this board; <c>GET /metrics</c> shows them. Durations are in seconds.</summary>
public sealed class BoardMetrics
{
    private static readonly double[] Latencies = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5];

    private readonly MetricFactory _create;
    private readonly Counter.Child[] _requests;

    public BoardMetrics()
    {
        _create = Prometheus.Metrics.WithCustomRegistry(Registry);
        var requests = _create.CreateCounter("connect_board_requests_total", "Requests answered, by class of status.", "status");
        _requests = [.. Enumerable.Range(1, 5).Select(hundreds => requests.WithLabels($"{hundreds}xx"))];
        Writes = Count("connect_board_writes_total", "Writes committed.");
        Posts = Count("connect_board_posts_total", "Posts committed.");
        WritesRefused = Count(
            "connect_board_writes_refused_total",
            "Writes refused because the queue was full or the server did not answer."
        );
        RowsRefused = Count("connect_board_rows_refused_total", "Writes that the database server refused, like those with invalid rows.");
        CommitRetries = Count("connect_board_commit_retries_total", "Batches that were tried again after their outcome was unknown.");
        AcksPending = Count("connect_board_acks_pending_total", "Batches whose copies were still pending when the wait was over.");
        Arrivals = Count("connect_board_arrivals_total", "New posts seen while readers had live connections.");
        EventsDropped = Count("connect_board_live_dropped_total", "Live events dropped because a reader was too slow.");
        RateLimited = Count("connect_board_rate_limited_total", "Requests rejected by a rate limit.");
        TurnedAway = _create.CreateCounter("connect_board_turned_away_total", "Requests refused because of overload, by sender.", "who");
        TurnedAwayAtBalancer = Count("connect_board_balancer_turned_away_total", "Requests of guests that HAProxy refused for overload.");
        AdmissionWait = _create.CreateHistogram(
            "connect_board_admission_seconds",
            "Time until a request that needs a turn gets it, by sender.",
            ["who"],
            new HistogramConfiguration { Buckets = Latencies }
        );
        ReadMarksDropped = Count("connect_board_read_marks_dropped_total", "Read marks that could not be saved.");
        MailsSent = Count("connect_board_mails_sent_total", "Emails accepted by the mail server.");
        MailsFailed = Count("connect_board_mails_failed_total", "Attempts to send an email that failed or whose result is unknown.");
        HooksDelivered = Count("connect_board_hooks_delivered_total", "Successful webhook deliveries.");
        HooksFailed = Count("connect_board_hooks_failed_total", "Failed webhook deliveries.");
        CacheHits = Count("connect_board_cache_hits_total", "Parts of files that came from a cache node.");
        CacheMisses = Count("connect_board_cache_misses_total", "Parts of files that the cache lacked, or did not send in time.");
        BatchSize = Distribution("connect_board_batch_writes", "Writes in a batch.", [1, 2, 5, 10, 25, 50, 100, 250]);
        Commit = Distribution("connect_board_commit_seconds", "Time from the start of a batch to its commit.", Latencies);
        Ack = Distribution("connect_board_ack_seconds", "Time from the commit of a batch to the answer about its copies.", Latencies);
        ArrivalDelay = Distribution(
            "connect_board_arrival_seconds",
            "Time from the creation of a post to sending it to live readers.",
            Latencies
        );
        Subscribers = _create.CreateGauge("connect_board_live_subscribers", "Readers with an open live stream.");
    }

    /// <summary>Each board has its own: tests run several in one process.</summary>
    public CollectorRegistry Registry { get; } = Prometheus.Metrics.NewCustomRegistry();

    public Counter Writes { get; }

    public Counter Posts { get; }

    public Counter WritesRefused { get; }

    public Counter RowsRefused { get; }

    public Counter CommitRetries { get; }

    public Counter AcksPending { get; }

    public Counter Arrivals { get; }

    public Counter EventsDropped { get; }

    public Counter RateLimited { get; }

    public Counter TurnedAway { get; }

    public Counter TurnedAwayAtBalancer { get; }

    public Histogram AdmissionWait { get; }

    public Counter ReadMarksDropped { get; }

    public Counter MailsSent { get; }

    public Counter MailsFailed { get; }

    public Counter HooksDelivered { get; }

    public Counter HooksFailed { get; }

    public Counter CacheHits { get; }

    public Counter CacheMisses { get; }

    public Histogram BatchSize { get; }

    public Histogram Commit { get; }

    public Histogram Ack { get; }

    /// <summary>From the creation of a post, by the clock of its node, to the moment when this node sent it to readers.</summary>
    public Histogram ArrivalDelay { get; }

    public Gauge Subscribers { get; }

    public void Answered(int status) => _requests[Math.Clamp(status / 100, 1, 5) - 1].Inc();

    /// <summary>Adds a gauge whose value is read whenever the metrics are requested.</summary>
    public void AddGauge(string name, string help, Func<double> read)
    {
        var gauge = _create.CreateGauge(name, help);
        Registry.AddBeforeCollectCallback(() => gauge.Set(read()));
    }

    private Counter Count(string name, string help) => _create.CreateCounter(name, help);

    private Histogram Distribution(string name, string help, double[] buckets) =>
        _create.CreateHistogram(name, help, new HistogramConfiguration { Buckets = buckets });
}
