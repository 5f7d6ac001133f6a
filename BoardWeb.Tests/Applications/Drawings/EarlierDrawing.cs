using Connect.BoardWeb.Features.Drawings;
using Connect.Cli.Local;

namespace Connect.BoardWeb.Tests.Applications.Drawings;

/// <summary>A whiteboard with every kind of edit that release e8f6dad4 had, and how that release showed it. Never change these
/// files.</summary>
internal static class EarlierDrawing
{
    /// <summary>The script of its page.</summary>
    public static string Script => Read("whiteboard.js.txt");

    /// <summary>Its SVG file, without the picture.</summary>
    public static string Svg => Read("picture.svg").TrimEnd();

    /// <param name="picture">The address of its picture.</param>
    public static DrawingEdit[] Edits(string picture) =>
        [
            .. Read("edits.jsonl")
                .Replace("PICTURE", picture, StringComparison.Ordinal)
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => DrawingEdit.Parse(line, new(DrawingFormat.Whiteboard))!),
        ];

    private static string Read(string name) =>
        File.ReadAllText(Path.Combine(Programs.Repository, "BoardWeb.Tests", "Applications", "Drawings", "e8f6dad4", name));
}
