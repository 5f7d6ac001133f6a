using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;

namespace Connect.RingDaemon.Api;

/// <summary>Reads which restrictions the board has used, so that <c>connect upgrade</c> installs no release that ignores them.</summary>
internal static class RestrictionReader
{
    private const int DeadlineSeconds = 2;

    /// <summary>Null if the server does not answer, or has no <see cref="CoreTables.Restriction"/>.</summary>
    public static async Task<IReadOnlyList<string>?> KindsAsync(NodeSettings settings, CancellationToken cancel)
    {
        var server = settings.Database;
        var account = new AccountsFile(settings.Resolve(server.AccountsFile)).Accounts.Daemon;
        // Only upgrades ask, so no connection is kept.
        using var database = new Database(new(server.Host, server.Port), account, server.Schema, server.ServerTls(), 1, DeadlineSeconds);
        try
        {
            return await database.RunAsync(RestrictionKind.UsedOn, TimeSpan.FromSeconds(DeadlineSeconds), cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return null;
        }
    }
}
