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

    /// <summary>The keys of the shapes that were ever removed.</summary>
    private readonly HashSet<string?> _removed = [];

    /// <summary>The latest edit that adds no shape, and the latest <c>clear</c> or <c>restore</c>.</summary>
    private Guid _lastChange,
        _lastModeration;

    public override long Bytes => _bytes;

    public override double Fullness => (double)_bytes / MaxBytes;

    /// <summary>The shapes from back to front, with their changes, and with arrows at their boxes.</summary>
    public List<Shape> Shapes()
    {
        var states = States();
        var byKey = states.ToDictionary(state => state.Key, ShapeOf);
        return [.. states.Where(state => state.Removal is null).Select(state => ShapeGeometry.Attached(byKey[state.Key], byKey))];
    }

    /// <summary>The pictures that are on it, or that everybody who can draw could bring back with <c>show</c>.</summary>
    internal HashSet<Guid> Pictures() => [.. States().Select(state => state.Added.Edit.File).OfType<Guid>()];

    /// <summary>The keys of the shapes that were removed before this id, and not shown since.</summary>
    internal HashSet<string> RemovedBefore(Guid id) => [.. States().Where(state => state.Removal < id).Select(state => state.Key)];

    /// <remarks>The text has a line <c>KEY X Y</c> for each shape. That of a derived shape continues with its fields.</remarks>
    public override string Hash() =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(Shapes().Select(LineOf)))));

    /// <summary>Those who draw share the history, except what a moderator took out. Others get only the present state.</summary>
    protected override Guid LastTakenOut(bool draws) => draws ? _lastModeration : _lastChange;

    protected override void Apply(int number, Guid author, DrawingEdit? edit)
    {
        _edits.Add(edit is null ? null : new(IdOf(number), author, edit));
        if (edit is { AddsShape: false })
            _lastChange = Later(_lastChange, IdOf(number));
        if (edit is { IsForModerators: true })
            _lastModeration = Later(_lastModeration, IdOf(number));
        if (edit is { Op: EditOp.Remove })
            _removed.Add(edit.Key);
        var letters = (edit?.Text?.Length ?? 0) + (edit?.Label?.Length ?? 0) + (edit?.From?.Length ?? 0) + (edit?.To?.Length ?? 0);
        _bytes += EditBytes + (sizeof(int) * (edit?.Points?.Length ?? 0)) + (sizeof(char) * letters);
    }

    internal override DrawingChanges Describe(IEnumerable<int> numbers, DrawingChanges changes)
    {
        List<SavedEdit> edits = [.. numbers.Select(number => _edits[number]).OfType<SavedEdit>()];
        var oldest = edits.Select(saved => BringsBack(saved.Edit) ? Guid.Empty : saved.Id).Append(changes.Oldest);
        return changes with { Edits = edits, Oldest = oldest.Min() };

        bool BringsBack(DrawingEdit edit) =>
            edit.Op is EditOp.Show or EditOp.Restore || _removed.Contains(edit.From) || _removed.Contains(edit.To);
    }

    /// <summary>The earlier edits of each present shape get its present values. All of them are sent, because other values can have
    /// become the present ones.</summary>
    protected override DrawingChanges WithoutHistory(DrawingChanges changes, DrawingPosition position, Guid start)
    {
        // An arrow needs the position of its box, also if that was removed.
        var boxes = Shapes().SelectMany(shape => new[] { shape.Edit.From, shape.Edit.To }).ToHashSet();
        var needed = States().Where(s => s.Removal is null || (s.Added.Edit.IsBox && boxes.Contains(s.Key))).ToDictionary(s => s.Key);
        var earlier =
            from saved in _edits.OfType<SavedEdit>()
            where saved.Id < start
            let edit = saved.Edit.Op is EditOp.Remove or EditOp.Show or EditOp.Clear or EditOp.Restore
                ? new DrawingEdit(saved.Edit.Op, saved.Edit.Key, At: saved.Edit.At)
                : needed.GetValueOrDefault(saved.Edit.Key!)?.PresentFormOf(saved)
            where edit is not null
            select saved with
            {
                Edit = edit,
            };
        return changes with { Edits = [.. earlier, .. changes.Edits.Where(saved => saved.Id >= start)] };
    }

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

    private static Shape ShapeOf(ShapeState state) =>
        new(state.Changed, state.Move?[0] ?? 0, state.Move?[1] ?? 0)
        {
            IsDerived = state.Change is not null || (state.Added.Edit.Label ?? state.Added.Edit.From ?? state.Added.Edit.To) is not null,
        };

    private static string LineOf(Shape shape)
    {
        var (e, culture) = (shape.Edit, CultureInfo.InvariantCulture);
        string Points() => string.Join(',', e.Points!.Select(n => n.ToString(culture)));
        var fields = shape.IsDerived ? string.Create(culture, $" {Points()} {e.Color} {e.Width} {e.Text}|{e.Label}") : "";
        return string.Create(culture, $"{e.Key} {shape.X} {shape.Y}{fields.Replace('\n', '\t')}\n");
    }

    /// <summary>All shapes from back to front, also the removed ones.</summary>
    private List<ShapeState> States()
    {
        var edits = Effective();
        List<ShapeState> states = [.. edits.Where(e => e.Edit.AddsShape).DistinctBy(e => e.Edit.Key).Select(e => new ShapeState(e))];
        var byKey = states.ToDictionary(state => state.Key);
        foreach (var (id, _, edit) in edits)
        {
            if (!byKey.TryGetValue(edit.Key!, out var state))
                continue;
            if (edit.Op == EditOp.Move)
                state.Move = edit.Points;
            else if (edit.Op == EditOp.Change)
                state.Change = Merged(state.Change ?? edit, edit);
            else if (edit.Op == EditOp.Remove)
                state.Removal ??= id;
            else if (edit.Op == EditOp.Show)
                state.Removal = null;
        }
        return states;
    }

    /// <summary>The edits that count, oldest first: those after the last <c>clear</c> that no <c>restore</c> has undone.</summary>
    private List<SavedEdit> Effective()
    {
        var (edits, end) = (new List<SavedEdit>(), Guid.AllBitsSet);
        foreach (var saved in _edits.OfType<SavedEdit>().OrderByDescending(saved => saved.Id))
        {
            if (saved.Id >= end)
                continue;
            if (saved.Edit.Op == EditOp.Clear)
                break;
            if (saved.Edit.Op == EditOp.Restore)
                end = After(saved.Edit.At!.Value);
            else
                edits.Add(saved);
        }
        edits.Reverse();
        return edits;
    }

    /// <summary>The edit that added a shape, and the result of the others about it.</summary>
    private sealed class ShapeState(SavedEdit added)
    {
        public SavedEdit Added => added;
        public string Key => added.Edit.Key!;
        public DrawingEdit? Change { get; set; }
        public int[]? Move { get; set; }

        /// <summary>The id since which it is removed; null while it is shown.</summary>
        public Guid? Removal { get; set; }

        public DrawingEdit Changed => Change is null ? added.Edit : ShapeGeometry.Changed(added.Edit, Change);

        /// <summary>One of its edits with the present values; null if it has no effect. A removed box gets no content.</summary>
        public DrawingEdit? PresentFormOf(SavedEdit saved)
        {
            var edit = saved.Edit.Op switch
            {
                EditOp.Move => Move is null ? null : new(EditOp.Move, Key, Move),
                EditOp.Change => Change,
                _ when saved.Id != added.Id => null,
                EditOp.Pen => Changed with { Points = added.Edit.Points }, // stretching a stroke twice would round its points twice
                _ => Changed,
            };
            return edit is null || Removal is null
                ? edit
                : edit with
                {
                    Op = edit.Op == EditOp.Picture ? EditOp.Rectangle : edit.Op,
                    Text = null,
                    Label = null,
                };
        }
    }
}
