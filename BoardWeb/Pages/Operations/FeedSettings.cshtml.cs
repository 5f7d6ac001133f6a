using Connect.BoardWeb.Api.Feeds;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Moderation;
using Connect.Node.Decisions;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Operations;

/// <summary>Lists the <see cref="FeedSites"/>.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class FeedSettingsModel(BoardSettingsReader board, DecisionWriter decisions) : BoardPage
{
    [BindProperty]
    public string? Sites { get; set; }

    public void OnGet() => Sites = board.Current.FeedSites.Replace(' ', '\n');

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var (sites, fault) = FeedSites.Parse(Sites);
        AddError(nameof(Sites), fault);
        if (!ModelState.IsValid)
            return FormWithErrors();
        var changes = DecisionWriter.Text(BoardSettings.Subject, SettingKinds.FeedSites, board.Current.FeedSites, sites);
        var result = await decisions.DecideAsync(User, null, changes);
        await board.ReadAsync(cancel);
        return Written("/settings/feeds", result, Confirmation.SettingsSaved);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        await board.ReadAsync(cancel);
        return true;
    }
}
