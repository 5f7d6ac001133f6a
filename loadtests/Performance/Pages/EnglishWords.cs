namespace Connect.LoadTests.Performance.Pages;

/// <summary>Invented words with English endings and some typos, between real common words. So they have forms, and a language.</summary>
public static class EnglishWords
{
    private const int Words = 30_000;

    private const double CommonShare = 0.4,
        TypoShare = 0.02;

    private static readonly string[] Common = "the and is of to that it you for this with are was not have but in on my i we".Split(' '),
        Endings = ["", "", "", "", "s", "s", "ed", "ing", "er", "ly"];

    private static readonly string[] All = GeneratedText.Vocabulary(Words);

    /// <summary>The word with this rank of frequency, from 0 to 29,999.</summary>
    public static string At(int rank) => All[rank];

    /// <summary>As in Zipf's law, the frequency of a word falls with its rank.</summary>
    public static string Next(Random random)
    {
        if (random.NextDouble() < CommonShare)
            return Common[random.Next(Common.Length)];
        var word = All[(int)Math.Pow(Words, random.NextDouble()) - 1] + Endings[random.Next(Endings.Length)];
        if (random.NextDouble() >= TypoShare)
            return word;
        var at = random.Next(1, word.Length);
        return word[..at] + (char)('a' + random.Next(26)) + word[(at + random.Next(2))..];
    }
}
