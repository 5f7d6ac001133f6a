using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Pages.Site;

namespace Connect.BoardWeb.Features.Duplicates;

/// <summary>Moderators close a topic as a duplicate of another one (docs/use/moderation.md).</summary>
internal sealed class DuplicatesFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddProjection<DuplicateDirectory>().AddSingleton<DuplicateLinks>().AddSingleton<DuplicateWriter>();
        services.AddSingleton<ITopicPart>(p => p.GetRequiredService<DuplicateDirectory>());
        services.AddSingleton(new PagePart(PageSlot.TopicSettings, "/Features/Duplicates/_DuplicateRow.cshtml"));
        services.AddSingleton<PagePart>(NoticeOf);
        services.AddSingleton<ISiteNotice>(p => p.GetRequiredService<DuplicateLinks>());
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => DuplicateEndpoints.Map(api);

    private static PagePart NoticeOf(IServiceProvider services)
    {
        var links = services.GetRequiredService<DuplicateLinks>();
        return new(PageSlot.AboveThePosts, "/Features/Duplicates/_DuplicateNotice.cshtml")
        {
            Applies = (model, user) => model is TopicPage page && links.AreShown(page.Topic, user),
            ShapeInTopic = (_, _) => null,
        };
    }
}
