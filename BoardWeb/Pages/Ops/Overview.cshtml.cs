using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Ring;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>
/// The console's page for the whole ring, and its page for one node (docs/operate/console.md). The script of an open page asks the two
/// named handlers for new parts.
/// </summary>
[Needs(nameof(Right.Operate))]
public sealed class OverviewModel(ConsoleClient daemon, NodeSettings settings, TimeProvider time) : BoardPage
{
    /// <summary>The number of shown entries of the audit log.</summary>
    private const int Entries = 6;

    /// <summary>The node of the page; null for the whole ring.</summary>
    public string? NodeName => RouteData.Values["node"] as string;

    /// <summary>The period of the charts.</summary>
    public HistoryRange Range => Request.Query["range"] == HistoryRange.Day.Word() ? HistoryRange.Day : HistoryRange.Hour;

    /// <summary>The state of the ring; null if the daemon does not answer.</summary>
    public RingState? Ring { get; private set; }

    /// <summary>Why the state of the ring is not available.</summary>
    public string? Fault { get; private set; }

    /// <summary>Null if the daemon does not answer.</summary>
    public ChartData? Charts { get; private set; }

    /// <summary>False if the board is known to have only one node.</summary>
    public bool ShowsRing => Ring is not { HasSeveralNodes: false };

    /// <summary>What the charts and their table show.</summary>
    public IEnumerable<Figure> Figures => Figure.All.Where(figure => ShowsRing || !figure.NeedsRing);

    /// <summary>Null if the daemon does not answer.</summary>
    public MergedAuditReport? Audit { get; private set; }

    /// <summary>Why the node uses its source; null for the whole ring, and if the node does not answer.</summary>
    public ExplainReport? Explanation { get; private set; }

    /// <summary>The command that shows the state in a terminal.</summary>
    public string StatusCommand => RingCommands.Of(settings).Verb("status");

    /// <summary>The address of a node's page.</summary>
    public static string AddressOf(string node) => $"/ops/nodes/{Uri.EscapeDataString(node)}";

    /// <summary>The browser has reached the console on the machine of this address, so it can probably open that too.</summary>
    public bool CanOpen(string address) =>
        Uri.TryCreate(address, UriKind.Absolute, out var url)
        && url.Scheme == Request.Scheme
        && (url.Host == Request.Host.Host || (url.IsLoopback && Request.Host.Host == "localhost"));

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        await Task.WhenAll(ReadRingAsync(cancel), ReadHistoryAsync(cancel));
        return NodeName is not null && Ring is not null && Ring.Find(NodeName) is null ? NotFound() : Page();
    }

    /// <summary>The parts that show the present. After an error, the page keeps what it has, and may reach another node next.</summary>
    public async Task<IActionResult> OnGetRingAsync(CancellationToken cancel)
    {
        await ReadRingAsync(cancel);
        return Ring is null ? StatusCode(StatusCodes.Status503ServiceUnavailable) : Partial("_RingParts", this);
    }

    /// <summary>The parts that show the past.</summary>
    public async Task<IActionResult> OnGetHistoryAsync(CancellationToken cancel)
    {
        await Task.WhenAll(ReadRingAsync(cancel), ReadHistoryAsync(cancel));
        return Charts is null ? StatusCode(StatusCodes.Status503ServiceUnavailable) : Partial("_HistoryParts", this);
    }

    private static async Task<TReport?> OrNullAsync<TReport>(Task<TReport> call)
        where TReport : class
    {
        try
        {
            return await call;
        }
        catch (RingDaemonException)
        {
            return null;
        }
    }

    private async Task ReadRingAsync(CancellationToken cancel)
    {
        var figures = OrNullAsync(daemon.HistoryAsync(HistoryRange.Now, cancel));
        try
        {
            Ring = new(await daemon.RingAsync(cancel), (await figures)?.Nodes ?? [], time.GetUtcNow());
        }
        catch (RingDaemonException e)
        {
            Fault = e.Message;
        }
    }

    private async Task ReadHistoryAsync(CancellationToken cancel)
    {
        var history = OrNullAsync(daemon.HistoryAsync(Range, cancel));
        var audit = OrNullAsync(daemon.AuditAsync(Entries, NodeName, requested: false, cancel));
        Explanation = NodeName is null ? null : await OrNullAsync(daemon.ExplainAsync(NodeName, cancel));
        Charts = await history is { } report ? new(report, NodeName) : null;
        Audit = await audit;
    }
}
