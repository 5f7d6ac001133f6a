using System.CommandLine;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Connect.Cli.Backup;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;
using Connect.RingDaemon.Daemon;

namespace Connect.Cli.Verbs;

/// <summary><c>backup-job</c>: the process for one <see cref="BackupOrder"/> of the node's daemon. It is not for people.</summary>
internal static class BackupJobVerb
{
    public static Command Create()
    {
        var file = new Option<string?>(BackupOptions.EnvironmentOption) { Description = "A readable copy of the node's backup.env" };
        var command = new Command("backup-job", "Carry out the daemon's order on standard input.") { file };
        command.Hidden = true;
        command.SetAction(
            async (parse, cancel) =>
            {
                var line = await Console.In.ReadLineAsync(cancel) ?? throw new UsageException("The order is missing.");
                var order = JsonNode.Parse(line)!.Read<BackupOrder>();
                Yield(order.Work);
                using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
                var job = Task.Run(() => AnswerAsync(new(order, parse, parse.GetValue(file)), stop.Token), CancellationToken.None);
                var input = Task.Factory.StartNew(Console.In.ReadToEnd, cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);
                await Task.WhenAny(job, input);
                await stop.CancelAsync();
                if (await Task.WhenAny(job, Task.Delay(BackupJobs.StopTakes, CancellationToken.None)) != job)
                    return ExitCodes.Failed;
                var answer = await job;
                if (answer.Fault is { } fault)
                    await parse.InvocationConfiguration.Error.WriteLineAsync($"Backup job {order.Work}: {fault}");
                await parse.InvocationConfiguration.Output.WriteLineAsync(DaemonJson.Write(answer).ToJsonString());
                return ExitCodes.Done;
            }
        );
        return command;
    }

    private static async Task<BackupAnswer> AnswerAsync(BackupJob job, CancellationToken stop)
    {
        try
        {
            return await job.RunAsync(stop);
        }
        catch (Exception e)
        {
            return new(e is UnauthorizedAccessException ? $"{e.Message} Backups run as the user {DeniedAccess.User}" : e.Message);
        }
    }

    /// <summary>Users come first, also when the memory is full. A child must not keep the high priority of the daemon.</summary>
    private static void Yield(BackupWork work)
    {
        var isHeavy = work is BackupWork.Nightly or BackupWork.Extra or BackupWork.Trial;
        try
        {
            foreach (var thread in Directory.GetDirectories("/proc/self/task"))
                _ = setpriority(0, int.Parse(Path.GetFileName(thread)), isHeavy ? 10 : 0);
            File.WriteAllText("/proc/self/oom_score_adj", isHeavy ? "500" : "300");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Some containers forbid it.
        }
    }

    [DllImport("libc")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int setpriority(int which, int who, int niceness);
}
