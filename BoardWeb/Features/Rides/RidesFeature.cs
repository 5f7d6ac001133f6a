using Connect.BoardWeb.Api;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Channels of shared rides (docs/rides.md).</summary>
internal sealed class RidesFeature : Feature
{
    public override void AddServices(IServiceCollection services) { }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => api.MapRides();
}
