using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>A line that two people have changed in different ways. A side is null if it does not have the line.</summary>
public sealed record LineConflict(string? Saved, string? Own);

/// <param name="Text">All changes of both. Of each conflict it has one side.</param>
/// <param name="Unmerged">The own text, if it could not be compared. Then <paramref name="Text"/> is the saved one.</param>
public sealed record MergedText(string Text, IReadOnlyList<LineConflict> Conflicts, string? Unmerged = null)
{
    /// <summary>It can be saved without a question.</summary>
    public bool IsClean => Conflicts.Count == 0 && Unmerged is null;
}

/// <summary>Joins two edits of one text, line by line (docs/adr/0079-edits-are-merged-by-lines.md).</summary>
public sealed partial class TextMerge
{
    /// <summary>Longer texts are not merged, because the time can grow with the square of their lines.</summary>
    public const int MaxLines = 2000;

    private readonly string[] _original;
    private readonly Side _saved,
        _own;
    private readonly bool _isHidden;
    private readonly List<string> _lines = [];
    private readonly List<LineConflict> _conflicts = [];

    private TextMerge(string[] original, string[] saved, string[] own, bool isHidden) =>
        (_original, _saved, _own, _isHidden) = (original, new(original, saved), new(original, own), isHidden);

    /// <summary>The words that the saved edit has taken out of lines which the own edit may have moved, or copied if they are
    /// hidden.</summary>
    private HashSet<string> TakenOut =>
        field ??= [
            .. Enumerable
                .Range(0, _original.Length)
                .Where(i => _own.Lines[i] != _original[i] || (_isHidden && _own.AllAdded.Contains(_original[i])))
                .SelectMany(TakenOutOf),
        ];

    /// <param name="original">The text with which both began.</param>
    /// <param name="saved">The current text. The result has its line endings.</param>
    /// <param name="own">In a conflict, the result has its line.</param>
    /// <param name="isHidden">Readers must not get the original again. So in a conflict about words that the saved edit has taken out, the
    /// result has the saved line.</param>
    public static MergedText Of(string original, string saved, string own, bool isHidden = false)
    {
        (original, saved, own) = WithTicksOfBoth(original, saved, own);
        var (before, theirs, ours) = (LinesOf(original), LinesOf(saved), LinesOf(own));
        if (ours.SequenceEqual(theirs))
            return new(saved, []);
        if (before.SequenceEqual(theirs))
            return new(own, []);
        if (Math.Max(before.Length, Math.Max(theirs.Length, ours.Length)) > MaxLines)
            return WithoutOriginal(saved, own);
        var merge = new TextMerge(before, theirs, ours, isHidden);
        for (var i = 0; i < before.Length; i++)
        {
            merge.AddNewLines(i);
            merge.AddLine(i);
        }
        merge.AddNewLines(before.Length);
        var lineEnd = saved.Contains("\r\n", StringComparison.Ordinal) ? "\r\n" : "\n";
        return new(string.Join(lineEnd, merge._lines) + saved[saved.TrimEnd('\r', '\n').Length..], merge._conflicts);
    }

    /// <summary>Without the original, a line that only the own text has can be new, or can have been taken out by somebody else.</summary>
    public static MergedText WithoutOriginal(string saved, string own) =>
        new(saved, [], LinesOf(saved).SequenceEqual(LinesOf(own)) ? null : own);

    /// <summary>The words that the second text has less often than the first. A tick is no word.</summary>
    public static IEnumerable<string> WordsLost(string before, string after)
    {
        var kept = WordsOf(TaskLines.Unticked(after)).ToLookup(word => word);
        return WordsOf(TaskLines.Unticked(before)).CountBy(word => word).Where(w => w.Value > kept[w.Key].Count()).Select(w => w.Key);
    }

