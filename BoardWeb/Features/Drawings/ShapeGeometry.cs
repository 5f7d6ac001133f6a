namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Where changed shapes and the ends of arrows are. <c>whiteboard-shapes.js</c> must get the same numbers, so both use only
/// operations whose result IEEE 754 defines exactly.</summary>
internal static class ShapeGeometry
{
    /// <summary>The distance between a box and an arrow.</summary>
    private const int Gap = 10;

    /// <summary>A shape with the fields of a <c>change</c>. Those that do not fit its kind are ignored.</summary>
    public static DrawingEdit Changed(DrawingEdit shape, DrawingEdit change) =>
        shape with
        {
            Points = (shape.Op, change.Points) switch
            {
                (EditOp.Pen, [_, _, _, _] box) => Scaled(shape.Points!, box),
                (EditOp.Text, [_, _]) or (not EditOp.Text, [_, _, _, _]) => change.Points,
                _ => shape.Points,
            },
            Color = change.Color ?? shape.Color,
            Width = change.Width ?? shape.Width,
            // The text of a picture is its address. Changing it would show a file of somebody else.
            Text = shape.Op == EditOp.Text ? change.Text ?? shape.Text : shape.Text,
            Label = change.Label ?? shape.Label,
            From = change.From ?? shape.From,
            To = change.To ?? shape.To,
        };

    /// <summary>A line or an arrow with its ends at its boxes. It aims at their centers.</summary>
    /// <param name="all">The shapes by key, also removed ones. So an arrow stays where it is when its box is removed.</param>
    public static Shape Attached(Shape shape, IReadOnlyDictionary<string, Shape> all)
    {
        if (!shape.Edit.IsLine || (shape.Edit.From ?? shape.Edit.To) is null)
            return shape;
        Shape? Box(string? key) => key is not null && all.GetValueOrDefault(key) is { Edit.IsBox: true } box ? box : null;
        var (p, from, to) = (shape.Edit.Points!, Box(shape.Edit.From), shape.Edit.To == shape.Edit.From ? null : Box(shape.Edit.To));
        (double X, double Y) start = from is null ? (p[0] + shape.X, p[1] + shape.Y) : Center(from);
        (double X, double Y) end = to is null ? (p[2] + shape.X, p[3] + shape.Y) : Center(to);
        var (a, b) = (from is null ? start : Edge(from, end), to is null ? end : Edge(to, start));
        int[] points = [Round(a.X) - shape.X, Round(a.Y) - shape.Y, Round(b.X) - shape.X, Round(b.Y) - shape.Y];
        return shape with { Edit = shape.Edit with { Points = points } };
    }

    private static (double X, double Y) Center(Shape box)
    {
        var p = box.Edit.Points!;
        return (((p[0] + p[2]) / 2.0) + box.X, ((p[1] + p[3]) / 2.0) + box.Y);
    }

    /// <summary>Where the line from the center of a box to a point leaves it. The center, if the point is inside.</summary>
    private static (double X, double Y) Edge(Shape box, (double X, double Y) towards)
    {
        var (p, center, gap) = (box.Edit.Points!, Center(box), Gap + ((box.Edit.Width ?? 0) / 2.0));
        var (dx, dy) = (towards.X - center.X, towards.Y - center.Y);
        var (u, v) = (Math.Abs(dx) / ((Math.Abs(p[2] - p[0]) / 2.0) + gap), Math.Abs(dy) / ((Math.Abs(p[3] - p[1]) / 2.0) + gap));
        var radii = box.Edit.Op == EditOp.Ellipse ? Math.Sqrt((u * u) + (v * v)) : Math.Max(u, v);
        return radii <= 1 ? center : (center.X + (dx / radii), center.Y + (dy / radii));
    }

    /// <summary>The points of a stroke, stretched so that they fill a box.</summary>
    private static int[] Scaled(int[] points, int[] box)
    {
        var result = (int[])points.Clone();
        for (var axis = 0; axis < 2; axis++)
        {
            var values = points.Where((_, index) => index % 3 == axis).ToList();
            var (least, length) = (values.Min(), Math.Max(1, values.Max() - values.Min()));
            for (var i = axis; i < points.Length; i += 3)
                result[i] = box[axis] + Round((double)(points[i] - least) * (box[axis + 2] - box[axis]) / length);
        }
        return result;
    }

    private static int Round(double value) => (int)Math.Floor(value + 0.5);
}
