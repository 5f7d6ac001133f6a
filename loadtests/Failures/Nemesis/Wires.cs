using System.Net;
using System.Text.Json.Nodes;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>The network links between nodes, and to the machine with the load balancer and the clients. Nftables drops packets in the
/// receiver's namespace.</summary>
public sealed class Wires
{
    /// <summary>The name of the machine as an end of a link.</summary>
    public const string Machine = "machine";

    private const string Table = "nemesis";

    private readonly RingUnderTest _ring;
    private readonly string _name;
    private readonly string _machine;

    /// <exception cref="MeasurementException">The ring has no network namespaces.</exception>
    public Wires(RingUnderTest ring)
    {
        _ring = ring;
        var network = JsonNode.Parse(File.ReadAllText(Path.Combine(ring.Folder, "ring.json")))?["network"]
            ?? throw new MeasurementException(
                $"The nodes of {ring.Folder} share this machine's network. Start the ring with ./connect up --namespaces."
            );
        (_name, _machine) = ((string)network["name"]!, (string)network["prefix"]! + ".254");
    }

    /// <summary>The namespace of the bridge that connects the nodes.</summary>
    public string Bridge => _name;

    /// <summary>Drops all packets from one end to the other.</summary>
    public async Task CutAsync(string from, string to, CancellationToken cancel)
    {
        if (to == Machine)
        {
            // Do not change the machine's own rules: packets to it are dropped in the sender's namespace.
            await RuleAsync(from, $"output ip daddr {_machine}", cancel);
            TakeSocket(from);
            return;
        }
        await RuleAsync(to, $"input ip saddr {AddressOf(from)}", cancel);
        if (from == Machine)
            TakeSocket(to);
    }

    public async Task CutBothAsync(string one, string other, CancellationToken cancel)
    {
        await CutAsync(one, other, cancel);
        await CutAsync(other, one, cancel);
    }

    /// <summary>Cuts the nodes of a zone off from all other nodes and from the load balancer, all at the same time. They still reach each
    /// other, and clients at the address of <see cref="AddNearClientAsync"/> reach them.</summary>
    public Task CutZoneAsync(string zone, CancellationToken cancel)
    {
        var (inside, outside) = _ring.Divide(zone);
        return Task.WhenAll([
            .. outside.Nodes.Select(n => RuleAsync(n.Name, $"input ip saddr {{ {AddressesOf(inside)} }}", cancel)),
            .. inside.Nodes.Select(async n =>
            {
                await RuleAsync(n.Name, $"input ip saddr {{ {AddressesOf(outside)}, {_machine} }}", cancel);
                await CutAsync(n.Name, Machine, cancel);
            }),
        ]);

        static string AddressesOf(RingUnderTest part) => string.Join(", ", part.Nodes.Select(n => n.Settings.Database.Host));
    }

    /// <summary>Gives the machine a second address in the ring's network, which no cut affects. It ends with that network.</summary>
    public async Task<IPAddress> AddNearClientAsync(CancellationToken cancel)
    {
        var address = $"{_machine[.._machine.LastIndexOf('.')]}.253";
        await SystemProgram.RunAsync("ip", cancel, "address", "replace", $"{address}/24", "dev", _name);
        return IPAddress.Parse(address);
    }

    /// <summary>Drops the packets from one node to another that are longer than <paramref name="bytes"/>, like a wrong MTU.</summary>
    public Task DropLargeAsync(string from, string to, int bytes, CancellationToken cancel) =>
        RuleAsync(to, $"input ip saddr {AddressOf(from)} meta length > {bytes}", cancel);

    /// <summary>Drops all UDP packets to a node, like a firewall that allows only TCP.</summary>
    public Task BlockUdpAsync(string to, CancellationToken cancel) => RuleAsync(to, "input meta l4proto udp", cancel);

    /// <summary>Restores all links.</summary>
    public async Task MendAsync(CancellationToken cancel)
    {
        foreach (var node in _ring.Nodes)
        {
            // "add" lets the deletion succeed on nodes without cuts.
            await NftAsync(node.Name, $"add table inet {Table}; delete table inet {Table}", cancel);
            var way = node.Settings.LoadBalancer.Socket;
            if (File.Exists(way + ".cut") || new FileInfo(way + ".cut").LinkTarget is not null)
                File.Move(way + ".cut", way, overwrite: true);
        }
    }

    private string AddressOf(string end) => end == Machine ? _machine : _ring[end].Settings.Database.Host;

    /// <summary>A cut does not affect a Unix socket. So a node that cannot reach the machine also loses its link to the load balancer's
    /// socket.</summary>
    private void TakeSocket(string node)
    {
        var way = _ring[node].Settings.LoadBalancer.Socket;
        if (new FileInfo(way).LinkTarget is not null)
            File.Move(way, way + ".cut", overwrite: true);
    }

    private Task RuleAsync(string node, string rule, CancellationToken cancel)
    {
        var chain = rule.Split(' ')[0];
        return NftAsync(
            node,
            $"add table inet {Table}; add chain inet {Table} {chain} {{ type filter hook {chain} priority 0; }}; "
                + $"add rule inet {Table} {rule} drop",
            cancel
        );
    }

    private Task NftAsync(string node, string commands, CancellationToken cancel) =>
        SystemProgram.RunAsync("nsenter", cancel, $"--net=/run/netns/{_name}-{node}", "--", "nft", commands);
}
