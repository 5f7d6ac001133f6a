using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>The box with which somebody accepts the terms. Its value is the version that the form has shown.</summary>
public sealed record TermsField(FreePage Page)
{
    public const string Name = "Terms";

    public string Version => DecisionProperty.IdText(Page.Text);

    /// <summary>Null unless the board asks for consent, and this user can read the terms.</summary>
    public static TermsField? Of(BoardSettings board, ClaimsPrincipal user) =>
        board.Look.Terms is { } page && page.Readers <= ShownTheme.ReaderOf(board, user) ? new(page) : null;

    public bool IsAcceptedBy(AccountView account) => Consents.VersionOf(account.State) == Page.Text;

    /// <summary>Null if the request accepts this version.</summary>
    public string? FaultIn(HttpRequest request) =>
        (request.HasFormContentType ? request.Form[Name].FirstOrDefault() : null) switch
        {
            null or "" => T["Terms.Missing"],
            var sent => sent == Version ? null : T["Terms.Changed"],
        };

    public NewDecision Consent(Guid id, Guid account) => new(id, account, NewcomerKinds.Consent, Version, account, "");
}
