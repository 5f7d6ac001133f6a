using System.Security.Cryptography;
using System.Text;
using Connect.Backup.Format;
using Connect.Backup.Full;
using Connect.Backup.Sending;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.Backup;

/// <summary>Carries out a <see cref="BackupOrder"/> of the node's daemon.</summary>
internal sealed class BackupJob(BackupOrder order, BackupSchedule schedule, ITemporaryServers servers, TextWriter log) : IRingProgress
{
    private BackupTarget Target => schedule.Target;

    public void Doing(string what) => log.WriteLine(what);

    public async Task<BackupAnswer> RunAsync(CancellationToken cancel)
    {
        ScheduledBackup.RequireLasting(Target.Address);
        if (order.Work == BackupWork.Test)
            return await new TargetTest().RunAsync(Target, order, cancel);
        var passphrase = schedule.ReadPassphrase();
        if (order.Work == BackupWork.Describe)
            return new(Fault: null) { Plan = Plan() };
        var node = NodeSettings.Load(order.SettingsFile);
        if (order.Work == BackupWork.Send)
        {
            await ContinuousBackup.RunAsync(node, Target, passphrase, order.Memory, log, RunSender.Every, cancel);
            return new(Fault: null);
        }
        await using var turn = await ScheduledBackup.TakeTurnAsync(node, cancel);
        return order.Work == BackupWork.Trial ? await TryAsync(node, passphrase, cancel) : await BackUpAsync(node, passphrase, cancel);
    }

    /// <summary>The <c>--keep</c> with which so many days stay, however many backups were taken in them.</summary>
    internal static int KeepFor(int days, IEnumerable<string> files, string ring, DateTimeOffset now) =>
        Math.Max(days, 1 + BackupName.In(files).Count(name => name.Ring == ring && name.Time > now.AddDays(0.5 - days)));

    private BackupPlan Plan()
    {
        Target.Open(this).Dispose(); // refuses an address with credentials, which status would show
        var mount = Target.IsBucket ? null : Mount.Of(Target.Address);
        var place = mount?.Place ?? $"{Target.Keys().Endpoint} {Target.Address}";
        return new(Target.Address)
        {
            Place = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(place)))[..16],
            OnOwnDisk = mount?.IsLostWith(Mount.Of(order.Folders[0])) ?? false,
            Keep = schedule.Keep,
            Verifies = schedule.Verify,
            MaxAgeHours = schedule.MaxAgeHours,
        };
    }

    private async Task<BackupAnswer> BackUpAsync(NodeSettings node, Passphrase passphrase, CancellationToken cancel)
    {
        var backup = new FullBackup([node], Target, passphrase)
        {
            Keep = order.Work == BackupWork.Nightly ? await KeepAsync(cancel) : null,
            VerifyWith = schedule.Verify ? servers : null,
            Force = schedule.Force,
        };
        Doing(string.Join('\n', (await backup.RunAsync(dryRun: false, this, cancel)).DescribeBackup()));
        return new(Fault: null);
    }

    private async Task<int?> KeepAsync(CancellationToken cancel)
    {
        if (order.Shared is null || schedule.Keep is not { } days)
            return schedule.Keep;
        using var store = Target.Open(this);
        return KeepFor(days, await store.ListAsync(cancel), order.Ring, DateTimeOffset.UtcNow);
    }

    private async Task<BackupAnswer> TryAsync(NodeSettings node, Passphrase passphrase, CancellationToken cancel)
    {
        using var restore = new RestoreRun(Target, passphrase, servers, this)
        {
            Ring = order.Ring,
            IgnoresNewer = true,
            Engine = node.Database.Engine,
        };
        var report = await restore.VerifyAsync(cancel);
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
}
