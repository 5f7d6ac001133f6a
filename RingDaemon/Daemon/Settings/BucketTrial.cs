using System.Collections.Concurrent;
using System.Security.Cryptography;
using Connect.Node.Files;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>Tries a bucket from this node.</summary>
public static class BucketTrial
{
    /// <summary>For a whole trial. The browser waits 80 s for three of them.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(20);

    /// <summary>The bucket can be used, but <see cref="Bucket.VersionsStay"/>.</summary>
    public static readonly Trial KeepsVersions = new(Fault: null, Cause: "keeps-versions");

    /// <summary>Below the deadline of a check of the node.</summary>
    private static readonly TimeSpan ProbeDeadline = TimeSpan.FromSeconds(8);

    private const int TestBytes = 64,
        RequestsAtATime = 16;

    /// <summary>Writes, reads and deletes an object, as the board would, and tries to read it without keys.</summary>
    public static Task<Trial> RunAsync(FileSettings files, Guid ring, CancellationToken cancel) =>
        TryAsync(
            files,
            Deadline,
            async (bucket, limit) =>
            {
                var (key, sent) = (Bucket.NewKey(ring, Guid.Empty), RandomNumberGenerator.GetBytes(TestBytes));
                var upload = await bucket.BeginAsync(key, limit);
                Trial trial;
                bool isGone;
                try
                {
                    using var bytes = new MemoryStream(sent);
                    await bucket.WriteAsync(key, upload, 0, TestBytes, bytes, limit);
                    await bucket.CompleteAsync(key, upload, TestBytes, limit);
                    trial = await ReadBackAsync(bucket, files, key, sent, limit);
                }
                finally
                {
                    isGone = await bucket.DeleteAsync(ring, key, upload, limit);
                }
                if (!isGone && trial.Fault is null)
                    trial = KeepsVersions;
                return await bucket.SizeAsync(key, limit) is null ? trial : new($"{files.Place()} keeps an object that was deleted");
            },
            cancel
        );

    /// <summary>Reads one byte of one object: the cheapest request that shows whether keys and bucket work.</summary>
    /// <param name="keys">Objects of which at least one must exist. One alone can just have been deleted.</param>
    /// <returns>Without a cause if the bucket works, but has none of them.</returns>
    public static Task<Trial> ProbeAsync(FileSettings files, IReadOnlyList<string> keys, CancellationToken cancel) =>
        TryAsync(
            files,
            ProbeDeadline,
            async (bucket, limit) =>
            {
                foreach (var key in keys.DefaultIfEmpty("probe"))
                    try
                    {
                        await using var blocks = bucket.ReadAsync(key, 0, 1, limit).GetAsyncEnumerator(limit);
                        await blocks.MoveNextAsync();
                        return Trial.Passed;
                    }
                    catch (BucketException e) when (e.IsGone)
                    {
                        // The server has accepted the keys and the bucket.
                    }
                return keys.Count == 0 ? Trial.Passed : new($"{files.Place()} lacks the object {keys[0]}");
            },
            cancel
        );

    /// <summary>Finds the objects that a bucket lacks, or has with another size.</summary>
    public static async Task<(Trial Trial, List<(string Key, long Size)> Missing)> MissingAsync(
        FileSettings files,
        IEnumerable<(string Key, long Size)> objects,
        CancellationToken cancel
    )
    {
        var missing = new ConcurrentQueue<(string Key, long Size)>();
        var trial = await TryAsync(
            files,
            Deadline,
            async (bucket, limit) =>
            {
                var options = new ParallelOptions { MaxDegreeOfParallelism = RequestsAtATime, CancellationToken = limit };
                await Parallel.ForEachAsync(objects, options, async (stored, end) =>
                {
                    if (await bucket.SizeAsync(stored.Key, end) != stored.Size)
                        missing.Enqueue(stored);
                });
                return Trial.Passed;
            },
            cancel
        );
        return (trial, missing.ToList());
    }

    private static async Task<Trial> ReadBackAsync(Bucket bucket, FileSettings files, string key, byte[] sent, CancellationToken cancel)
    {
        List<byte> read = [];
        await foreach (var block in bucket.ReadAsync(key, 0, sent.Length, cancel))
            read.AddRange(block.ToArray());
        if (!read.SequenceEqual(sent))
            return new($"{files.Place()} returns other bytes than it got");
        return await bucket.IsPublicAsync(key, cancel)
            ? new($"Anybody can read {files.Place()} without keys. Make the bucket private", TrialCause.PublicBucket)
            : Trial.Passed;
    }

    private static async Task<Trial> TryAsync(
        FileSettings files,
        TimeSpan deadline,
        Func<Bucket, CancellationToken, Task<Trial>> steps,
        CancellationToken cancel
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(deadline);
        using var bucket = new Bucket(files);
        try
        {
            return await steps(bucket, limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return new($"{files.Place()} did not answer within {deadline.TotalSeconds:0} s", TrialCause.Unreachable);
        }
        catch (BucketException e)
        {
            var isSilent = e is { Code: null, InnerException: not Amazon.S3.AmazonS3Exception };
            return new($"{files.Place()} cannot be used: {e.Message}", isSilent ? TrialCause.Unreachable : TrialCause.Bucket);
        }
    }
}
