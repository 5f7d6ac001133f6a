using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Pages.Frame;

namespace Connect.BoardWeb.Features.Push;

/// <summary>Web push for the installed app (docs/use/push.md).</summary>
internal sealed class PushFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<VapidKeys>().AddSingleton<PushDevices>().AddSingleton<PushDeviceWriter>();
        services.AddSingleton<PushClient>().AddSingleton<ICallbackRoute, PushRoute>();
        services.AddSingleton(
            new Section(SectionGroup.Account, 25, "/account/push", () => T["Push"]) { Help = "/help/notifications#email" }
        );
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => PushEndpoints.Map(api);
}
