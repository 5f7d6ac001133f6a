using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Dapper;

namespace Connect.Cli.Upgrades;

/// <summary>Counts the <see cref="UnconfirmedTokens"/> before an upgrade. The daemons then run a release that cannot do this, so it asks a
/// database server.</summary>
internal static class TokenCheck
{
    private const int DeadlineSeconds = 20;

    /// <summary>True if the upgrade begins to ask for confirmations.</summary>
    /// <param name="named">The release; null if the operator has named none.</param>
    public static bool Applies(Release? named, IReadOnlyList<UpgradeReport> nodes) =>
        nodes.Any(node => (node.SchemaStep ?? EarlierReleases.LastStep) < 19)
        && !(named is not null && RestrictionCheck.StepOf(named, named.Programs, nodes) < 19);

    /// <summary>Asks the first of these nodes that answers; null if none does.</summary>
    public static async Task<int?> CountAsync(IEnumerable<NodeSettings> nodes, CancellationToken cancel)
    {
        foreach (var node in nodes)
        {
            var server = node.Database;
            try
            {
                var account = DatabaseAccounts.Load(node.Resolve(server.AccountsFile)).Daemon;
                using var database = new Database(
                    new(server.LocalHost, server.Port),
                    account,
                    server.Schema,
                    server.ServerTls(),
                    1,
                    DeadlineSeconds
                );
                return await database.RunAsync(Count, TimeSpan.FromSeconds(DeadlineSeconds), cancel);
            }
            catch (Exception e) when (e is DatabaseUnavailableException or DbException or SettingsException)
            {
                // The next node has the same rows.
            }
        }
        return null;
    }

    /// <summary>Revoked and expired tokens are left out. It works with the tables of every release.</summary>
    public static int Count(DbConnection connection)
    {
        return connection.ExecuteScalar<int>(
            $"""
            SELECT COUNT(*) FROM api_token t WHERE {UnconfirmedTokens.Condition}
              AND NOT EXISTS (SELECT 1 FROM api_token_grant ended WHERE ended.token_id = t.id AND (ended.scopes = ''
                OR ended.scopes LIKE '%until-%' AND CAST(SUBSTRING_INDEX(ended.scopes, 'until-', -1) AS UNSIGNED) <= UNIX_TIMESTAMP()))
            """
        );
    }

    /// <param name="count">Null if it is unknown.</param>
    public static string Describe(int? count) =>
        "After the upgrade, people's old API tokens get 403 for private conversations, until their owners confirm them at /account/tokens. "
        + count switch
        {
            null => "They could not be counted. Run this command as root on a machine of the ring.",
            1 => "This concerns 1 token.",
            _ => $"This concerns {count} tokens.",
        };
}
