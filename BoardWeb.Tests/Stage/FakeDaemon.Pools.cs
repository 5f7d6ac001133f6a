using Connect.Node.Pools;
using Microsoft.AspNetCore.Builder;

namespace Connect.BoardWeb.Tests.Stage;

/// <summary>The calls for the page of the pools.</summary>
public sealed partial class FakeDaemon
{
    /// <summary>What the controller reports about the pools.</summary>
    public PoolReport Pools { get; set; } = new("n1", PoolSettings.Default, PoolState.Empty, PoolState.Empty, []);

    private void MapPools() => _app.MapGet("/v1/pools", () => Pools);
}