    /// <summary>Gives all three texts the boxes that either edit has changed, so that only words are left to merge. If a task has got
    /// quite other words, the original keeps its box. That is a conflict, so the editor checks whether the tick still fits.</summary>
    private static (string Original, string Saved, string Own) WithTicksOfBoth(string original, string saved, string own)
    {
        var (tasks, theirs, ours) = (TaskLines.In(original), TaskLines.In(saved), TaskLines.In(own));
        foreach (var (task, their, our) in tasks.Zip(PlacesIn(theirs), PlacesIn(ours)))
        {
            if (their < 0 || our < 0 || theirs[their].IsDone == ours[our].IsDone)
                continue;
            saved = theirs[their].SetIn(saved, !task.IsDone);
            own = ours[our].SetIn(own, !task.IsDone);
            if (TaskPlaces.IsRewording(theirs[their].Label, ours[our].Label))
                original = task.SetIn(original, !task.IsDone);
        }
        return (original, saved, own);

        int[] PlacesIn(List<TaskLine> edited) => TaskPlaces.Of(tasks, edited, (_, _) => true, MaxLines);
    }

    /// <summary>Without the empty end of a text, which two people who append would both replace.</summary>
    private static string[] LinesOf(string text) => text.TrimEnd('\r', '\n').Split(["\r\n", "\r", "\n"], StringSplitOptions.None);

    private static IEnumerable<string> WordsOf(string? line) => Word().Matches(line ?? "").Select(word => word.Value);

    private static bool Includes(List<string> lines, List<string> part) => lines.ToArray().AsSpan().IndexOf(part.ToArray().AsSpan()) >= 0;

    private IEnumerable<string> TakenOutOf(int line) =>
        _saved.Lines[line] == _original[line] ? [] : WordsOf(TaskLines.Unticked(_original[line])).Except(WordsOf(_saved.Lines[line]));

    private void AddLine(int at)
    {
        var (saved, own) = (_saved.Lines[at], _own.Lines[at]);
        var line = own == _original[at] ? saved : own;
        var bringsBack = line != saved && TakenOut.Overlaps(WordsOf(own).Except(WordsOf(_original[at])));
        if (bringsBack || (line != saved && saved != _original[at]))
        {
            _conflicts.Add(new(saved, own));
            if (_isHidden && (bringsBack || TakenOutOf(at).Intersect(WordsOf(own)).Any()))
                line = saved;
        }
        if (line is not null)
            _lines.Add(line);
    }

    /// <summary>Adds what both have inserted before a line of the original.</summary>
    private void AddNewLines(int before)
    {
        var (saved, own) = (_saved.Added[before], _own.Added[before]);
        // A form that is sent again finds its lines saved.
        if (Includes(saved, own))
            own = [];
        else if (Includes(own, saved))
            saved = [];
        var returning = own.FindAll(line => !_saved.AllAdded.Contains(line) && TakenOut.Overlaps(WordsOf(line)));
        _conflicts.AddRange(returning.Select(line => new LineConflict(null, line)));
        if (_isHidden)
            own = own.FindAll(line => !returning.Contains(line));
        // Rows and items stay with their table or list, also if the other edit adds a paragraph at the same place.
        var (savedHasGap, ownHasGap) = (saved.Exists(string.IsNullOrWhiteSpace), own.Exists(string.IsNullOrWhiteSpace));
        var followsText = !string.IsNullOrWhiteSpace(_lines.LastOrDefault());
        _lines.AddRange(savedHasGap != ownHasGap && savedHasGap == followsText ? own.Concat(saved) : saved.Concat(own));
    }

    /// <summary>In scripts without spaces, each character counts as a word.</summary>
    [GeneratedRegex(@"[\p{L}\p{N}-[\u0E00-\u0EFF\u3040-\u9FFF]]+|\p{L}", RegexOptions.CultureInvariant)]
    private static partial Regex Word();

    /// <summary>One edit, by the lines of the original.</summary>
    private sealed class Side
    {
        public Side(string[] original, string[] edited)
        {
            var (places, next) = (LineAlignment.Of(original, edited), 0);
            foreach (var place in places)
            {
                Added.Add(place < 0 ? [] : [.. edited[next..place]]);
                Lines.Add(place < 0 ? null : edited[place]);
                next = Math.Max(next, place + 1);
            }
            Added.Add([.. edited[next..]]);
            AllAdded = [.. Added.SelectMany(lines => lines)];
        }

        /// <summary>What each line has become; null if it was deleted.</summary>
        public List<string?> Lines { get; } = [];

        /// <summary>The new lines before each line, and after the last one.</summary>
        public List<List<string>> Added { get; } = [];

        public HashSet<string> AllAdded { get; }
    }
}
