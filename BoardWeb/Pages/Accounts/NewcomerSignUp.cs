using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Publishing;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>A new account accepts the terms, and gets its <see cref="Welcome"/>.</summary>
internal sealed class NewcomerSignUp(Welcome welcome) : ISignUpPart
{
    public async Task<Func<Func<Guid>, Guid, IEnumerable<NewRow>>> PlanAsync(EntryPage page, string? invitation, CancellationToken cancel)
    {
        var rows = await welcome.RowsAsync(cancel);
        if (page.TermsToAccept is not { } terms)
            return rows;
        if (terms.FaultIn(page.Request) is { } fault)
            page.ModelState.AddModelError(TermsField.Name, fault);
        return (next, account) => [terms.Consent(next(), account), .. rows(next, account)];
    }
}
