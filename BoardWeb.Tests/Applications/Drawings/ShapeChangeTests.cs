using System.Xml.Linq;
using Connect.BoardWeb.Features.Drawings;
using Connect.Node.Presence;
using Xunit;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

/// <summary>Changes of shapes, labels, and arrows that follow boxes, without a server.</summary>
public sealed class ShapeChangeTests
{
    private const string Black = "#000000",
        Red = "#d7263d";

    private static readonly DrawingFormat Format = new(DrawingFormat.Whiteboard);
    private static readonly string Picture = $"/f/{Guid.Empty}/sea-60x40.png";
    private static readonly DrawingEdit Left = new(EditOp.Rectangle, "leftshape", [0, 0, 200, 100], Black, 4);
    private static readonly DrawingEdit Right = new(EditOp.Ellipse, "rightshape", [500, 0, 700, 100], Black, 4);
    private static readonly DrawingEdit Arrow = new(EditOp.Arrow, "thearrow", [1, 2, 3, 4], Black, 4) { From = Left.Key, To = Right.Key };
    private static readonly DrawingEdit Text = new(EditOp.Text, "thewords", [0, 0], Black, 40, "one\n two");

    [Fact]
    public void Changes_of_different_fields_all_count_and_of_one_field_the_latest()
    {
        DrawingEdit[] changes =
        [
            new(EditOp.Move, Left.Key, [30, 40]),
            Change(Left) with
            {
                Color = Red,
            },
            Change(Left) with
            {
                Points = [0, 0, 50, 60],
            },
            Change(Left) with
            {
                Label = "Plan",
            },
        ];
        foreach (var order in new[] { changes, [.. Enumerable.Reverse(changes)] })
        {
            var shape = Assert.Single(Board([Left, .. order]).Shapes());
            Assert.Equal((30, 40, Red, "Plan"), (shape.X, shape.Y, shape.Edit.Color, shape.Edit.Label));
            Assert.Equal([0, 0, 50, 60], shape.Edit.Points!);
        }
        Assert.Equal(Black, Board([Left, .. changes, Change(Left) with { Color = Black }]).Shapes()[0].Edit.Color);
        Assert.Equal(changes.Length + 1, changes.Select(c => Board(Left, c).Hash()).Append(Board(Left).Hash()).Distinct().Count());
    }

    [Fact]
    public void A_change_of_a_removed_shape_appears_when_the_removal_is_undone()
    {
        DrawingEdit[] edits = [Text, new(EditOp.Remove, Text.Key), Change(Text) with { Text = "three" }];
        Assert.Empty(Board(edits).Shapes());
        Assert.Equal("three", Assert.Single(Board([.. edits, new(EditOp.Show, Text.Key)]).Shapes()).Edit.Text);
    }

    [Fact]
    public void An_arrow_follows_its_boxes_and_stays_when_one_is_removed()
    {
        static int[] Ends(params DrawingEdit[] edits) => Board([Arrow, .. edits]).Shapes()[0].Edit.Points!;
        var down = new DrawingEdit(EditOp.Move, Right.Key, [-500, 400]);
        Assert.Equal([212, 50, 488, 50], Ends(Left, Right));
        Assert.Equal([100, 112, 100, 388], Ends(Left, Right, down));
        Assert.Equal([100, 112, 100, 388], Ends(Left, Right, down, new(EditOp.Remove, Right.Key)));
        Assert.Equal([312, 50, 488, 50], Ends(Left, Right, Change(Left) with { Points = [0, 0, 300, 100] }));
        Assert.Equal([212, 50, 900, 50], Ends(Left, Right, Change(Arrow) with { Points = [0, 0, 900, 50], To = "" }));
        Assert.Equal([1, 2, 3, 4], Ends()); // its boxes have not arrived
        Assert.Equal([1, 2, 3, 4], Ends(Text, Change(Arrow) with { From = Arrow.Key, To = Text.Key }));
        Assert.Equal([100, 50, 100, 50], Ends(Left, Right, new(EditOp.Move, Right.Key, [-500, 0])));
    }

    [Fact]
    public void A_stroke_is_stretched_into_its_new_box_and_back()
    {
        var pen = new DrawingEdit(EditOp.Pen, "astroke1", [10, 5, 20, 13, 5, 70, 20, 5, 90], Black, 4);
        int[] In(params int[] box) => Board(pen, Change(pen) with { Points = box }).Shapes()[0].Edit.Points!;
        Assert.Equal([0, 7, 20, 30, 7, 70, 100, 7, 90], In(0, 7, 100, 50));
        Assert.Equal(pen.Points!, In(10, 5, 20, 5));
        Assert.Equal(pen.Points!, In(1, 1));
    }

    [Fact]
    public void A_change_cannot_replace_the_file_of_a_picture()
    {
        var picture = new DrawingEdit(EditOp.Picture, "apicture", [0, 0, 60, 40], Text: Picture);
        var other = Change(picture) with { Text = $"/f/{Guid.NewGuid()}/private-60x40.png" };
        Assert.Equal(Picture, Board(picture, other).Shapes()[0].Edit.Text);
    }

