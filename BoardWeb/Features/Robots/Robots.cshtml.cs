using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Robots;

/// <summary>The rules for crawlers, and the file that they give.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class RobotsModel(RobotsSettings robots) : BoardPage
{
    private const string Here = "/settings/robots";

    [BindProperty]
    public string? Rules { get; set; }

    public RobotsItem Current { get; private set; } = null!;

    public string Published { get; private set; } = "";

    public void OnGet() => Rules = Current.Rules;

    public async Task<IActionResult> OnPostRulesAsync(CancellationToken cancel) =>
        Written(Here, await robots.ChangeAsync(User, Rules ?? "", null, cancel));

    public async Task<IActionResult> OnPostAiAsync(bool? blockAiCrawlers, CancellationToken cancel) =>
        WrittenOrErrorPage(Here, await robots.ChangeAsync(User, null, blockAiCrawlers, cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Current = await robots.ReadAsync(cancel);
        Published = await robots.FileAsync(HttpContext);
        return true;
    }
}
