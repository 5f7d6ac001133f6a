using System.Security.Cryptography;
using Connect.BoardWeb.Features.Drawings;
using Connect.Node.Database;
using Xunit;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

/// <summary>Random edits of three nodes and a few people, within a short time and a small area, so that they conflict.</summary>
[Trait("Run", "slow")]
public sealed class ConvergenceTests
{
    private const int Seeds = 200,
        Side = 8;

    private static readonly DrawingFormat Canvas = new(DrawingFormat.Canvas, Side, Side, WaitSeconds: 1);
    private static readonly DrawingFormat Board = new(DrawingFormat.Whiteboard);
    private static readonly DateTimeOffset Start = new(2026, 12, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_whiteboard_is_the_same_in_any_order_of_arrival() =>
        Each(Board, (random, rows) => Assert.Equal(Fold(Board, rows).Hash(), Fold(Board, Shuffled(random, [.. rows, .. rows])).Hash()));

    [Fact]
    public void A_canvas_follows_its_rules_in_any_order_of_arrival() => Each(Canvas, (random, rows) =>
        {
            var canvas = (PixelCanvas)Fold(Canvas, Shuffled(random, [.. rows, .. rows]));
            var moment = Start.AddMilliseconds(random.Next(20_000));
            Assert.Equal(Pack(Replay(rows, DateTimeOffset.MaxValue)), canvas.Colors());
            Assert.Equal(Pack(Replay(rows, moment)), canvas.Colors(moment));
            Assert.Equal(((PixelCanvas)Fold(Canvas, rows)).Protected, canvas.Protected);
        });

    /// <summary>Each node gets the rows of each origin in their order, but is behind by a different amount.</summary>
    [Fact]
    public void A_client_that_changes_between_nodes_gets_the_right_canvas_from_changes_alone() => Each(Canvas, (random, rows) =>
        {
            var nodes = Enumerable.Range(0, 3).Select(_ => (Drawing: Drawing.Of(Canvas), Waiting: rows.ToList())).ToArray();
            var (position, colors) = (DrawingPosition.Start, new int[Side * Side]);
            while (nodes.Where(n => n.Waiting.Count > 0).ToArray() is { Length: > 0 } busy)
            {
                var (drawing, waiting) = busy[random.Next(busy.Length)];
                var origin = waiting[random.Next(waiting.Count)].Origin;
                var row = waiting.First(r => r.Origin == origin);
                waiting.Remove(row);
                drawing.Add(row.Origin, row.Id, row.Author, row.Edit);
                if (random.Next(4) == 0)
                    position = Apply(drawing.Since(position), colors);
            }
            Apply(nodes[0].Drawing.Since(position), colors);
            Assert.Equal(nodes[0].Drawing.Hash(), Convert.ToHexStringLower(SHA256.HashData(Pack(colors))));
        });

    [Fact]
    public void A_client_gets_an_old_edit_that_a_repair_has_added() => Each(Board, (_, rows) =>
        {
            var drawing = Fold(Board, rows.Skip(1));
            var position = DrawingPosition.Parse(drawing.Position.ToString())!;
            Assert.Empty(drawing.Since(position).Edits);
            drawing.Add(rows[0].Origin, rows[0].Id, rows[0].Author, rows[0].Edit);
            Assert.Contains(drawing.Since(position).Edits, edit => edit.Id == rows[0].Id);
        });

    [Fact]
    public void A_restore_brings_back_what_was_cleared_and_can_be_undone()
    {
        var board = new Whiteboard(Board);
        string[] After(int second, DrawingEdit edit)
        {
            board.Add(1, Guid.CreateVersion7(Start.AddSeconds(second)), Guid.Empty, edit);
            return [.. board.Shapes().Select(shape => $"{shape.Edit.Key} {shape.X}")];
        }
        Assert.Equal(["a 0"], After(1, new(EditOp.Line, "a")));
        Assert.Equal(["a 5"], After(2, new(EditOp.Move, "a", [5, 0])));
        Assert.Empty(After(3, new(EditOp.Clear)));
        Assert.Equal(["b 0"], After(4, new(EditOp.Line, "b")));
        Assert.Equal(["a 0"], After(5, new(EditOp.Restore, At: Start.AddSeconds(1))));
        Assert.Equal(["b 0"], After(6, new(EditOp.Restore, At: Start.AddSeconds(4))));
        Assert.Empty(After(7, new(EditOp.Remove, "b")));
        Assert.Equal(["b 0"], After(8, new(EditOp.Show, "b")));
    }

    private static void Each(DrawingFormat format, Action<Random, List<Row>> check)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            Guid[] people = [.. Enumerable.Range(0, 6).Select(n => new Guid(n, 0, 0, new byte[8]))];
            var times = Enumerable.Range(0, 80).Select(_ => random.Next(20_000)).Distinct().Order();
            List<Row> rows =
            [
                .. times.Select(time => new Row(
                    random.Next(1, 4),
                    Guid.CreateVersion7(Start.AddMilliseconds(time)),
                    people[random.Next(people.Length)],
                    format == Canvas ? CanvasEdit(random) : BoardEdit(random)
                )),
            ];
            Assert.All(rows, row => Assert.Null(row.Edit.Fault(format)));
            if (Record.Exception(() => check(random, rows)) is { } failure)
                Assert.Fail($"seed {seed}: {failure}");
        }
    }

    private static DrawingEdit BoardEdit(Random random)
    {
        var key = $"shape00{random.Next(8)}";
        return random.Next(30) switch
        {
            0 => new(EditOp.Clear),
            1 or 2 => new(EditOp.Restore, At: Start.AddMilliseconds(random.Next(20_000))),
            < 8 => new(EditOp.Remove, key),
            < 13 => new(EditOp.Show, key),
            < 20 => new(EditOp.Move, key, [random.Next(100), random.Next(100)]),
            20 => new(EditOp.Change, key, [0, 0, random.Next(100), random.Next(100)]),
            21 => new(EditOp.Change, key, Width: random.Next(1, 9)) { Label = $"{random.Next(9)}" },
            22 => new(EditOp.Change, key) { To = $"shape00{random.Next(8)}" },
            < 27 => new(EditOp.Rectangle, key, [0, 0, 9, 9], "#000000", 2),
            _ => new(EditOp.Line, key, [0, 0, 9, 9], "#000000", 2) { From = $"shape00{random.Next(8)}" },
        };
    }

    private static DrawingEdit CanvasEdit(Random random)
    {
        int[] area = [random.Next(2), random.Next(2), random.Next(1, 3), random.Next(1, 3)];
        return random.Next(30) switch
        {
            0 => new(EditOp.Protect, Points: area),
            1 => new(EditOp.Unprotect, Points: area),
            < 5 => new(EditOp.Restore, Points: area, At: Start.AddMilliseconds(random.Next(20_000))),
            _ => new(EditOp.Pixel, Points: [random.Next(4), random.Next(4), random.Next(16)]),
        };
    }

    /// <summary>The rules of a canvas in their simplest form, for rows in the order of their ids.</summary>
    private static int[] Replay(List<Row> rows, DateTimeOffset until)
    {
        var colors = new int[Side * Side];
        foreach (var (index, row) in rows.Index().Where(each => each.Item.Time <= until))
        {
            var (earlier, p) = (rows[..index], row.Edit.Points!);
            if (
                row.Edit.Op == EditOp.Pixel
                && !earlier.Exists(e => e.Edit.Op == EditOp.Pixel && e.Author == row.Author && (row.Time - e.Time).TotalSeconds < 1)
            )
                colors[(p[1] * Side) + p[0]] = p[2];
            if (row.Edit.Op != EditOp.Restore)
                continue;
            var then = Replay(earlier, row.Edit.At!.Value);
            for (var y = p[1]; y <= p[3]; y++)
                Array.Copy(then, (y * Side) + p[0], colors, (y * Side) + p[0], p[2] - p[0] + 1);
        }
        return colors;
    }

    private static DrawingPosition Apply(DrawingChanges changes, int[] colors)
    {
        foreach (var value in changes.Pixels.Chunk(3).Select(b => (b[0] << 16) | (b[1] << 8) | b[2]))
            colors[value >> 4] = value & 15;
        return DrawingPosition.Parse(changes.Position)!;
    }

    private static byte[] Pack(int[] colors) => [.. colors.Chunk(2).Select(pair => (byte)((pair[0] << 4) | pair[1]))];

    private static Row[] Shuffled(Random random, Row[] rows)
    {
        random.Shuffle(rows);
        return rows;
    }

    private static Drawing Fold(DrawingFormat format, IEnumerable<Row> rows)
    {
        var drawing = Drawing.Of(format);
        foreach (var row in rows)
            drawing.Add(row.Origin, row.Id, row.Author, row.Edit);
        return drawing;
    }

    private sealed record Row(long Origin, Guid Id, Guid Author, DrawingEdit Edit)
    {
        public DateTimeOffset Time => Uuid7.TimeOf(Id);
    }
}
