using System.Security.Claims;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Publishing;

namespace Connect.BoardWeb.Features.SlowMode;

/// <summary>Members wait between their posts in a topic (docs/use/moderation.md). The right, the log, undoing, repair and export
/// follow from the declaration of <see cref="Node.Decisions.TopicKinds.SlowMode"/>.</summary>
internal sealed class SlowModeFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<SlowModeWriter>().AddSingleton<IReplyPace, SlowPace>();
        services.AddSingleton(new PagePart(PageSlot.TopicSettings, "/Features/SlowMode/_SlowModeRow.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.AboveThePosts, "/Features/SlowMode/_SlowModeNotice.cshtml") { Applies = IsSlow });
        services.AddSingleton(new PagePart(PageSlot.AboveTheReply, "/Features/SlowMode/_SlowModeHint.cshtml") { Applies = IsSlow });

        static bool IsSlow(object? model, ClaimsPrincipal _) =>
            model is TopicPage { Topic.IsLocked: false } page && SlowPace.SecondsOf(page.Topic) > 0;
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => SlowModeEndpoints.Map(api);
}
