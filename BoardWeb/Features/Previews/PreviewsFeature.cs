using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;

namespace Connect.BoardWeb.Features.Previews;

/// <summary>Cards for links to other sites (docs/use/posts.md).</summary>
internal sealed class PreviewsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddProjection<PreviewSwitch>();
        services.AddSingleton<PreviewReader>().AddSingleton<IPostPart>(p => p.GetRequiredService<PreviewReader>());
        services.AddSingleton(PreviewNetwork.Internet).AddSingleton<PublicWeb>().AddSingleton<PreviewFetcher>();
        services.AddSingleton<PreviewWriter>().AddSingleton<PreviewWork>().AddHostedService(p => p.GetRequiredService<PreviewWork>());
        services.AddWithJobs<MissedPreviews>();
        services.AddSingleton(new PagePart(PageSlot.BoardSettings, "/Features/Previews/_PreviewSwitch.cshtml"));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => PreviewPictures.Map(app);
}
