using System.Data.Common;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Evaluation;

/// <summary>A number of clients that each sent <see cref="SlapProgram.Queries"/> queries.</summary>
/// <param name="Seconds">Until the last client had its last answer.</param>
/// <param name="Error">Null if all queries succeeded, and all rows arrived on all servers.</param>
public sealed record SqlStep(int Clients, double Seconds, string? Error);

/// <summary>The work of the report of 2012: SQL from <see cref="SlapProgram"/> to the database servers of a ring, which replicate
/// it.</summary>
/// <param name="Checksums">Null if the servers were not compared during the load.</param>
public sealed record SqlRun(IReadOnlyList<SqlStep> Steps, ServerChecksums? Checksums)
{
    /// <summary>The report's 350 clients of one server, and the usual 100 connections of a node.</summary>
    private const int MaxConnections = 450;

    /// <summary>Every second number of clients is measured: 50, 150, 250 and 350. All seven would take a minute longer.</summary>
    private const int EveryStep = 2;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1),
        ChecksumPause = TimeSpan.FromSeconds(1),
        Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>The seconds for this number of clients; NaN if they were not measured, or if a query failed.</summary>
    public double Seconds(int clients) => Steps.FirstOrDefault(s => s.Clients == clients && s.Error is null)?.Seconds ?? double.NaN;

    /// <summary>Sends the queries of a figure to a new table. The clients are divided evenly among the servers. Needs root.</summary>
    /// <exception cref="MeasurementException">The servers could not be prepared.</exception>
    /// <exception cref="DatabaseUnavailableException">A server did not answer.</exception>
    public static async Task<SqlRun> RunAsync(
        SlapProgram slap,
        Figure figure,
        RingUnderTest ring,
        ProcessorShares? shares,
        CancellationToken cancel
    )
    {
        var table = "slap_" + figure.Name.Replace('-', '_') + (shares is null ? "_unthrottled" : "");
        await PrepareAsync(ring, table, cancel);
        var (steps, rows) = (new List<SqlStep>(), 0L);
        ServerChecksums? checksums = null;
        foreach (var clients in figure.Clients.Where((_, step) => step % EveryStep == 0))
        {
            shares?.LimitServers(ring);
            var load = StepAsync(slap, ring, table, clients, cancel);
            if (figure.ComparesServers)
                checksums = await ServerChecksums.RunAsync(ring, load, table, ChecksumPause);
            var step = await load;
            shares?.Lift();
            // The next step must not begin while servers still apply the rows of this one.
            rows += clients * SlapProgram.Queries / 2;
            steps.Add(step with { Error = step.Error ?? await WaitForRowsAsync(ring, table, rows, cancel) });
            if (steps[^1].Error is not null)
                break;
        }
        return new(steps, checksums);
    }

    private static async Task PrepareAsync(RingUnderTest ring, string table, CancellationToken cancel)
    {
        var schema = ring.Nodes[0].Settings.Database.Schema;
        var create = $"; CREATE TABLE {schema}.{table} (id BINARY(16) PRIMARY KEY, body VARCHAR(128) NOT NULL)";
        foreach (var (place, node) in ring.Nodes.Index())
        {
            var sql = $"SET GLOBAL max_connections = {MaxConnections}{(place == 0 ? create : "")}";
            await ConnectCommand.RunAsync(Timeout, cancel, "sql", node.Name, sql, "--data", ring.Folder);
        }
        if (await WaitForRowsAsync(ring, table, 0, cancel) is { } error)
            throw new MeasurementException(error);
    }

    private static async Task<SqlStep> StepAsync(SlapProgram slap, RingUnderTest ring, string table, int clients, CancellationToken cancel)
    {
        var began = Clock.Now;
        var errors = await Task.WhenAll(
            ring.Nodes.Select((node, place) => slap.RunAsync(node, table, (clients + place) / ring.Nodes.Count, cancel))
        );
        return new(clients, Clock.Milliseconds(began, Clock.Now) / 1000, errors.OfType<string>().FirstOrDefault());
    }

    /// <returns>What is missing; null if all servers have the table with this number of rows.</returns>
    private static async Task<string?> WaitForRowsAsync(RingUnderTest ring, string table, long rows, CancellationToken cancel)
    {
        var deadline = Clock.After(Clock.Now, Timeout);
        foreach (var node in ring.Nodes)
        {
            using var database = node.OpenDatabase();
            while (await CountAsync(database, table, cancel) is var found && found != rows)
            {
                if (Clock.Now > deadline)
                    return $"after {Timeout.TotalSeconds:0} s, {node.Name} has "
                        + (found is null ? $"no table {table}" : $"{found} of the {rows} rows of {table}");
                await Task.Delay(Pause, cancel);
            }
        }
        return null;
    }

    /// <summary>Null if the table has not arrived yet.</summary>
    private static async Task<long?> CountAsync(Database database, string table, CancellationToken cancel)
    {
        const int noSuchTable = 1146;
        try
        {
            return await database.RunAsync(c => c.ExecuteScalar<long>($"SELECT COUNT(*) FROM {table}"), Timeout, cancel);
        }
        catch (DbException e) when (Database.ErrorNumber(e) == noSuchTable)
        {
            return null;
        }
    }
}
