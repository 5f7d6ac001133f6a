using Connect.Node.Pools;
using Connect.Node.Ring;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Audit;
using Microsoft.AspNetCore.Builder;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>The calls for the page of the pools.</summary>
public sealed partial class FakeDaemon
{
    /// <summary>What the controller reports about the pools. Orders change its settings.</summary>
    public PoolReport Pools { get; set; } = new("n1", PoolSettings.Default, PoolState.Empty, PoolState.Empty, []);

    private void MapPools()
    {
        _app.MapGet("/v1/pools", () => Pools.Judged(Ring, null));
        _app.MapPost("/v1/pools", (PoolOrder order) =>
        {
            if (Refusal is null && order.Change is { } change)
            {
                Pools = Pools with { Settings = change.ApplyTo(Pools.Settings) };
                Orders.Enqueue(("pools", null, order.DryRun, Requester.Current));
            }
            return new ConsoleAnswer(Refusal is null ? new OperatorAnswer(true, "Done.", []) : null, Refusal);
        });
    }
}
