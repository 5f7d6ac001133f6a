using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>Runs a <see cref="BackupOrder"/>. A failure is its answer, and so is the end by <paramref name="stop"/>.</summary>
public delegate Task<BackupAnswer> RunBackupJob(BackupOrder order, CancellationToken stop);

/// <summary>Runs each order in a process of its own, which gives its memory back and ends with the daemon. On a machine, systemd starts
/// it, because the daemon may neither write to a target nor read <c>backup.env</c>.</summary>
public sealed class BackupJobs(NodeSettings settings)
{
    /// <summary>A job that has not ended this long after its input ends itself by force. The sender needs 3 s.</summary>
    public static readonly TimeSpan StopTakes = TimeSpan.FromSeconds(5);

    private const string SocketFile = "/run/connect-backup/job.sock";

    /// <summary>Longer messages are cut, because every status contains them. In characters.</summary>
    private const int LongestFault = 500;

    public bool UsesSystemd =>
        Installation.HasThisProgram && !Installation.IsForeground && settings.SettingsFile == Installation.SettingsFile;

    /// <summary>The command line of the daemon's release: beside it, or in the output of the same build.</summary>
    private static string Program
    {
        get
        {
            var here = new DirectoryInfo(AppContext.BaseDirectory);
            var built = Path.GetFullPath($"../../Cli/{here.Name}/Cli.dll", here.FullName);
            return File.Exists(built) ? built : Path.Combine(here.FullName, "Cli.dll");
        }
    }

    public static string? Cut(string? fault) => fault is { Length: > LongestFault } ? fault[..LongestFault] : fault?.TrimEnd('.');

    /// <inheritdoc cref="RunBackupJob"/>
    public async Task<BackupAnswer> RunAsync(BackupOrder order, CancellationToken stop)
    {
        string?[] folders = [settings.Database.DataFolder, settings.StateFolder, Path.GetDirectoryName(settings.SettingsFile)];
        order = order with { SettingsFile = settings.SettingsFile, Folders = [.. folders.OfType<string>().Select(settings.Resolve)] };
        try
        {
            var line = await (UsesSystemd ? AskSystemdAsync(order, stop) : AskChildAsync(order, stop));
            return JsonSerializer.Deserialize<BackupAnswer>(line ?? "null", DaemonJson.Options) is { } answer
                ? answer with
                {
                    Fault = Cut(answer.Fault),
                }
                : new("The process ended without an answer. It may have been killed because the memory is too small");
        }
        catch (OperationCanceledException)
        {
            return new("It did not end in time");
        }
        catch (Exception e) when (e is IOException or SocketException or Win32Exception or JsonException)
        {
            return new(Cut($"{(UsesSystemd ? "connect-backup-job.socket" : Program)} does not work: {e.Message}"));
        }
    }

    private static async Task<string?> AskSystemdAsync(BackupOrder order, CancellationToken stop)
    {
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(SocketFile), stop);
        using var output = new StreamReader(new NetworkStream(socket));
        return await AskAsync(order, output.BaseStream, output, () => socket.Shutdown(SocketShutdown.Send), stop);
    }

    private static async Task<string?> AskChildAsync(BackupOrder order, CancellationToken stop)
    {
        var runtime = Path.GetFileName(Environment.ProcessPath) == "dotnet" ? Environment.ProcessPath! : "dotnet";
        var start = new ProcessStartInfo(runtime, (string[])[Program, "backup-job"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["DOTNET_GCConserveMemory"] = "7", ["DOTNET_gcConcurrent"] = "0" },
        };
        using var process = Process.Start(start)!;
        try
        {
            await using var input = process.StandardInput;
            using var output = process.StandardOutput;
            return await AskAsync(order, input.BaseStream, output, input.Close, stop);
        }
        finally
        {
            process.Kill();
        }
    }

    private static async Task<string?> AskAsync(BackupOrder order, Stream input, StreamReader output, Action end, CancellationToken stop)
    {
        await input.WriteAsync(Encoding.UTF8.GetBytes(JsonSerializer.Serialize(order, DaemonJson.Options) + "\n"), stop);
        using var limit = new CancellationTokenSource();
        var answer = output.ReadLineAsync(limit.Token).AsTask();
        try
        {
            return await answer.WaitAsync(stop);
        }
        catch (OperationCanceledException)
        {
            limit.CancelAfter(StopTakes);
            end();
            await answer;
            throw;
        }
    }
}
