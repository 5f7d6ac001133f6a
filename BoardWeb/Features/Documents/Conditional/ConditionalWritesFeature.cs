namespace Connect.BoardWeb.Features.Documents;

/// <summary>The part of the data service that gives conditional changes one winner (docs/reference/conditional-writes.md).</summary>
internal sealed class ConditionalWritesFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton(ParentTable.Declaration).AddSingleton<Conflicts>();
        services.AddSingleton<RingLocks>().AddSingleton<ConditionalWrites>().AddSingleton<DocumentRequests>();
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => app.MapCollection().MapConflicts();
}
