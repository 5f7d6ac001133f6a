using System.Net;
using System.Text;

namespace Connect.RingDaemon.Tests.LoadBalancing.Elb;

/// <summary>An HTTP server on a free port.</summary>
internal sealed class LoopbackServer : IDisposable
{
    private readonly HttpListener _listener = new();

    /// <param name="answer">Gives status and body. If the body is null, the answer begins and never ends.</param>
    public LoopbackServer(Func<HttpListenerRequest, Task<(int Status, string? Body)>> answer)
    {
        _listener.Prefixes.Add(Url);
        _listener.Start();
        _ = Task.Run(() => AcceptAsync(answer));
    }

    /// <summary>With a slash at the end.</summary>
    public string Url { get; } = $"http://127.0.0.1:{FreePorts.Next()}/";

    public void Dispose() => _listener.Close();

    private async Task AcceptAsync(Func<HttpListenerRequest, Task<(int Status, string? Body)>> answer)
    {
        while (_listener.IsListening)
            _ = ServeAsync(await _listener.GetContextAsync(), answer); // Dispose ends the loop with an exception
    }

    private static async Task ServeAsync(HttpListenerContext context, Func<HttpListenerRequest, Task<(int Status, string? Body)>> answer)
    {
        var (status, body) = await answer(context.Request);
        var bytes = Encoding.UTF8.GetBytes(body ?? "<");
        (context.Response.StatusCode, context.Response.ContentLength64) = (status, body is null ? 1000 : bytes.Length);
        await context.Response.OutputStream.WriteAsync(bytes);
        if (body is not null)
            context.Response.Close();
    }
}
