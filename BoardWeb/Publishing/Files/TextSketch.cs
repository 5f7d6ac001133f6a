using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Replaces the letters of an SVG file by strokes of their color and size, which the decoder can draw without fonts.</summary>
internal static partial class TextSketch
{
    /// <summary>Enough for the lettering of a logo. Each becomes two elements.</summary>
    private const int MaxLetters = 200;

    /// <summary>The usual width of a letter, in hundredths of the font size.</summary>
    private const int Pitch = 56;

    /// <summary>A copy of the drawing, with strokes.</summary>
    public static XElement Of(XElement drawing)
    {
        var (root, svg, left) = (new XElement(drawing), drawing.Name.Namespace, MaxLetters);
        var parts = root.Descendants(svg + "text").DescendantsAndSelf().Distinct().ToList();
        foreach (var run in parts.Nodes().OfType<XText>().ToList())
        {
            var letters = Math.Min(run.Value.Trim().Length, left);
            left -= letters;
            run.ReplaceWith(letters == 0 ? null : StrokesFor(run, letters, svg));
        }
        // Groups pass on colors and sizes as these elements do. Rules that name the elements get a class instead.
        foreach (var part in parts.Where(part => part.Name.LocalName is "text" or "tspan" or "textPath"))
        {
            part.SetAttributeValue("class", $"{(string?)part.Attribute("class")} was-{part.Name.LocalName}");
            part.Name = svg + "g";
        }
        foreach (var style in root.Descendants(svg + "style").ToList())
            style.Value = Selector().Replace(style.Value, ".was-$0");
        return root;
    }

    private static XElement StrokesFor(XText run, int letters, XNamespace svg)
    {
        var anchor = run.Ancestors().Attributes().Select(a => Anchor().Match(a.ToString())).FirstOrDefault(found => found.Success);
        var start = anchor?.Groups[1].Value switch
        {
            "middle" => -letters * Pitch / 2,
            "end" => -letters * Pitch,
            _ => 0,
        };
        var strokes = Enumerable.Range(0, 2 * letters).Select(i => Stroke(start + (i * Pitch / 2)));
        return new(svg + "svg", Position("x"), Position("y"), new XAttribute("overflow", "visible"), strokes);

        XAttribute Position(string axis) =>
            new(axis, run.Ancestors().Where(e => e.Name != svg + "svg").Attributes(axis).FirstOrDefault()?.Value.Split(' ', ',')[0] ?? "0");

        XElement Stroke(int x) =>
            new(
                svg + "rect",
                new XAttribute("x", FormattableString.Invariant($"{x / 100.0}em")),
                new XAttribute("y", "-0.7em"),
                new XAttribute("width", "0.1em"),
                new XAttribute("height", "0.7em")
            );
    }

    [GeneratedRegex(@"(?<![\w.#-])(?:text|tspan|textPath)(?![\w-])", RegexOptions.CultureInvariant)]
    private static partial Regex Selector();

    [GeneratedRegex(@"text-anchor\W+(\w+)", RegexOptions.CultureInvariant)]
    private static partial Regex Anchor();
}
