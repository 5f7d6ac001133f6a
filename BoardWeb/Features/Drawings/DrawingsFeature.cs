using Connect.BoardWeb.Api;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Whiteboards and pixel canvases (docs/drawings.md).</summary>
internal sealed class DrawingsFeature : Feature
{
    public override void AddServices(IServiceCollection services) => services.AddDrawings();

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write)
    {
        api.MapDrawingCalls();
        app.MapDrawingPages(write);
    }
}
