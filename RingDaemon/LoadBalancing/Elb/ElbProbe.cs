using Connect.Node;
using Connect.Node.Ring;

namespace Connect.RingDaemon.LoadBalancing.Elb;

/// <summary>Checks whether people can reach the boards through Elastic Load Balancing. Only the public address decides this: the load
/// balancer goes on working while its API is down. The probe never calls the API.</summary>
/// <param name="publicUrl">The board's public address; null if it is not checked.</param>
internal sealed class ElbProbe(ElasticLoadBalancer balancer, Uri? publicUrl, TimeProvider time) : IDisposable
{
    /// <summary>For all attempts together. Shorter than the time that the command line waits for the status.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(2);

    /// <summary>One attempt can be sent to a node that has just failed.</summary>
    private const int Attempts = 3;

    /// <summary>Not the daemon's client: that one trusts only the certificates of the ring.</summary>
    private readonly HttpClient _http = new(
        new SocketsHttpHandler
        {
            UseProxy = publicUrl is { IsLoopback: false },
            UseCookies = false,
            AllowAutoRedirect = false,
            PooledConnectionLifetime = TimeSpan.FromMinutes(1), // the addresses of the load balancer change
        }.WrapSocketErrors()
    );

    public async Task<LoadBalancerSample> LookAsync()
    {
        var fault = publicUrl is null ? null : await FaultAsync(publicUrl);
        var (backends, isStale) = (balancer.LastKnown(), balancer.IsStale);
        return new(fault, backends) { IsStale = isStale, Warnings = !isStale && balancer.IsFailingOpen ? [FailingOpen(backends)] : [] };
    }

    public void Dispose() => _http.Dispose();

    private static RingProblem FailingOpen(IEnumerable<Backend> backends) =>
        new(
            "",
            ProblemKind.BalancerFailsOpen,
            $"so all registered nodes get traffic{string.Concat(backends.Where(b => b.Up).Take(1).Select(b => $"; {b.Node}: {b.Why}"))}",
            RingCommands.CheckElb
        );

    private async Task<string?> FaultAsync(Uri url)
    {
        using var limit = new CancellationTokenSource(Deadline, time);
        var (live, why) = (new Uri(url, "/health/live"), "");
        for (var attempt = 0; attempt < Attempts && !limit.IsCancellationRequested; attempt++)
        {
            try
            {
                using var answer = await _http.GetAsync(live, HttpCompletionOption.ResponseHeadersRead, limit.Token);
                if ((int)answer.StatusCode < 500)
                    return null;
                why = $"status {(int)answer.StatusCode}, so the load balancer reaches no board";
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                why = e is OperationCanceledException ? $"no answer within {Deadline.TotalSeconds:0} s" : e.GetBaseException().Message;
            }
        }
        return $"A request to {url} failed: {why}";
    }
}
