using Connect.BoardWeb.Data.Settings;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Tells administrators that a rule names a provider which the board does not have, as after a restore.</summary>
internal sealed class MissingProviders(BoardSettingsReader settings, NodeSettings node) : IOpenWork
{
    public Task<OpenItem?> FindAsync(CancellationToken cancel) =>
        Task.FromResult<OpenItem?>(
            settings.Current.Providers.MissingIn(node) is [var rule, ..]
                ? new(T["Ours.Missing", rule.Provider, rule.Site], null, "/admin/sign-in")
                : null
        );
}
