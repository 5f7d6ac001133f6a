using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The services for invitations and for the rules of the sign-up, and what they add to other pages.</summary>
internal static class EntryServices
{
    public static void Add(IServiceCollection services)
    {
        NewcomerServices.Add(services);
        services.AddSingleton<InvitationTable>().AddSingleton<Invitations>().AddSingleton<InvitationUses>();
        services.AddSingleton<InvitationWriter>().AddSingleton<InvitedMembers>();
        services.AddSingleton<InvitationGroups>().AddSingleton<IInvitationGroups>(p => p.GetRequiredService<InvitationGroups>());
        services.AddSingleton<Admission>().AddSingleton<SignUpAnswers>().AddSingleton<BlockedIdentities>();
        services.AddSingleton(new PagePart(PageSlot.PersonForStaff, "/Pages/Accounts/_SignUpFacts.cshtml"));
    }
}
