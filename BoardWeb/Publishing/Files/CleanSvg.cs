using System.Text;
using System.Xml;
using System.Xml.Linq;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>An SVG file without scripts, references to other files, and the notes of its editor, which can name folders.</summary>
/// <param name="Shapes">The drawing without its text. The decoder cannot open fonts.</param>
/// <param name="WithText">The whole drawing; null if it has no text.</param>
/// <param name="Sketch">The drawing with a <see cref="TextSketch"/>; null if it has no text.</param>
public sealed record CleanSvg(byte[] Shapes, byte[]? WithText, byte[]? Sketch)
{
    /// <summary>libxml2 reads no deeper elements either.</summary>
    private const int MaxDepth = 256;

    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg",
        Link = "http://www.w3.org/1999/xlink";

    /// <summary>Animations can set any attribute.</summary>
    private static readonly string[] Unwanted = ["script", "foreignObject", "metadata", "animate", "set", "handler", "listener"];

    private static readonly string[] Embedded = ["#", "data:image/png", "data:image/jp", "data:image/gif", "data:image/webp"];

    /// <summary>Illustrator defines entities in the file. Nothing outside the file is read.</summary>
    private static readonly XmlReaderSettings Reading = new()
    {
        DtdProcessing = DtdProcessing.Parse,
        XmlResolver = null,
        MaxCharactersFromEntities = 1 << 20,
        IgnoreComments = true,
        IgnoreProcessingInstructions = true,
    };

    /// <exception cref="XmlException">It is no valid XML.</exception>
    /// <returns>Null if it is XML of another kind.</returns>
    public static CleanSvg? Of(byte[] bytes)
    {
        if (Read(bytes) is not { Name.LocalName: "svg" } root)
            return null;
        foreach (var element in root.DescendantsAndSelf().Where(e => e.Name.Namespace == XNamespace.None))
            element.Name = Svg + element.Name.LocalName;
        root.Descendants().Where(e => e.Name.Namespace != Svg || Unwanted.Contains(e.Name.LocalName)).Remove();
        root.DescendantsAndSelf().Attributes().Where(a => !IsWanted(a)).Remove();
        var texts = root.Descendants(Svg + "text").ToList();
        var whole = texts.Exists(text => !string.IsNullOrWhiteSpace(text.Value)) ? BytesOf(root) : null;
        var sketch = whole is null ? null : BytesOf(TextSketch.Of(root));
        texts.Remove();
        return root.Name.Namespace == Svg ? new(BytesOf(root), whole, sketch) : null;
    }

    private static XElement? Read(byte[] bytes)
    {
        using (var check = XmlReader.Create(new MemoryStream(bytes), Reading))
        {
            while (check.Read())
                if (check.Depth > MaxDepth)
                    return null;
        }
        using var reader = XmlReader.Create(new MemoryStream(bytes), Reading);
        return XDocument.Load(reader).Root;
    }

    private static bool IsWanted(XAttribute attribute)
    {
        var name = attribute.Name;
        if (attribute.IsNamespaceDeclaration)
            return attribute.Value == Link.NamespaceName;
        if (name == "href" || name == Link + "href")
            return Array.Exists(Embedded, start => attribute.Value.TrimStart().StartsWith(start, StringComparison.OrdinalIgnoreCase));
        return name == XNamespace.Xml + "space"
            || (name.Namespace == XNamespace.None && !name.LocalName.StartsWith("on", StringComparison.OrdinalIgnoreCase));
    }

    private static byte[] BytesOf(XElement root) => Encoding.UTF8.GetBytes(root.ToString(SaveOptions.DisableFormatting));
}
