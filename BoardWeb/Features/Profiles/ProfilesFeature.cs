using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Accounts;
using Connect.BoardWeb.Publishing.Undoing;

namespace Connect.BoardWeb.Features.Profiles;

/// <summary>Changing one's name, and the short text of a profile (docs/use/accounts.md).</summary>
internal sealed class ProfilesFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<ProfileWriter>().AddSingleton<ISignUpPart, FirstName>();
        services.AddSingleton(new UndoWriter(DecisionProperty.Name, UndoAsync));
        services.AddSingleton(new UndoWriter(DecisionProperty.About, UndoAsync));
        services.AddSingleton(new PagePart(PageSlot.Person, "/Features/Profiles/_About.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.PersonForStaff, "/Features/Profiles/_EditOther.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.OwnProfile, "/Features/Profiles/_ProfileRow.cshtml"));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => ProfileEndpoints.Map(api);

    private static async Task<Outcome> UndoAsync(UndoWork work, Reversal undo)
    {
        if (await work.Service<AccountReader>().FindAsync(undo.Subject, CancellationToken.None) is not { } account)
            return WriteResult.Unchanged;
        var name = undo.Before.Length == 0 ? account.FirstName : NameQueries.NameIn(undo.Before);
        ProfileChange change = undo.Property == DecisionProperty.Name ? new(name, null, work.Reason) : new(null, undo.Before, work.Reason);
        return await work.Service<ProfileWriter>().ChangeAsync(work.User, account, change, CancellationToken.None);
    }
}
