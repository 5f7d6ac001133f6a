using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>The moderation log, for moderators.</summary>
[Needs(nameof(Right.ReadLog))]
public sealed class ModerationLogModel(ModerationLog log, GroupDirectory groups) : SelectionPage
{
    public IReadOnlyList<LoggedDecision> Log { get; private set; } = [];

    public Guid? Next { get; private set; }

    [FromQuery]
    public Guid? Before { get; set; }

    public Task OnGetAsync(CancellationToken cancel) => LoadAsync(cancel);

    protected override async Task<bool> LoadAsync(CancellationToken cancel)
    {
        (Log, Next) = await log.PageAsync(User, Before, ModerationLog.PageSize, cancel);
        return true;
    }

    public IHtmlContent Words(LoggedDecision entry) => LogLines.Of(entry, groups.Known);
}
