using Connect.Backup.Format;
using Connect.Backup.Losses;
using Connect.Backup.Sending;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Backup;

/// <summary>Runs a <see cref="ChainSender"/> through all failures, and reports its state, also while it hangs.</summary>
internal sealed class ContinuousBackup(TextWriter log) : IRingProgress
{
    /// <summary>For the last rows before a stop.</summary>
    private static readonly TimeSpan StopTakes = TimeSpan.FromSeconds(3);

    private volatile string? _fault;

    /// <summary>What the current step has last said, such as why it repeats a request.</summary>
    private volatile string? _doing;

    private TextWriter Log => log;

    /// <summary>Returns when it is cancelled.</summary>
    /// <param name="remembered">What earlier senders have put into the target; null if that is not known.</param>
    /// <param name="interval">Between two pieces.</param>
    /// <exception cref="UsageException">The target is neither a folder nor a bucket.</exception>
    public static async Task RunAsync(
        NodeSettings node,
        BackupTarget target,
        Passphrase passphrase,
        TargetMemory? remembered,
        TextWriter log,
        TimeSpan interval,
        CancellationToken cancel
    )
    {
        var (backup, view) = (new ContinuousBackup(TextWriter.Synchronized(log)), new NodeView(node, TimeProvider.System));
        using var memory = new IdleMemory();
        using var store = target.Open(backup);
        using var searched = target.Open(SilentProgress.Instance);
        await using var sender = new ChainSender(node, store, passphrase, view, RequireCurrentAsync, backup)
        {
            Memory = remembered ?? new(),
            Ring = new DaemonWitness(node),
        };
        var losses = new LossWatch(node, searched, passphrase, new DaemonWitness(node), view);
        var takeovers = new TakeoverWatch(searched, passphrase, view);
        using var end = new CancellationTokenSource();
        await using var stopping = cancel.Register(() => end.CancelAfter(StopTakes));
        await Task.WhenAll(
            RepeatAsync(() => view.RefreshAsync(withLag: true, cancel), 3 * RunSender.Every, cancel),
            RepeatAsync(ReportAsync, RunSender.Every, cancel),
            RepeatAsync(() => losses.StepAsync(sender, RequireCurrentAsync, cancel), RunSender.Every, cancel),
            RepeatAsync(WatchTakeoversAsync, RunSender.Every, cancel),
            RepeatAsync(() => backup.TryAsync(StepAsync, end.Token), interval, cancel)
        );
        if (!end.IsCancellationRequested)
            await backup.TryAsync(sender.FinishAsync, end.Token);

        async Task StepAsync(CancellationToken stop)
        {
            await view.RefreshAsync(withLag: false, stop);
            await sender.StepAsync(stop);
        }

        async Task WatchTakeoversAsync()
        {
            if (sender.OwnRing is not { } ring)
                return;
            try
            {
                await takeovers.StepAsync(ring, RingSettingsFile.Of(node), cancel);
            }
            catch (Exception e) when (!cancel.IsCancellationRequested && backup._fault is null)
            {
                await backup.Log.WriteLineAsync(
                    $"The notes about takeovers in the target cannot be read or written: {e.Message}",
                    CancellationToken.None
                );
            }
        }

        Task ReportAsync()
        {
            var state = sender.Report() with { AwaitsNotes = !takeovers.HasLooked, Takeover = takeovers.Report };
            state = state with { Target = target.Address, Fault = backup._fault ?? state.Fault, Lacked = losses.Lacked };
            return BackupSource.DaemonOf(node).PostAsync("/v1/backups/sender", DaemonJson.Write(state), cancel);
        }

        async Task RequireCurrentAsync(CancellationToken stop)
        {
            if (await BackupSource.WhyNotAsync(node, stop) is { } why)
                throw new BackupException($"The full backup waits for {node.Name}: {why.TrimEnd('.')}.");
        }
    }

    public void Doing(string what)
    {
        _doing = what;
        if (_fault is null)
            log.WriteLine(what);
    }

    private static async Task RepeatAsync(Func<Task> work, TimeSpan every, CancellationToken cancel)
    {
        while (!cancel.IsCancellationRequested)
            await Task.WhenAll(Task.Run(work, cancel), Task.Delay(every, cancel)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task TryAsync(Func<CancellationToken, Task> step, CancellationToken cancel)
    {
        string? fault = null;
        _doing = null;
        try
        {
            await step(cancel);
        }
        catch (Exception e)
        {
            fault = e is OperationCanceledException ? $"The target did not answer in time. {_doing}".TrimEnd() : e.Message;
            if (BackupException.IsForLackOfSpace(e))
                fault = $"The target is full. Free some space, or delete old backups with: connect backup --prune --keep N. {fault}";
        }
        if (fault != _fault && !cancel.IsCancellationRequested)
            await log.WriteLineAsync(
                fault is null ? "The continuous backup works again." : $"The continuous backup fails: {fault}",
                CancellationToken.None
            );
        _fault = fault;
    }
}
