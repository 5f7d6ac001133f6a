using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Pages.Frame;

namespace Connect.BoardWeb.Features.SavedReplies;

/// <summary>Texts that the staff share and insert into their posts (docs/use/moderation.md).</summary>
internal sealed class SavedRepliesFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        var tool = new EditorTool("SavedReply", "/js/saved-replies.js", user => user.May(Right.KeepSavedReplies));
        services.AddSingleton(SavedReplyStore.Declaration).AddSingleton<SavedReplyStore>().AddSingleton(tool);
        services.AddSingleton(
            new PagePart(PageSlot.Composer, "/Features/SavedReplies/_RepliesLink.cshtml") { Applies = (_, user) => tool.IsFor(user) }
        );
        services.AddSingleton(
            new Section(SectionGroup.Content, 35, SavedRepliesModel.Address, () => T["Replies.Title"])
            {
                IsFor = tool.IsFor,
                Under = "/moderation",
            }
        );
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => SavedReplyEndpoints.Map(api);
}
