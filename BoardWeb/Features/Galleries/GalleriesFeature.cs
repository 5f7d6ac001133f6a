using Connect.BoardWeb.Api;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>Channels of pictures (docs/gallery.md).</summary>
internal sealed class GalleriesFeature : Feature
{
    public override void AddServices(IServiceCollection services) { }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => app.MapGallery();
}
