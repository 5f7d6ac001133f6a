using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Frame;

namespace Connect.BoardWeb.Features.Blocks;

/// <summary>Blocking other people (docs/use/attention.md).</summary>
internal sealed class BlocksFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<BlockWriter>();
        services.AddSingleton<BlockReader>().AddSingleton<IIgnoreLists>(p => p.GetRequiredService<BlockReader>());
        services.AddSingleton(new PagePart(PageSlot.Person, "/Features/Blocks/_Blocked.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.BelowPerson, "/Features/Blocks/_BlockPerson.cshtml"));
        services.AddSingleton(
            new Section(SectionGroup.Account, 45, "/account/blocks", () => T["Blocks"]) { Help = "/help/messages#blocking" }
        );
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => BlockEndpoints.Map(api);
}
