using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Integrations.Mailings;
using Connect.BoardWeb.Moderation.Figures;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Reading.Activity;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The services of the overview, the list of members and the panel about a person (docs/use/administration.md).</summary>
internal static class MemberServices
{
    public static void AddMembers(this IServiceCollection services)
    {
        services.AddSingleton(new VisitDelay(TimeSpan.FromSeconds(1)));
        services.AddSingleton<LastVisits>().AddHostedService(p => p.GetRequiredService<LastVisits>());
        services.AddProjection<MemberDirectory>().AddSingleton<MemberListing>().AddSingleton<MemberExport>();
        services.AddSingleton<MemberAddresses>().AddSingleton<AddressReads>().AddSingleton<PersonNotes>().AddSingleton<PersonWarnings>();
        services.AddSingleton<IMemberActions, StandingActions>();
        services.AddSingleton<Contributions>().AddSingleton<BoardGrowth>().AddSingleton<ChannelFiles>().AddSingleton<OpenWork>();
        services.AddSingleton<IOpenWork, FailingWebhooks>().AddSingleton<IOpenWork, UnannouncedMove>().AddSingleton<FigureReader>();
    }
}
