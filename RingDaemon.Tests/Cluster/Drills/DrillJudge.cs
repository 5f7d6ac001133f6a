using System.Collections.Concurrent;
using Connect.Backup.Chains;
using Connect.Backup.Restoring;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.Cli.Local;
using Connect.LoadTests.Failures.Nemesis;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Backup;
using Dapper;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Compares the restores of one drill with its ledger. It needs no ring, so it can be repeated with a kept target.</summary>
internal sealed class DrillJudge(int number, ulong seed)
{
    private const int PointsInTime = 5;

    /// <summary>A sender dates the posts of a wrong clock by its looks, which are five seconds apart. Others must be exact.</summary>
    private static readonly TimeSpan Near = TimeSpan.FromSeconds(10);

    /// <summary>What was wrong. Later drills run nevertheless.</summary>
    public ConcurrentQueue<string> Violations { get; } = [];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    /// <param name="missing">What the latest state lacks.</param>
    /// <param name="reached">The time that the restore has reported.</param>
    public void CheckLatest(DrillLedger ledger, IEnumerable<DrillPost> missing, DateTimeOffset reached, ChainResult result)
    {
        var lost = missing.Where(post => !post.IsExcused).ToList();
        Require(ledger.Posts.Exists(post => post.File is not null && ledger.AgeOf(post) > ledger.Limit), "Too little was posted.");
        RequireNone(lost.Where(post => ledger.AgeOf(post) > ledger.Limit), $"are lost, and older than {ledger.Limit} s");
        var claimed = lost.Where(post => post.Answered < reached && Uuid7.TimeOf(post.Id) < reached && !IsWarnedOf(post, result));
        RequireNone(claimed, $"are lost, although the restore claims {reached:O}");
    }

    /// <summary>Restores the latest state and random times as the command does, but with one server and one key for all.</summary>
    public async Task GoBackAsync(DrillLedger ledger, IBackupStore target)
    {
        var chain = await Chain.OpenAsync(target, ledger.Ring, new(TestBackups.Words), Cancel);
        var times = TimesIn(await RingListing.OfAsync(chain, Cancel), ledger);
        await TemporaryServer.RunAsync(
            await ServerPrograms.FindAsync(Engine.MariaDB, SilentProgress.Instance, Cancel),
            CompareAsync,
            Cancel
        );

        async Task CompareAsync(BoardServer server)
        {
            var latest = await RestoreAsync(chain, server, until: null);
            CheckLatest(ledger, ledger.Posts.Where(post => !latest.Has(post)), latest.Time, latest.Result);
            List<int> counts = [];
            foreach (var time in times)
            {
                var (board, until) = (await RestoreAsync(chain, server, time), $"--until {Chain.Text(time)}");
                var due = ledger.Posts.Where(post => latest.Has(post) || !(post.IsExcused || IsWarnedOf(post, board.Result)));
                RequireNone(due.Where(post => post.Answered + DoubtOf(post) < time && !board.Has(post)), $"are missing with {until}");
                RequireNone(
                    ledger.Posts.Where(post => post.Sent - DoubtOf(post) >= time && board.HasRow(post.Id)),
                    $"are too late for {until}"
                );
                Require(ledger.Before.All(board.HasRow), $"{until} lacks rows of earlier drills.");
                RequireNone(WithLaterFiles(ledger, time).Where(post => board.HasRow(post.File!.Id)), $"have files too late for {until}");
                RequireNone(due.Where(post => board.LacksContent(post.File)), $"have files without contents with {until}");
                var isWarned = ledger.Posts.Exists(post => IsWarnedOf(post, board.Result));
                Require(board.Result.NewMissingObjects == 0 || isWarned, $"{until} lacks the contents of files, and does not warn.");
                counts.Add(ledger.Posts.Count(board.Has));
            }
            Say($"--until gave {string.Join(", ", counts)} posts. With a wrong clock: {ledger.Posts.Count(post => !post.HasRightClock)}.");
        }
    }

    /// <returns>False after an exception, which counts as a violation.</returns>
    public async Task<bool> TryAsync(Func<Task> work)
    {
        try
        {
            await work();
            return true;
        }
        catch (Exception e) when (!Cancel.IsCancellationRequested)
        {
            Require(false, $"{e}");
            return false;
        }
    }

    public void RequireNone(IEnumerable<DrillPost> posts, string what)
    {
        var found = posts.ToList();
        Require(found.Count == 0, $"{found.Count} posts {what}. The first: {found.FirstOrDefault()}. The last: {found.LastOrDefault()}.");
    }

    public void Require(bool holds, string violation)
    {
        if (holds)
            return;
        Violations.Enqueue($"Drill {number}: {violation}");
        Say($"VIOLATION: {violation}");
    }

    public void Say(string text) => Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss} drill {number}, seed {seed}: {text}");

    private static TimeSpan DoubtOf(DrillPost post) => post.HasRightClock ? TimeSpan.Zero : Near;

    /// <summary>A node gets an upload after it has answered the post before.</summary>
    private static IEnumerable<DrillPost> WithLaterFiles(DrillLedger ledger, DateTimeOffset time) =>
        from posts in ledger.Posts.GroupBy(post => post.Node)
        from pair in posts.Zip(posts.Skip(1))
        where pair.Second.File is not null && pair.First.Answered - new[] { pair.First, pair.Second }.Max(DoubtOf) >= time
        select pair.Second;

    private static bool IsWarnedOf(DrillPost post, ChainResult result) =>
        result.Warnings.Any(warning => new[] { $" {post.Node}", "ends in the future" }.Any(warning.Contains));

    private static async Task<RestoredPosts> RestoreAsync(Chain chain, BoardServer server, DateTimeOffset? until)
    {
        await server.RunAsync(connection => connection.Execute(ChainStage.EmptyAll), Cancel);
        using var restore = new ChainRestore(chain, SilentProgress.Instance) { Until = until };
        await restore.OpenAsync(Cancel);
        return await RestoredPosts.OfAsync(await restore.CombineAsync(server, Cancel), restore.Result!, Cancel);
    }

    /// <summary>The moments just before and just after a post are the hardest ones.</summary>
    private List<DateTimeOffset> TimesIn(RingListing listed, DrillLedger ledger)
    {
        var (right, random) = (ledger.Posts.FindAll(post => post.HasRightClock), new FaultRandom(seed, number, Drill.Nodes));
        var near = ledger.Posts.Where(post => (Uuid7.TimeOf(post.Id) - post.Answered).Duration() < Near);
        var unlisted = near.Union(right).Where(post => ledger.AgeOf(post) > ledger.Limit && !IsReachable(Uuid7.TimeOf(post.Id)));
        RequireNone(unlisted, $"are outside the listed times. {string.Concat(listed.Describe())}");
        var times = right.Select(post => random.Coin() ? post.Sent : post.Answered.AddMilliseconds(1)).Where(IsReachable).ToList();
        Require(times.Count >= PointsInTime, "Too few times can be reached.");
        return [.. random.Shuffled(times).Take(PointsInTime).Order()];

        bool IsReachable(DateTimeOffset time) => listed.Reachable.Any(range => range.Contains(time));
    }
}