    [Theory]
    [InlineData("Plan", "Plan", 42)]
    [InlineData("Plan\nB", "Plan|B", 36)]
    [InlineData("Buy seeds and soil", "Buy seeds|and soil", 30)]
    [InlineData("種と土を買いに行く", "種と土を買|いに行く", 36)]
    [InlineData("Donaudampfschifffahrtsgesellschaft", "Donaudampfschifffahrtsgesellschaft", 12)]
    public void A_label_is_broken_into_lines_and_made_smaller_until_it_fits(string label, string lines, int size)
    {
        var texts = TextsOf(Left with { Label = label });
        Assert.Equal(lines, string.Join('|', texts.Select(text => text.Value)));
        Assert.All(texts, text => Assert.Equal((100, size), ((int)text.Attribute("x")!, (int)text.Attribute("font-size")!)));
    }

    [Fact]
    public void The_picture_has_every_line_of_a_text() =>
        Assert.Equal([("one", 0), (" two", 50)], TextsOf(Text).Select(text => (text.Value, (int)text.Attribute("y")!)));

    [Fact]
    public void A_drawing_of_an_earlier_release_has_the_picture_that_it_had() =>
        Assert.Equal(EarlierDrawing.Svg, WhiteboardSvg.Of(Board(EarlierDrawing.Edits(Picture)).Shapes(), new Dictionary<string, string>()));

    [Fact]
    public void Every_edit_is_read_back_from_its_row()
    {
        var longest = string.Concat(Enumerable.Repeat("ü\n", DrawingEdit.MaxTextLength / 2));
        DrawingEdit[] edits =
        [
            Text,
            Arrow,
            Change(Left) with
            {
                Label = "a\nb",
            },
            Text with
            {
                Text = longest,
                Label = longest,
            },
            Text with
            {
                Text = """{"a":1,"edit":{"op":"clear"}}""",
            },
        ];
        foreach (var edit in edits)
        {
            Assert.InRange(edit.ToJson().Length, 1, DrawingEdit.MaxLength);
            Assert.Equivalent(edit, DrawingEdit.Parse(edit.ToJson(), Format), strict: true);
        }
    }

    [Theory]
    [InlineData("""{"op":"move","key":"00000000","points":[0,0],"edit":""")]
    [InlineData("""{"op":"text","key":"leftshape","text":"a b","edit":""")]
    public void An_old_row_is_read_without_its_placeholder(string placeholder)
    {
        foreach (var edit in (DrawingEdit[])[Text, Change(Left) with { Label = "a\nb" }])
            Assert.Equivalent(edit, DrawingEdit.Parse(placeholder + edit.ToJson() + "}", Format), strict: true);
    }

    [Theory]
    [InlineData("""{"op":"change","key":"leftshape"}""")]
    [InlineData("""{"op":"change","color":"#000000"}""")]
    [InlineData("""{"op":"change","key":"leftshape","points":[1,2,3]}""")]
    [InlineData("""{"op":"change","key":"leftshape","label":"a\u0000"}""")]
    [InlineData("""{"op":"change","key":"leftshape","label":"\n"}""")]
    [InlineData("""{"op":"change","key":"leftshape","text":""}""")]
    [InlineData("""{"op":"change","key":"leftshape","to":"<a>"}""")]
    [InlineData("""{"op":"move","key":"leftshape","points":[0,0],"edit":null}""")]
    [InlineData("""{"op":"move","key":"leftshape","points":[0,0],"edit":7}""")]
    public void A_malformed_change_is_not_valid(string row) => Assert.Null(DrawingEdit.Parse(row, Format));

    [Fact]
    public void A_stroke_in_progress_has_no_words_no_picture_and_a_limited_size()
    {
        var longest = new DrawingEdit(EditOp.Pen, new('k', 32), [.. Enumerable.Range(0, 360).Select(i => i % 3 == 2 ? 100 : -1_000_000)]);
        Assert.NotNull(CursorWatch.StrokeOf((longest with { Color = Red, Width = 400 }).ToJson()));
        DrawingEdit[] others = [Text, Left with { Label = "spam" }, Left with { Op = EditOp.Picture, Text = Picture }, new(EditOp.Clear)];
        Assert.All(others, edit => Assert.Null(CursorWatch.StrokeOf(edit.ToJson())));
        Assert.Empty(Cursor.Sanitize([new(Guid.Empty, Guid.Empty, "Ann", 0, 0) { Stroke = new('x', Cursor.MaxStrokeLength + 1) }]));
    }

    private static DrawingEdit Change(DrawingEdit shape) => new(EditOp.Change, shape.Key);

    private static List<XElement> TextsOf(DrawingEdit shape) =>
        [
            .. XElement
                .Parse(WhiteboardSvg.Of(Board(shape).Shapes(), new Dictionary<string, string>()))
                .Descendants()
                .Where(element => element.Name.LocalName == "text"),
        ];

    private static Whiteboard Board(params DrawingEdit[] edits)
    {
        var board = new Whiteboard(Format);
        foreach (var (index, edit) in edits.Index())
        {
            Assert.Null(edit.Fault(Format));
            board.Add(1, Guid.CreateVersion7(DateTimeOffset.UnixEpoch.AddSeconds(index)), Guid.Empty, edit);
        }
        return board;
    }
}
