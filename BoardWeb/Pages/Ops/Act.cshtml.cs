using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Pages.Accounts;
using Connect.BoardWeb.Ring;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>An action of the console. Opening the page shows its dry run. Sending its form starts it, and leads to an address at
/// which every node shows the result.</summary>
[Needs(nameof(Right.Operate))]
public sealed class ActModel(ConsoleClient daemon, NodeSettings settings) : BoardPage
{
    public ConsoleOrder Order =>
        new(Words.Find<ConsoleAction>(RouteData.Values["verb"] as string) ?? ConsoleAction.Unknown, RouteData.Values["node"] as string);

    /// <summary>The dry run or the result; null if this node does not know the result.</summary>
    public ConsoleAnswer? Result { get; private set; }

    public bool IsDryRun { get; private set; }

    public bool IsRunning => Result is { Answer: null, Fault: null };

    /// <summary>The action takes the last node out of service. No further page would load, so its request waits for the result.</summary>
    public bool EndsConsole { get; private set; }

    /// <summary>The command that ends the maintenance, if this action takes the last node out of service; otherwise null.</summary>
    public string? WayBack =>
        EndsConsole && Order.Action == ConsoleAction.MaintenanceOn
            ? RingCommands.Of(settings).Verb((Order with { Action = ConsoleAction.MaintenanceOff }).Verb)
            : null;

    /// <summary>The same action for a terminal.</summary>
    public string Command => RingCommands.Of(settings).Verb(Order.Verb);

    private string Operator => OperatorName.OfAccount(User.Identity!.Name!, Me!.Value);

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

    /// <param name="run">The action whose result is shown; null for a dry run.</param>
    public async Task<IActionResult> OnGetAsync(Guid? run, CancellationToken cancel)
    {
        if (run is { } id)
            return await ShowRunAsync(id, cancel);
        IsDryRun = true;
        return RequiresRecentSignInAttribute.Redirect(HttpContext) ?? await ShowAsync(() => DryRunAsync(cancel));
    }

    /// <param name="run">The id from the dry run, so that a form that is sent twice acts once. Null if <see cref="EndsConsole"/>.</param>
    public async Task<IActionResult> OnPostAsync(Guid? run, CancellationToken cancel)
    {
        if (RequiresRecentSignInAttribute.Redirect(HttpContext) is { } signIn)
            return signIn;
        var page = await ShowAsync(async () => Result = await daemon.RunAsync(new(Order, DryRun: false, run), Operator, cancel));
        if (IsRunning)
            return LocalRedirect($"{AddressOf(Order)}?run={run}");
        return Result is { Answer: null } ? FormWithErrors(StatusCodes.Status409Conflict) : page;
    }

    protected override Task<bool> FindAsync(CancellationToken cancel) =>
        Task.FromResult(Order.IsValid && (Order.Node is null || NodeSettings.IsName(Order.Node)));

    private async Task<IActionResult> ShowAsync(Func<Task> askDaemon)
    {
        try
        {
            await askDaemon();
        }
        catch (RingDaemonException e)
        {
            Result = new(null, e.Message);
        }
        return Page();
    }

    private async Task DryRunAsync(CancellationToken cancel)
    {
        Result = await daemon.RunAsync(new(Order, DryRun: true), Operator, cancel);
        EndsConsole =
            Order.Action is ConsoleAction.MaintenanceOn or ConsoleAction.Leave
            && !(await daemon.RingAsync(cancel)).Nodes.Any(n => n.Name != Order.Node && n is { State: NodeState.Alive, Writable: true });
    }

    private async Task<IActionResult> ShowRunAsync(Guid id, CancellationToken cancel)
    {
        try
        {
            var run = await daemon.FindRunAsync(id, cancel);
            Result = run.Order == Order ? run.Result ?? new(null, null) : null;
        }
        catch (RingDaemonException)
        {
            Result = null; // the action may well have succeeded
        }
        if (IsRunning)
            Response.Headers["Refresh"] = "1";
        return Page();
    }
}
