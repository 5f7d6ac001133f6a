using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Reading.Activity;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Features.Reactions;

/// <summary>Reactions to posts.</summary>
internal sealed class ReactionsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton(ReactionTable.Declaration).AddSingleton<ReactionList>();
        services.AddSingleton<ReactionWriter>().AddSingleton(ReactionWriter.Notice).AddSingleton<IPostPart, ReactionTable>();
        services.AddSingleton<ReactionTable>().AddSingleton<IContributionPart, ReceivedReactions>();
        services.AddSingleton(new PagePart(PageSlot.BelowThePost, "/Features/Reactions/_Reactions.cshtml"));
        AddJsonField(services, ReactionEndpoints.AddField);
        services.PostConfigure<RazorPagesOptions>(o =>
            o.Conventions.AddPageRouteModelConvention("/Features/Reactions/React", page =>
                page.Selectors[0].ActionConstraints.Add(new ReactModel.OnlyItsForm())
            )
        );
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => ReactionEndpoints.Map(api);
}
