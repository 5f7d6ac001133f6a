using System.Security.Cryptography;
using System.Text;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>A shape that is on a whiteboard.</summary>
/// <param name="X">How far it was moved to the right.</param>
/// <param name="Y">How far it was moved down.</param>
public sealed record Shape(DrawingEdit Edit, int X, int Y);

/// <summary>A whiteboard. <c>fold</c> in <c>whiteboard.js</c> has the same rules as <see cref="Shapes"/>.</summary>
public sealed class Whiteboard(DrawingFormat format) : Drawing(format)
{
    /// <summary>Each page loads all edits. 16 MiB are about 25,000 strokes.</summary>
    public const int MaxBytes = 16 << 20;

    private const int EditBytes = 250;

    private readonly List<SavedEdit?> _edits = [];
    private long _bytes;

    public override long Bytes => _bytes;

    public override double Fullness => (double)_bytes / MaxBytes;

    /// <summary>The shapes from back to front.</summary>
    public List<Shape> Shapes()
    {
        var edits = Effective();
        var moves = new Dictionary<string, int[]>();
        var removed = new HashSet<string>();
        foreach (var edit in edits)
        {
            if (edit.Op == EditOp.Move)
                moves[edit.Key!] = edit.Points!;
            else if (edit.Op == EditOp.Remove)
                removed.Add(edit.Key!);
            else if (edit.Op == EditOp.Show)
                removed.Remove(edit.Key!);
        }
        return
        [
            .. edits
                .Where(edit => edit.AddsShape && !removed.Contains(edit.Key!))
                .DistinctBy(edit => edit.Key)
                .Select(edit => moves.GetValueOrDefault(edit.Key!) is [var x, var y] ? new Shape(edit, x, y) : new(edit, 0, 0)),
        ];
    }

    /// <remarks>The text has a line <c>KEY X Y</c> for each shape.</remarks>
    public override string Hash() =>
        Convert.ToHexStringLower(
            SHA256.HashData(
                Encoding.UTF8.GetBytes(string.Concat(Shapes().Select(s => FormattableString.Invariant($"{s.Edit.Key} {s.X} {s.Y}\n"))))
            )
        );

    protected override void Apply(int number, Guid author, DrawingEdit? edit)
    {
        _edits.Add(edit is null ? null : new(IdOf(number), author, edit));
        _bytes += EditBytes + (sizeof(int) * (edit?.Points?.Length ?? 0)) + (sizeof(char) * (edit?.Text?.Length ?? 0));
    }

    internal override DrawingChanges Describe(IEnumerable<int> numbers, DrawingChanges changes) =>
        changes with
        {
            Edits = [.. numbers.Select(number => _edits[number]).OfType<SavedEdit>()],
        };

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
