namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Finds the tasks of one text in another version of it.</summary>
public static class TaskPlaces
{
    /// <summary>Texts with more tasks are not aligned, because the time can grow with their square.</summary>
    public const int MaxTasks = 200;

    /// <summary>For each of some tasks, its index among the others, also if it was moved or reworded; -1 if they lack it.</summary>
    /// <param name="areAlike">Whether a reworded task is still the same one.</param>
    /// <param name="most">With more tasks, reworded ones are not found.</param>
    public static int[] Of(List<TaskLine> tasks, List<TaskLine> others, Func<string, string, bool> areAlike, int most = MaxTasks)
    {
        var (labels, known) = (tasks.ConvertAll(task => task.Label), others.ConvertAll(task => task.Label));
        var places = Math.Max(labels.Count, known.Count) <= most ? LineAlignment.Of(labels, known) : [.. labels.Select(_ => -1)];
        var indexes = known.Index().ToLookup(label => label.Item, label => label.Index);
        for (var i = 0; i < places.Length; i++)
        {
            if (places[i] >= 0 && known[places[i]] == labels[i])
                continue;
            var isReworded = places[i] >= 0 && !indexes.Contains(labels[i]) && !labels.Contains(known[places[i]]);
            if (!isReworded || !areAlike(known[places[i]], labels[i]))
                places[i] = indexes[labels[i]].Count() == 1 ? indexes[labels[i]].First() : -1;
        }
        return places;
    }

    /// <summary>True if at least half of the words of each are in both.</summary>
    public static bool AreAlike(string one, string other)
    {
        var (words, others) = (one.Split(' '), other.Split(' '));
        return 2 * words.Intersect(others).Count() >= Math.Max(words.Length, others.Length);
    }

    /// <summary>True if a tick on one label clearly means the other one too.</summary>
    public static bool IsRewording(string one, string other) =>
        AreAlike(one, other)
        || one.Contains(other, StringComparison.OrdinalIgnoreCase)
        || other.Contains(one, StringComparison.OrdinalIgnoreCase);

    /// <summary>A text with the changes of boxes that lead from one version to another. It gets none of their words.</summary>
    /// <param name="after">It has the words of <paramref name="before"/>.</param>
    public static string Repeat(string before, string after, string text)
    {
        var (ticked, tasks) = (TaskLines.In(after), TaskLines.In(text));
        var places = Of(ticked, tasks, IsRewording);
        foreach (var (was, now, place) in TaskLines.In(before).Zip(ticked, places))
            if (was.IsDone != now.IsDone && place >= 0)
                text = tasks[place].SetIn(text, now.IsDone);
        return text;
    }
}
