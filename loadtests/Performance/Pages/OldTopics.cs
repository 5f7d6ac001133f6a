using Connect.LoadTests.Harness;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Dapper;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>The board of the measurements with pages that are in no cache: many topics of 20 posts each.</summary>
public static class OldTopics
{
    public const int UsualTopics = 10_000,
        PostsPerTopic = 20;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    public static BoardSize Size(int topics) => new(topics * PostsPerTopic, PostsPerTopic, BigShare: 0) { HasEqualTopics = true };

    /// <summary>Gives all nodes of a running ring the same rows and a finished search index, unless an earlier run has done so. Then
    /// it starts their boards again. The ring can also be one of a release.</summary>
    /// <exception cref="MeasurementException">The folder has another board, or an incomplete one.</exception>
    public static async Task<MeasuredBoard> OpenAsync(RingUnderTest ring, int topics, CancellationToken cancel)
    {
        var (size, note) = (Size(topics), Path.Combine(ring.Folder, "prepared"));
        var isNew = !File.Exists(note);
        if (!isNew && await File.ReadAllTextAsync(note, cancel) != $"{size}")
            throw new MeasurementException($"{ring.Folder} has an incomplete board, or one of another size. Delete it.");
        var board = new MeasuredBoard(ring, size);
        try
        {
            if (isNew)
            {
                await File.WriteAllTextAsync(note, "incomplete", cancel);
                await GenerateAsync(ring, board, cancel);
                await File.WriteAllTextAsync(note, $"{size}", cancel);
            }
            await board.ReadSamplesAsync(cancel);
            foreach (var node in isNew ? ring.Nodes : [])
                await ConnectCommand.RunAsync(Timeout, cancel, "start", node.Name, "--no-wait", "--data", ring.Folder);
            using var http = PlainHttp.Connect(Timeout);
            foreach (var node in ring.Nodes)
                await http.WaitForAsync($"{node.Settings.Web.Url}/health/ready", Timeout, cancel);
            return board;
        }
        catch
        {
            board.Dispose();
            throw;
        }
    }

    private static async Task GenerateAsync(RingUnderTest ring, MeasuredBoard board, CancellationToken cancel)
    {
        var end = DateTimeOffset.UtcNow.AddMinutes(-5);
        await Task.WhenAll(ring.Nodes.Select(InsertAsync));
        var index = new ReleaseIndex(Path.Combine(Provenance.Repository, "artifacts/bin/BoardWeb/release"));
        var file = Path.Combine(ring.Folder, "generated-search.db");
        await index.WriteAsync(board, file, cancel);
        foreach (var node in ring.Nodes)
            await index.CopyAsync(board, file, ring, node, cancel);
        File.Delete(file);

        async Task InsertAsync(RingMember node)
        {
            node.Process("web")?.Send(KillSignal.Kill);
            using var server = node.OpenAsRoot((int)Timeout.TotalSeconds);
            foreach (var sql in new BoardRows(board.Size, end).Statements().Prepend("SET sql_log_bin = 0"))
                await server.RunAsync(c => c.Execute(sql), Timeout, cancel);
            await server.RunAsync(ServerRows.Analyze, Timeout, cancel);
        }
    }
}
