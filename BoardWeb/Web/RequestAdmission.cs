using System.Threading.RateLimiting;
using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Web;

/// <summary>
/// Lets new requests wait while the processors are overloaded (docs/limits.md). Otherwise they would all be in the queue of the thread
/// pool, and each step of a health check, a commit or a begun page would wait behind them and miss its deadline.
/// <para>A request holds its turn only until the thread pool has begun the work that was queued before. So there is no limit for running
/// requests that must fit the machine, and slow clients and live streams hold nothing.</para>
/// <para>A request first waits for the earlier ones of its address. So only a few of each address are ahead of any other.</para>
/// </summary>
/// <param name="isBusy">True if the thread pool has a backlog.</param>
/// <param name="backlogBegun">Completes when the work that is in the thread pool now has begun.</param>
public sealed class RequestAdmission(Func<bool> isBusy, Func<Task> backlogBegun, TimeProvider time) : IDisposable
{
    /// <summary>The connections of a node that are not for live streams (<see cref="Board.MaxConnections"/>).</summary>
    public const int MaxWaiting = 5000;

    /// <summary>Less than the 60 s after which many proxies and clients give up. 30 s.</summary>
    public static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(30);

    /// <summary>Work items in the thread pool that count as a backlog. With fewer, a health check waits for milliseconds.</summary>
    private const int Backlog = 32;

    /// <summary>The queue after those of the addresses.</summary>
    private const string Everybody = "*";

    private readonly PartitionedRateLimiter<string> _turns = PartitionedRateLimiter.Create(
        (string queue) =>
            RateLimitPartition.GetConcurrencyLimiter(queue, _ =>
                new() { PermitLimit = Environment.ProcessorCount, QueueLimit = MaxWaiting }
            )
    );

    private int _waiting;

    /// <summary>The number of requests that have not begun.</summary>
    public int Waiting => Volatile.Read(ref _waiting);

    public static void Add(IServiceCollection services) =>
        services.AddSingleton(_ => new RequestAdmission(
            () => ThreadPool.PendingWorkItemCount > Backlog,
            async () => await Task.Yield(),
            TimeProvider.System
        ));

    /// <summary>Must run after the error responses, and before all other work.</summary>
    public static void Use(WebApplication app) => app.Use(app.Services.GetRequiredService<RequestAdmission>().RunAsync);

    /// <exception cref="NodeBusyException">The queue is full, or the request has waited for <see cref="MaxWait"/>.</exception>
    public Task RunAsync(HttpContext context, RequestDelegate next) =>
        (Waiting > 0 || isBusy()) && !IsExempt(context.Request.Path) ? AfterWaitAsync(context, next) : next(context);

    public void Dispose() => _turns.Dispose();

    /// <summary>An overloaded node must still be watched. The request of an error page has waited already.</summary>
    private static bool IsExempt(PathString path) => path.StartsWithSegments("/health") || path == "/metrics" || path == "/error";

    private static NodeBusyException Refusal() => new(T["NodeTooManyRequests"]);

    private async Task AfterWaitAsync(HttpContext context, RequestDelegate next)
    {
        try
        {
            if (Interlocked.Increment(ref _waiting) > MaxWaiting)
                throw Refusal();
            await WaitAsync(LimitedClient.AddressOf(context.Connection.RemoteIpAddress), context.RequestAborted);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
        await next(context);
    }

    private async Task WaitAsync(string address, CancellationToken cancel)
    {
        using var deadline = new CancellationTokenSource(MaxWait, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, deadline.Token);
        try
        {
            using var ofAddress = await _turns.AcquireAsync(address, 1, either.Token);
            using var ofNode = await _turns.AcquireAsync(Everybody, 1, either.Token);
            await backlogBegun();
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw Refusal();
        }
    }
}
