using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Pages.Accounts;
using Connect.BoardWeb.Ring;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>An action of the console. Opening the page shows its dry run, and sending its form runs it.</summary>
[Needs(nameof(Right.Operate))]
[RequiresRecentSignIn]
public sealed class ActModel(ConsoleClient daemon, NodeSettings settings) : BoardPage
{
    public ConsoleOrder Order =>
        new(Words.Find<ConsoleAction>(RouteData.Values["verb"] as string) ?? ConsoleAction.Unknown, RouteData.Values["node"] as string);

    /// <summary>The dry run or the result.</summary>
    public ConsoleAnswer Result { get; private set; } = new(null, null);

    public bool IsDryRun => !HttpMethods.IsPost(Request.Method);

    /// <summary>The command that ends the maintenance, if this action takes the last node out of service; otherwise null.</summary>
    public string? WayBack { get; private set; }

    /// <summary>The same action for a terminal.</summary>
    public string Command => RingCommands.Of(settings).Verb(Order.Verb);

    public static string AddressOf(ConsoleOrder order) =>
        $"/ops/do/{order.Action.Word()}{(order.Node is { } node ? $"/{Uri.EscapeDataString(node)}" : "")}";

    /// <summary>The text of an action's button.</summary>
    public static string LabelOf(ConsoleOrder order) =>
        order.Action switch
        {
            ConsoleAction.MaintenanceOn => T["OpsDoMaintenanceOn", order.Node],
            ConsoleAction.MaintenanceOff => T["OpsDoMaintenanceOff", order.Node],
            ConsoleAction.Rejoin => T["OpsDoRejoin", order.Node],
            ConsoleAction.Leave => T["OpsDoLeave", order.Node],
            ConsoleAction.Repair => T["OpsDoRepair"],
            _ => T["OpsDoChecksum"],
        };

    public Task<IActionResult> OnGetAsync(CancellationToken cancel) => RunAsync(cancel);

    public Task<IActionResult> OnPostAsync(CancellationToken cancel) => RunAsync(cancel);

    private async Task<IActionResult> RunAsync(CancellationToken cancel)
    {
        var order = Order;
        if (!order.IsValid || (order.Node is not null && !NodeSettings.IsName(order.Node)))
            return NotFound();
        try
        {
            Result = await daemon.RunAsync(new(order, IsDryRun), OperatorName.OfAccount(User.Identity!.Name!, Me!.Value), cancel);
            if (
                IsDryRun
                && order.Action == ConsoleAction.MaintenanceOn
                && !(await daemon.RingAsync(cancel)).Nodes.Any(n => n.Name != order.Node && n is { State: NodeState.Alive, Writable: true })
            )
                WayBack = RingCommands.Of(settings).Verb((order with { Action = ConsoleAction.MaintenanceOff }).Verb);
        }
        catch (RingDaemonException e)
        {
            Result = new(null, e.Message);
        }
        return Result.Answer is null && !IsDryRun ? FormWithErrors(StatusCodes.Status409Conflict) : Page();
    }
}
