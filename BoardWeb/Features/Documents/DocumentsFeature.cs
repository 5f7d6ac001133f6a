using Connect.BoardWeb.Api;
using Connect.BoardWeb.Applications;
using Connect.BoardWeb.Applications.Documents;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>The data service (docs/data-service.md).</summary>
internal sealed class DocumentsFeature : Feature
{
    public override void AddServices(IServiceCollection services) => services.AddApplications();

    public override void Use(WebApplication app) => CollectionTokens.Use(app);

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write)
    {
        api.MapCollections();
        app.MapDocuments();
    }
}
