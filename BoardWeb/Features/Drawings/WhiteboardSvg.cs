using System.Globalization;
using System.Xml.Linq;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Draws a whiteboard as SVG. Unlike on its page, the width of a stroke does not follow the pressure.</summary>
public static class WhiteboardSvg
{
    /// <summary>The space around the shapes, and the size of an empty whiteboard.</summary>
    private const int Margin = 40,
        MinWidth = 1600,
        MinHeight = 1000;

    /// <summary>The average width of a letter, as a share of its height. The real one depends on the reader's fonts.</summary>
    private const double LetterWidth = 0.62;

    /// <summary>Shapes that are further from the median of all shapes are outside the picture. Otherwise one dot could make all others too
    /// small to see. About eight screens.</summary>
    private const int Reach = 12_000;

    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    /// <param name="pictures">A <c>data:</c> address for the address of each picture that can be shown. The others are gray.</param>
    public static string Of(IReadOnlyList<Shape> shapes, IReadOnlyDictionary<string, string> pictures)
    {
        var corners = Near([.. shapes.Select(Corners)]).SelectMany(box => box).DefaultIfEmpty().ToList();
        var (left, top) = (corners.Min(c => c.X) - Margin, corners.Min(c => c.Y) - Margin);
        var (used, high) = (corners.Max(c => c.X) + Margin - left, corners.Max(c => c.Y) + Margin - top);
        var (width, height) = (Math.Max(MinWidth, used), Math.Max(MinHeight, high));
        (left, top) = (left - ((width - used) / 2), top - ((height - high) / 2));
        var svg = Element("svg", ("viewBox", Numbers(left, top, width, height)), ("width", width / 2), ("height", height / 2));
        svg.Add(Element("rect", ("x", left), ("y", top), ("width", width), ("height", height), ("fill", "#ffffff")));
        svg.Add(Element("defs"));
        var names = new Dictionary<string, string>();
        foreach (var (address, data) in pictures)
            svg.Element(Svg + "defs")!
                .Add(
                    Element(
                        "image",
                        ("id", names[address] = $"p{names.Count}"),
                        ("href", data),
                        ("width", 1),
                        ("height", 1),
                        ("preserveAspectRatio", "none")
                    )
                );
        var all = Element("g", ("fill", "none"), ("stroke-linecap", "round"), ("stroke-linejoin", "round"), ("font-family", "sans-serif"));
        foreach (var shape in shapes)
        {
            var element = ElementOf(shape.Edit, names);
            if ((shape.X, shape.Y) != (0, 0))
                element.SetAttributeValue(
                    "transform",
                    $"translate({Numbers(shape.X, shape.Y)}) {element.Attribute("transform")?.Value}".Trim()
                );
            all.Add(element);
        }
        svg.Add(all);
        return svg.ToString(SaveOptions.DisableFormatting);
    }

    private static XElement ElementOf(DrawingEdit edit, Dictionary<string, string> pictures)
    {
        var p = edit.Points!;
        if (edit.Op == EditOp.Text)
            return TextOf(edit.Text!.Split('\n'), p[0], p[1], edit.Width!.Value, edit.Color!);
        if (edit.Op == EditOp.Picture)
        {
            var box = (
                "transform",
                $"matrix({Numbers(Math.Abs(p[2] - p[0]), 0, 0, Math.Abs(p[3] - p[1]), Math.Min(p[0], p[2]), Math.Min(p[1], p[3]))})"
            );
            return pictures.TryGetValue(edit.Text!, out var name)
                ? Element("use", ("href", "#" + name), box)
                : Element("rect", ("width", 1), ("height", 1), ("fill", "#e2e0d8"), box);
        }
        var path = Element("path", ("d", PathOf(edit.Op!, p, edit.Width!.Value)), ("stroke", edit.Color!), ("stroke-width", edit.Width));
        if (ShapeLabel.Of(edit) is not { } label)
            return path;
        var (left, top) = (label.X - (label.Width / 2), label.Y - (label.Height / 2));
        var group = Element("g", ("text-anchor", "middle"));
        group.Add(path);
        if (edit.IsLine)
            group.Add(Element("rect", ("x", left), ("y", top), ("width", label.Width), ("height", label.Height), ("fill", "#ffffff")));
        group.Add(TextOf(label.Lines, label.X, label.Baseline, label.Size, edit.Color!));
        return group;
    }

