using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Channels of shared rides (docs/use/rides.md).</summary>
internal sealed class RidesFeature : Feature
{
    public const string Kind = "rides";

    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<RideReader>().AddSingleton<RideWriter>().AddJobs<RideNotices>().AddSingleton<RideRecipients>();
        services.AddSingleton<RideEditor>().AddSingleton<RideMessages>().AddSingleton<OwnRides>().AddSingleton<LiveRides>();
        services.AddSearched<RidesInSearch>();
        services.AddSingleton<IClosingStep, RideClosing>();
        services.AddSingleton(new ChannelKind(Kind, "rides") { UsesTimeZone = true });
        services.AddSingleton<INoticeDetails, RideNoticeDetails>();
        foreach (var kind in RideNotice.Kinds)
            services.AddSingleton(kind);
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write)
    {
        api.MapRides();
        LiveRides.Map(app);
    }
}
