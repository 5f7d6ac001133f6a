using System.Text;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>Markdown of invented words. It needs no escapes in SQL.</summary>
/// <param name="isEnglish">It has <see cref="EnglishWords"/>.</param>
public sealed class GeneratedText(Random random, bool isEnglish = false)
{
    private const int Words = 6000;

    private static readonly string[] All = Vocabulary(Words);

    /// <summary>The word with this rank of frequency, from 0 to 5,999.</summary>
    public static string WordAt(int rank) => All[rank];

    public string Paragraphs(int count) => string.Join("\n\n", Enumerable.Range(0, count).Select(_ => Paragraph()));

    public string Sentence(int words) => string.Join(' ', Enumerable.Range(0, words).Select(_ => Word()));

    private string Paragraph() =>
        random.Next(12) switch
        {
            0 => "> " + Sentence(12),
            1 => "- " + Sentence(6) + "\n- " + Sentence(6),
            2 => "see https://example.org/" + Word(),
            3 => "`" + Word() + "` and **" + Word() + "** " + Sentence(10),
            _ => Sentence(8 + random.Next(40)),
        };

    /// <summary>A few words make up most of the text, roughly as in Zipf's law.</summary>
    private string Word() => isEnglish ? EnglishWords.Next(random) : All[(int)(Words * Math.Pow(random.NextDouble(), 4))];

    internal static string[] Vocabulary(int count)
    {
        var random = new Random(7);
        var words = new HashSet<string>();
        while (words.Count < count)
        {
            var word = new StringBuilder();
            for (var syllables = 1 + random.Next(4); syllables > 0; syllables--)
                word.Append("bdfghklmnprstvz"[random.Next(15)]).Append("aeiou"[random.Next(5)]);
            words.Add(word.Append("nrst"[random.Next(4)]).ToString());
        }
        return [.. words];
    }
}
