using System.Diagnostics;
using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.FarApart;

/// <summary>
/// Delays and loses the packets between groups of nodes, in the namespace of their bridge. Each pair of groups gets a wirefilter of VDE,
/// because not every kernel has netem. The machine with the load balancer and the clients stays near to all nodes.
/// <code>
///   n1, n2 - side-0 - far-0-1 = wirefilter = far-1-0 - side-1 - n3, n4
///              |                                         |
///           down-0, up-0 -------- switch -------- up-1, down-1
/// </code>
/// The ports far, down and up are isolated: a bridge forwards nothing between two of them, so there is no shortcut and no loop.
/// </summary>
public sealed class DelayedLink : IAsyncDisposable
{
    /// <summary>The delay and the share of lost packets in each direction, between two zones that are far apart.</summary>
    public const int DelayMilliseconds = 40,
        LossPercent = 1;

    private readonly string _namespace;
    private readonly string[][] _groups;
    private readonly List<Process> _filters = [];
    private readonly string _folder = Directory.CreateTempSubdirectory("connect-measure-").FullName;

    private DelayedLink(string name, string[][] groups) => (_namespace, _groups) = (name, groups);

    /// <summary>The processor time that the filters have used so far.</summary>
    public double ProcessorSeconds => (double)_filters.Sum(f => ProcessUsage.TryRead(f.Id)?.CpuTicks ?? 0) / ProcessUsage.TicksPerSecond;

    private IEnumerable<int> Sides => Enumerable.Range(0, _groups.Length);

    /// <summary>Separates two groups of a ring's nodes by <see cref="DelayMilliseconds"/> and <see cref="LossPercent"/>.</summary>
    public static Task<DelayedLink> StartAsync(RingUnderTest ring, string[] near, string[] far, CancellationToken cancel) =>
        StartAsync(new Wires(ring).Bridge, [near, far], DelayMilliseconds, LossPercent, cancel);

    /// <param name="bridge">The namespace of the bridge.</param>
    /// <param name="delay">In each direction, in ms.</param>
    /// <param name="loss">In each direction, in %.</param>
    /// <exception cref="MeasurementException">A namespace or a program is missing.</exception>
    public static async Task<DelayedLink> StartAsync(string bridge, string[][] groups, int delay, int loss, CancellationToken cancel)
    {
        var link = new DelayedLink(bridge, groups);
        try
        {
            await link.IpAsync(link.Sides.SelectMany(link.Build), cancel);
            foreach (var side in link.Sides)
                link._filters.AddRange(link.Sides.Take(side).Select(other => link.Filter(side, other, delay, loss)));
            await Poll.UntilAsync("the delayed link forwards packets", () => link.ForwardsAsync(cancel), cancel);
            var moves = link.Sides.SelectMany(side => groups[side].Select(node => $"link set {node} master side-{side}"));
            await link.IpAsync([.. moves, .. link.Sides.Select(side => $"link set side-{side} type bridge fdb_flush")], cancel);
            return link;
        }
        catch
        {
            await link.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>From now on, all packets between this group and the others are lost.</summary>
    public Task CutAsync(int side, CancellationToken cancel) => IpAsync(Taps(side).Select(tap => $"link set {tap} nomaster"), cancel);

    /// <summary>Connects all nodes directly again.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var filter in _filters)
        {
            filter.Kill();
            filter.Dispose();
        }
        Directory.Delete(_folder, recursive: true);
        var moves = _groups.SelectMany(nodes => nodes).Select(node => $"link set {node} master switch");
        var links = Sides.SelectMany(side => Taps(side).Append($"up-{side}").Append($"side-{side}"));
        await IpAsync([.. moves, .. links.Select(name => $"link delete {name}")], CancellationToken.None);
    }

    private static string[] Isolated(string port, string bridge) =>
        [$"link set {port} master {bridge}", $"link set {port} type bridge_slave isolated on", $"link set {port} up"];

    private IEnumerable<string> Taps(int side) => Sides.Where(other => other != side).Select(other => $"far-{side}-{other}");

    private string[] Build(int side) =>
        [
            $"link add side-{side} up type bridge",
            $"link add up-{side} type veth peer name down-{side}",
            .. Taps(side).Select(tap => $"tuntap add dev {tap} mode tap"),
            .. Taps(side).Append($"down-{side}").SelectMany(port => Isolated(port, $"side-{side}")),
            .. Isolated($"up-{side}", "switch"),
        ];

    /// <summary>It opens the devices itself, because it damages packets from busy pipes. Their addresses are in files, because its option
    /// cannot contain their colons. It ends when its input is closed, so also if this program is killed.</summary>
    private Process Filter(int side, int other, int delay, int loss)
    {
        string[] taps = [$"far-{side}-{other}", $"far-{other}-{side}"];
        foreach (var tap in taps)
            File.WriteAllText($"{_folder}/{tap}", $"tap://{tap}\n");
        string[] filter = ["wirefilter", "-d", $"{delay}", "-l", $"{loss}", "-v", $"{_folder}/{taps[0]}:{_folder}/{taps[1]}"];
        return ZoneNetwork.Start([.. ZoneNetwork.Enter(_namespace), "nice", "-n", "-15", .. filter]); // a load must not lengthen the delay
    }

    private async Task<bool> ForwardsAsync(CancellationToken cancel)
    {
        if (_filters.Find(filter => filter.HasExited) is { } ended)
            throw new MeasurementException($"wirefilter has ended: {await ended.StandardError.ReadToEndAsync(cancel)}");
        string[] ports = [.. Sides.SelectMany(side => Taps(side).Append($"down-{side}").Append($"up-{side}"))];
        return (await IpAsync(ports.Select(port => $"link show {port}"), cancel)).Split("state forwarding").Length > ports.Length;
    }

    private Task<string> IpAsync(IEnumerable<string> commands, CancellationToken cancel) =>
        ZoneNetwork.RunAsync([.. ZoneNetwork.Enter(_namespace), "ip", "-details", "-force", "-batch", "-"], commands, cancel);
}
