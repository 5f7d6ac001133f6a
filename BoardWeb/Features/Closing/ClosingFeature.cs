using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Pages;

namespace Connect.BoardWeb.Features.Closing;

/// <summary>Closing an account (docs/use/accounts.md).</summary>
internal sealed class ClosingFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<AccountClosing>().AddSingleton<ClosedAccounts>().AddSingleton<Remains>().AddProjection<RemainsWatch>();
        services.AddSingleton<DemoRemoval>();
        services.AddSingleton(new PagePart(PageSlot.OwnData, "/Features/Closing/_CloseRow.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.PersonForStaff, "/Features/Closing/_CloseOther.cshtml"));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => ClosingEndpoints.Map(api);
}
