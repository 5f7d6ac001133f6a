using Connect.LoadTests.Harness;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.Operations.Backup;

/// <summary>One restore, and the peaks of its resident memory.</summary>
public sealed record PieceRestore(int Pieces, long Posts, double Seconds, double CommandMegabytes, double ServerMegabytes);

/// <summary>Restores of one target while its pieces grow tenfold, twice.</summary>
public sealed record PieceRestores(IReadOnlyList<PieceRestore> Restores)
{
    /// <summary>Posts that are sent together, about once for each piece.</summary>
    private const int Writers = 10;

    /// <summary>4 kB, so that a restore which keeps the pieces in memory is noticed.</summary>
    private static readonly string Text = string.Concat(Enumerable.Repeat(" " + new string('a', 99), 40));

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(10),
        LastPiece = TimeSpan.FromSeconds(2);

    /// <param name="pieces">Those of the last restore.</param>
    /// <exception cref="MeasurementException">A restore failed, or lacks posts.</exception>
    public static async Task<PieceRestores> MeasureAsync(int pieces, int port, CancellationToken cancel)
    {
        await using var temporary = new TemporaryRing();
        var ring = await temporary.StartAsync(Engine.MariaDB, 1, port, cancel);
        using var target = new FolderTarget(ring.Nodes[0], "--interval", $"{Interval.TotalSeconds}");
        await target.StepAsync(cancel);
        using var http = PostingClient.Connect(ring.BoardUrl, ring.BoardToken);
        var client = new PostingClient(http, (await BoardTopic.CreateAsync(http, "Posts", cancel)).Id, new()) { MoreText = Text };
        List<PieceRestore> restores = [];
        foreach (var wanted in (int[])[pieces / 100, pieces / 10, pieces])
        {
            while (target.Pieces is var written && written < wanted)
                await Poll.UntilAsync("the sender has written a piece", () => PostAsync(written, (wanted - written) / 4), cancel);
            await Task.Delay(LastPiece, cancel);
            target.Freeze();
            if (restores.Count == 0)
                await target.RestoreAsync(cancel); // warms the caches
            restores.Add(await target.RestoreAsync(cancel));
            target.Continue();
        }
        return new(restores);

        async Task<bool> PostAsync(int written, int times)
        {
            for (var i = 0; i <= times; i++)
            {
                await Task.WhenAll(Enumerable.Range(0, Writers).Select(_ => client.PostAsync(LedgerJudge.NewToken())));
                await Task.Delay(Interval, cancel);
            }
            return target.Pieces > written;
        }
    }

    public IReadOnlyList<Verdict> Verdicts() =>
        [
            new("time for ten times the pieces ÷ before", 12, Restores[^1].Seconds / Restores[^2].Seconds),
            new("time of each further piece ÷ before", 1.2, Ratio(SecondsPerPiece(2), SecondsPerPiece(1))),
            new("peak memory of the command ÷ before", 1.25, Restores[^1].CommandMegabytes / Restores[^2].CommandMegabytes),
        ];

    public string Body()
    {
        var table = new MarkdownTable<PieceRestore>(Restores, r => $"{r.Pieces:N0} pieces");
        table.Row("posts", r => $"{r.Posts:N0}");
        table.Row("restore, s", r => $"{r.Seconds:0.0}");
        table.Row("peak memory of the command, MB", r => $"{r.CommandMegabytes:0}");
        table.Row("of its temporary server, MB", r => $"{r.ServerMegabytes:0}");
        return $"""
            {table}
            A real sender writes the pieces to a folder on {RunSeries.FileSystem}, with a short interval, after the full backup of an empty
            board. Each column is one `restore --verify-only`, which had all posts. Its time includes the start of database servers.
            """;
    }

    /// <summary>Null, which fails, if noise has hidden one of the times.</summary>
    private static double? Ratio(double after, double before) => after > 0 && before > 0 ? after / before : null;

    /// <summary>Without the time that every restore needs.</summary>
    private double SecondsPerPiece(int index) =>
        (Restores[index].Seconds - Restores[0].Seconds) / (Restores[index].Pieces - Restores[0].Pieces);
}
