using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages;
using Connect.Node.Decisions;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The forms for the status and the assignee of a topic. It also takes the votes.</summary>
[Authorize]
public sealed class TriageModel(TopicReader topics, IdeaLists lists, IdeaWriter writer, AccountReader accounts) : BoardPage
{
    public TopicView Topic { get; private set; } = null!;

    /// <summary>Null in other kinds of channels.</summary>
    public Idea? Current { get; private set; }

    [BindProperty]
    public string? Assignee { get; set; }

    public bool MaySetStatus => writer.MaySetStatus(User, Topic);

    public bool MayAssign => User.May(IdeaKinds.Triage, Topic);

    private string Address => $"/t/{Topic.Id}";

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel)
    {
        if (Current is null || !MaySetStatus)
            return LocalRedirect(Address);
        Assignee = Current.Assignee is { } person ? (await accounts.FindAsync(person.Id, cancel))?.UniqueName : null;
        return Page();
    }

    public async Task<IActionResult> OnPostStatusAsync(string? status, CancellationToken cancel) =>
        Written(Address, await writer.ChangeAsync(User, Topic.Id, status ?? "", null, cancel));

    public async Task<IActionResult> OnPostAssignAsync(CancellationToken cancel) =>
        Written(Address, await writer.ChangeAsync(User, Topic.Id, null, Assignee ?? "", cancel));

    public async Task<IActionResult> OnPostVoteAsync(bool gives, string? back, CancellationToken cancel) =>
        WrittenOrErrorPage(SafeReturn(back ?? Address), await writer.VoteAsync(User, Topic.Id, gives, cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await topics.FindAsync(RouteId, User, cancel) is not { } topic)
            return false;
        Topic = topic;
        Current = (await lists.DescribeAsync([topic], User, cancel)).FirstOrDefault()?.Idea;
        return true;
    }
}
