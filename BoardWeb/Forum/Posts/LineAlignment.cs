using DiffPlex;
using DiffPlex.Chunkers;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Finds out what an edit has made of each line.</summary>
public static class LineAlignment
{
    /// <summary>For each line before the edit, the index of the equal or changed line after it; -1 if it was deleted. The indexes
    /// increase. The time can grow with the product of both lengths.</summary>
    public static int[] Of(IReadOnlyList<string> before, IReadOnlyList<string> after)
    {
        var places = new int[before.Count];
        Array.Fill(places, -1);
        if (before.Count == 0 || after.Count == 0)
            return places;
        var blocks = Differ.Instance.CreateDiffs(Joined(before), Joined(after), false, false, new LineChunker()).DiffBlocks;
        // Among equal lines, such as the free rows of a table, the comparison can take a filled one for a new one.
        if (before.Count == after.Count && before.Zip(after).Count(pair => pair.First != pair.Second) <= blocks.Sum(b => b.DeleteCountA))
            return [.. Enumerable.Range(0, before.Count)];
        var (from, to) = (0, 0);
        foreach (var block in blocks)
        {
            while (from < block.DeleteStartA)
                places[from++] = to++;
            string[] deleted = [.. before.Skip(from).Take(block.DeleteCountA)];
            string[] inserted = [.. after.Skip(to).Take(block.InsertCountB)];
            if (deleted.Length <= inserted.Length)
                foreach (var (i, partner) in Partners(deleted, inserted).Index())
                    places[from + i] = to + partner;
            else
                foreach (var (i, partner) in Partners(inserted, deleted).Index())
                    places[from + partner] = to + i;
            from += deleted.Length;
            to += inserted.Length;
        }
        while (from < before.Count)
            places[from++] = to++;
        return places;
    }

    /// <summary>The library finds no line in an empty text, so each gets a space.</summary>
    private static string Joined(IReadOnlyList<string> lines) => " " + string.Join("\n ", lines);

    /// <summary>For each of the fewer lines, one of the others. They keep their order, and have as much in common as possible.</summary>
    private static int[] Partners(string[] fewer, string[] more)
    {
        // By the line, and by how many of the others were passed over before it: the best sum for it and all later lines.
        var spare = more.Length - fewer.Length;
        var best = new int[fewer.Length + 1][];
        best[^1] = new int[spare + 1];
        for (var i = fewer.Length - 1; i >= 0; i--)
        {
            best[i] = new int[spare + 1];
            for (var passed = spare; passed >= 0; passed--)
                best[i][passed] = Math.Max(Taking(i, passed), passed < spare ? best[i][passed + 1] : 0);
        }
        var (partners, skipped) = (new int[fewer.Length], 0);
        for (var i = 0; i < fewer.Length; i++)
        {
            while (Taking(i, skipped) < best[i][skipped])
                skipped++;
            partners[i] = i + skipped;
        }
        return partners;

        int Taking(int line, int passed) => InCommon(fewer[line], more[line + passed]) + best[line + 1][passed];
    }

    /// <summary>The number of equal characters at the beginning and at the end.</summary>
    private static int InCommon(string one, string other)
    {
        var (start, end) = (one.AsSpan().CommonPrefixLength(other), 0);
        while (start + end < Math.Min(one.Length, other.Length) && one[^(end + 1)] == other[^(end + 1)])
            end++;
        return start + end;
    }
}
