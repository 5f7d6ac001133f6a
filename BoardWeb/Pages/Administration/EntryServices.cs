using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages.Moderation;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The services for invitations and for the rules of the sign-up, and what they add to other pages.</summary>
internal static class EntryServices
{
    public static void Add(IServiceCollection services)
    {
        services.AddSingleton<InvitationTable>().AddSingleton<Invitations>().AddSingleton<InvitationUses>();
        services.AddSingleton<InvitationWriter>().AddSingleton<InvitedMembers>();
        services.AddSingleton<InvitationGroups>().AddSingleton<IInvitationGroups>(p => p.GetRequiredService<InvitationGroups>());
        services.AddSingleton<Admission>().AddSingleton<SignUpAnswers>().AddSingleton<BlockedIdentities>();
        services.AddSingleton(new PagePart(PageSlot.PersonForStaff, "/Pages/Accounts/_SignUpFacts.cshtml"));
        services.AddSingleton(new LogText(InvitationTable.Valid, "", _ => T.Html("Log.InvitationRevoked")));
        services.AddSingleton(new LogText(InvitationTable.Valid, null, _ => T.Html("Log.InvitationCreated")));
        services.AddSingleton(new LogText(InvitationTable.Used, null, _ => T.Html("Log.InvitationUsed")));
        services.AddSingleton(new LogText(AccountProperty.Unconfirmed, "", _ => T.Html("Log.AddressAwaitedNoMore")));
        services.AddSingleton(new LogText(AccountProperty.Unconfirmed, null, _ => T.Html("Log.AddressAwaited")));
    }
}
