using Connect.LoadTests.Results;

namespace Connect.LoadTests.Operations.Files;

/// <param name="FileSystem">The kind of file system with the data.</param>
public sealed record FilesReport(string FileSystem, PostsBesideUploads Posts, BucketTransfers Bucket)
{
    public IReadOnlyList<Verdict> Verdicts() =>
        [
            new("p99 of posts during an upload ÷ without one", 2, Posts.Beside.P99 / Posts.Alone.P99),
            new("speed up and down through the board ÷ direct", 0.5, Seconds(direct: true) / Seconds(direct: false)) { AtLeast = true },
            new("growth of a board's memory, MB", 100, Bucket.MemoryGrowth),
        ];

    public string Body() =>
        $"""
            | | without the board or an upload | with it |
            | --- | ---: | ---: |
            | posts, median / p99, ms | {Posts.Alone.P50:0.0} / {Posts.Alone.P99:0.0} | {Posts.Beside.P50:0.0} / {Posts.Beside.P99:0.0} |
            | to the bucket, MB/s | {Bucket.DirectUp.P50:0} | {Bucket.BoardUp.P50:0} |
            | from the bucket, MB/s | {Bucket.DirectDown.P50:0} | {Bucket.BoardDown.P50:0} |

            A ring of three takes {PostsBesideUploads.PostsPerSecond} posts a second. In turns, {PostsBesideUploads.Bytes / 1e6:0} MB go
            into its database, in {Posts.Seconds.P50:0.0} s. Then {BucketTransfers.Bytes / 1e6:0} MB go to MinIO on this machine and back,
            directly and through the load balancer, one piece after the other. Speeds are medians. The data is on {FileSystem}.
            """;

    /// <summary>For one MB up and down.</summary>
    private double Seconds(bool direct) =>
        direct ? (1 / Bucket.DirectUp.P50) + (1 / Bucket.DirectDown.P50) : (1 / Bucket.BoardUp.P50) + (1 / Bucket.BoardDown.P50);
}
