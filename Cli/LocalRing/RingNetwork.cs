using System.Net.NetworkInformation;
using System.Security.Cryptography;
using System.Text;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Local;

/// <summary>The names and addresses of a ring's network namespaces.</summary>
/// <param name="Name">The name of the bridge. The namespaces of the nodes are called <c>NAME-n1</c> and so on. It depends on the folder, so
/// that two rings can run at the same time.</param>
/// <param name="Prefix">The first three numbers of the addresses. Node n1 has PREFIX.1, and the machine with the load balancer and the
/// clients has PREFIX.254.</param>
public sealed record NetworkPlan(string Name, string Prefix)
{
    public string Machine => $"{Prefix}.254";

    public string HostOf(RingNode node) => $"{Prefix}.{node.Index}";

    public string NamespaceOf(RingNode node) => $"{Name}-{node.Name}";
}

/// <summary>
/// Gives every node of a local ring its own network namespace, so that tests can cut connections (docs/internals/nemesis.md). A bridge in
/// another namespace connects the nodes with each other and with this machine. It needs root and <c>ip</c> (iproute2).
/// </summary>
internal static class RingNetwork
{
    private const string Folder = "/run/netns"; // the folder in which ip stores the names
    private const string Wire = "eth0";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Plans the network of a ring, with addresses that are not used on this machine.</summary>
    public static NetworkPlan Plan(RingFolder folder)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(folder.Path));
        var taken = NetworkInterface
            .GetAllNetworkInterfaces()
            .SelectMany(i => i.GetIPProperties().UnicastAddresses)
            .Select(a => a.Address.ToString())
            .ToList();
        for (var step = 0; ; step++)
        {
            var plan = new NetworkPlan(NameOf(folder), $"10.{128 + hash[0] % 64}.{(hash[1] + step) % 256}");
            if (step == 256)
                throw new LocalRingException(
                    $"All networks like {plan.Prefix}.0/24 are in use on this machine. Choose another folder with --data."
                );
            if (!taken.Exists(address => address.StartsWith(plan.Prefix + ".", StringComparison.Ordinal)))
                return plan;
        }
    }

    /// <summary>The prefix for a command to run it in the namespace of a node; empty if the ring has no namespaces.</summary>
    public static string[] CommandOn(RingDescription ring, RingNode node) =>
        ring.Network is { } plan ? ["nsenter", $"--net={Folder}/{plan.NamespaceOf(node)}", "--"] : [];

    /// <summary>Creates the missing parts of the network.</summary>
    /// <exception cref="LocalRingException">The network cannot be created. The message says why.</exception>
    public static async Task MakeAsync(RingDescription ring, CancellationToken cancel)
    {
        if (ring.Network is not { } plan)
            return;
        if (!Environment.IsPrivilegedProcess)
            throw new LocalRingException("Network namespaces need root. Leave --namespaces out, or run as root.");
        if (!Exists(plan.Name))
        {
            await IpAsync(cancel, "netns", "add", plan.Name);
            await IpAsync(cancel, "-n", plan.Name, "link", "add", "switch", "type", "bridge");
            await IpAsync(cancel, "-n", plan.Name, "link", "set", "switch", "up");
            await IpAsync(cancel, "link", "add", plan.Name, "type", "veth", "peer", "name", "machine", "netns", plan.Name);
            await PlugAsync(plan, "machine", cancel);
            await IpAsync(cancel, "address", "add", $"{plan.Machine}/24", "dev", plan.Name);
            await IpAsync(cancel, "link", "set", plan.Name, "up");
        }
        foreach (var node in ring.Nodes.Where(n => !Exists(plan.NamespaceOf(n))))
        {
            var name = plan.NamespaceOf(node);
            await IpAsync(cancel, "netns", "add", name);
            await IpAsync(cancel, "-n", name, "link", "set", "lo", "up");
            await IpAsync(cancel, "-n", name, "link", "add", Wire, "type", "veth", "peer", "name", node.Name, "netns", plan.Name);
            await PlugAsync(plan, node.Name, cancel);
            await IpAsync(cancel, "-n", name, "address", "add", $"{plan.HostOf(node)}/24", "dev", Wire);
            await IpAsync(cancel, "-n", name, "link", "set", Wire, "up");
        }
    }

    /// <summary>Removes the network namespaces of a ring. Its processes must have ended.</summary>
    public static async Task RemoveAsync(RingFolder folder)
    {
        if (!Directory.Exists(Folder))
            return;
        var name = NameOf(folder);
        foreach (
            var made in Directory
                .EnumerateFiles(Folder)
                .Select(f => Path.GetFileName(f)!)
                .Where(n => n == name || n.StartsWith(name + "-", StringComparison.Ordinal))
        )
            await IpAsync(CancellationToken.None, "netns", "delete", made);
        // The kernel deletes a namespace slightly later than its name. Delete the link explicitly, because it would block the next one. It
        // can disappear at the same time.
        try
        {
            if (HasWire(name))
                await IpAsync(CancellationToken.None, "link", "delete", name);
        }
        catch (Exception e) when (e is LocalRingException or ToolException && !HasWire(name))
        {
            // The link no longer exists.
        }
    }

    /// <summary>The list of <see cref="NetworkInterface"/> can throw while a link disappears.</summary>
    private static bool HasWire(string name) => File.ReadLines("/proc/net/dev").Any(line => line.Split(':')[0].Trim() == name);

    private static bool Exists(string name) => File.Exists(Path.Combine(Folder, name));

    /// <summary>At most 15 characters, because it is also the name of a network interface.</summary>
    private static string NameOf(RingFolder folder) =>
        "connect" + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(folder.Path)))[..8];

    private static async Task PlugAsync(NetworkPlan plan, string wire, CancellationToken cancel)
    {
        await IpAsync(cancel, "-n", plan.Name, "link", "set", wire, "master", "switch");
        await IpAsync(cancel, "-n", plan.Name, "link", "set", wire, "up");
    }

    private static async Task IpAsync(CancellationToken cancel, params string[] arguments)
    {
        var program = ServerPrograms.OnPath("ip")
            ?? throw new LocalRingException("ip is not installed. Install it (apt-get install iproute2, or scripts/setup).");
        var result = await Tool.RunAsync([program, .. arguments], Timeout, cancel);
        if (result.ExitCode != 0)
            throw new LocalRingException($"ip {string.Join(' ', arguments)} failed: {result.Output.Trim()}");
    }
}
