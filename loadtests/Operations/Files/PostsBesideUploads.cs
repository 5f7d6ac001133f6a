using Connect.LoadTests.Load;
using Connect.LoadTests.OtherSystems.Comparison;

namespace Connect.LoadTests.Operations.Files;

/// <summary>The latency of posts in ms, without an upload and during one into the database.</summary>
/// <param name="Seconds">The duration of each upload.</param>
public sealed record PostsBesideUploads(Summary Alone, Summary Beside, Summary Seconds)
{
    public const int Bytes = 100_000_000,
        PostsPerSecond = 100;

    /// <summary>Each turn without an upload is as long as the upload before it.</summary>
    public static async Task<PostsBesideUploads> MeasureAsync(
        ConnectCluster cluster,
        BoardFiles board,
        int rounds,
        CancellationToken cancel
    )
    {
        var (alone, beside, seconds) = (new List<double>(), new List<double>(), new List<double>());
        await PostAsync(cluster, board.UploadAsync(Bytes / 10, cancel), cancel); // to compile the code
        for (var round = 0; round < rounds; round++)
        {
            var began = Clock.Now;
            beside.AddRange(await PostAsync(cluster, board.UploadAsync(Bytes, cancel), cancel));
            seconds.Add(Clock.Milliseconds(began, Clock.Now) / 1000);
            await cluster.CaughtUpAsync(cancel);
            alone.AddRange(await PostAsync(cluster, Task.Delay(TimeSpan.FromSeconds(seconds[^1]), cancel), cancel));
        }
        return new(Summary.Of(alone), Summary.Of(beside), Summary.Of(seconds));
    }

    /// <summary>Posts to all nodes in turn until a task ends. No post waits for an earlier one.</summary>
    private static async Task<double[]> PostAsync(ConnectCluster cluster, Task until, CancellationToken cancel)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(1.0 / PostsPerSecond));
        List<Task<double>> posts = [];
        while (!until.IsCompleted && await pace.WaitForNextTickAsync(cancel))
            posts.Add(TimeAsync(cluster.Nodes[posts.Count % cluster.Nodes.Count]));
        await until;
        return await Task.WhenAll(posts);

        static async Task<double> TimeAsync(ClusterNode node)
        {
            var sent = Clock.Now;
            await node.WriteAsync();
            return Clock.Milliseconds(sent, Clock.Now);
        }
    }
}
