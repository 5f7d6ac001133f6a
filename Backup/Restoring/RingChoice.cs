using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Stores;
using Connect.Backup.Support;

namespace Connect.Backup.Restoring;

/// <summary>The ring that a restore takes.</summary>
/// <param name="Ancestors">For each ring in the place, the rings from which it came.</param>
/// <param name="Instead">The ring that the operator named, if this is its successor.</param>
internal sealed record RingChoice(string Ring, IReadOnlyDictionary<string, string[]> Ancestors, string? Instead = null)
{
    /// <summary>The rings that came from it, the one with the newest backup first.</summary>
    public List<string> Newer => [.. Ancestors.Keys.Where(ring => Ancestors[ring].Contains(Ring))];

    /// <summary>The ring that the operator named, and all that came from it.</summary>
    public IEnumerable<string> Line => (this with { Ring = Instead ?? Ring }).Newer.Prepend(Instead ?? Ring).Union([Ring]);

    /// <summary>The rings that a takeover has replaced, and that have written beside this one all the same.</summary>
    public IReadOnlyList<string> PassedOver { get; init; } = [];

    /// <summary>Its own backups were deleted, and only its successors are left.</summary>
    public bool IsGone => !Ancestors.ContainsKey(Ring) && Newer.Count > 0;

    /// <param name="wanted">Null for the only ring.</param>
    /// <param name="ownRings">The rings of the node into which the restore goes. It can have backed up its empty board.</param>
    /// <param name="follows">Without <paramref name="wanted"/>, a line of restored rings counts as its first one.</param>
    public static async Task<RingChoice> OfAsync(
        IBackupStore store,
        string? wanted,
        Func<Task<IEnumerable<string>>> ownRings,
        bool follows,
        CancellationToken cancel
    )
    {
        var rings = await StoredRings.AllAsync(store, cancel);
        if (rings.Count > 1)
            rings = [.. rings.Except(await ownRings())];
        var ancestors = await Lineage.OfAsync(store, rings, cancel);
        wanted ??= rings.FindAll(ring => !follows || !ancestors[ring].Any(rings.Contains)) is [var only] ? only : null;
        if (wanted is not null && new RingChoice(wanted, ancestors) is { IsGone: true } gone)
            return gone;
        return new(await StoredRings.ChooseAsync(store, wanted, cancel), ancestors);
    }

    /// <summary>The ring of this line that has written last, and that no takeover has replaced. A recovery sheet names one ring, and
    /// must also serve for the next loss.</summary>
    /// <exception cref="BackupException">The passphrase does not open it, or another ring of the line went on beside it.</exception>
    public async Task<RingChoice> FollowAsync(IBackupStore store, Passphrase passphrase, CancellationToken cancel)
    {
        // A ring that was lost before its first backup replaces none here.
        var decisions = (await TakeoverNote.ReadAsync(store, Line, passphrase, cancel)).FindAll(one => Ancestors.ContainsKey(one.GoesOn));
        string GoesOnFor(string ring) => decisions.Find(one => one.Rings.Contains(ring))?.GoesOn ?? ring;
        var rings = Newer.Append(Ring).Union(Line.Select(GoesOnFor).SelectMany(ring => (this with { Ring = ring }).Line)).ToList();
        if (rings.Count == 1)
            return this;
        List<(Chain Chain, DateTimeOffset End)> all = [];
        foreach (var ring in rings)
        {
            var chain = await Chain.OpenAsync(store, ring, passphrase, cancel);
            all.Add((chain, await EndAsync(chain, cancel)));
        }
        var line = all.FindAll(one => GoesOnFor(one.Chain.Ring) == one.Chain.Ring) is [_, ..] going ? going : all;
        var last = line.MaxBy(one => one.End).Chain;
        string[] passed = [.. all.Except(line).Where(one => one.End > last.Fulls.LastOrDefault()?.Time).Select(one => one.Chain.Ring)];
        if (last.Ring != Ring && !await OpensAsync(last, cancel))
            throw new BackupException(
                $"Nothing was restored: the ring {Ring} was restored before, and lacks all that was written on the newer board. "
                    + "This passphrase does not open the newest backup of that board. "
                    + $"Use the newer recovery sheet, which has --ring {last.Ring}. To get the older board anyway, add --ignore-newer."
            );
        // A ring that came from the last one has its own posts, however long ago it stopped.
        var newer = (this with { Ring = last.Ring }).Newer;
        var beside = line.Where(one => one.Chain != last && (newer.Contains(one.Chain.Ring) || one.End > last.Fulls.LastOrDefault()?.Time));
        if (beside.Select(one => one.Chain.Ring).FirstOrDefault() is { } other)
            throw new BackupException(
                $"Nothing was restored: the rings {last.Ring} and {other} have the same origin, and both went on. "
                    + "Each can have posts that the other lacks. Compare them with backup --list. "
                    + $"Then use the recovery sheet with --ring {last.Ring} or that with --ring {other}, and add --ignore-newer."
            );
        return new(last.Ring, Ancestors, last.Ring == Ring ? null : Ring) { PassedOver = passed };
    }

    /// <summary>Whether the passphrase opens the newest full backup. A ring without a continuous backup has no index.</summary>
    private static async Task<bool> OpensAsync(Chain chain, CancellationToken cancel)
    {
        if (chain.Fulls is not [var newest, ..])
            return false;
        if (chain.Indexes.Exists(index => index.Full == newest))
            return await chain.IndexAsync(newest, cancel) is not null;
        try
        {
            await chain.FetchAsync(newest, cancel);
            return true;
        }
        catch (BackupException e) when (e.IsUnreadable)
        {
            return false;
        }
    }

    /// <summary>The last time that a ring's backups reach, as far as the passphrase shows it.</summary>
    private static async Task<DateTimeOffset> EndAsync(Chain chain, CancellationToken cancel) =>
        chain.Fulls is [var newest, ..]
            ? Chain.ReachOf(newest, (await chain.OpenRunsAsync(run => run.Full == newest, cancel)).Select(run => run.Head)).Until
            : DateTimeOffset.MinValue;
}
