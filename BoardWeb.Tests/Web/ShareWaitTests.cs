using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

/// <summary>On an overloaded node, the guests of one address wait longer for their share.</summary>
[Trait("Run", "all")]
public sealed class ShareWaitTests
{
    [Fact]
    public async Task A_request_is_refused_only_when_the_queue_of_its_client_has_stopped_moving()
    {
        using var moving = Shares();
        using var stuck = Shares();
        var (first, second, third) = (await SearchAsync(moving), SearchAsync(moving), SearchAsync(moving));
        first.Dispose();
        using var held = await SearchAsync(stuck);
        // This one began to wait later, so the third one has waited longer than it.
        await Assert.ThrowsAsync<TooManyRequestsException>(() => SearchAsync(stuck));
        (await second).Dispose();
        (await third).Dispose();
    }

    private static ClientShares Shares() => new(_ => new LimitedClient("192.0.2.1", null), new(TimeProvider.System), new());

    private static Task<IDisposable> SearchAsync(ClientShares shares) =>
        shares.EnterAsync(SharedResource.Searches, new DefaultHttpContext()).AsTask();
}
