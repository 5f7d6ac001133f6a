using System.Threading.RateLimiting;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Metrics;

namespace Connect.BoardWeb.Web;

/// <summary>How many requests can use a resource at the same time.</summary>
/// <param name="Waiting">Further requests of one client that can wait for their turn.</param>
public sealed record ShareLimit(int PerClient, int Waiting, int PerNode = int.MaxValue);

/// <summary>
/// Gives each client a share of the resources of this node, so that one client cannot use them up (docs/limits.md). A client's further
/// requests wait for its earlier ones, and never for those of other clients.
/// </summary>
/// <param name="clientOf">The account or address of a request; null if only the limits of the node apply to it.</param>
public sealed class ClientShares(Func<HttpContext, string?> clientOf, BoardMetrics metrics) : IDisposable
{
    /// <summary>How long a request waits for its turn. 5 s, less than people wait for a page.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>A partition without a client stands for the whole node.</summary>
    private readonly PartitionedRateLimiter<(SharedResource, string?)> _running = PartitionedRateLimiter.Create(
        ((SharedResource, string?) share) => RateLimitPartition.GetConcurrencyLimiter(share, OptionsOf)
    );

    /// <summary>Many requests can wait, because hundreds of people can have the same address.</summary>
    public static ShareLimit LimitOf(SharedResource resource) =>
        resource switch
        {
            SharedResource.Pages => new(PerClient: 4, Waiting: 2000),
            SharedResource.Searches => new(PerClient: 1, Waiting: 100), // the index runs three at a time
            SharedResource.Downloads => new(PerClient: 16, Waiting: 500, PerNode: 128), // 512 KiB of memory each
            SharedResource.Uploads => new(PerClient: 2, Waiting: 0, PerNode: 8), // 17 MiB on disk and 8 MiB of memory each
            SharedResource.Exports => new(PerClient: 1, Waiting: 1, PerNode: 4),
            SharedResource.BoardExports => new(PerClient: 1, Waiting: 0, PerNode: 1),
            _ => throw new ArgumentOutOfRangeException(nameof(resource)),
        };

    /// <summary>Must run after authentication.</summary>
    public static void Use(WebApplication app)
    {
        var shares = app.Services.GetRequiredService<ClientShares>();
        app.Use(
            (HttpContext context, RequestDelegate next) =>
                ResourceOf(context) is var resource and not SharedResource.None ? shares.RunAsync(resource, context, next) : next(context)
        );
    }

    /// <summary>Runs a request when it is its turn.</summary>
    /// <exception cref="TooManyRequestsException">The client uses its whole share.</exception>
    /// <exception cref="NodeBusyException">Other clients use all of the resource.</exception>
    public async Task RunAsync(SharedResource resource, HttpContext context, RequestDelegate next)
    {
        using var own = clientOf(context) is { } client ? await WaitAsync((resource, client), context.RequestAborted) : null;
        using var all = _running.AttemptAcquire((resource, null));
        if (!all.IsAcquired)
            throw new NodeBusyException(
                resource switch
                {
                    SharedResource.Downloads => T["BusyServingFiles"],
                    SharedResource.Uploads => T["BusyUploads"],
                    _ => T["BusyExports"],
                }
            );
        await next(context);
    }

    public void Dispose() => _running.Dispose();

    private static SharedResource ResourceOf(HttpContext context) =>
        context.GetEndpoint()?.Metadata.GetMetadata<UsesAttribute>()?.Resource
        ?? (
            HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method)
                ? SharedResource.Pages
                : SharedResource.None
        );

    private static ConcurrencyLimiterOptions OptionsOf((SharedResource Resource, string? Client) share)
    {
        var limit = LimitOf(share.Resource);
        return share.Client is null
            ? new() { PermitLimit = limit.PerNode }
            : new() { PermitLimit = limit.PerClient, QueueLimit = limit.Waiting };
    }

    private async ValueTask<RateLimitLease> WaitAsync((SharedResource, string?) share, CancellationToken cancel)
    {
        if (_running.AttemptAcquire(share) is { IsAcquired: true } free)
            return free;
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(MaxWait);
        try
        {
            if (await _running.AcquireAsync(share, 1, deadline.Token) is { IsAcquired: true } turn)
                return turn;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            // The client's earlier requests are still running.
        }
        metrics.RateLimited.Inc();
        throw new TooManyRequestsException(T["TooManyAtOnce"], MaxWait);
    }
}