    /// <param name="y">The baseline of the first line.</param>
    private static XElement TextOf(IReadOnlyList<string> lines, double x, double y, int size, string color)
    {
        var texts = new List<XElement>();
        foreach (var (index, line) in lines.Index())
        {
            texts.Add(Element("text", ("x", x), ("y", y + (index * size * ShapeLabel.LineHeight)), ("font-size", size), ("fill", color)));
            texts[^1].Add(line, lines.Count > 1 ? new XAttribute(XNamespace.Xml + "space", "preserve") : null);
        }
        return texts is [var only] ? only : new(Svg + "g", texts);
    }

    /// <summary>As <c>pathOf</c> in <c>whiteboard-paint.js</c>.</summary>
    private static string PathOf(string op, int[] p, int width)
    {
        if (op == EditOp.Pen)
            return $"M{Numbers([p[0], p[1], .. p.Where((_, index) => index % 3 != 2).Select(n => (double)n)])}";
        var (radii, middle) = (Numbers(Math.Abs(p[2] - p[0]) / 2.0, Math.Abs(p[3] - p[1]) / 2.0), (p[1] + p[3]) / 2.0);
        string Barb(double turn)
        {
            var (angle, length) = (Math.Atan2(p[1] - p[3], p[0] - p[2]) + turn, 20 + (3 * width));
            return Numbers(Math.Round(p[2] + (length * Math.Cos(angle))), Math.Round(p[3] + (length * Math.Sin(angle))));
        }
        return op switch
        {
            EditOp.Rectangle => $"M{Numbers(p[0], p[1], p[2], p[1], p[2], p[3], p[0], p[3])}Z",
            EditOp.Ellipse => $"M{Numbers(p[0], middle)}A{radii} 0 0 0 {Numbers(p[2], middle)}A{radii} 0 0 0 {Numbers(p[0], middle)}",
            EditOp.Arrow => $"M{Numbers(p[0], p[1], p[2], p[3])}M{Barb(0.5)} {Numbers(p[2], p[3])} {Barb(-0.5)}",
            _ => $"M{Numbers(p[0], p[1], p[2], p[3])}",
        };
    }

    private static List<(int X, int Y)[]> Near(List<(int X, int Y)[]> boxes)
    {
        int Median(Func<(int X, int Y), int> of) => boxes.Select(box => of(box[0])).Order().ElementAtOrDefault(boxes.Count / 2);
        var (x, y) = (Median(corner => corner.X), Median(corner => corner.Y));
        var near = boxes.FindAll(box => box.All(corner => Math.Abs(corner.X - x) <= Reach && Math.Abs(corner.Y - y) <= Reach));
        return near.Count > 0 ? near : boxes;
    }

    /// <summary>The top left and the bottom right corner.</summary>
    private static (int X, int Y)[] Corners(Shape shape)
    {
        var (edit, p) = (shape.Edit, shape.Edit.Points!);
        var points = p.Chunk(edit.Op == EditOp.Pen ? 3 : 2).ToList();
        if (edit is { Op: EditOp.Text, Width: { } size })
        {
            var lines = edit.Text!.Split('\n');
            var (width, below) = (lines.Max(line => line.Length) * size * LetterWidth, (lines.Length - 1) * size * ShapeLabel.LineHeight);
            points.Add([p[0], p[1] - size]);
            points.Add([p[0] + (int)width, p[1] + (int)below]);
        }
        if (ShapeLabel.Of(edit) is { } label)
            foreach (var side in (double[])[-0.5, 0.5])
                points.Add([(int)(label.X + (side * label.Width)), (int)(label.Y + (side * label.Height))]);
        return
        [
            (points.Min(c => c[0]) + shape.X, points.Min(c => c[1]) + shape.Y),
            (points.Max(c => c[0]) + shape.X, points.Max(c => c[1]) + shape.Y),
        ];
    }

    private static string Numbers(params double[] numbers) =>
        string.Join(' ', numbers.Select(n => n.ToString(CultureInfo.InvariantCulture)));

    private static XElement Element(string name, params (string Name, object Value)[] attributes) =>
        new(Svg + name, attributes.Select(a => new XAttribute(a.Name, a.Value)));
}
