using System.Net.WebSockets;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks.Tables;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication.Acknowledgement;

namespace Connect.RingDaemon.Api;

/// <summary>The wait for copies: as a request, and as messages on a WebSocket, which cost less (docs/adr/0003).</summary>
public static class AckEndpoints
{
    private const int MaxWaitMilliseconds = 30_000;

    public static void MapAck(this RouteGroupBuilder v1)
    {
        v1.MapPost("/ack", PostAsync);
        v1.MapGet("/ack", GetAsync);
    }

    /// <summary>Answers one call after the other, until the connection ends. A call that is refused ends it too, and the caller gets the
    /// reason by repeating it as a request.</summary>
    /// <param name="answer">Throws <see cref="FormatException"/> to refuse a call.</param>
    public static async Task ServeAsync(HttpContext http, Func<AckCall, Task<AckResult>> answer)
    {
        var stopping = http.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        var (keys, token) = (http.RequestServices.GetRequiredService<IClusterKeys>(), RequireToken.TokenOf(http.Request));
        if (!http.WebSockets.IsWebSocketRequest || stopping.IsCancellationRequested)
        {
            var refusal = stopping.IsCancellationRequested
                ? Results.Problem("The daemon is stopping. Use POST.", statusCode: 503)
                : Results.Problem("GET opens a WebSocket. Use POST for a single call.", statusCode: 400);
            await refusal.ExecuteAsync(http);
            return;
        }
        using var socket = new JsonSocket(await http.WebSockets.AcceptWebSocketAsync());
        try
        {
            // The connection must not outlive the key of its token.
            while (await socket.ReceiveAsync<AckCall>(stopping) is var call && keys.Current.IsApiToken(token))
                await socket.SendAsync(await answer(call), http.RequestAborted);
        }
        catch (Exception e) when (e is WebSocketException or OperationCanceledException or FormatException)
        {
            // The board opens another connection.
        }
    }

    private static Task GetAsync(HttpContext http, CancellationToken cancel)
    {
        var waits = new Waits(http.RequestServices);
        return ServeAsync(http, call => waits.WaitAsync(call, cancel));
    }

    private static async Task<IResult> PostAsync(AckCall call, HttpContext http)
    {
        try
        {
            return Results.Ok(await new Waits(http.RequestServices).WaitAsync(call, http.RequestAborted));
        }
        catch (FormatException e)
        {
            return Results.Problem(e.Message, statusCode: 400);
        }
    }

    private sealed class Waits(IServiceProvider services)
    {
        private readonly Acknowledgements _acknowledgements = services.GetRequiredService<Acknowledgements>();
        private readonly WrittenRows _written = services.GetRequiredService<WrittenRows>();
        private readonly RingAgent _agent = services.GetRequiredService<RingAgent>();
        private readonly Engine _engine = services.GetRequiredService<NodeSettings>().Database.Engine;

        /// <exception cref="FormatException">The call is not valid.</exception>
        public Task<AckResult> WaitAsync(AckCall call, CancellationToken cancel)
        {
            if (!Enum.TryParse<Acknowledgement>(call.Level, ignoreCase: true, out var level))
                throw new FormatException("level must be local, one, zone or all");
            if (level == Acknowledgement.One && call.OtherZone)
                level = Acknowledgement.Zone;
            if (call.Rows?.Count > Acknowledgements.MaxRows)
                throw new FormatException($"rows can name at most {Acknowledgements.MaxRows} rows");
            var wait = TimeSpan.FromMilliseconds(Math.Clamp(call.WaitMilliseconds, 0, MaxWaitMilliseconds));
            var position = GtidSet.Parse(_engine, call.Position);
            _agent.Wrote(position);
            // A board that is newer than this daemon may write tables that it does not know.
            RowKey[] rows = [.. (call.Rows ?? []).Where(row => BoardSchema.Tables.Contains(row.Table))];
            _written.Add(rows);
            return _acknowledgements.WaitAsync(position, rows, level, wait, cancel);
        }
    }
}
