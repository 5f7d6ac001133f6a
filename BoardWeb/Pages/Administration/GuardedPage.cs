using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Ring;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>A page with forms for <see cref="GuardedSettings"/>. It shows <c>_GuardedResult</c>, and each form has <c>_OperatorCode</c> and
/// the field <see cref="Sent"/>.</summary>
public abstract class GuardedPage : BoardPage
{
    /// <summary>The operator's code. The form shows it again until it is spent.</summary>
    [BindProperty]
    public string? Code { get; set; }

    /// <summary>The id of the form that was sent.</summary>
    [BindProperty]
    public string? Sent { get; set; }

    [BindProperty]
    public bool SkipTest { get; set; }

    public bool NeedsCode { get; private set; }

    public string CodeCommand => RingCommands.Of(Settings).Verb("settings code");

    /// <summary>Completes the commands in a daemon's advice, which lack the folder of <c>connect run</c>.</summary>
    public string ForThisNode(string fix) => RingCommands.Of(Settings).Adapted(fix, new(Installation.Command, ""));

    /// <summary>Why the server or the daemon has refused the settings, in their own words; null if they have not.</summary>
    public string? Fault { get; private set; }

    /// <summary>The result of a test or change, and the nodes on which it does not apply.</summary>
    public List<string> Notices { get; } = [];

    /// <inheritdoc cref="SettingsReport.Trip"/>
    public IReadOnlyList<TripFinding> Trip { get; private set; } = [];

    public NodeSettings Settings => HttpContext.RequestServices.GetRequiredService<NodeSettings>();

    protected RingSettings Shared { get; private set; } = RingSettings.Empty;

    private GuardedSettings Guard => HttpContext.RequestServices.GetRequiredService<GuardedSettings>();

    /// <summary>The form with this id was sent and refused.</summary>
    public bool WasRefused(string form) => Sent == form && !ModelState.IsValid;

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Shared = HttpContext.RequestServices.GetRequiredService<RingSettingsWatch>().ReadNow();
        NeedsCode = await Guard.NeedsCodeAsync(cancel);
        return true;
    }

    /// <summary>What the owner must know about settings that have passed their test.</summary>
    protected virtual IEnumerable<string> WarningsIn(SettingsReport report) => [];

    /// <summary>Tests settings, and changes nothing.</summary>
    /// <param name="passed">What the page says after a success.</param>
    protected async Task<IActionResult> TestAsync(SettingsChange change, string passed, CancellationToken cancel)
    {
        if (await RunAsync(new(change, Code, null), cancel) is not null)
            Notices.Add(passed);
        return Page();
    }

    /// <summary>Tests settings, logs them, and gives them to all nodes.</summary>
    /// <param name="group">The group of the <see cref="RingSettings"/> that changes.</param>
    protected async Task<IActionResult> ChangeAsync(
        string group,
        SettingsChange change,
        (string Property, string Value) logged,
        Confirmation done,
        CancellationToken cancel
    )
    {
        var request = new GuardedRequest(change with { NoCheck = SkipTest }, Code, logged);
        if (await RunAsync(request, cancel) is not { Answer.Report: { } report, Written: { } written })
            return Page();
        foreach (var node in report.Nodes)
        {
            if (!node.HasThem)
                Notices.Add(T["Guard.NodeAway", node.Node]);
            var own = node.Overrides.Where(name => $"{name}:".StartsWith($"{group}:", StringComparison.Ordinal)).ToList();
            if (own.Count > 0)
                Notices.Add(T["Guard.NodeOverrides", node.Node, string.Join(", ", own)]);
        }
        if (Notices.Count == 0 && Trip.Count == 0)
            return Written(Request.Path, written, done);
        Remember(written);
        ViewData["Confirmation"] = Confirmations.TextOf($"{done}");
        Code = null;
        await FindAsync(cancel);
        return Page();
    }

    protected async Task<IActionResult> RemoveAsync(string group, (string Property, string Value) logged, CancellationToken cancel) =>
        Shared.ValuesOf(group).IsEmpty
            ? Written(Request.Path, await HttpContext.RequestServices.GetRequiredService<WriteBatcher>().WriteAsync(Write.Nothing))
            : await ChangeAsync(group, new(null, [group]), logged, Confirmation.SettingsSaved, cancel);

    /// <returns>Null if the page must show errors.</returns>
    private async Task<GuardedResult?> RunAsync(GuardedRequest request, CancellationToken cancel)
    {
        var status = StatusCodes.Status422UnprocessableEntity;
        try
        {
            if (ModelState.IsValid)
            {
                var result = await Guard.RunAsync(User, request, cancel);
                Notices.AddRange(result.Answer?.Report is { } passed ? WarningsIn(passed) : []);
                Trip = result.Answer?.Report?.Trip ?? [];
                if (result.Answer?.Report is not null)
                    return result;
                AddError(nameof(Code), result.Refusal ?? AdviceFor(result.Answer?.Trial.Cause));
                Fault = result.Answer?.Trial.Fault;
            }
        }
        catch (RingDaemonException e)
        {
            AddError(nameof(Code), T["Guard.NoDaemon"]);
            (Fault, status) = (e.Message, StatusCodes.Status503ServiceUnavailable);
        }
        Response.StatusCode = status;
        return null;
    }

    private static string AdviceFor(string? cause) =>
        cause switch
        {
            TrialCause.Unreachable => T["Trial.Unreachable"],
            TrialCause.Encryption => T["Trial.Encryption"],
            TrialCause.Account => T["Trial.Account"],
            TrialCause.Sender => T["Trial.Sender"],
            TrialCause.Recipient => T["Trial.Recipient"],
            TrialCause.NoProvider => T["Trial.NoProvider"],
            TrialCause.Client => T["Trial.Client"],
            TrialCause.Bucket => T["Trial.Bucket"],
            TrialCause.PublicBucket => T["Trial.PublicBucket"],
            _ => T["Trial.Other"],
        };
}
