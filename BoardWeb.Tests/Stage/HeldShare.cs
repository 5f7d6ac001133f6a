using System.Net;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Http;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>Requests of one address that occupy a resource of a board until they are disposed, like those of a very slow client.</summary>
internal sealed class HeldShare : IAsyncDisposable
{
    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _requests;

    public HeldShare(BoardNode node, SharedResource resource, string address)
    {
        var request = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(address) } };
        var count = ClientShares.LimitOf(resource).PerClient;
        _requests = Task.WhenAll(
            Enumerable.Range(0, count).Select(_ => node.Service<ClientShares>().RunAsync(resource, request, _ => _end.Task))
        );
    }

    public async ValueTask DisposeAsync()
    {
        _end.SetResult();
        await _requests;
    }
}
