using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net.Sockets;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>Runs a browser in a network namespace that has only a loopback device, so its own calls for updates lead nowhere. Two socket
/// files connect it with the board and with the test.</summary>
internal sealed class BrowserNetwork : IDisposable
{
    /// <summary>The port of the browser's driver in the namespace. It is Firefox's default.</summary>
    public const int DriverPort = 2828;

    private readonly ConcurrentQueue<string> _log = new();
    private readonly List<Process> _processes = [];

    /// <param name="browser">Shell commands.</param>
    public BrowserNetwork(Uri board, string browser)
    {
        var inside = $"""
            ip link set lo up
            socat TCP-LISTEN:{board.Port},bind=127.0.0.1,fork,backlog=64,nodelay UNIX-CONNECT:board &
            ({browser}) &
            until ss -Hltn sport = {DriverPort} | grep -q .; do sleep 0.2; done
            socat UNIX-LISTEN:driver,fork TCP:127.0.0.1:{DriverPort}
            """;
        Start("socat", "UNIX-LISTEN:board,fork,backlog=64", $"TCP:127.0.0.1:{board.Port},nodelay");
        Start("unshare", "--net", "--pid", "--mount-proc", "--kill-child", "sh", "-ec", inside);
    }

    /// <summary>The home folder of the browser.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("browser-").FullName;

    public async ValueTask<Stream> ConnectToDriverAsync()
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        var began = Stopwatch.StartNew();
        while (!socket.Connected)
            try
            {
                await socket.ConnectAsync(new UnixDomainSocketEndPoint($"{Folder}/driver"));
            }
            catch (SocketException)
            {
                if (began.Elapsed > DrivenBrowser.Deadline || _processes.Exists(process => process.HasExited))
                    throw new InvalidOperationException($"The browser did not start:\n{string.Join('\n', _log)}");
                await Task.Delay(DrivenBrowser.Pause);
            }
        return new NetworkStream(socket, ownsSocket: true);
    }

    public void Dispose()
    {
        foreach (var process in _processes)
        {
            process.Kill(entireProcessTree: true);
            process.WaitForExit(); // also until all its children have closed the log
            process.Dispose();
        }
        Directory.Delete(Folder, recursive: true);
    }

    private void Start(params string[] command)
    {
        // Without the variables of the test, which can name proxies, a display and message buses.
        string[] variables =
        [
            $"HOME={Folder}",
            $"TMPDIR={Folder}",
            "PATH=/usr/bin:/usr/sbin",
            "LANG=C.UTF-8",
            "DBUS_SESSION_BUS_ADDRESS=disabled:",
            "DBUS_SYSTEM_BUS_ADDRESS=disabled:",
        ];
        var process = Process.Start(
            new ProcessStartInfo("env", ["-i", .. variables, .. command])
            {
                WorkingDirectory = Folder,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        )!;
        process.ErrorDataReceived += (_, line) => _log.Enqueue(line.Data ?? "");
        process.BeginErrorReadLine();
        process.BeginOutputReadLine();
        _processes.Add(process);
    }
}
