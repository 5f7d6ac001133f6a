using System.Diagnostics;
using Connect.Backup.Objects;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Node;

namespace Connect.Backup.Chains;

/// <summary>Sees whether a ring still writes to its target. It compares bytes, so it needs neither the passphrase nor a right clock.
/// </summary>
internal sealed class RingActivity(IBackupStore store, string ring)
{
    /// <summary>Even an idle sender replaces its head within 65 s. This also covers the restart of a sender, or a takeover.</summary>
    public static readonly TimeSpan Sure = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(3);

    /// <summary>A head is encrypted anew each time, so its beginning differs.</summary>
    private const int ComparedBytes = 256;

    private readonly long _began = Stopwatch.GetTimestamp();
    private string _first = "";

    public string Ring => ring;

    /// <summary>Without a continuous backup, a living ring is silent for a day.</summary>
    public bool HasRuns { get; private set; }

    public static async Task<RingActivity> BeginAsync(IBackupStore store, string ring, CancellationToken cancel)
    {
        var activity = new RingActivity(store, ring);
        activity._first = await activity.LookAsync(cancel);
        return activity;
    }

    /// <inheritdoc cref="FindWritingAsync"/>
    public async Task<bool> WritesAsync(TimeSpan watch, IRingProgress progress, CancellationToken cancel) =>
        await FindWritingAsync([this], watch, progress, cancel) is not null;

    /// <summary>Looks at least once more at each ring, and returns at the first change.</summary>
    /// <param name="watch">The time since the beginning after which it ends.</param>
    public static async Task<string?> FindWritingAsync(
        RingActivity[] rings,
        TimeSpan watch,
        IRingProgress progress,
        CancellationToken cancel
    )
    {
        var names = string.Join(" or ", rings.Select(activity => activity.Ring));
        while (true)
        {
            var isLast = rings.All(activity => Stopwatch.GetElapsedTime(activity._began) >= watch);
            foreach (var activity in rings)
                if (await activity.LookAsync(cancel) != activity._first)
                    return activity.Ring;
            if (isLast)
                return null;
            progress.Doing($"Watching for up to {watch.TotalSeconds:0} s whether the ring {names} still writes");
            await Task.Delay(Pause, cancel);
        }
    }

    /// <summary>Whether a file is new or has changed since the previous call. Deleted files do not count.</summary>
    public async Task<bool> HasWrittenAsync(CancellationToken cancel)
    {
        var before = _first.Split(' ');
        _first = await LookAsync(cancel);
        return _first.Split(' ', StringSplitOptions.RemoveEmptyEntries).Except(before).Any();
    }

    private async Task<string> LookAsync(CancellationToken cancel)
    {
        var runs = await Run.AllAsync(store, ring, cancel);
        HasRuns = runs.Count > 0;
        List<string> seen = [.. (await Chain.FullsAsync(store, ring, cancel)).Select(full => full.Text), .. runs.Select(run => run.Name)];
        foreach (var run in runs.Where(run => run.Full == runs[^1].Full).TakeLast(ObjectCopies.AtOnce))
        {
            try
            {
                seen.Add(Convert.ToHexString(await store.ReadAsync(run.At(Run.Head), 0, ComparedBytes, cancel)));
            }
            catch (BackupException e) when (e.IsNotFound)
            {
                // A run that has just begun, or a damaged one.
            }
        }
        return string.Join(' ', seen);
    }
}
