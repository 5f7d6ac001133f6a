using System.Data.Common;
using System.Net;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>A node that cannot save posts as long as a query on its server returns 1.</summary>
public sealed record BlockedNode(string Name, string Query);

/// <summary>How the load balancer treated a node that could not save posts.</summary>
/// <param name="CauseSeconds">How long the node could not save posts.</param>
/// <param name="LeaveSeconds">From then until it got no traffic and <c>GET /health/ready</c> named a reason. If it kept its traffic for
/// more than <see cref="TrafficWatch.Limit"/>, the same as <paramref name="CauseSeconds"/>. Null if the cause ended earlier.</param>
/// <param name="ReturnSeconds">From the end of the cause until the node got traffic again; null if it had not lost it.</param>
/// <param name="Reason">The answer of <c>GET /health/ready</c>.</param>
public sealed record TrafficLoss(string Node, double CauseSeconds, double? LeaveSeconds, double? ReturnSeconds, string Reason)
{
    /// <summary>The median and the 99th percentile as text; empty if no node lost its traffic.</summary>
    public static string Describe(IEnumerable<double> leave, IEnumerable<double> back)
    {
        var (left, returned) = (Summary.Of(leave), Summary.Of(back));
        return left.Count == 0
            ? ""
            : $"{left.Count} times, a node could not save posts. It got no traffic after {left.P50:0.0} s (median) and {left.P99:0.0} s "
                + $"(99th percentile). After the cause had ended, it got traffic again within {returned.P50:0.0} s (median) and "
                + $"{returned.P99:0.0} s (99th percentile).";
    }
}

/// <summary>Watches a node while it cannot save posts.</summary>
public static class TrafficWatch
{
    /// <summary>The time after which such a node must get no traffic, and after which it must get traffic again. 5 s.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Ends when the node has traffic again, or when it is stopped.</summary>
    /// <returns>Null if the node could always save posts.</returns>
    public static async Task<TrafficLoss?> RunAsync(RingUnderTest ring, BlockedNode blocked, CancellationToken stop)
    {
        var node = ring[blocked.Name];
        using var database = node.OpenDatabase(accounts => accounts.Daemon, driverSeconds: 1);
        using var http = PlainHttp.Connect(RequestTimeout);
        var balancer = new BalancerSocket(ring.BalancerSocket);
        var (began, left, ended, returned, reason) = (0L, 0L, 0L, 0L, "");
        while (!stop.IsCancellationRequested && (ended == 0 || (left != 0 && returned == 0)))
        {
            await Task.Delay(Interval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var isBlocked = await IsBlockedAsync(database, blocked.Query);
            if (began == 0 && isBlocked != true)
                continue;
            var now = Clock.Now;
            began = began == 0 ? now : began;
            ended = ended == 0 && isBlocked == false ? now : ended;
            if (balancer.Serving()?.Contains(node.Name) is not { } isServing)
                continue;
            if (left == 0 && ended == 0 && !isServing && (reason = await ReasonAsync(http, node)).Length > 0)
                left = Clock.Now;
            if (ended != 0 && isServing)
                returned = Clock.Now;
        }
        if (began == 0)
            return null;
        var cause = Seconds(began, ended == 0 ? Clock.Now : ended);
        double? kept = cause > Limit.TotalSeconds ? cause : null;
        return new(
            node.Name,
            cause,
            left == 0 ? kept : Seconds(began, left),
            left == 0 || returned == 0 ? null : Seconds(ended, returned),
            reason
        );
    }

    private static double Seconds(long from, long to) => Math.Round(Clock.Milliseconds(from, to) / 1000, 2);

    /// <summary>Null if the server does not answer.</summary>
    private static async Task<bool?> IsBlockedAsync(Database database, string query)
    {
        try
        {
            return await database.RunAsync(connection => connection.ExecuteScalar<long>(query) == 1, RequestTimeout);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return null;
        }
    }

    /// <summary>Why the node says that it is not ready; empty if it says that it is, or nothing.</summary>
    private static async Task<string> ReasonAsync(HttpClient http, RingMember node)
    {
        try
        {
            using var answer = await http.GetAsync(node.Settings.Web.Url + "/health/ready");
            return answer.StatusCode == HttpStatusCode.ServiceUnavailable ? await answer.Content.ReadAsStringAsync() : "";
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return "";
        }
    }
}
