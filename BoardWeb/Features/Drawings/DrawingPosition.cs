using System.Globalization;
using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Which edits of a drawing somebody has. It means the same on every node.</summary>
/// <param name="Marks">The latest edit of each origin.</param>
/// <param name="Count">The number of edits. It shows if a repair or an import has added older ones since.</param>
public sealed record DrawingPosition(Watermarks Marks, int Count)
{
    /// <summary>Before the first edit.</summary>
    public static readonly DrawingPosition Start = new(Watermarks.None, 0);

    /// <summary>Reads <see cref="ToString"/>; null if the text is not valid.</summary>
    public static DrawingPosition? Parse(string text) =>
        text.Split('~') is [var origins, var edits]
        && int.TryParse(edits, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && (origins.Length == 0 ? Watermarks.None : Watermarks.Parse(origins)) is { } marks
            ? new(marks, count)
            : null;

    /// <summary><c>1.ID,2.ID~COUNT</c></summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Marks}~{Count}");
}
