using Connect.BoardWeb.Applications.Documents;
using Connect.BoardWeb.Applications.Galleries;
using Connect.BoardWeb.Applications.Rides;
using Connect.BoardWeb.Publishing.Files;

namespace Connect.BoardWeb.Applications;

/// <summary>Registers the data service, and the galleries and rides that use it.</summary>
internal static class ApplicationServices
{
    public static void AddApplications(this IServiceCollection services)
    {
        services.AddSingleton<DocumentStore>().AddSingleton<Collections>().AddSingleton<CollectionTokens>();
        services.AddSingleton<DocumentWatch>().AddHostedService(p => p.GetRequiredService<DocumentWatch>());
        services.AddSingleton<ContributionRules>().AddSingleton<GalleryReader>().AddSingleton<GalleryWriter>();
        services.AddSingleton<IFileDisplay, PictureDisplay>();
        services.AddSingleton<RideReader>().AddSingleton<RideWriter>().AddHostedService<RideNotices>();
    }
}
