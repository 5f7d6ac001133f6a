using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Pages.Accounts;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Says that sign-ups record no consent, because the terms were renamed, deleted or closed to guests.</summary>
internal sealed class UnreadableTerms(BoardSettingsReader settings) : IOpenWork
{
    public Task<OpenItem?> FindAsync(CancellationToken cancel) =>
        Task.FromResult<OpenItem?>(
            settings.Current is { Look.AsksForConsent: true } board && TermsField.Of(board, Identity.Guest) is null
                ? new(T["Terms.Unreadable"], null, "/admin/newcomers")
                : null
        );
}
