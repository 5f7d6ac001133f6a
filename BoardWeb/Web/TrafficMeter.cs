using Connect.BoardWeb.Metrics;
using Connect.Node.Pools;
using Connect.Node.Ring;

namespace Connect.BoardWeb.Web;

/// <summary>Measures this board for the charts of the console. Health checks and the console itself do not count.</summary>
public sealed class TrafficMeter(BoardMetrics metrics, TimeProvider time)
{
    /// <summary>The upper end of the first bucket of times.</summary>
    private const double FastestMilliseconds = 0.1;

    /// <summary>Each bucket ends 10% above the one before it, so a percentile is at most 10% too high.</summary>
    private const double Growth = 1.1;

    /// <summary>The last bucket ends at about 2 minutes, and also counts all longer times.</summary>
    private const int Buckets = 148;

    private const double Percentile = 0.99;

    private readonly int[] _reads = new int[Buckets];
    private readonly long _began = time.GetTimestamp();
    private long _allReads,
        _receivedBytes;
    private int _errors;
    private double _posts;
    private long _since = time.GetTimestamp();

    /// <summary>The work of this board since its start, for the pools. Reads include downloads and static files.</summary>
    public Usage Total =>
        new()
        {
            Seconds = time.GetElapsedTime(_began).TotalSeconds,
            Reads = Interlocked.Read(ref _allReads),
            ReceivedBytes = Interlocked.Read(ref _receivedBytes),
            ProcessorSeconds = Environment.CpuUsage.TotalTime.TotalSeconds,
            Hits = (long)metrics.CacheHits.Value,
            Misses = (long)metrics.CacheMisses.Value,
        };

    /// <summary>Counts a finished request. Thread-safe.</summary>
    public void Answered(HttpContext context, TimeSpan took)
    {
        var request = context.Request;
        if (request.Path.StartsWithSegments("/health") || request.Path.StartsWithSegments("/ops"))
            return;
        // Requests that were refused must not start nodes, and their bodies may never have been sent.
        if (context.Response.StatusCode < StatusCodes.Status400BadRequest)
        {
            if (HttpMethods.IsGet(request.Method) || ForeignCallAttribute.Of(context) is { Writes: false })
                Interlocked.Increment(ref _allReads);
            else
                Interlocked.Add(ref _receivedBytes, request.ContentLength ?? 0);
        }
        if (context.Response.StatusCode >= StatusCodes.Status500InternalServerError)
            Interlocked.Increment(ref _errors);
        // Streams, downloads and static files do not count as reads. Their time depends on the client.
        else if (
            HttpMethods.IsGet(request.Method)
            && !Path.HasExtension(request.Path.Value)
            && context.GetEndpoint()?.Metadata.GetMetadata<UsesAttribute>()?.Resource
                is null
                    or SharedResource.Pages
                    or SharedResource.Searches
        )
        {
            var bucket = Math.Ceiling(Math.Log(Math.Max(1, took.TotalMilliseconds / FastestMilliseconds), Growth));
            Interlocked.Increment(ref _reads[(int)Math.Min(bucket, Buckets - 1)]);
        }
    }

    /// <summary>The figures since the last call. Only one thread may call it.</summary>
    public Sample Take()
    {
        var seconds = time.GetElapsedTime(_since).TotalSeconds;
        var before = _posts;
        (_since, _posts) = (time.GetTimestamp(), metrics.Posts.Value);
        var reads = new int[Buckets];
        for (var i = 0; i < Buckets; i++)
            reads[i] = Interlocked.Exchange(ref _reads[i], 0);
        return new(time.GetUtcNow().ToUnixTimeSeconds())
        {
            Posts = Math.Round((_posts - before) / seconds, 1),
            Reads = Math.Round(reads.Sum() / seconds, 1),
            Latency = PercentileOf(reads),
            Errors = Math.Round(Interlocked.Exchange(ref _errors, 0) * 60 / seconds),
            Connections = metrics.Subscribers.Value,
        };
    }

    /// <summary>By the nearest-rank method, in milliseconds; null without reads.</summary>
    private static double? PercentileOf(int[] reads)
    {
        var rank = (int)Math.Ceiling(reads.Sum() * Percentile);
        for (var i = 0; rank > 0; i++)
        {
            rank -= reads[i];
            if (rank <= 0)
                return Math.Round(FastestMilliseconds * Math.Pow(Growth, i), 1);
        }
        return null;
    }
}
