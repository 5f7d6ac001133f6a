using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns of an unfinished upgrade of the database servers: of members with different versions, and of old system tables.</summary>
public sealed class ServerVersionCheck(NodeSettings settings, Func<View> view) : INodeCheck
{
    public TimeSpan Every => TimeSpan.FromSeconds(5);

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        RingProblem?[] warnings = [Mixed(), OldTables()];
        return Task.FromResult(new CheckResult([], [.. warnings.OfType<RingProblem>()]));
    }

    private RingProblem? Mixed()
    {
        var series = view()
            .Members.Where(member => member.Liveness != Liveness.Left)
            .GroupBy(member => ServerSeries.Of(member.Facts.ServerVersion), member => member.Name)
            .Where(names => names.Key is not null)
            .OrderBy(names => names.Key)
            .Select(names => $"{settings.Database.Engine} {names.Key} on {string.Join(", ", names.Order(StringComparer.Ordinal))}")
            .ToList();
        return series.Count < 2
            ? null
            : new(
                "",
                ProblemKind.MixedServers,
                $"{string.Join("; ", series)}. An older server may not understand what a newer one writes",
                "upgrade the older servers, one at a time (docs/start/versions.md)"
            );
    }

    private RingProblem? OldTables()
    {
        if (settings.Database is not { Engine: Engine.MariaDB, DataFolder: { } data } || view().Find(settings.Name) is not { } me)
            return null;
        var server = ServerSeries.Of(me.Facts.ServerVersion);
        return ServerSeries.OfTables(settings.Resolve(data)) is { } tables && tables < server
            ? new(
                settings.Name,
                ProblemKind.OldSystemTables,
                $"MariaDB {server} runs with the system tables of {tables}",
                RingCommands.On(
                    settings.Name,
                    $"mariadb-upgrade --no-defaults --socket={Path.Combine(settings.Resolve(data), DatabaseSettings.Socket)}"
                )
            )
            : null;
    }
}
