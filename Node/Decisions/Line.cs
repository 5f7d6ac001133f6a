namespace Connect.Node.Decisions;

/// <summary>A sentence, which the board shows in the language of its reader.</summary>
/// <param name="Key">Of a text of the board.</param>
/// <param name="Parts">For its placeholders: texts, ids, numbers, times, lines, terms, or <see cref="Subject"/>.</param>
public sealed record Line(string Key, IReadOnlyList<object> Parts)
{
    /// <summary>Stands for the subject of the decision.</summary>
    public static readonly object Subject = new();

    /// <summary>A sentence with the subject as <c>{0}</c>.</summary>
    public static Line About(string key, params object[] parts) => new(key, [Subject, .. parts]);

    public static Line Of(string key, params object[] parts) => new(key, parts);

    public static Term Word(string key) => new(key);
}

/// <summary>A text of the board that is never read as markup. So its key, unlike that of a line, may contain a stored value.</summary>
public sealed record Term(string Key);
