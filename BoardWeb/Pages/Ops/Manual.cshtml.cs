using Connect.BoardWeb.Data.Decisions;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>Shows a page of the runbook, or another page of the manual.</summary>
[Needs(nameof(Right.Operate))]
public sealed class ManualModel : BoardPage
{
    public ManualPage Shown { get; private set; } = null!;

    public void OnGet() { }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await ManualPage.ReadAsync($"docs/{Route("part")}/{Route("name")}.md", cancel) is not { } page)
            return false;
        Shown = page;
        return true;
    }
}
