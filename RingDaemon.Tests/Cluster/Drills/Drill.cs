using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Stage;
using Connect.LoadTests.Nemesis;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node.Database;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>One drill (docs/nemesis.md): posts and faults, a total loss, and the comparison of restores with the ledger.</summary>
/// <param name="limit">No post of this age may be lost, in seconds.</param>
internal sealed class Drill(DrillRing ring, int number, ulong seed, int limit)
{
    public static readonly string[] Nodes = ["n1", "n2", "n3"];

    private const int PointsInTime = 5,
        PostsBeforeFaults = 15;

    /// <summary>More than a request takes, and less than any step of a clock.</summary>
    private static readonly TimeSpan Near = TimeSpan.FromSeconds(10);

    private readonly FaultRandom _random = new(seed, number, Nodes);
    private readonly (DateTimeOffset Time, long Stamp) _began = (DateTimeOffset.UtcNow, Stopwatch.GetTimestamp());
    private (DrillTopic Topic, Acknowledged[] Missing) _restored;

    /// <summary>What was wrong. Later drills run nevertheless.</summary>
    public ConcurrentQueue<string> Violations { get; } = [];

    /// <summary>Whether the restored ring has the row of a file without its content, as after an upload in the last seconds.</summary>
    public bool LacksObjects { get; private set; }

    /// <summary>The options of <c>up</c> and <c>restore</c> for the ring of a drill.</summary>
    public static string[] RingOptions(int number) => ["--nodes", $"{Nodes.Length}", "--namespaces", "--engine", EngineOf(number)];

    /// <summary>Posts during faults, and then loses the ring.</summary>
    public async Task<Loss> LoseAsync(TestBucket server, SteppedClocks clocks)
    {
        var before = await RestoredRows.OfAsync(ring.Ring);
        using var relay = new PortRelay(ring.Ring.Local.Description.BoardHost, new Uri(server.Endpoint).Port);
        var bucket = number % 2 == 0 ? $"files-{number}" : null;
        if (bucket is not null)
            await server.Client.PutBucketAsync(bucket);
        var id = await ring.ProtectAsync(relay.Url, bucket);
        var topic = await DrillTopic.CreateAsync(ring.Ring);
        var faults = new DrillFaults(ring, clocks, _random, number, TimeSpan.FromSeconds(limit));
        Say($"ring {id}, {EngineOf(number)}, files in {(bucket is null ? "the database" : "a bucket")}. {faults}");

        using var stop = new CancellationTokenSource();
        var posting = topic.PostAsync(ring.Outside, stop.Token);
        try
        {
            await Eventually.IsTrueAsync(() => topic.Posts.Count >= PostsBeforeFaults, () => "The ring takes no posts.");
            await faults.RunAsync();
            var lost = await ring.LoseAsync();
            if (bucket is not null)
                await EmptyAsync(server, bucket);
            return new(id, lost, topic, faults, before);
        }
        finally
        {
            await stop.CancelAsync();
            await posting;
            foreach (var node in Nodes)
                clocks.Set(node, TimeSpan.Zero);
        }
    }

    /// <summary>Restores the latest state, as a running ring.</summary>
    public async Task<RestoredRows> RestoreAsync(Loss loss, string[] options)
    {
        var report = await ring.RestoreAsync(["--ring", loss.Ring, .. options]);
        var (missing, rows) = (await loss.Topic.MissingOnAsync(ring.Outside), await RestoredRows.OfAsync(ring.Ring));
        _restored = (loss.Topic, missing);
        LacksObjects = (int)report["missingObjects"]! > 0;
        var lost = missing.Where(post => !loss.Faults.Excuses(post, loss.At)).ToList();
        var reached = (DateTimeOffset)report["createdAt"]!;
        Say(
            $"{loss.Topic.Posts.Count} posts ({loss.Topic.Posts.Count(post => post.Status == 202)} with 202), {loss.Topic.Files} files. "
                + $"Lost {missing.Length}, the oldest {OldestWith(201):0.0} s (with 202: {OldestWith(202):0.0} s). "
                + $"It claims {(TimeOf(loss.At) - reached).TotalSeconds:0.0} s before the loss. {report["fromPieces"]!.ToJsonString()}"
        );
        Require(loss.Topic.Files > 0 && loss.Topic.Posts.Any(post => loss.AgeOf(post) > limit), "Too little was posted.");
        RequireNone(lost.Where(post => loss.AgeOf(post) > limit), $"are lost, and older than {limit} s");
        RequireNone(lost.Where(post => IsClaimed(post, reached, report)), $"are lost, although the restore claims {reached:O}");
        Require(rows.Summary(loss.Before.Has) == loss.Before.Summary(_ => true), "Rows of earlier drills are lost or changed.");
        return rows;

        double OldestWith(int status) => missing.Where(post => post.Status == status).Select(loss.AgeOf).DefaultIfEmpty().Max();
    }

    /// <summary>After a later loss, the board must still have all posts and files that this drill has restored.</summary>
    public async Task CheckAgainAsync() =>
        RequireNone((await _restored.Topic.MissingOnAsync(ring.Outside)).Except(_restored.Missing), "are lost after the next drill");

