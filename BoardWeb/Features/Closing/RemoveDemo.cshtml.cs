using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Closing;

/// <summary>Says what goes with the demonstration, and removes it.</summary>
[Needs(nameof(Right.Erase))]
public sealed class RemoveDemoModel(DemoRemoval removal) : BoardPage
{
    /// <summary>Null if the board has no demonstration.</summary>
    public DemoPlan? Plan { get; private set; }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel) =>
        Plan is null
            ? LocalRedirect("/admin/demo")
            : Written("/admin", await removal.RemoveAsync(User, Plan, cancel), Confirmation.DemoRemoved);

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Plan = await removal.PlanAsync(cancel);
        return true;
    }
}
