using System.CommandLine;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Connect.Cli.Backup;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.Cli.Verbs;

/// <summary>Carries out a <see cref="BackupOrder"/> with the commands that an operator would use. It changes the variables of this
/// process.</summary>
/// <param name="ownFile">Replaces the node's <c>backup.env</c>; null if that can be read.</param>
internal sealed class BackupJob(BackupOrder order, ParseResult parse, string? ownFile) : IRingProgress
{
    public void Doing(string what) => parse.InvocationConfiguration.Error.WriteLine(what);

    public async Task<BackupAnswer> RunAsync(CancellationToken cancel)
    {
        SetVariables();
        var isForTimer = ownFile is not null && Environment.GetEnvironmentVariable(EnvironmentFile.TimerOnly) is "true" or "1";
        if (isForTimer || TargetVariables.Target is not { } target)
            return new(order.Work == BackupWork.Describe ? null : $"{EnvironmentFile.Target} is no longer set");
        ScheduledBackup.RequireLasting(target);
        if (order.Work == BackupWork.Test)
            return await new TargetTest().RunAsync(target, order, cancel);
        var nightly = ScheduledCommand.Complete(parse, ["backup"], "the node's variables");
        var passphraseFile = nightly.GetValue<string?>("--passphrase-file");
        string[] common = [target, "--settings", order.SettingsFile, .. Option("--passphrase-file", passphraseFile)];
        if (order.Work == BackupWork.Describe)
        {
            _ = Passphrase.Read(passphraseFile);
            return new(Fault: null) { Plan = PlanOf(target, nightly) };
        }
        if (order.Work == BackupWork.Send)
        {
            await InvokeAsync(["backup", .. common, "--continuous"], cancel);
            return new(Fault: null);
        }
        await using var turn = await ScheduledBackup.TakeTurnAsync(NodeSettings.Load(order.SettingsFile), cancel);
        if (order.Work == BackupWork.Trial)
            return await TryAsync(common, cancel);
        var keep = order.Work == BackupWork.Nightly ? await KeepAsync(target, nightly.GetValue<int?>("--keep"), cancel) : null;
        string[] flags = ["--verify", "--force"];
        Doing(await InvokeAsync(["backup", .. common, .. flags.Where(nightly.GetValue<bool>), .. Option("--keep", keep)], cancel));
        return new(Fault: null);
    }

    /// <summary>The <c>--keep</c> with which so many days stay, however many backups were taken in them.</summary>
    internal static int KeepFor(int days, IEnumerable<string> files, string ring, DateTimeOffset now) =>
        Math.Max(days, 1 + BackupName.In(files).Count(name => name.Ring == ring && name.Time > now.AddDays(0.5 - days)));

    private static string[] Option(string name, object? value) => value is null ? [] : [name, $"{value}"];

    private void SetVariables()
    {
        if (order.Shared is { } values)
        {
            var shared = new BackupSettings(values);
            TargetVariables.Use(shared);
            Environment.SetEnvironmentVariable(EnvironmentFile.Options, $"--verify --keep {shared.Keep}");
            return;
        }
        var file = ownFile ?? Path.Combine(Path.GetDirectoryName(order.SettingsFile)!, BackupSettings.OwnFile);
        if (File.Exists(file))
            new EnvironmentFile(BackupSettings.OwnFile, SecretFile.Read(file)).Apply();
        TargetVariables.Anchor(Installation.Home ?? Environment.CurrentDirectory);
    }

    private BackupPlan PlanOf(string target, ParseResult nightly)
    {
        BackupStores.Open(target, this).Dispose(); // refuses an address with credentials, which status would show
        var mount = target.StartsWith(BackupSettings.Scheme, StringComparison.Ordinal) ? null : Mount.Of(target);
        var server = Environment.GetEnvironmentVariable("AWS_ENDPOINT_URL_S3") ?? Environment.GetEnvironmentVariable("AWS_ENDPOINT_URL");
        return new(target)
        {
            Place = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(mount?.Place ?? $"{server} {target}")))[..16],
            OnOwnDisk = mount?.IsLostWith(Mount.Of(order.Folders[0])) ?? false,
            Keep = nightly.GetValue<int?>("--keep"),
            Verifies = nightly.GetValue<bool>("--verify"),
            MaxAgeHours = nightly.GetValue<int?>("--max-age") ?? ScheduledBackup.DefaultMaxAgeHours,
        };
    }

    private async Task<int?> KeepAsync(string target, int? keep, CancellationToken cancel)
    {
        if (order.Shared is null || keep is not { } days)
            return keep;
        using var store = BackupStores.Open(target, this);
        return KeepFor(days, await store.ListAsync(cancel), order.Ring, DateTimeOffset.UtcNow);
    }

    private async Task<BackupAnswer> TryAsync(string[] common, CancellationToken cancel)
    {
        var json = await InvokeAsync(["restore", .. common, "--verify-only", "--ring", order.Ring, "--json"], cancel);
        var report = JsonNode.Parse(json)!.Read<BackupReport>();
        Doing($"The trial restore has ended. {report.Describe()}");
        // With pieces, a copy can be on its way, and the restore fails by itself for one that is overdue.
        if (report.MissingObjects > (report.FromPieces?.NewMissingObjects ?? 0))
            return new($"The backup lacks {report.MissingObjects:N0} objects of the bucket for files");
        return new(Fault: null)
        {
            Restored = new(default, 0, null)
            {
                Posts = Rows("post"),
                Files = Rows("file"),
                Objects = report.Objects,
            },
        };

        long Rows(string table) => report.Tables.Where(each => each.Table == table).Sum(each => each.Rows);
    }

    /// <returns>The output of the command.</returns>
    private async Task<string> InvokeAsync(string[] words, CancellationToken cancel)
    {
        await using var output = new StringWriter();
        var command = parse.RootCommandResult.Command.Parse(words);
        if (command.Errors is [var error, ..])
            throw new BackupException(error.Message);
        var configuration = new InvocationConfiguration
        {
            Output = output,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        return await command.InvokeAsync(configuration, cancel) == ExitCodes.Done
            ? output.ToString().Trim()
            : throw new BackupException($"connect {words[0]} has failed. {output}");
    }
}
