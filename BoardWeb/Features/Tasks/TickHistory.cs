using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Features.Tasks;

/// <summary>A text that a post has had.</summary>
/// <param name="By">Who saved it; null for the first text.</param>
/// <param name="Text">Empty if it was erased.</param>
public sealed record TextVersion(Guid? By, string Text);

/// <summary>Finds out from the versions of a post who has ticked its tasks.</summary>
public static class TickHistory
{
    /// <summary>Versions with more tasks are not compared, because the time can grow with their square.</summary>
    public const int MaxTasks = 200;

    /// <summary>Who ticked, by the line of a task in the last version. Tasks are left out if that is unknown.</summary>
    /// <param name="versions">Oldest first.</param>
    public static Dictionary<int, Guid> Of(IReadOnlyList<TextVersion> versions)
    {
        // What an erased version has ticked is not the work of the next editor.
        List<TextVersion> known =
        [
            .. versions
                .Select((version, i) => i > 0 && versions[i - 1].Text.Length == 0 ? version with { By = null } : version)
                .Where(version => version.Text.Length > 0),
        ];
        var (tickers, later) = (new Dictionary<int, Guid>(), TaskLines.In(versions[^1].Text));
        // Each ticked task of the last version, and its index in the version that is looked at.
        var open = later.Index().Where(task => task.Item.IsDone).Select(task => (task.Item.Line, task.Index)).ToList();
        for (var at = known.Count - 1; at > 0 && open.Count > 0; at--)
        {
            var earlier = TaskLines.In(known[at - 1].Text);
            if (Math.Max(earlier.Count, later.Count) > MaxTasks)
                break;
            if (!IsOneClick(earlier, later) && RestoredBy(known, at) is { } restored)
            {
                at = restored + 1;
                continue;
            }
            var places = PlacesIn(earlier, later);
            var traced = open.ToLookup(task => places[task.Index] >= 0 && earlier[places[task.Index]].IsDone);
            if (known[at].By is { } by)
                foreach (var (line, _) in traced[false])
                    tickers[line] = by;
            open = [.. traced[true].Select(task => (task.Line, places[task.Index]))];
            later = earlier;
        }
        return tickers;
    }

    private static bool IsOneClick(List<TaskLine> earlier, List<TaskLine> later) =>
        earlier.Select(task => task.Label).SequenceEqual(later.Select(task => task.Label))
        && earlier.Zip(later).Count(pair => pair.First.IsDone != pair.Second.IsDone) == 1;

    /// <summary>The version whose text returns, if an edit undoes all that its previous editor has done. Its ticks keep their
    /// names.</summary>
    private static int? RestoredBy(List<TextVersion> versions, int edit)
    {
        for (var at = edit - 2; at >= 0 && versions[at + 1].By == versions[edit - 1].By; at--)
            if (versions[at].Text == versions[edit].Text)
                return at;
        return null;
    }

    /// <summary>Otherwise an editor could put any words beside somebody's name.</summary>
    private static bool AreAlike(string one, string other)
    {
        var (words, others) = (one.Split(' '), other.Split(' '));
        return 2 * words.Intersect(others).Count() >= Math.Max(words.Length, others.Length);
    }

    /// <summary>For each later task, the earlier one, also if it was moved or reworded; -1 if it is new.</summary>
    private static int[] PlacesIn(List<TaskLine> earlier, List<TaskLine> later)
    {
        var (before, after) = (earlier.ConvertAll(task => task.Label), later.ConvertAll(task => task.Label));
        var places = LineAlignment.Of(after, before);
        for (var i = 0; i < places.Length; i++)
        {
            if (places[i] >= 0 && before[places[i]] == after[i])
                continue;
            var isReworded = places[i] >= 0 && !before.Contains(after[i]) && !after.Contains(before[places[i]]);
            if (!isReworded || !AreAlike(before[places[i]], after[i]))
                places[i] = before.Count(label => label == after[i]) == 1 ? before.IndexOf(after[i]) : -1;
        }
        return places;
    }
}
