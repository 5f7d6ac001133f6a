using Connect.Backup.Format;
using Connect.Node.Ring;

namespace Connect.Backup.Chains;

/// <summary>What <c>backup --list</c> says about one ring. Other tools read it: properties can be added, not renamed or removed.</summary>
/// <param name="Posts">At the last time; null if only the backup itself says it.</param>
/// <param name="Bytes">Approximately, and only since the ring has a continuous backup.</param>
/// <param name="Backups">The full backups, the oldest first.</param>
internal sealed record RingListing(
    string Ring,
    long? Posts,
    long Bytes,
    IReadOnlyList<RingListing.Full> Backups,
    IReadOnlyList<TimeRange> Reachable,
    IReadOnlyList<string> Faults
)
{
    /// <summary>The number of pieces after the newest full backup.</summary>
    public int Pieces { get; init; }

    /// <summary>A file is missing or damaged. Pieces with another passphrase do not count.</summary>
    public bool Damaged { get; init; }

    /// <summary>The ring that goes on in its place after a takeover; null if there is none.</summary>
    public string? ReplacedBy { get; init; }

    /// <summary>The pieces after the newest full backup have another passphrase, so they were not counted.</summary>
    private bool HasUncountedPieces { get; init; }

    /// <summary>It finds missing pieces, and damage at the ends of the newest full backup. Only a restore reads everything.</summary>
    public static async Task<RingListing> OfAsync(Chain chain, CancellationToken cancel)
    {
        List<string> faults = [.. chain.LostFulls.Select(full => $"{chain.Store.Locate(full.Text)} is missing.")];
        List<TimeRange> ranges = [];
        var (bytes, pieces, unread) = (0L, 0, 0);
        long? posts = null;
        Checkpoint? index = null;
        var fulls = Enumerable.Reverse(chain.Fulls).ToList();
        var damaged = fulls is [.., var newest] && await IsDamagedAsync(chain, newest, cancel) ? newest : null;
        foreach (var full in fulls)
        {
            var runs = await chain.OpenRunsAsync(run => run.Full == full, cancel);
            var next = fulls.Find(other => other.Follows(full) && other != damaged);
            var reach = new Reach(full, runs.ConvertAll(run => run.Head), next);
            if (full == damaged)
            {
                faults.Add($"{chain.Store.Locate(full.Text)} is damaged.");
            }
            else if ((await chain.HolesAsync(runs, cancel)).MinBy(hole => hole.SafeBefore) is { } first)
            {
                faults.Add(first.What);
                ranges.Add(reach.Sent with { Until = Chain.LastIn(reach.Sent, first.SafeBefore) });
            }
            else if (runs.Count == 0 && chain.AllRuns.Exists(run => run.Full == full))
            {
                faults.Add($"The pieces after {full.Text} have another passphrase.");
                unread++;
            }
            else
            {
                ranges.AddRange(reach.All);
            }
            index = await chain.IndexAsync(full, cancel);
            bytes += (index?.Bytes ?? 0) + runs.Sum(run => run.Head?.Bytes ?? 0);
            posts = runs.Select(run => run.Head?.Posts).Append(index?.Posts).Max();
            pieces = runs.Sum(run => run.Pieces);
        }
        var backups = fulls.ConvertAll(full => new Full(chain.Store.Locate(full.Text), full.Time));
        return new(chain.Ring, posts, bytes + (index?.ObjectBytes ?? 0), backups, Chain.Join(ranges), faults)
        {
            Pieces = pieces,
            ReplacedBy = await TakeoverNote.ReadAsync(chain, cancel) is [{ IsReplaced: true } decision, ..] ? decision.GoesOn : null,
            Damaged = faults.Count > unread,
            HasUncountedPieces = pieces == 0 && chain.AllRuns.Except(chain.Runs).Any(run => run.Full == fulls.LastOrDefault()),
        };
    }

    /// <summary>Lines for people.</summary>
    public IEnumerable<string> Describe()
    {
        var posts = Posts is null ? "" : $" Posts: {Posts:N0}.";
        var pieces = HasUncountedPieces ? "To list its later pieces, give their passphrase." : $"Later pieces: {Pieces:N0}.";
        yield return $"Ring {Ring}.{posts} Full backups: {Backups.Count:N0}. {pieces}";
        if (ReplacedBy is not null)
            yield return $"  The ring {ReplacedBy} has replaced it.";
        foreach (var range in Reachable)
        {
            var (first, last) = (Chain.LastIn(range, range.From.AddSeconds(1)), Chain.LastIn(range, range.Until));
            yield return first == last ? $"  at {Chain.Text(first)}" : $"  from {Chain.Text(first)} until {Chain.Text(last)}";
        }
        foreach (var fault in Faults)
            yield return $"  Warning: {fault}";
    }

    private static async Task<bool> IsDamagedAsync(Chain chain, BackupName full, CancellationToken cancel) =>
        await chain.IndexAsync(full, cancel) is { } index
        && !await BlockHashes.MatchAsync(chain.Store, full, index.Blocks, turn: 0, cancel);

    internal sealed record Full(string File, DateTimeOffset CreatedAt);
}
