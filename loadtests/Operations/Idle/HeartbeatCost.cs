using System.Data.Common;
using System.Text.RegularExpressions;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Operations.Idle;

/// <summary>The processor time of heartbeats.</summary>
/// <param name="Percent">For each node, percent of one core: the work of all database servers and of the board's database
/// connection.</param>
/// <param name="Sent">Additional heartbeats in the measured time.</param>
/// <param name="Statements">The packets of one heartbeat, as the server has logged them.</param>
public sealed record HeartbeatNumbers(double Percent, int Sent, IReadOnlyList<string> Statements);

/// <summary>
/// Measures what heartbeats cost. One heartbeat a second is too little for the clock of /proc. So this sends many more to each server, with
/// the statements that the board uses, and divides the additional processor time by their number.
/// </summary>
public static partial class HeartbeatCost
{
    private const int PerSecond = 20;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    /// <summary>At least four heartbeats, so that two of them in a row update their row (<see cref="OneHeartbeat"/>).</summary>
    private static readonly TimeSpan LogFor = TimeSpan.FromSeconds(6);

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(10);

    /// <param name="processorTime">The processor time of the whole ring until now, in seconds.</param>
    /// <param name="idlePercent">What the ring uses without the additional heartbeats, in percent of a core.</param>
    public static async Task<HeartbeatNumbers> RunAsync(
        RingUnderTest ring,
        TimeSpan measure,
        Func<double> processorTime,
        double idlePercent,
        CancellationToken cancel
    )
    {
        var statements = await StatementsAsync(ring.Nodes[0], cancel);
        await SendAsync(ring, statements, WarmUp, cancel);
        var (began, before) = (Clock.Now, processorTime() + OwnTime());
        var sent = await SendAsync(ring, statements, measure, cancel);
        var used = processorTime() + OwnTime() - before - idlePercent / 100 * Clock.Milliseconds(began, Clock.Now) / 1000;
        return new(Math.Round(100 * used / sent, 3), sent, statements);
    }

    private static double OwnTime() => Environment.CpuUsage.TotalTime.TotalSeconds;

    private static async Task<int> SendAsync(RingUnderTest ring, IReadOnlyList<string> statements, TimeSpan time, CancellationToken cancel)
    {
        var sent = await Task.WhenAll(
            ring.Nodes.Select(async node =>
            {
                using var database = node.OpenDatabase();
                using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / PerSecond));
                var end = Clock.After(Clock.Now, time);
                var count = 0;
                for (; Clock.Now < end; count++)
                {
                    await timer.WaitForNextTickAsync(cancel);
                    await database.RunAsync(connection => Send(connection, statements), Deadline, cancel);
                }
                return count;
            })
        );
        return sent.Sum();
    }

    private static void Send(DbConnection connection, IReadOnlyList<string> packets)
    {
        foreach (var packet in packets)
            connection.Query(packet);
    }

    /// <summary>Reads one heartbeat from the server's general log. Only root can turn it on.</summary>
    private static async Task<IReadOnlyList<string>> StatementsAsync(RingMember node, CancellationToken cancel)
    {
        using var root = node.OpenAsRoot((int)Deadline.TotalSeconds);
        try
        {
            await root.RunAsync(c => c.Execute("SET GLOBAL log_output = 'TABLE'; SET GLOBAL general_log = ON"), Deadline, cancel);
            try
            {
                await Task.Delay(LogFor, cancel);
            }
            finally
            {
                // Also after Ctrl-C, because the log of a ring that keeps running would fill its disk.
                await root.RunAsync(
                    c => c.Execute("SET GLOBAL general_log = OFF; SET GLOBAL log_output = 'FILE'"),
                    Deadline,
                    CancellationToken.None
                );
            }
            var log = await root.RunAsync(
                connection =>
                {
                    // Statements with binary values are not valid text. Those of heartbeats have none on an empty board.
                    var lines = connection.Query<(long Session, string Statement)>(
                        "SELECT thread_id, CONVERT(argument USING utf8mb4) FROM mysql.general_log "
                            + "WHERE command_type = 'Query' AND CONVERT(argument USING utf8mb4) IS NOT NULL"
                    );
                    connection.Execute("TRUNCATE mysql.general_log");
                    return lines.AsList();
                },
                Deadline,
                cancel
            );
            return OneHeartbeat(log);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            throw new MeasurementException($"The statements of a heartbeat cannot be read. This needs root. {e.Message}", e);
        }
    }

    /// <summary>The packets from one update of the heartbeat to the next. Each run increases the counter of the server that executes
    /// them. Every 8th heartbeat inserts its row again instead, and is left out.</summary>
    /// <exception cref="MeasurementException">The log does not contain a complete heartbeat.</exception>
    public static IReadOnlyList<string> OneHeartbeat(IReadOnlyList<(long Session, string Statement)> log)
    {
        var session = log.FirstOrDefault(line => Update().IsMatch(line.Statement)).Session;
        List<string>? heartbeat = null;
        foreach (var statement in Packets(log.Where(line => line.Session == session).Select(line => line.Statement)))
        {
            if (!Update().IsMatch(statement))
                heartbeat?.Add(statement);
            else if (heartbeat is null || heartbeat.Exists(packet => Renewal().IsMatch(packet)))
                heartbeat = [];
            else
                return [.. heartbeat, Row().Replace(Counter().Replace(statement, "counter = counter + 1"), "node = @@server_id")];
        }
        throw new MeasurementException("The server has not logged a complete heartbeat.");
    }

    /// <summary>MySQL logs the statements of a packet one by one. All but the last one end with a semicolon.</summary>
    private static List<string> Packets(IEnumerable<string> statements)
    {
        var packets = new List<string>();
        foreach (var statement in statements)
        {
            if (packets is [.., [.., ';'] begun])
                packets[^1] = begun + statement;
            else
                packets.Add(statement);
        }
        return packets;
    }

    [GeneratedRegex(@"^UPDATE \S*heartbeat")]
    private static partial Regex Update();

    [GeneratedRegex(@"INSERT INTO \S*heartbeat")]
    private static partial Regex Renewal();

    [GeneratedRegex("counter = [0-9]+")]
    private static partial Regex Counter();

    [GeneratedRegex("node = [0-9]+")]
    private static partial Regex Row();
}
