using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Pages.Moderation;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Channels of shared rides (docs/rides.md).</summary>
internal sealed class RidesFeature : Feature
{
    public const string Kind = "rides";

    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<RideReader>().AddSingleton<RideWriter>().AddHostedService<RideNotices>();
        services.AddSingleton<IClosingStep, RideClosing>();
        services.AddSingleton(new ChannelKind(Kind, "rides", CoreTables.Document.Step));
        services.AddSingleton(RideNotices.SeatLost).AddSingleton(RideNotices.Cancelled);
        services.AddSingleton(new LogText(Erasure.Property, Erasure.Document, _ => T.Html("Log.RideErased")));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => api.MapRides();
}
