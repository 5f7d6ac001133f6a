using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Help;

/// <summary>Short pages for members, moderators and owners. They are the same on every board, so everybody can read them.</summary>
internal sealed class HelpFeature : Feature
{
    public override void AddServices(IServiceCollection services) =>
        services.AddSingleton(new MenuLink("/help", () => T["Help"])).AddSingleton<INameSource, HelpInSearch>();
}
