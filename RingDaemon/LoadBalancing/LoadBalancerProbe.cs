using Connect.Node.Ring;

namespace Connect.RingDaemon.LoadBalancing;

/// <summary>The result of a check of the load balancer.</summary>
/// <param name="Fault">Why people cannot reach the boards through it; null if they can, or if there is no load balancer.</param>
/// <param name="Backends">The nodes that it knows.</param>
public sealed record LoadBalancerSample(string? Fault, IReadOnlyList<Backend> Backends)
{
    /// <summary>The load balancer's API does not answer, so <see cref="Backends"/> is the last known state.</summary>
    public bool IsStale { get; init; }

    /// <summary>What an operator should know about the load balancer.</summary>
    public IReadOnlyList<RingProblem> Warnings { get; init; } = [];
}

/// <summary>Checks whether people can reach the boards through the load balancer. Its runtime socket and its public address must answer.
/// The public address is checked only if it contains an IP address, because a host name may lead to a router that this machine cannot
/// use.</summary>
/// <param name="publicUrl">The board's public address (<c>web:publicUrl</c>); may be empty.</param>
/// <param name="startFailure">Returns why the load balancer could not be restarted; null if there was no failure.</param>
/// <param name="otherCheck">Replaces these checks for a load balancer that is not HAProxy.</param>
public sealed class LoadBalancerProbe(
    string publicUrl,
    ILoadBalancer balancer,
    Func<string?> startFailure,
    HttpClient http,
    TimeProvider time,
    Func<Task<LoadBalancerSample>>? otherCheck = null
)
{
    /// <summary>HAProxy answers this path itself (<c>monitor-uri</c>), so a slow board does not look like a failed load balancer.</summary>
    private const string Path = "/health/balancer";

    /// <summary>Long enough for a busy machine, to avoid false alarms.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>The time for which a result is reused. Many clients ask for the status at the same time, and with a dead load balancer each
    /// check would take until the deadline.</summary>
    private static readonly TimeSpan CacheTime = TimeSpan.FromMilliseconds(250);

    private readonly Lock _gate = new();
    private Task<LoadBalancerSample>? _sample;
    private long _endedAt;

    /// <summary>Returns the current check, the result of a recent one, or starts a new one.</summary>
    public Task<LoadBalancerSample> LookAsync(CancellationToken cancel)
    {
        lock (_gate)
        {
            if (_sample is null || (_sample.IsCompleted && time.GetElapsedTime(Volatile.Read(ref _endedAt)) > CacheTime))
                _sample = LookNowAsync();
            return _sample.WaitAsync(cancel);
        }
    }

    private async Task<LoadBalancerSample> LookNowAsync()
    {
        var sample = await (otherCheck ?? CheckAsync)();
        Volatile.Write(ref _endedAt, time.GetTimestamp());
        return sample;
    }

    private async Task<LoadBalancerSample> CheckAsync()
    {
        var address = AddressFaultAsync();
        var (fault, backends) = await StatesAsync();
        fault ??= await address;
        return new(fault is null || startFailure() is not { } failure ? fault : $"{fault.TrimEnd('.')}. {failure}", backends);
    }

    private async Task<(string? Fault, IReadOnlyList<Backend> Backends)> StatesAsync(bool again = false)
    {
        try
        {
            return (null, await balancer.StatesAsync());
        }
        catch (LoadBalancerException e) when (e.HasEnded || again)
        {
            return (e.Message, []);
        }
        catch (LoadBalancerException)
        {
            return await StatesAsync(again: true); // it may only have been slow
        }
    }

    private async Task<string?> AddressFaultAsync()
    {
        if (
            balancer is NoLoadBalancer
            || !Uri.TryCreate(publicUrl, UriKind.Absolute, out var url)
            || url.Scheme != Uri.UriSchemeHttp
            || url.HostNameType is not (UriHostNameType.IPv4 or UriHostNameType.IPv6)
        )
            return null;
        using var limit = new CancellationTokenSource(Deadline, time);
        try
        {
            using var answer = await http.GetAsync(new Uri(url, Path), HttpCompletionOption.ResponseHeadersRead, limit.Token);
            return null; // Any answer is good enough: with an older configuration a board answers, which does not know this path.
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            var why = e is OperationCanceledException ? $"no answer within {Deadline.TotalSeconds:0} s" : e.Message;
            return $"HAProxy does not answer people at {publicUrl}: {why}";
        }
    }
}
