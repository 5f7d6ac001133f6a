using System.Text.RegularExpressions;

namespace Connect.Backup.Restoring;

/// <summary>Who has changed a text.</summary>
internal enum Editor
{
    Owner,
    Moderator,

    /// <summary>Somebody who has added to a shared post.</summary>
    Coauthor,
}

/// <summary>Decides which later versions of a text stay when a board goes back in time, so that words which were taken out do not
/// return. All other changes can be the damage that the restore undoes. Pure.</summary>
internal static partial class WordRemoval
{
    /// <summary>The last version of a moderator stays if it lacks a word of that time which a moderator has taken out. The owner's
    /// account can be stolen, so a version of theirs stays only if it adds no word, and the removed words have not returned.</summary>
    /// <param name="text">The text at the time of the restore.</param>
    /// <param name="later">Its later versions, the oldest first.</param>
    /// <returns>The indexes of those that stay.</returns>
    public static List<int> Kept(string text, IReadOnlyList<(Editor By, string Text)> later)
    {
        var words = WordsOf(text);
        var versions = later.Select(version => WordsOf(version.Text)).ToList();
        var byEditor = Enumerable.Range(0, later.Count).ToLookup(at => later[at].By);
        var moderated = byEditor[Editor.Moderator].LastOrDefault(-1);
        var takenOut = byEditor[Editor.Moderator].SelectMany(at => Missing(versions.ElementAtOrDefault(at - 1) ?? words, versions[at]));
        List<int> kept = [];
        if (moderated >= 0 && Missing(words, versions[moderated]).Intersect(takenOut).Any())
        {
            kept.Add(moderated);
            words = versions[moderated];
        }
        var shortened = byEditor[Editor.Owner]
            .Where(at => at > kept.LastOrDefault(-1) && !Missing(versions[at], words).Any())
            .LastOrDefault(at => Missing(words, versions[at]).Intersect(Missing(words, versions[^1])).Any(), -1);
        return shortened < 0 ? kept : [.. kept, shortened];
    }

    /// <summary>The words that occur less often afterwards.</summary>
    private static IEnumerable<string> Missing(Dictionary<string, int> before, Dictionary<string, int> after) =>
        before.Keys.Where(word => after.GetValueOrDefault(word) < before[word]);

    /// <summary>How often each word occurs. The tick in a box is none.</summary>
    private static Dictionary<string, int> WordsOf(string text) =>
        Word().Matches(text.Replace("[x]", " ", StringComparison.OrdinalIgnoreCase)).CountBy(word => word.Value).ToDictionary();

    /// <summary>Scripts without case can also lack spaces, so each of their letters counts as a word, and so does an emoji.</summary>
    [GeneratedRegex(@"[\p{Lo}\p{So}]|\p{Cs}{2}|[\w-[\p{Lo}]]+")]
    private static partial Regex Word();
}
