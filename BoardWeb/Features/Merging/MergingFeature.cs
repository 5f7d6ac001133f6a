using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing.Undoing;

namespace Connect.BoardWeb.Features.Merging;

/// <summary>Two accounts of one person become one (docs/use/accounts.md).</summary>
internal sealed class MergingFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<AccountMerging>().AddSingleton<AccountClaims>();
        services.AddSingleton(new UndoWriter(AccountProperty.Merged, UndoAsync));
        services.AddSingleton(new PagePart(PageSlot.OwnData, "/Features/Merging/_ClaimRow.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.Person, "/Features/Merging/_Merges.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.PersonForStaff, "/Features/Merging/_MergeRow.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.Reset, "/Features/Merging/_ClaimInstead.cshtml"));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => MergingEndpoints.Map(api);

    private static async Task<Outcome> UndoAsync(UndoWork work, Reversal undo)
    {
        if (await work.Service<AccountReader>().FindAsync(undo.Subject, CancellationToken.None) is not { } account)
            return WriteResult.Unchanged;
        var merging = work.Service<AccountMerging>();
        var separated = await merging.UndoAsync(work.User, account, CancellationToken.None);
        return undo.Before.Length == 0
            ? separated
            : await merging.MergeAsync(work.User, account, undo.Before, work.Reason, CancellationToken.None);
    }
}
