using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Moderation;

namespace Connect.BoardWeb.Features.Profiles;

/// <summary>Changing one's name, and the short text of a profile (docs/accounts.md).</summary>
internal sealed class ProfilesFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<ProfileWriter>();
        services.AddSingleton(new PagePart(PageSlot.Person, "/Features/Profiles/_About.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.PersonForStaff, "/Features/Profiles/_EditOther.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.OwnProfile, "/Features/Profiles/_ProfileRow.cshtml"));
        services.AddSingleton(new LogText(DecisionProperty.Name, null, about => T.Html("Log.Renamed", about)));
        services.AddSingleton(new LogText(DecisionProperty.About, null, about => T.Html("Log.About", about)));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => ProfileEndpoints.Map(api);
}
