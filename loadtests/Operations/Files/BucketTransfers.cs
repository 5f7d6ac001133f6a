using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Connect.Node.Files;

namespace Connect.LoadTests.Operations.Files;

/// <summary>The speed of a large file in MB/s, directly to a bucket and back, and through the load balancer and a board.</summary>
/// <param name="MemoryGrowth">The most that the memory of a board was above its size before the first transfer, in MB.</param>
public sealed record BucketTransfers(Summary DirectUp, Summary DirectDown, Summary BoardUp, Summary BoardDown, double MemoryGrowth)
{
    public const long Bytes = 1_000_000_000;

    /// <exception cref="MeasurementException">A transfer failed.</exception>
    public static async Task<BucketTransfers> MeasureAsync(RingUnderTest ring, BoardFiles board, int rounds, CancellationToken cancel)
    {
        await using var server = new LocalBucket();
        using var bucket = new Bucket(await server.StartForAsync(ring, cancel));
        int[] boards = [.. ring.Nodes.Select(node => node.Process("web")!.Pid)];
        var (before, growth) = (Array.ConvertAll(boards, MemoryOf), 0.0);
        await using var watch = new Timer(
            _ => growth = boards.Zip(before, (b, was) => MemoryOf(b) - was).Append(growth).Max(),
            null,
            0,
            50
        );
        var speeds = Enumerable.Range(0, 4).Select(_ => new List<double>()).ToArray();
        for (var round = 0; round < rounds; round++)
        {
            var (key, address) = ($"direct-{round}", (Uri?)null);
            speeds[0].Add(await SpeedAsync(() => UploadAsync(bucket, key, cancel)));
            speeds[1].Add(await SpeedAsync(async () => Check(await DownloadAsync(bucket, key, cancel))));
            speeds[2].Add(await SpeedAsync(async () => address = await board.UploadAsync(Bytes, cancel)));
            speeds[3].Add(await SpeedAsync(async () => Check(await board.DownloadAsync(address!, cancel))));
        }
        return new(Summary.Of(speeds[0]), Summary.Of(speeds[1]), Summary.Of(speeds[2]), Summary.Of(speeds[3]), growth);
    }

    private static double MemoryOf(int process) => ProcessUsage.MegabytesOf(process, "status", "VmRSS");

    private static void Check(long bytes)
    {
        if (bytes != Bytes)
            throw new MeasurementException($"A download had {bytes} of {Bytes} bytes.");
    }

    private static async Task<double> SpeedAsync(Func<Task> transfer)
    {
        var began = Clock.Now;
        await transfer();
        return Bytes / 1000.0 / Clock.Milliseconds(began, Clock.Now);
    }

    private static async Task UploadAsync(Bucket bucket, string key, CancellationToken cancel)
    {
        var upload = await bucket.BeginAsync(key, cancel);
        for (var at = 0L; at < Bytes; at += Bucket.PieceBytes)
            await bucket.WriteAsync(
                key,
                upload,
                at,
                (int)Math.Min(Bucket.PieceBytes, Bytes - at),
                new MemoryStream(BoardFiles.Piece),
                cancel
            );
        Check(await bucket.CompleteAsync(key, upload, Bytes, cancel) ?? Bytes);
    }

    private static async Task<long> DownloadAsync(Bucket bucket, string key, CancellationToken cancel)
    {
        var size = 0L;
        await foreach (var block in bucket.ReadAsync(key, 0, Bytes, cancel))
            size += block.Length;
        return size;
    }
}
