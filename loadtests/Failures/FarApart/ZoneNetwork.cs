using System.Diagnostics;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.FarApart;

/// <summary>The namespaces of three nodes, as <c>connect up --namespaces</c> lays them out: node 1 has PREFIX.1 in NAME-n1, and the
/// machine has PREFIX.254. The namespace NAME has the bridge between them.</summary>
public sealed record ZoneNetwork(string Name, string Prefix)
{
    private static readonly int[] Numbers = [1, 2, 3];

    /// <summary>For one command. It exceeds the longest turn of a comparison. 60 s.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>The start of a command that runs in a namespace.</summary>
    public static string[] Enter(string name) => ["nsenter", $"--net=/run/netns/{name}", "--"];

    /// <summary>Runs a command with these lines as its input, and returns its output.</summary>
    /// <exception cref="MeasurementException">It has failed.</exception>
    public static async Task<string> RunAsync(string[] command, IEnumerable<string> input, CancellationToken cancel)
    {
        using var process = Start(command);
        foreach (var line in input)
            await process.StandardInput.WriteLineAsync(line.AsMemory(), cancel);
        process.StandardInput.Close();
        var reading = Task.WhenAll(process.StandardOutput.ReadToEndAsync(cancel), process.StandardError.ReadToEndAsync(cancel));
        var said = await reading.WaitAsync(Timeout, cancel);
        await process.WaitForExitAsync(cancel);
        return process.ExitCode == 0
            ? said[0]
            : throw new MeasurementException($"{string.Join(' ', command)} ended with {process.ExitCode}: {said[1]}{said[0]}");
    }

    public static Process Start(string[] command)
    {
        var info = new ProcessStartInfo(command[0], command[1..]) { Environment = { ["LC_ALL"] = "C" } };
        info.RedirectStandardInput = info.RedirectStandardOutput = info.RedirectStandardError = true;
        return Process.Start(info)!;
    }

    /// <summary>Creates the namespaces for servers without a ring, and replaces those that a killed run has left.</summary>
    /// <param name="port">Determines the name and the addresses. Rings have addresses below 10.192.0.0.</param>
    public static async Task<ZoneNetwork> CreateAsync(int port, CancellationToken cancel)
    {
        var (name, prefix) = ($"compare{port}", $"10.{192 + port / 256 % 64}.{port % 256}");
        var network = new ZoneNetwork(name, prefix);
        await network.RemoveAsync();
        if (await RunAsync(["ip", "route", "show", "root", $"{prefix}.0/24"], [], cancel) is not "")
            throw new MeasurementException($"This machine uses {prefix}.0/24. Choose another --port.");
        var script = $"""
            ip netns add {name}; ip -n {name} link add switch up type bridge
            ip link add {name} type veth peer name machine netns {name}; ip -n {name} link set machine master switch up
            ip address add {prefix}.254/24 dev {name}; ip link set {name} up
            for n in 1 2 3; do
              ip netns add {name}-n$n; ip -n {name}-n$n link set lo up
              ip -n {name}-n$n link add eth0 type veth peer name n$n netns {name}; ip -n {name} link set n$n master switch up
              ip -n {name}-n$n address add {prefix}.$n/24 dev eth0; ip -n {name}-n$n link set eth0 up
            done
            """;
        await RunAsync(["sh", "-e"], [script], cancel);
        return network;
    }

    /// <summary>Removes the parts that exist.</summary>
    public Task RemoveAsync() =>
        RunAsync(["sh"], [$"ip link delete {Name}; for n in '' -n1 -n2 -n3; do ip netns delete {Name}$n; done; :"], CancellationToken.None);

    /// <summary>The round trips of ten pings per second from each node to the next, in ms.</summary>
    public async Task<double[]> PingAsync(int seconds, CancellationToken cancel)
    {
        string[] Ping(int n) => [.. Enter($"{Name}-n{n}"), "ping", "-n", "-i", "0.1", "-w", $"{seconds}", $"{Prefix}.{n % 3 + 1}"];
        var words = (await Task.WhenAll(Numbers.Select(n => RunAsync(Ping(n), [], cancel)))).SelectMany(output => output.Split(' '));
        return [.. words.Select(w => w.Split('=')).Where(w => w is ["time", _]).Select(w => double.Parse(w[1]))];
    }
}
