using System.Globalization;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections.Features;

namespace Connect.BoardWeb.Api.Health;

/// <summary>Answers HAProxy's quick probe (docs/adr/0081-quick-probe.md). It comes ten times a second from each HAProxy, so it skips the
/// other middleware, and is not counted as a request.</summary>
public sealed class QuickProbe(RequestDelegate next, Readiness readiness)
{
    /// <summary>Its value is <c>ask</c> for a probe, and <c>watched</c> for a request that HAProxy moves if the probe gets no
    /// answer.</summary>
    public const string Header = "X-Connect-Probe";

    /// <summary>The milliseconds of silence after which HAProxy moves a watched request. They grow while the boards are busy.</summary>
    public const string PatienceHeader = "X-Connect-Patience";

    /// <summary><c>SILENCE</c> in config/haproxy-probe.lua.</summary>
    private const int LeastPatienceMs = 250;

    /// <summary>From Linux's tcp.h: the option <c>TCP_INFO</c>, whose first byte is the state, and <c>TCP_ESTABLISHED</c>.</summary>
    private const int TcpInfo = 11,
        Established = 1;

    public Task InvokeAsync(HttpContext context)
    {
        if (context.Request.Path.Value != "/health/ready" || context.Request.Headers[Header] != "ask")
            return next(context);
        var isReady = readiness.Reasons().Count == 0;
        context.Response.StatusCode = isReady ? StatusCodes.Status204NoContent : StatusCodes.Status503ServiceUnavailable;
        return Task.CompletedTask;
    }

    /// <summary>The connection of a request that HAProxy watches; null for other requests.</summary>
    public static Socket? WatchedConnection(HttpContext context) =>
        context.Request.Headers[Header] == "watched" ? context.Features.Get<IConnectionSocketFeature>()?.Socket : null;

    /// <summary>The shortest pause of this board in which HAProxy can move the request; null if it is not watched.</summary>
    public static TimeSpan? PatienceOf(HttpRequest request)
    {
        if (request.Headers[Header] != "watched")
            return null;
        var isNamed = int.TryParse(request.Headers[PatienceHeader], NumberStyles.None, CultureInfo.InvariantCulture, out var named);
        return TimeSpan.FromMilliseconds(isNamed ? Math.Max(named, LeastPatienceMs) : LeastPatienceMs);
    }

    /// <summary>HAProxy closes the connection of a request that it moves. This asks the kernel, because
    /// <see cref="HttpContext.RequestAborted"/> waits for a thread, and a board without free threads is the one that seems
    /// silent.</summary>
    public static bool IsClosed(Socket connection)
    {
        try
        {
            Span<byte> state = stackalloc byte[1];
            connection.GetRawSocketOption((int)ProtocolType.Tcp, TcpInfo, state);
            return state[0] != Established;
        }
        catch (Exception e) when (e is ObjectDisposedException or SocketException)
        {
            return true;
        }
    }
}
