using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.RingDaemon.Replication;

/// <summary>Seeding on MySQL: the clone plugin copies the donor's data, accounts and executed set while the donor receives writes. Binary
/// logs are not copied, so all copied transactions count as purged.</summary>
public sealed class MySqlSeeding(NodeSettings settings, Account daemon) : Seeding(settings, daemon)
{
    private const int RestartFailed = 3707; // ER_RESTART_SERVER_FAILED: the clone is complete, and mysqld has stopped

    public override Task<GtidSet> AfterRestartAsync(CancellationToken cancel = default) =>
        Own.RunAsync(
            connection =>
            {
                // The copy includes the donor's replication settings. This node's daemon chooses its own source.
                connection.Execute("STOP REPLICA");
                connection.Execute("RESET REPLICA ALL");
                return GtidSet.Parse(Engine.MySQL, connection.ExecuteScalar<string>("SELECT @@GLOBAL.gtid_executed"));
            },
            StepDeadline,
            cancel
        );

    /// <summary>MySQL adds a transaction to <c>gtid_executed</c> only when its rows are visible.</summary>
    private protected override GtidSet SettledPosition(DbConnection donor) =>
        GtidSet.Parse(Engine.MySQL, donor.ExecuteScalar<string>("SELECT @@GLOBAL.gtid_executed"));

    private protected override async Task<SeedResult> CopyAsync(
        ServerAddress donor,
        Account seed,
        TimeSpan deadline,
        CancellationToken cancel
    )
    {
        try
        {
            await Own.RunAsync(
                connection =>
                {
                    connection.Execute("SET GLOBAL clone_valid_donor_list = @donor", new { donor = donor.ToString() });
                    if (Tls.CaFile is { } ca)
                        connection.Execute("SET GLOBAL clone_ssl_ca = @ca", new { ca }); // verifies the donor's certificate
                    if (Tls.Client is { } client)
                        connection.Execute("SET GLOBAL clone_ssl_cert = @File, GLOBAL clone_ssl_key = @KeyFile", client);
                    connection.Execute(
                        $"CLONE INSTANCE FROM '{Quotable(seed.User)}'@'{Quotable(donor.Host)}':{donor.Port} IDENTIFIED BY @password "
                            + $"{(Tls.On ? "REQUIRE SSL" : "REQUIRE NO SSL")}",
                        new { password = seed.Password }
                    );
                },
                deadline,
                cancel
            );
        }
        catch (DbException e) when (e.Message.Contains(seed.Password, StringComparison.Ordinal))
        {
            throw new DatabaseUnavailableException($"{Own.Server} refused to clone. The error message contains a secret and is not shown.");
        }
        catch (Exception e) when (ServerError(e) is { } error && Database.ErrorNumber(error) == RestartFailed)
        {
            // This is expected: the copy is complete.
        }
        catch (DatabaseUnavailableException) when (!cancel.IsCancellationRequested)
        {
            // The server may close the connection at the end of a clone before it can answer. Its data is checked after the restart.
        }
        return new(SeedOutcome.RestartServer, GtidSet.Empty(Engine.MySQL), 0);
    }

    /// <summary>Checks a part of an account name, because this statement does not accept parameters there.</summary>
    private static string Quotable(string name) =>
        name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or ':' or '-' or '_')
            ? name
            : throw new SettingsException($"'{name}' cannot be part of a donor's address.");
}
