using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Evaluation;

/// <summary>Gives each node of a local ring the same part of the processor time, with a control group (cgroup) for each node. So a ring
/// with more nodes has more capacity, as if each node had a machine of its own. This needs root.</summary>
/// <param name="port">The ring's port, which makes the names of the groups unique.</param>
public sealed class ProcessorShares(int port) : IDisposable
{
    /// <summary>Percent of all cores for each node. Four nodes get 60 %. With more, the load balancer and the load generator, which use
    /// the rest, would limit the largest ring.</summary>
    private const int Share = 15;

    /// <summary>The same for a database server that gets SQL. There are at most three, and their load generator needs little.</summary>
    private const int ServerShare = 30;

    /// <summary>Microseconds. A node that has used its share pauses until the next period, so it is short.</summary>
    private const int Period = 10_000;

    private const string Root = "/sys/fs/cgroup",
        Version1 = Root + "/cpu";

    /// <summary>Machines with version 1 of control groups have a folder for each controller.</summary>
    private static readonly bool IsVersion1 = File.Exists(Version1 + "/cpu.cfs_quota_us");

    private readonly HashSet<string> _groups = [];

    /// <summary>A sentence for the report.</summary>
    public string Note { get; private set; } = "";

    /// <summary>Limits all processes of the ring that run now.</summary>
    public void Limit(RingUnderTest ring) => Limit(ring, Share, node => node.Processes);

    /// <summary>Limits only the database servers. Boards and daemons have no limit then.</summary>
    public void LimitServers(RingUnderTest ring) => Limit(ring, ServerShare, node => node.Process("mysql") is { } server ? [server] : []);

    private void Limit(RingUnderTest ring, int share, Func<RingMember, IEnumerable<RingProcess>> limited)
    {
        try
        {
            if (!IsVersion1)
                File.WriteAllText(Root + "/cgroup.subtree_control", "+cpu");
            foreach (var node in ring.Nodes)
            {
                Move(limited(node), node.Name, Period * Environment.ProcessorCount * share / 100);
                Move(node.Processes.Except(limited(node)), "others", null);
            }
            Note =
                $"Of the machine's processor time, each node got {Share} % for HTTP, and each server {ServerShare} % for SQL, so more "
                + "nodes had more capacity. Only the values that are called unthrottled had no such limit.";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Note =
                "The nodes shared all processors, so more nodes did not have more capacity. Equal shares need root and control groups "
                + $"(cgroup v2): {e.Message}";
        }
    }

    /// <summary>Removes the limits, so that nodes start and compare their data quickly.</summary>
    public void Lift()
    {
        foreach (var group in _groups)
            Set(group, null);
    }

    /// <summary>Deletes the groups. The processes in them must have ended.</summary>
    public void Dispose()
    {
        foreach (var group in _groups)
        {
            try
            {
                Directory.Delete(group);
            }
            catch (IOException)
            {
                // An empty group does no harm, and the next ring with this port uses it again.
            }
        }
    }

    private void Move(IEnumerable<RingProcess> processes, string name, int? quota)
    {
        var group = Path.Combine(IsVersion1 ? Version1 : Root, $"connect-{port}-{name}");
        Directory.CreateDirectory(group);
        Set(group, quota);
        _groups.Add(group);
        foreach (var process in processes)
            File.WriteAllText(Path.Combine(group, "cgroup.procs"), $"{process.Pid}");
    }

    /// <param name="group">The folder of a group.</param>
    /// <param name="quota">Microseconds of processor time in each period; null for no limit.</param>
    private static void Set(string group, int? quota)
    {
        if (!IsVersion1)
        {
            File.WriteAllText(group + "/cpu.max", $"{quota?.ToString() ?? "max"} {Period}");
            return;
        }
        File.WriteAllText(group + "/cpu.cfs_period_us", $"{Period}");
        File.WriteAllText(group + "/cpu.cfs_quota_us", $"{quota ?? -1}");
    }
}
