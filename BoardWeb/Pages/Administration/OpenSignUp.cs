using Connect.BoardWeb.Data.Settings;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Asks the administrators of a board that <see cref="BoardSettings.AdmitsStrangers"/> whether they want that.</summary>
internal sealed class OpenSignUp(BoardSettingsReader settings) : IOpenWork
{
    public Task<OpenItem?> FindAsync(CancellationToken cancel) =>
        Task.FromResult<OpenItem?>(settings.Current.AdmitsStrangers ? new(T["Entry.Strangers"], null, "/admin/sign-up") : null);
}
