using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>
/// Restarts the own server with a new identity. The daemon has no right to restart a server, and the place of the identity depends on the
/// installation. So the settings name a program that does both (<see cref="DatabaseSettings.RenewCommand"/>).
/// </summary>
public sealed partial class IdentityRenewal(
    NodeSettings settings,
    IReplicationServer own,
    IMembership membership,
    TimeProvider time,
    ILogger<IdentityRenewal> log
)
{
    /// <summary>The program gets the new server id in this environment variable.</summary>
    public const string OfferedId = "CONNECT_SERVER_ID";

    /// <summary>
    /// The program gets the old server id in this environment variable. It can outlive its daemon, and the next daemon may already have
    /// renewed the server. So the program must not change a server that has another id.
    /// </summary>
    public const string RetiredId = "CONNECT_RETIRED_ID";

    /// <summary>Stopping a server with many unwritten pages, and recovering it, can take minutes.</summary>
    private static readonly TimeSpan RestartTimeout = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>A random number of two billion, because two nodes can need a new id at the same time without reaching each other.</summary>
    public static uint RandomServerId() => (uint)RandomNumberGenerator.GetInt32(10_000, int.MaxValue);

    /// <summary>A <see cref="RandomServerId"/> that no member has.</summary>
    public uint NewServerId()
    {
        while (true)
        {
            var id = RandomServerId();
            if (membership.Current.Members.All(m => m.Facts.ServerId != id))
                return id;
        }
    }

    /// <returns>Completes when the server answers with the new identity.</returns>
    /// <exception cref="ResyncException">It does not. The message says what an operator must do.</exception>
    public async Task RunAsync(ServerIdentity retired, uint serverId, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(RestartTimeout);
        try
        {
            await RestartAsync(retired, serverId, limit.Token);
            while (!await IsRenewedAsync(retired, serverId, limit.Token))
                await Task.Delay(PollInterval, time, limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new ResyncException(
                $"its database server did not restart with a new identity within {RestartTimeout.TotalMinutes:0} minutes"
            );
        }
    }

    private async Task RestartAsync(ServerIdentity retired, uint serverId, CancellationToken cancel)
    {
        if (settings.Database.RenewCommand is not [var program, ..])
        {
            throw new ResyncException(
                $"its database server needs a new identity, and database:renewCommand is not set. Stop the server, set server_id "
                    + $"{(retired.Engine == Engine.MariaDB ? "and gtid_domain_id " : "")}to {serverId}, "
                    + $"{(retired.Engine == Engine.MySQL ? "delete auto.cnf in its data folder, " : "")}and start it again"
            );
        }
        Log.Renewing(log, retired.ServerId);
        try
        {
            var result = await Tool.RunAsync(
                settings.Database.RenewCommand,
                RestartTimeout,
                cancel,
                new Dictionary<string, string>
                {
                    [OfferedId] = serverId.ToString(CultureInfo.InvariantCulture),
                    [RetiredId] = retired.ServerId.ToString(CultureInfo.InvariantCulture),
                }
            );
            if (result.ExitCode != 0)
                throw new ResyncException($"{program} ended with exit code {result.ExitCode}: {LastLine(result.Output) ?? "no output"}");
        }
        catch (ToolException e)
        {
            throw new ResyncException($"database:renewCommand: {e.Message}", e);
        }
    }

    private async Task<bool> IsRenewedAsync(ServerIdentity retired, uint serverId, CancellationToken cancel)
    {
        try
        {
            var found = await own.IdentityAsync(cancel);
            if (found.ServerId != serverId && found.ServerId != retired.ServerId)
                throw new ResyncException($"its database server should have server id {serverId}, but has {found.ServerId}");
            return found.ServerId == serverId && found.Origin != retired.Origin;
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return false; // it has not started yet
        }
    }

    private static string? LastLine(string text) =>
        text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).LastOrDefault();

    private static partial class Log
    {
        [LoggerMessage(
            420,
            LogLevel.Warning,
            "Server id {Retired} will not be used again; restarting the database server with a new identity"
        )]
        public static partial void Renewing(ILogger logger, uint retired);
    }
}
