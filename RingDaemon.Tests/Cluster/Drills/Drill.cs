using Connect.Backup.Chains;
using Connect.Backup.Full;
using Connect.Backup.Stores;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Connect.LoadTests.Harness;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>One drill (docs/internals/nemesis.md): posts and faults, a total loss, and a restore.</summary>
/// <param name="limit">No post of this age may be lost, in seconds.</param>
internal sealed class Drill(DrillRing ring, int number, ulong seed, int limit)
{
    public static readonly string[] Nodes = ["n1", "n2", "n3"];

    private const int PostsBeforeFaults = 15;

    private (DrillTopic Topic, DrillPost[] Missing) _restored;

    public DrillJudge Judge { get; } = new(number, seed);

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
        var id = await ring.ProtectAsync(relay.Url, bucket, withTrial: number % 6 == 1);
        var topic = await DrillTopic.CreateAsync(ring.Ring);
        var faults = new DrillFaults(ring, clocks, new(seed, number, Nodes), number, TimeSpan.FromSeconds(limit));
        Judge.Say($"ring {id}, {EngineOf(number)}, files in {(bucket is null ? "the database" : "a bucket")}. {faults}");

        using var stop = new CancellationTokenSource();
        var posting = topic.PostAsync(ring.Outside, stop.Token);
        DateTimeOffset lost;
        try
        {
            await Eventually.IsTrueAsync(() => topic.Posts.Count >= PostsBeforeFaults, () => "The ring takes no posts.");
            await faults.RunAsync();
            lost = await ring.LoseAsync();
        }
        finally
        {
            await stop.CancelAsync();
            await posting;
            foreach (var node in Nodes)
                clocks.Set(node, TimeSpan.Zero);
        }
        if (bucket is not null)
            await EmptyAsync(server, bucket);
        var posts = topic.Posts.Select(post => post with { IsExcused = faults.Excuses(post, lost) });
        return new(new(id, limit, lost, [.. posts], [.. before.Posts.Keys, .. before.Files]), topic, before);
    }

    /// <summary>Restores the latest state, as a running ring.</summary>
    public async Task RestoreAsync(Loss loss, string[] options)
    {
        var (ledger, topic, before) = loss;
        var report = (await ring.RestoreAsync(["--ring", ledger.Ring, .. options])).Read<BackupReport>();
        var empty = await RestoredRows.EmptyFilesAsync(ring.Ring);
        DrillPost[] broken = [.. topic.Posts.Where(post => post.File is { } file && empty.Contains(file.Id))];
        _restored = (topic, [.. broken, .. await topic.MissingOnAsync(ring.Outside, except: broken)]);
        var missing = ledger.Posts.IntersectBy(_restored.Missing.Select(post => post.Id), post => post.Id).ToList();
        Judge.Say(
            $"{ledger.Posts.Count} posts ({ledger.Posts.Count(post => post.Status == 202)} with 202), "
                + $"{ledger.Posts.Count(post => post.File is not null)} files. "
                + $"Lost {missing.Count}, the oldest {OldestWith(201):0.0} s (with 202: {OldestWith(202):0.0} s). "
                + $"It claims {(ledger.LostAt - report.CreatedAt).TotalSeconds:0.0} s before the loss. "
                + string.Join(' ', report.FromPieces!.Warnings)
        );
        Judge.CheckLatest(ledger, missing, report.CreatedAt, report.FromPieces);
        var rows = await RestoredRows.OfAsync(ring.Ring);
        Judge.Require(rows.Summary(before.Has) == before.Summary(_ => true), "Rows of earlier drills are lost or changed.");
        var inherited = report.MissingObjects - report.FromPieces.NewMissingObjects;
        Judge.Require(inherited == ring.MissingObjects, $"The full backup lacks {inherited} objects, not {ring.MissingObjects}.");
        ring.MissingObjects = report.MissingObjects;

        double OldestWith(int status) => missing.Where(post => post.Status == status).Select(ledger.AgeOf).DefaultIfEmpty().Max();
    }

    /// <summary>After a later loss, the board must still have all posts and files that this drill has restored.</summary>
    public async Task CheckAgainAsync() =>
        Judge.RequireNone(await _restored.Topic.MissingOnAsync(ring.Outside, except: _restored.Missing), "are lost after the next drill");

    /// <summary>It needs only the target, of which it keeps a copy.</summary>
    public async Task GoBackAsync(DrillLedger ledger)
    {
        using var target = BackupStores.Open(ring.Target, SilentProgress.Instance);
        await new KeptDrill(number, seed).WriteAsync(ledger, target, TestContext.Current.CancellationToken);
        await Judge.GoBackAsync(ledger, target);
    }

    private static string EngineOf(int number) => number % 5 == 0 ? "mysql" : "mariadb";

    private static async Task EmptyAsync(TestBucket server, string bucket)
    {
        var objects = (await server.Client.ListObjectsV2Async(new() { BucketName = bucket })).S3Objects ?? [];
        Assert.NotEmpty(objects);
        foreach (var stored in objects)
            await server.Client.DeleteObjectAsync(bucket, stored.Key);
    }

    /// <param name="Before">The rows of earlier drills.</param>
    internal sealed record Loss(DrillLedger Ledger, DrillTopic Topic, RestoredRows Before);
}
