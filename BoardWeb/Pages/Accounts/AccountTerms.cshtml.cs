using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>The versions of the terms that the user has accepted, and the form for the current one.</summary>
[Authorize]
public sealed class AccountTermsModel(BoardSettings board, AccountReader accounts, Consents consents, WriteBatcher writes) : BoardPage
{
    /// <summary>Null if there is nothing to accept.</summary>
    public TermsField? Due { get; private set; }

    public IReadOnlyList<(Guid Version, DateTimeOffset At)> Accepted { get; private set; } = [];

    protected override bool AllowsReadOnlyUsers => true;

    public async Task<IActionResult> OnPostAsync()
    {
        AddError(TermsField.Name, Due?.FaultIn(Request));
        if (!ModelState.IsValid)
            return FormWithErrors();
        var me = Me!.Value;
        return Written("/account/terms", await writes.WriteAsync(Due is { } due ? new(next => [due.Consent(next(), me)]) : Write.Nothing));
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await accounts.FindAsync(Me!.Value, cancel) is not { } me)
            return false;
        Due = TermsField.Of(board, User) is { } terms && !terms.IsAcceptedBy(me) ? terms : null;
        Accepted = await consents.OfAsync(me.Id, cancel);
        return true;
    }
}
