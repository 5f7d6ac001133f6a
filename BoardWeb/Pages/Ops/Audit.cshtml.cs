using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Ring;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>The audit logs of all nodes in one list.</summary>
[Needs(nameof(Right.Operate))]
public sealed class AuditModel(ConsoleClient daemon) : BoardPage
{
    /// <summary>The number of shown entries. <c>connect audit</c> shows more.</summary>
    public const int Entries = 200;

    /// <summary>Only this node's entries are shown; null for all nodes.</summary>
    public string? NodeName { get; private set; }

    /// <summary>Only what operators requested is shown.</summary>
    public bool Requested { get; private set; }

    /// <summary>Null if the daemon does not answer.</summary>
    public MergedAuditReport? Audit { get; private set; }

    /// <summary>Why the log is not available.</summary>
    public string? Fault { get; private set; }

    /// <summary>The address of this page with its filters.</summary>
    public static string AddressOf(string? node, bool requested)
    {
        var query = node is null ? QueryString.Empty : QueryString.Create("node", node);
        return $"/ops/audit{(requested ? query.Add("requested", "1") : query)}";
    }

    public async Task<IActionResult> OnGetAsync(string? node, string? requested, CancellationToken cancel)
    {
        if (node is not null && !NodeSettings.IsName(node))
            return NotFound();
        (NodeName, Requested) = (node, requested is not null);
        try
        {
            Audit = await daemon.AuditAsync(Entries, NodeName, Requested, cancel);
        }
        catch (RingDaemonException e)
        {
            Fault = e.Message;
        }
        return Page();
    }
}
