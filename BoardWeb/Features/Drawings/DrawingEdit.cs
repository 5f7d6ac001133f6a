using System.Text.Json;
using System.Text.Json.Serialization;
using Connect.Node.Files;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>The values of <see cref="DrawingEdit.Op"/>. docs/use/drawings.md lists the fields of each.</summary>
public static class EditOp
{
    /// <summary>They add a shape to a whiteboard.</summary>
    public const string Pen = "pen",
        Line = "line",
        Arrow = "arrow",
        Rectangle = "rectangle",
        Ellipse = "ellipse",
        Text = "text",
        Picture = "picture";

    /// <summary>They change a shape. Of each shape, the latest move counts, and the latest of the other two.</summary>
    public const string Move = "move",
        Remove = "remove",
        Show = "show";

    /// <summary>Sets fields of a shape. Of each field, the latest value counts.</summary>
    public const string Change = "change";

    /// <summary>Sets one pixel of a canvas.</summary>
    public const string Pixel = "pixel";

    /// <summary>Only for moderators.</summary>
    public const string Clear = "clear",
        Restore = "restore",
        Protect = "protect",
        Unprotect = "unprotect";
}

/// <summary>One change of a whiteboard or a canvas.</summary>
/// <param name="Op">The operation, like <c>pen</c> or <c>move</c>.</param>
/// <param name="Key">The name of a shape: 8 to 32 random letters and digits. If several edits add the same one, the first counts.</param>
/// <param name="Points">Coordinates: x, y, x, y. A pen has a pressure from 0 to 100 after each y.</param>
/// <param name="Color">Like <c>#ff4500</c>.</param>
/// <param name="Width">The width of a line, or the height of letters: 1 to 400.</param>
/// <param name="Text">A text, or the address of a picture.</param>
/// <param name="At">The time whose state is restored.</param>
public sealed record DrawingEdit(
    string? Op,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Key = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int[]? Points = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Color = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] int? Width = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Text = null,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] DateTimeOffset? At = null
)
{
    /// <summary>Pages split longer strokes.</summary>
    public const int MaxPenPoints = 600;

    /// <summary>The longest JSON of a valid edit has fewer characters.</summary>
    public const int MaxLength = CoreTables.MaxDrawingEdit;

    public const int MaxTextLength = 500;

    /// <summary>In each direction. A screen shows about 2,000.</summary>
    public const int MaxCoordinate = 1_000_000;

    private const int MaxWidth = 400;

    private const string NoControls = "not only spaces, and no control characters except \\n";

    /// <summary>The text in the middle of a rectangle, an ellipse, a line or an arrow. Empty for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Label { get; init; }

    /// <summary>The key of the rectangle, ellipse or picture that the start of a line or an arrow follows. Empty for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? From { get; init; }

    /// <summary>The same for its end.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? To { get; init; }

    internal bool IsLine => Op is EditOp.Line or EditOp.Arrow;

    /// <summary>Lines and arrows can follow it.</summary>
    internal bool IsBox => Op is EditOp.Rectangle or EditOp.Ellipse or EditOp.Picture;

    internal bool TakesLabel => IsLine || Op is EditOp.Rectangle or EditOp.Ellipse;

    internal bool AddsShape =>
        Op is EditOp.Pen or EditOp.Line or EditOp.Arrow or EditOp.Rectangle or EditOp.Ellipse or EditOp.Text or EditOp.Picture;

    internal bool IsForModerators => Op is EditOp.Clear or EditOp.Restore or EditOp.Protect or EditOp.Unprotect;

    /// <summary>The id of its picture; null if it adds none.</summary>
    internal Guid? File => Op == EditOp.Picture ? FileAddress.Of(Text)?.Id : null;

    /// <summary>Reads a row; null if it is not a valid edit for this format.</summary>
    public static DrawingEdit? Parse(string json, DrawingFormat format)
    {
        try
        {
            return EditRowText.Read(json) is { } edit && edit.Fault(format) is null ? edit : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The text of its row.</summary>
    public string ToJson() => JsonSerializer.Serialize(this, JsonSerializerOptions.Web);

    /// <summary>What is wrong, as a message for a programmer; null if it is valid.</summary>
    public string? Fault(DrawingFormat format) =>
        this switch
        {
            { Points.Length: > 3 * MaxPenPoints } => $"An edit can have at most {MaxPenPoints} points.",
            { Points: { } all } when all.Any(n => n is < -MaxCoordinate or > MaxCoordinate) =>
                $"Coordinates must be within ±{MaxCoordinate}.",
            { Key: { } key } when !IsKey(key) => "'key' must be 8 to 32 letters or digits.",
            { From: { Length: > 0 } start } when !IsKey(start) => "'from' must be the key of a shape, or empty.",
            { To: { Length: > 0 } end } when !IsKey(end) => "'to' must be the key of a shape, or empty.",
            { Color: { } color } when !DrawingFormat.IsColor(color) => "'color' must look like #ff4500.",
            { Width: < 1 or > MaxWidth } => $"'width' must be 1 to {MaxWidth}.",
            { Text: { } text } when !IsText(text) => $"'text' must have 1 to {MaxTextLength} characters, {NoControls}.",
            { Label: { Length: > 0 } label } when !IsText(label) => $"'label' can have {MaxTextLength} characters, {NoControls}.",
            { Op: EditOp.Restore, At: null } => "'restore' needs the time in 'at'.",
            _ => format.IsCanvas ? CanvasFault(format) : WhiteboardFault(),
        };

    private static bool IsKey(string key) => key.Length is >= 8 and <= 32 && key.All(char.IsAsciiLetterOrDigit);

    /// <summary>Control characters and U+FFFE and U+FFFF are not allowed in SVG.</summary>
    private static bool IsText(string text) =>
        text.Length <= MaxTextLength
        && !string.IsNullOrWhiteSpace(text)
        && !text.Any(c => (char.IsControl(c) && c != '\n') || c >= '\uFFFE');

    private string? WhiteboardFault() =>
        this switch
        {
            { Op: EditOp.Clear or EditOp.Restore } => null,
            { AddsShape: false, Op: not (EditOp.Move or EditOp.Remove or EditOp.Show or EditOp.Change) } =>
                "A whiteboard has no such 'op'.",
            { Key: null } => $"'{Op}' needs a 'key'.",
            { Op: EditOp.Remove or EditOp.Show } => null,
            { Op: EditOp.Change, Points: null, Color: null, Width: null, Text: null, Label: null, From: null, To: null } =>
                "'change' needs 'points', 'color', 'width', 'text', 'label', 'from' or 'to'.",
            { Op: EditOp.Change, Points: null or [_, _] or [_, _, _, _] } => null,
            { Op: EditOp.Move or EditOp.Text, Points: not [_, _] } => $"'{Op}' needs 'points' with x and y.",
            { Op: EditOp.Move } => null,
            { Op: EditOp.Pen } when Points is not { Length: > 0 } || Points.Length % 3 != 0 =>
                "'pen' needs x, y and pressure for each point.",
            { Op: not (EditOp.Pen or EditOp.Text), Points: not [_, _, _, _] } => $"'{Op}' needs 'points' with x and y of two points.",
            { Op: EditOp.Picture } => FileAddress.Of(Text) is null ? "'picture' needs the address of an uploaded picture in 'text'." : null,
            { Op: EditOp.Text, Text: null } => "'text' needs a 'text'.",
            { Color: null } or { Width: null } => $"'{Op}' needs 'color' and 'width'.",
            _ => null,
        };

    private string? CanvasFault(DrawingFormat format)
    {
        bool Has(int x, int y) => x >= 0 && y >= 0 && x < format.Width && y < format.Height;
        return Op switch
        {
            EditOp.Pixel when Points is [var x, var y, var color] && Has(x, y) && color >= 0 && color < format.Colors.Count => null,
            EditOp.Pixel =>
                $"'x' must be 0 to {format.Width - 1}, 'y' 0 to {format.Height - 1}, and 'color' 0 to {format.Colors.Count - 1}.",
            not (EditOp.Restore or EditOp.Protect or EditOp.Unprotect) => "A canvas has no such 'op'.",
            _ when Points is [var left, var top, var right, var bottom]
                    && Has(left, top)
                    && Has(right, bottom)
                    && left <= right
                    && top <= bottom => null,
            _ => $"'{Op}' needs 'points' with the left, top, right and bottom pixel of an area on the canvas.",
        };
    }
}

/// <summary>An edit that was saved. Its id contains its time.</summary>
public sealed record SavedEdit(Guid Id, Guid Author, DrawingEdit Edit);
