using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Integrations.Inviting;
using Connect.BoardWeb.Pages.Accounts;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The services for the first days of a board and of its people: first steps, invited lists, the welcome and the terms.</summary>
internal static class NewcomerServices
{
    public static void Add(IServiceCollection services)
    {
        services.AddSingleton<FirstStepChecks>().AddSingleton<DemoRows>();
        services
            .AddSingleton<MailedInvitations>()
            .AddSingleton<InvitedAddresses>()
            .AddSingleton<ListInviting>()
            .AddSingleton<InvitationLetters>()
            .AddJobs<InvitationSender>()
            .AddJobs<UnusedAddresses>();
        services.AddSingleton<ISignUpPart, NewcomerSignUp>().AddSingleton<IOpenWork, UnreadableTerms>();
        services.AddSingleton<IOpenWork, OpenSignUp>();
        services.AddSingleton(Welcome.Greeted).AddSingleton<Welcome>().AddSingleton<INoticeDetails, Welcome>();
        services.AddSingleton(ModeratorNotices.Appointed).AddSingleton<ModeratorNotices>().AddSingleton<INoticeDetails, ModeratorNotices>();
        services.AddSingleton<Consents>().AddSingleton(new PagePart(PageSlot.OwnData, "/Pages/Accounts/_OwnTerms.cshtml"));
    }
}
