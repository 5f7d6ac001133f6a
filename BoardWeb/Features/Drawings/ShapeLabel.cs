using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>The label of a shape, broken into lines. It depends on estimated widths of letters, not on fonts, so that all pages and the SVG
/// file have the same lines. <c>whiteboard-labels.js</c> has the same rules.</summary>
/// <param name="Size">The height of the letters.</param>
/// <param name="X">Its center, before the shape was moved.</param>
internal sealed partial record ShapeLabel(IReadOnlyList<string> Lines, int Size, double X, double Y)
{
    /// <summary>The distance between two lines, as a share of the height of the letters.</summary>
    public const double LineHeight = 1.25;

    /// <summary>The height of the letters on a line or an arrow.</summary>
    private const int SizeOnLines = 30;

    /// <summary>A box has the first of these heights with which its label fits, or else the last.</summary>
    private static readonly int[] Sizes = [42, 36, 30, 24, 20, 16, 12];

    public double Width => Lines.Max(WidthOf) * Size / 100.0;

    public double Height => Lines.Count * Size * LineHeight;

    /// <summary>The baseline of the first line.</summary>
    public double Baseline => Y - (Height / 2) + Size;

    /// <summary>Null if the shape has no label.</summary>
    public static ShapeLabel? Of(DrawingEdit shape)
    {
        if (!shape.TakesLabel || shape is not { Label: { Length: > 0 } text, Points: [var left, var top, var right, var bottom] })
            return null;
        var label = new ShapeLabel(text.Split('\n'), SizeOnLines, (left + right) / 2.0, (top + bottom) / 2.0);
        if (shape.IsLine)
            return label;
        var percent = shape.Op == EditOp.Ellipse ? 75 : 90;
        var (width, height) = (Math.Abs(right - left) * percent / 100.0, Math.Abs(bottom - top) * percent / 100.0);
        foreach (var size in Sizes)
        {
            label = label with { Lines = [.. text.Split('\n').SelectMany(line => Wrap(line, width * 100 / size))], Size = size };
            if (label.Width <= width && label.Height <= height)
                break;
        }
        return label;
    }

    /// <summary>In hundredths of the height of the letters. Chinese, Japanese and Korean ones are square.</summary>
    private static int WidthOf(string text) => text.Sum(c => c is >= '\u2E80' and < '\uD800' ? 100 : 62);

    /// <param name="width">In the unit of <see cref="WidthOf"/>.</param>
    private static IEnumerable<string> Wrap(string text, double width)
    {
        var (line, used) = ("", 0);
        foreach (var word in Words().Matches(text).Select(match => match.Value))
        {
            if (used > 0 && used + WidthOf(word.TrimEnd(' ')) > width)
            {
                yield return line.TrimEnd(' ');
                (line, used) = ("", 0);
            }
            (line, used) = (line + word, used + WidthOf(word));
        }
        yield return line.TrimEnd(' ');
    }

    /// <summary>A word with the spaces after it. Chinese and Japanese can be broken after each character.</summary>
    [GeneratedRegex(@"([^ \u2E80-\u9FFF]+|[\u2E80-\u9FFF]) *")]
    private static partial Regex Words();
}
