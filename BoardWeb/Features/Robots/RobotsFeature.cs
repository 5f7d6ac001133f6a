using Connect.BoardWeb.Pages;

namespace Connect.BoardWeb.Features.Robots;

/// <summary>The rules for crawlers (docs/use/search-engines.md).</summary>
internal sealed class RobotsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<RobotsSettings>();
        services.AddSingleton(new PagePart(PageSlot.BoardSettings, "/Features/Robots/_RobotsRow.cshtml"));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => RobotsEndpoints.Map(app, api);
}
