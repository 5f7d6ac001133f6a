using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>A shape that is on a whiteboard.</summary>
/// <param name="X">How far it was moved to the right.</param>
/// <param name="Y">How far it was moved down.</param>
public sealed record Shape(DrawingEdit Edit, int X, int Y)
{
    /// <summary>False if <see cref="Edit"/> is the edit that added it, without a label or a box to follow.</summary>
    internal bool IsDerived { get; init; }
}

/// <summary>A whiteboard. <c>whiteboard-shapes.js</c> has the same rules as <see cref="Shapes"/>.</summary>
public sealed class Whiteboard(DrawingFormat format) : Drawing(format)
{
    /// <summary>Each page loads all edits. 16 MiB are about 25,000 strokes.</summary>
    public const int MaxBytes = 16 << 20;

    private const int EditBytes = 250;

    private readonly List<SavedEdit?> _edits = [];
    private long _bytes;

    public override long Bytes => _bytes;

    public override double Fullness => (double)_bytes / MaxBytes;

    /// <summary>The shapes from back to front, with their changes, and with arrows at their boxes.</summary>
    public List<Shape> Shapes()
    {
        var edits = Effective();
        var moves = new Dictionary<string, int[]>();
        var changes = new Dictionary<string, DrawingEdit>();
        var removed = new HashSet<string>();
        foreach (var edit in edits)
        {
            if (edit.Op == EditOp.Move)
                moves[edit.Key!] = edit.Points!;
            else if (edit.Op == EditOp.Change)
                changes[edit.Key!] = Merged(changes.GetValueOrDefault(edit.Key!, edit), edit);
            else if (edit.Op == EditOp.Remove)
                removed.Add(edit.Key!);
            else if (edit.Op == EditOp.Show)
                removed.Remove(edit.Key!);
        }
        var shapes = edits
            .Where(edit => edit.AddsShape)
            .DistinctBy(edit => edit.Key)
            .Select(edit => ShapeOf(edit, changes.GetValueOrDefault(edit.Key!), moves.GetValueOrDefault(edit.Key!)))
            .ToList();
        var byKey = shapes.ToDictionary(shape => shape.Edit.Key!);
        return [.. shapes.Where(shape => !removed.Contains(shape.Edit.Key!)).Select(shape => ShapeGeometry.Attached(shape, byKey))];
    }

    /// <summary>The pictures that are on it, or that everybody who can draw could bring back with <c>show</c>.</summary>
    internal HashSet<Guid> Pictures() =>
        [.. Effective().Where(edit => edit.AddsShape).DistinctBy(edit => edit.Key).Select(edit => edit.File).OfType<Guid>()];

    /// <remarks>The text has a line <c>KEY X Y</c> for each shape. That of a derived shape continues with its fields.</remarks>
    public override string Hash() =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(Shapes().Select(LineOf)))));

    protected override void Apply(int number, Guid author, DrawingEdit? edit)
    {
        _edits.Add(edit is null ? null : new(IdOf(number), author, edit));
        var letters = (edit?.Text?.Length ?? 0) + (edit?.Label?.Length ?? 0) + (edit?.From?.Length ?? 0) + (edit?.To?.Length ?? 0);
        _bytes += EditBytes + (sizeof(int) * (edit?.Points?.Length ?? 0)) + (sizeof(char) * letters);
    }

    internal override DrawingChanges Describe(IEnumerable<int> numbers, DrawingChanges changes) =>
        changes with
        {
            Edits = [.. numbers.Select(number => _edits[number]).OfType<SavedEdit>()],
        };

    private static DrawingEdit Merged(DrawingEdit earlier, DrawingEdit later) =>
        later with
        {
            Points = later.Points ?? earlier.Points,
            Color = later.Color ?? earlier.Color,
            Width = later.Width ?? earlier.Width,
            Text = later.Text ?? earlier.Text,
            Label = later.Label ?? earlier.Label,
            From = later.From ?? earlier.From,
            To = later.To ?? earlier.To,
        };

    private static Shape ShapeOf(DrawingEdit edit, DrawingEdit? change, int[]? move) =>
        new(change is null ? edit : ShapeGeometry.Changed(edit, change), move?[0] ?? 0, move?[1] ?? 0)
        {
            IsDerived = change is not null || (edit.Label ?? edit.From ?? edit.To) is not null,
        };

    private static string LineOf(Shape shape)
    {
        var (e, culture) = (shape.Edit, CultureInfo.InvariantCulture);
        string Points() => string.Join(',', e.Points!.Select(n => n.ToString(culture)));
        var fields = shape.IsDerived ? string.Create(culture, $" {Points()} {e.Color} {e.Width} {e.Text}|{e.Label}") : "";
        return string.Create(culture, $"{e.Key} {shape.X} {shape.Y}{fields.Replace('\n', '\t')}\n");
    }

    /// <summary>The edits that count, oldest first: those after the last <c>clear</c> that no <c>restore</c> has undone.</summary>
    private List<DrawingEdit> Effective()
    {
        var (edits, end) = (new List<DrawingEdit>(), Guid.AllBitsSet);
        foreach (var (id, _, edit) in _edits.OfType<SavedEdit>().OrderByDescending(saved => saved.Id))
        {
            if (id >= end)
                continue;
            if (edit.Op == EditOp.Clear)
                break;
            if (edit.Op == EditOp.Restore)
                end = After(edit.At!.Value);
            else
                edits.Add(edit);
        }
        edits.Reverse();
        return edits;
    }
}
