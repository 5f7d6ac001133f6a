namespace Connect.BoardWeb.Publishing.Drafts;

internal static class DraftServices
{
    public static IServiceCollection AddDrafts(this IServiceCollection services) =>
        services
            .AddSingleton<DraftOwners>()
            .AddSingleton<DraftPlaces>()
            .AddSingleton<DraftStore>()
            .AddHostedService(p => p.GetRequiredService<DraftStore>());
}
