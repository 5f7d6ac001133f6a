using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Features.OldAddresses.Dumps;
using Connect.BoardWeb.Integrations.Archive;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Administration;
using Connect.BoardWeb.Pages.Site;

namespace Connect.BoardWeb.Features.OldAddresses;

/// <summary>The addresses of a forum that has moved here lead to what they showed, and newer dumps of it change what was imported
/// (docs/use/moving-day.md).</summary>
internal sealed class OldAddressesFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        foreach (var rule in OldTables.Rules)
            services.AddSingleton<IImportRule>(rule).AddSingleton(rule.Table);
        services.AddProjection<OldForums>().AddSingleton<OldTargets>().AddSingleton<OldRedirects>().AddScoped<ISitePart, OldTopicsInSite>();
        services.AddSingleton<FactKinds>().AddSingleton<EarlierRows>().AddSingleton<PresentRows>().AddSingleton<ChangeImport>();
        services.AddSingleton<ClosedImports>().AddSingleton<IOpenWork>(provider => provider.GetRequiredService<ClosedImports>());
        services.AddSingleton(new PagePart(PageSlot.AllChannels, "/Features/OldAddresses/_ClosedImportRow.cshtml"));
    }

    public override void Use(WebApplication app) => app.Use(app.Services.GetRequiredService<OldRedirects>().RunAsync);

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => DumpEndpoints.Map(api);
}
