using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Pages.Accounts;
using Connect.BoardWeb.Ring;
using Connect.Node.Pools;
using Connect.Node.Ring;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>The console's page for the pools of cache nodes and board nodes (docs/operate/pools.md). The script of an open page asks the
/// same two handlers as on the first page.</summary>
[Needs(nameof(Right.Operate))]
public sealed class PoolsModel(ConsoleClient daemon) : BoardPage
{
    /// <summary>The query parameter of the redirect after an action.</summary>
    public const string DoneQuery = "done";

    /// <summary>What a policy's form has sent. The page is rendered only if it was refused.</summary>
    private PoolChange? _refused;

    /// <summary>Null if the daemon does not answer.</summary>
    public PoolReport? Report { get; private set; }

    /// <summary>Why an action was refused, or the report is missing.</summary>
    public string? Fault { get; private set; }

    /// <summary>False for the texts of the daemon, which are in English.</summary>
    public bool IsFaultTranslated { get; private set; }

    /// <summary>The step that the administrator has to confirm; null if there is none.</summary>
    public PoolStep? Question { get; private set; }

    /// <summary>The values for the forms.</summary>
    public PoolSettings Entered => _refused?.ApplyTo(Report!.Settings) ?? Report!.Settings;

    /// <summary>The style of a pool, as in <see cref="RingState.StyleOf"/>.</summary>
    public static string StyleOf(PoolState state) =>
        state switch
        {
            { Healthy: true } => "well",
            { Fault: null, Problem: null } when state.Nodes.All(node => node.State != WorkerState.Failed) => "out",
            _ => "ill",
        };

    public Task OnGetAsync(CancellationToken cancel) => ReadAsync(cancel);

    public Task<IActionResult> OnGetRingAsync(CancellationToken cancel) => PartAsync("_Workers", cancel);

    public Task<IActionResult> OnGetHistoryAsync(CancellationToken cancel) => PartAsync("_PoolCharts", cancel);

    public async Task<IActionResult> OnPostChangeAsync([Bind(Prefix = "")] PoolChange change, CancellationToken cancel) =>
        ModelState.IsValid && change.IsFinite ? await RunAsync(new() { Change = _refused = change }, cancel) : BadRequest();

    /// <param name="size">The size after the step, as the page has shown it.</param>
    public async Task<IActionResult> OnPostResizeAsync(PoolKind pool, bool adds, int size, bool sure, CancellationToken cancel)
    {
        if (!ModelState.IsValid || pool is not (PoolKind.Cache or PoolKind.Board))
            return BadRequest();
        if (RequiresRecentSignInAttribute.Redirect(HttpContext) is { } signIn)
            return signIn;
        await ReadAsync(cancel);
        if (Report is null)
            return FormWithErrors(StatusCodes.Status503ServiceUnavailable);
        var step = new PoolStep(Report, pool, adds);
        if (Report.Settings.Of(pool).Mode == PoolMode.Manual && step.From == size)
            return Done(); // the same form again
        if ((step.To == size ? step.WhyNot : T["Pools.Outdated", step.From]) is { } why)
        {
            (Fault, IsFaultTranslated) = (why, true);
            return FormWithErrors(StatusCodes.Status409Conflict);
        }
        if (sure || !step.NeedsQuestion)
            return await RunAsync(new() { Change = step.Change }, cancel);
        Question = step;
        return Page();
    }

    public Task<IActionResult> OnPostKillAsync(string? worker, CancellationToken cancel) => RunAsync(new() { Kill = worker }, cancel);

    public Task<IActionResult> OnPostClearAsync(CancellationToken cancel) => RunAsync(new() { Clear = true }, cancel);

    private async Task<IActionResult> PartAsync(string name, CancellationToken cancel)
    {
        await ReadAsync(cancel);
        return Report is null ? StatusCode(StatusCodes.Status503ServiceUnavailable) : Partial(name, this);
    }

    private async Task ReadAsync(CancellationToken cancel)
    {
        try
        {
            Report = await daemon.PoolsAsync(cancel);
        }
        catch (RingDaemonException e)
        {
            Fault ??= e.Message;
        }
    }

    private LocalRedirectResult Done() => LocalRedirect($"/ops/pools?{DoneQuery}=1");

    private async Task<IActionResult> RunAsync(PoolOrder order, CancellationToken cancel)
    {
        if (RequiresRecentSignInAttribute.Redirect(HttpContext) is { } signIn)
            return signIn;
        try
        {
            Fault = (await daemon.OrderAsync(order, OperatorName.OfAccount(User.Identity!.Name!, Me!.Value), cancel)).Fault;
        }
        catch (RingDaemonException e)
        {
            Fault = e.Message;
        }
        if (Fault is null)
            return Done();
        await ReadAsync(cancel);
        return FormWithErrors(StatusCodes.Status409Conflict);
    }
}
