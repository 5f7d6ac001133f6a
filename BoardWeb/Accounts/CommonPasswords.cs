namespace Connect.BoardWeb.Accounts;

/// <summary>
/// Finds passwords that are guessed first, with zxcvbn: common passwords, words and names, also with digits and signs instead of letters,
/// and dates, sequences and rows of keys.
/// </summary>
public static class CommonPasswords
{
    private const int MinDifferentCharacters = 5;

    /// <summary>Longer passwords are estimated in parts, because the time grows faster than the square of the length.</summary>
    public const int MaxEstimatedLength = 24;

    /// <summary>The lowest of the scores 0 to 4 that is accepted: about two million guesses. <see cref="WrongPasswords"/> allows about 300
    /// in a day.</summary>
    private const int MinScore = 1;

    /// <summary>It loads its dictionaries when it is first used.</summary>
    private static readonly Zxcvbn.Zxcvbn Estimator = new();

    private static readonly Lock Estimating = new();

    /// <param name="name">The name of the account, if it is known. Everybody can see it, so it does not count.</param>
    public static bool Contains(string password, string? name = null)
    {
        var text = string.Concat(password.Select(Narrow));
        if (name is { Length: >= MinDifferentCharacters })
            text = text.Replace(name, "", StringComparison.OrdinalIgnoreCase);
        return text.ToLowerInvariant().Distinct().Count() < MinDifferentCharacters
            || text.Chunk(MaxEstimatedLength).All(part => ScoreOf(new(part)) < MinScore);
    }

    /// <summary>Replaces the full-width form of an ASCII character, which East Asian keyboards can type.</summary>
    private static char Narrow(char c) => c is >= '！' and <= '～' ? (char)(c - '！' + '!') : c;

    private static int ScoreOf(string password)
    {
        // The library finds digits of all scripts, but can parse only those of ASCII.
        var text = string.Concat(password.Select(c => char.IsDigit(c) ? (char)('0' + (int)char.GetNumericValue(c)) : c));
        lock (Estimating)
            return Estimator.EvaluatePassword(text).Score;
    }
}
