using Connect.BoardWeb.Features.Documents.Indexes;
using Connect.BoardWeb.Publishing.Files;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>The data service (docs/reference/data-service.md).</summary>
internal sealed class DocumentsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<DocumentStore>().AddSingleton<Collections>().AddSingleton<CollectionTokens>();
        services.AddSingleton<ContributionRules>();
        services.AddSingleton<DocumentFiles>().AddSingleton<IFileDisplay>(p => p.GetRequiredService<DocumentFiles>());
        services.AddSingleton<IndexDeclarations>().AddSingleton<IndexedQueries>();
        services.AddSingleton<DocumentIndexer>().AddHostedService(p => p.GetRequiredService<DocumentIndexer>());
    }

    public override void Use(WebApplication app) => CollectionTokens.Use(app);

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write)
    {
        api.MapCollections();
        app.MapDocuments();
    }
}
