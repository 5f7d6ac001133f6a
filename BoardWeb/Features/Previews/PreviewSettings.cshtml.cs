using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Previews;

/// <summary>Takes the form of the switch, which is among the settings of the board.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class PreviewSettingsModel(DecisionReader decided, DecisionWriter decisions, ChangeFeed feed) : BoardPage
{
    private const string Back = "/settings#previews";

    /// <summary>Null keeps the setting.</summary>
    [BindProperty]
    public bool? Previews { get; set; }

    public IActionResult OnGet() => LocalRedirect(Back);

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var state = await decided.OfAsync(BoardSettings.Subject, cancel);
        var changes = DecisionWriter.Flag(BoardSettings.Subject, state, PreviewSwitch.Property, Previews);
        var result = await decisions.DecideAsync(User, null, changes);
        await feed.LatestAsync(cancel);
        return Written(Back, result);
    }
}
