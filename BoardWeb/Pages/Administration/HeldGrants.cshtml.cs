using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Pages.Moderation;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>What was granted with a revoked right, for administrators to confirm or discard.</summary>
[Needs(nameof(Right.ConfirmGrants))]
public sealed class HeldGrantsModel(GrantConfirmation confirmation, GroupDirectory groups) : BoardPage
{
    private const string Address = "/admin/held-grants";

    private const int PageSize = 50;

    public IReadOnlyList<HeldGrantView> Grants { get; private set; } = [];

    public Guid? Next { get; private set; }

    public IHtmlContent Words(HeldGrantView grant) =>
        grant.Kind switch
        {
            _ when grant.Entry is { } entry => LogLines.Of(entry, groups.Known),
            "token" or "collection-token" => T.Html("Log.Token", grant.About),
            "sign-in" or "address" => T.Html("Held.SignIn", grant.About),
            "membership" => T.Html("Held.Membership", grant.About),
            "webhook" => T.Html("Held.Webhook", grant.About),
            _ => T.Html("UnknownItem"),
        };

    public async Task OnGetAsync(Guid? after, CancellationToken cancel) =>
        (Grants, Next) = await confirmation.PageAsync(User, after, PageSize, cancel);

    public async Task<IActionResult> OnPostConfirmAsync(Guid[] grants, bool allowMoreReaders, CancellationToken cancel)
    {
        if (!IsConfirmed)
            return Ask(new(T["Held.Title"], T["Held.AskConfirm"], T["Held.Confirm"]));
        var outcome = await confirmation.AnswerAsync(User, grants, confirms: true, allowMoreReaders, cancel);
        return outcome.Refusal is { IsQuestion: true } question ? Refused(question) : WrittenOrErrorPage(Address, outcome);
    }

    public async Task<IActionResult> OnPostDiscardAsync(Guid[] grants, CancellationToken cancel) =>
        IsConfirmed
            ? WrittenOrErrorPage(Address, await confirmation.AnswerAsync(User, grants, confirms: false, allowMoreReaders: false, cancel))
            : Ask(new(T["Held.Title"], T["Held.AskDiscard"], T["Held.Discard"]));
}
