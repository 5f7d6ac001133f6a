using System.CommandLine;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Connect.Backup;
using Connect.Backup.Settings;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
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
                var job = Task.Run(() => AnswerAsync(order, parse, parse.GetValue(file), stop.Token), CancellationToken.None);
                var input = Task.Factory.StartNew(Console.In.ReadToEnd, cancel, TaskCreationOptions.LongRunning, TaskScheduler.Default);
                await Task.WhenAny(job, input);
                await stop.CancelAsync();
                if (await Task.WhenAny(job, Task.Delay(BackupJobs.StopTakes, CancellationToken.None)) != job)
                    return ExitCodes.Failed;
                var answer = await job;
                if (answer.Fault is { } fault)
                    await parse.InvocationConfiguration.Error.WriteLineAsync($"Backup job {order.Work}: {fault}", CancellationToken.None);
                await parse.InvocationConfiguration.Output.WriteLineAsync(DaemonJson.Write(answer).ToJsonString(), CancellationToken.None);
                return ExitCodes.Done;
            }
        );
        return command;
    }

    /// <param name="ownFile">Replaces the node's <c>backup.env</c>; null if that can be read.</param>
    private static async Task<BackupAnswer> AnswerAsync(BackupOrder order, ParseResult parse, string? ownFile, CancellationToken stop)
    {
        try
        {
            if ((order.Shared is { } shared ? BackupSchedule.Of(new(shared)) : OwnSchedule(order, parse, ownFile)) is not { } schedule)
                return new(order.Work == BackupWork.Describe ? null : $"{EnvironmentFile.Target} is no longer set");
            return await new BackupJob(order, schedule, TemporaryServers.Local, parse.InvocationConfiguration.Error).RunAsync(stop);
        }
        catch (Exception e)
        {
            return new(e is UnauthorizedAccessException ? $"{e.Message} Backups run as the user {DeniedAccess.User}" : e.Message);
        }
    }

    /// <summary>Sets the node's variables in this process. Null if they give the daemon no target.</summary>
    private static BackupSchedule? OwnSchedule(BackupOrder order, ParseResult parse, string? ownFile)
    {
        var file = ownFile ?? Path.Combine(Path.GetDirectoryName(order.SettingsFile)!, BackupSettings.OwnFile);
        if (File.Exists(file))
            new EnvironmentFile(BackupSettings.OwnFile, SecretFile.Read(file)).Apply();
        TargetVariables.Anchor(Installation.Home ?? Environment.CurrentDirectory);
        var isForTimer = ownFile is not null && Environment.GetEnvironmentVariable(EnvironmentFile.TimerOnly) is "true" or "1";
        return isForTimer || TargetVariables.Target is null ? null : ScheduledCommand.ScheduleOf(parse);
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
