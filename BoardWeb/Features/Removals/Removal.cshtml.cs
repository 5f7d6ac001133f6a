using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Reading.Search;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Removals;

/// <summary>What somebody has written, with a form to ban them and remove all of it, or to restore it.</summary>
[Needs(nameof(Right.Ban))]
public sealed class RemovalModel(
    AccountReader accounts,
    RemovedPosts posts,
    RemovalRules removals,
    DecisionWriter decisions,
    TimeProvider time
) : BoardPage
{
    /// <summary>As for other bans.</summary>
    public const int MaxDays = 3652;

    /// <summary>The length of the ban; null for the longest one.</summary>
    [BindProperty]
    public int? Days { get; set; }

    [BindProperty]
    public bool KeepBan { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    [FromQuery]
    public Guid? Before { get; set; }

    public AccountView Person { get; private set; } = null!;

    public SearchResult Posts { get; private set; } = null!;

    /// <summary>The topics of <see cref="Posts"/> that take replies of others with them.</summary>
    public IReadOnlyList<TopicView> WithReplies { get; private set; } = [];

    /// <inheritdoc cref="RemovalRules.KeptUntilAsync"/>
    public DateTimeOffset? KeptUntil { get; private set; }

    public bool IsBanned => Person.BannedUntil > time.GetUtcNow();

    public async Task<IActionResult> OnPostRemoveAsync(CancellationToken cancel)
    {
        if (Days is < 1 or > MaxDays || !ModelState.IsValid)
            return Refused(Refusal.Invalid(nameof(Days), T["Removal.Length", MaxDays]));
        DateTimeOffset? until = Days is { } days ? time.GetUtcNow().AddDays(days) : null;
        return await SaveAsync(await removals.RemoveAsync(User, Person, until, Reason, cancel));
    }

    public async Task<IActionResult> OnPostRestoreAsync(CancellationToken cancel) =>
        await SaveAsync(await removals.RestoreAsync(User, Person, KeepBan, Reason, cancel), Confirmation.Restored);

    private async Task<IActionResult> SaveAsync((Change[] Changes, Refusal? Refusal) plan, Confirmation? done = null)
    {
        if (plan.Refusal is { } refusal)
            return Refused(refusal);
        var address = $"/u/{Person.Id}/removal";
        return plan.Changes.Length == 0
            ? LocalRedirect(address)
            : Written(address, await decisions.DecideAsync(User, Reason, plan.Changes), done);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await accounts.FindAsync(RouteId, cancel) is not { } person)
            return false;
        (Person, Posts) = (person, await posts.OfAsync(person.Id, Before, BoardSearch.PageSize, User, cancel));
        WithReplies = await posts.WithRepliesAsync(person.Id, Posts, User, cancel);
        KeptUntil = await removals.KeptUntilAsync(person, cancel);
        return true;
    }
}
