using Connect.Node.Ring;
using Connect.RingDaemon.Convergence.Locks;

namespace Connect.RingDaemon.Api;

/// <summary>The calls that lock documents: for this node's own board, and for the daemons of other members.</summary>
public static class LockEndpoints
{
    public static void MapLocks(this IEndpointRouteBuilder app)
    {
        app.MapPost("/v1/locks/take", async (DocumentLocks locks, DocumentLock request) =>
            WhyInvalid(request) ?? Results.Ok(await locks.TakeAsync(request))
        );
        app.MapPost("/v1/locks/release", async (DocumentLocks locks, LockRelease release) =>
            WhyInvalid(release) ?? Results.Ok(await locks.ReleaseAsync(release))
        );
        app.MapPost(DocumentLocks.TakePath, async (DocumentLocks locks, DocumentLock request, CancellationToken cancel) =>
            WhyInvalid(request) ?? Results.Ok(await locks.GrantAsync(request, cancel))
        );
        app.MapPost(DocumentLocks.ReleasePath, async (DocumentLocks locks, LockRelease release, CancellationToken cancel) =>
            WhyInvalid(release) ?? Results.Ok(await locks.EndAsync(release, cancel))
        );
    }

    private static IResult? WhyInvalid(LockRelease release) =>
        release.Members is null ? Results.Problem("members is missing", statusCode: 400) : WhyInvalid(release.Lock);

    private static IResult? WhyInvalid(DocumentLock? request) =>
        request is { Collection: not null, Key: not null, WaitMilliseconds: >= 0 }
        && request.WaitMilliseconds <= DocumentLock.Lifetime.TotalMilliseconds
            ? null
            : Results.Problem($"A lock needs collection and key, and can wait {DocumentLock.Lifetime.TotalSeconds} s.", statusCode: 400);
}
