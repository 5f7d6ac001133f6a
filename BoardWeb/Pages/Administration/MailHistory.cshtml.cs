using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Integrations.Mail;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>What the board has sent, received and refused by email, and why.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class MailHistoryModel(MailLogReader log) : BoardPage
{
    public IReadOnlyList<MailTotal> Sent { get; private set; } = [];

    public IReadOnlyList<MailTotal> Received { get; private set; } = [];

    public IReadOnlyList<LoggedLink> Links { get; private set; } = [];

    public async Task OnGetAsync(CancellationToken cancel)
    {
        var totals = await log.TotalsAsync(cancel);
        Sent = totals.FindAll(total => !MailKind.Received.Contains(total.Kind));
        Received = totals.FindAll(total => MailKind.Received.Contains(total.Kind));
        Links = await log.LinksAsync(cancel);
    }
}
