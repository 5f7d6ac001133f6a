namespace Connect.BoardWeb.Features.Documents;

/// <summary>The data service (docs/data-service.md).</summary>
internal sealed class DocumentsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<DocumentStore>().AddSingleton<Collections>().AddSingleton<CollectionTokens>();
        services.AddSingleton<ContributionRules>();
    }

    public override void Use(WebApplication app) => CollectionTokens.Use(app);

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write)
    {
        api.MapCollections();
        app.MapDocuments();
    }
}
