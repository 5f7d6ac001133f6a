using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>A computer of the <see cref="TestInternet"/>: a network namespace without a name, which ends with its processes.</summary>
internal sealed partial class NetworkHost : IDisposable
{
    private readonly Stack<Process> _processes = new();
    private readonly ConcurrentQueue<string> _log = new();

    /// <param name="programs">Folders, with colons between. The host has their programs in /usr/bin, as if they were installed.</param>
    public NetworkHost(string address, string programs)
    {
        var holder = Talk("unshare", "--net", "sh", "-c", "ip link set lo up && echo ready && exec cat");
        Assert.Equal("ready", holder.StandardOutput.ReadLine());
        Address = address;
        Namespace = holder.Id;
        var resolver = Write("resolv.conf", $"nameserver {TestInternet.Resolver}");
        Enter = Script(
            "enter",
            $"""
            unset http_proxy https_proxy all_proxy HTTP_PROXY HTTPS_PROXY ALL_PROXY
            exec nsenter --target {Namespace} --net unshare --mount sh -ec '
              mount --bind "{resolver}" /etc/resolv.conf
              mount -t overlay -o "lowerdir={programs}:/usr/bin" overlay /usr/bin
              exec "$@"' - "$@"
            """
        );
    }

    public TemporaryFolder Folder { get; } = new();

    public string Address { get; }

    /// <summary>The id of a process in its namespace.</summary>
    public int Namespace { get; }

    /// <summary>A program that runs its arguments on this host.</summary>
    public string Enter { get; }

    /// <summary>The last lines of its servers.</summary>
    public string Log => string.Join('\n', _log.TakeLast(40));

    /// <returns>The path of the file.</returns>
    public string Write(string name, string text)
    {
        File.WriteAllText(Folder.At(name), text + "\n");
        return Folder.At(name);
    }

    /// <returns>The path of the program.</returns>
    public string Script(string name, string text)
    {
        var path = Write(name, $"#!/bin/sh\n{text}");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return path;
    }

    /// <summary>Runs shell commands that must succeed, and returns their output.</summary>
    public Task<string> RunAsync(string commands) => Containers.Shell.RunAsync(Enter, "sh", "-ec", commands);

    public Task<(int ExitCode, string Output, string Errors)> TryAsync(params string[] command) =>
        Containers.Shell.TryAsync([Enter, .. command]);

    /// <summary>Starts a server, and waits until it listens at a TCP address like <c>127.0.0.1:80</c>.</summary>
    public async Task<Process> ServeAsync(string address, params string[] command)
    {
        var server = Talk([Enter, .. command]);
        server.OutputDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        server.BeginOutputReadLine();
        await Eventually.IsTrueAsync(
            async () => server.HasExited || await RunAsync($"ss -Hltn src {address}") != "",
            () => Log,
            TestInternet.Pause
        );
        Assert.False(server.HasExited, Log);
        return server;
    }

    /// <summary>A connection to a port of this host, as the input and output of a process.</summary>
    public Process Dial(int port) => Talk(Enter, "bash", "-c", $"exec 3<>/dev/tcp/127.0.0.1/{port}; cat <&3 & exec cat >&3");

    /// <summary>The address of the HTTPS server that has sent to this host last.</summary>
    public async Task<string> LastServerAsync() =>
        Connection()
            .Matches(await RunAsync("ss -HOtni state established dport = 443"))
            .MinBy(found => int.Parse($"0{found.Groups["idle"]}", CultureInfo.InvariantCulture))!
            .Groups["server"]
            .Value;

    public void Dispose()
    {
        while (_processes.TryPop(out var process))
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit(TimeSpan.FromMinutes(1));
            process.Dispose();
        }
        Folder.Dispose();
    }

    private Process Talk(params string[] command)
    {
        var process = Process.Start(
            new ProcessStartInfo(command[0], command[1..])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        process.BeginErrorReadLine();
        _processes.Push(process);
        return process;
    }

    [GeneratedRegex(@"(?<server>[\d.]+):443\b(.*lastrcv:(?<idle>\d+))?")]
    private static partial Regex Connection();
}
