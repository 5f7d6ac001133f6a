using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Site;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>Channels of pictures (docs/use/gallery.md).</summary>
internal sealed class GalleriesFeature : Feature
{
    public const string Kind = "gallery";

    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<GalleryReader>().AddSingleton<GalleryWriter>().AddSingleton<IFileDisplay, GalleryDisplay>();
        services.AddSingleton<GalleryTable>().AddSingleton<GalleryOrder>().AddSingleton<GalleryUploads>().AddSingleton<PictureErasure>();
        services.AddProjection<DisplacedPictures>();
        services.AddSearched<PicturesInSearch>();
        services.AddSingleton(new ChannelKind(Kind, "pictures") { IsInStaticSite = true }).AddScoped<ISitePart, GalleriesInSite>();
        services.AddSingleton(new ErrorFormat(["/api/upload", "/api/list_keys", "/api/key"], GalleryEndpoints.Failure));
        services.AddSingleton(new PagePart(PageSlot.Pools, "/Features/Galleries/_DeleteLink.cshtml"));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => app.MapGallery();
}
