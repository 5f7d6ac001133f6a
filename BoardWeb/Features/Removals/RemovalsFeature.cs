using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing.Gate;

namespace Connect.BoardWeb.Features.Removals;

/// <summary>Banning somebody and removing all that they wrote (docs/use/moderation.md). The readers of the core apply the <see
/// cref="Removal"/>.</summary>
internal sealed class RemovalsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services
            .AddSingleton<RemovalRules>()
            .AddSingleton<IReturningWords, ReturningPosts>()
            .AddSingleton<RemovedPosts>()
            .AddSingleton<MergedRemovals>()
            .AddProjection<MergedRemovalWatch>();
        services.AddSingleton(new PagePart(PageSlot.PersonForStaff, "/Features/Removals/_OfPerson.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.BelowThePost, "/Features/Removals/_OfPost.cshtml"));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => RemovalEndpoints.Map(api);
}