    /// <summary>Restores random times into temporary servers. It needs only the target.</summary>
    /// <param name="latest">From <see cref="RestoreAsync"/>, which has compared them with the ledger.</param>
    public async Task GoBackAsync(Loss loss, RestoredRows latest)
    {
        var listed = (await ring.ReadAsync("backup", "--list"))["rings"]!.AsArray().Single(r => (string?)r!["ring"] == loss.Ring)!;
        var ranges = listed["reachable"]!.AsArray();
        var right = loss.Topic.Posts.Where(post => (Uuid7.TimeOf(post.Id) - TimeOf(post.At)).Duration() < Near).ToList();
        var old = right.Where(post => loss.AgeOf(post) > limit);
        RequireNone(old.Where(post => !IsReachable(Uuid7.TimeOf(post.Id))), $"are outside the listed times {ranges.ToJsonString()}");

        // Rows from the future count as written when the clock jumped, which a sender knows only to some seconds.
        var future = DateTimeOffset.UtcNow + Uuid7.MaxDrift;
        var ahead = loss.Topic.Posts.Where(post => Uuid7.TimeOf(post.Id) > future).Select(post => TimeOf(post.At)).ToList();
        right.RemoveAll(post => ahead.Exists(written => (written - TimeOf(post.At)).Duration() < Near));

        // The millisecond of a post and the next one are the hardest cases.
        var times = right.Select(post => Uuid7.TimeOf(post.Id).AddMilliseconds(_random.Below(2))).Where(IsReachable);
        var lost = _restored.Missing.Where(post => !loss.Faults.Excuses(post, loss.At)).ToList();
        var counts = new List<int>();
        foreach (var time in _random.Shuffled([.. times]).Take(PointsInTime).Order())
        {
            var until = $"{time.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff}Z";
            var report = await ring.ReadAsync("restore", "--ring", loss.Ring, "--until", until, "--verify-only", "--engine", "mariadb");
            var (found, expected) = (RestoredRows.SummaryOf(report), latest.Summary(id => loss.Before.Has(id) || WrittenAt(id) < time));
            Require(found == expected, $"--until {until} gives the posts, digest and files {found}, not {expected}.");
            RequireNone(lost.Where(post => IsClaimed(post, time, report)), $"are missing at {until}");
            Require((int)report["missingObjects"]! == 0, $"--until {until} lacks the contents of files.");
            counts.Add(found.Posts - loss.Before.Posts.Count);
        }
        Require(counts.Count == PointsInTime, $"Too few times can be reached: {listed.ToJsonString()}");
        Say($"--until gave {string.Join(", ", counts)} posts. Full backups: {listed["backups"]!.AsArray().Count}.");

        DateTimeOffset WrittenAt(Guid id) => Uuid7.TimeOf(id) > future && ahead is [var jump, ..] ? jump : Uuid7.TimeOf(id);

        bool IsReachable(DateTimeOffset time) => ranges.Any(range => Contains(range!, time));
    }

    private static bool Contains(JsonNode range, DateTimeOffset time) =>
        (DateTimeOffset)range["from"]! <= time && time <= (DateTimeOffset)range["until"]!;

    private static string EngineOf(int number) => number % 5 == 0 ? "mysql" : "mariadb";

    private static async Task EmptyAsync(TestBucket server, string bucket)
    {
        var objects = (await server.Client.ListObjectsV2Async(new() { BucketName = bucket })).S3Objects ?? [];
        Assert.NotEmpty(objects);
        foreach (var stored in objects)
            await server.Client.DeleteObjectAsync(bucket, stored.Key);
    }

    /// <summary>It was answered before that time, by the true clock and by the ring's, and no warning covers it.</summary>
    private bool IsClaimed(Acknowledged post, DateTimeOffset time, JsonNode report) =>
        TimeOf(post.At) < time
        && Uuid7.TimeOf(post.Id) < time
        && !new[] { $" {post.BoardNode}", "ends in the future" }.Any($"{report["fromPieces"]!["warnings"]}".Contains);

    private DateTimeOffset TimeOf(long stamp) => _began.Time + Stopwatch.GetElapsedTime(_began.Stamp, stamp);

    private void RequireNone(IEnumerable<Acknowledged> posts, string what)
    {
        var found = posts.Select(p => $"{p.Status} by {p.BoardNode} at {TimeOf(p.At):HH:mm:ss.fff}, id of {Uuid7.TimeOf(p.Id):O}").ToList();
        Require(found.Count == 0, $"{found.Count} posts {what}. The first: {found.FirstOrDefault()}.");
    }

    private void Require(bool holds, string violation)
    {
        if (holds)
            return;
        Violations.Enqueue($"Drill {number}: {violation}");
        Say($"VIOLATION: {violation}");
    }

    private void Say(string text) => Console.WriteLine($"{DateTime.UtcNow:HH:mm:ss} drill {number}, seed {seed}: {text}");

    /// <param name="Ring">As <c>restore --ring</c> takes it.</param>
    /// <param name="At">The time stamp of the loss.</param>
    /// <param name="Before">The rows of earlier drills.</param>
    internal sealed record Loss(string Ring, long At, DrillTopic Topic, DrillFaults Faults, RestoredRows Before)
    {
        /// <summary>In seconds.</summary>
        public double AgeOf(Acknowledged post) => Stopwatch.GetElapsedTime(post.At, At).TotalSeconds;
    }
}
