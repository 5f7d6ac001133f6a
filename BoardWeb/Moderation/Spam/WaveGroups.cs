namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>Says which posts belong to one wave. It has no I/O.</summary>
public static class WaveGroups
{
    /// <summary>The maximum number of pairs of posts that one page compares.</summary>
    private const int MaxComparisons = 500_000;

    /// <summary>The largest wave first. A public post brings in no further ones, so a wave does not spread into a discussion.</summary>
    public static List<List<Sample>> In(IReadOnlyList<Sample> recent)
    {
        List<HashSet<Guid>> groups = [];
        HashSet<Guid> grouped = [];
        var waiting = recent.Where(sample => sample.Trust == Trust.Held).ToList();
        var held = waiting.Select(sample => sample.Post).ToHashSet();
        for (var left = MaxComparisons; left > 0 && waiting.Count > 0; left -= recent.Count)
        {
            // Posts outside of all waves go first, so that a large wave does not use up the comparisons.
            var next = Math.Max(0, waiting.FindIndex(sample => !grouped.Contains(sample.Post)));
            var seed = waiting[next];
            waiting.RemoveAt(next);
            if (new Repetition(seed, [.. recent.Where(other => other.Post != seed.Post)]) is not { IsSuspect: true } repetition)
                continue;
            HashSet<Guid> wave = [seed.Post, .. repetition.Matches.Select(match => match.Other.Post)];
            grouped.UnionWith(wave);
            foreach (var joined in groups.FindAll(group => group.Overlaps(wave.Where(held.Contains))))
            {
                wave.UnionWith(joined);
                groups.Remove(joined);
            }
            groups.Add(wave);
        }
        return
        [
            .. groups
                .Select(group => recent.Where(sample => sample.Trust != Trust.Gone && group.Contains(sample.Post)).ToList())
                .Where(wave => wave.Exists(sample => sample.Author != wave[0].Author))
                .OrderByDescending(wave => wave.Count),
        ];
    }

    /// <summary>Nearly all posts of the wave lead somewhere, and this one does not, or only in a quote. Scripts copy real questions
    /// and add a link, and people quote spam to complain about it.</summary>
    public static bool MayBeHonest(Sample post, List<Sample> wave) =>
        post.Print.Leads.Count == 0 && wave.Count(other => other.Print.Leads.Count == 0) <= Math.Max(1, wave.Count / 20);
}
