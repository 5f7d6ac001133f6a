using Connect.Node.Settings;

namespace Connect.LoadTests.ScenarioFiles.Syntax;

/// <summary>A map with fixed keys. <c>warm-up</c>, <c>warm_up</c> and <c>WarmUp</c> are the same key.</summary>
internal sealed class Section
{
    /// <summary>The most letters in which a misspelled word differs from the right one.</summary>
    private const int MaxTypos = 2;

    /// <summary>The words of other tools for our keys.</summary>
    private static readonly (string Key, string[] Words)[] OtherWords =
    [
        ("take", ["extract", "capture", "save"]),
        ("check", ["expect", "assert", "status", "contains"]),
        ("pause", ["sleep", "think", "wait", "delay"]),
        ("during", ["duration"]),
        ("people", ["users", "vus"]),
        ("copies", ["users", "vus", "people"]),
        ("load", ["stages", "phases", "simulations", "loadsimulations"]),
        ("steps", ["scenarios", "requests", "flow"]),
        ("get", ["url", "path", "method"]),
        ("data", ["csv", "feeds"]),
    ];

    private readonly Dictionary<string, FileNode> _values = [];
    private readonly FileNode _node;

    /// <exception cref="ScenarioFileException">The value is no map, or has an unknown key, or has a key twice.</exception>
    public Section(FileNode node, params string[] keys)
    {
        _node = node;
        foreach (var pair in node.Map())
        {
            var key = keys.FirstOrDefault(known => Plain(known) == Plain(pair.Key))
                ?? throw pair.Mistake($"Unknown key '{pair.Key}'.{Advice(pair.Key, keys)} Keys here: {string.Join(", ", keys)}.");
            if (!_values.TryAdd(key, pair))
                throw pair.Mistake($"Duplicate key '{pair.Key}'. It is already in line {_values[key].Line}.");
        }
    }

    public FileNode? this[string key] => _values.GetValueOrDefault(key);

    /// <returns>A sentence with a space before it; empty if no word is similar.</returns>
    public static string Suggestion(string word, IEnumerable<string> known) =>
        known.MinBy(other => Typos(word, other)) is { } nearest && Typos(word, nearest) <= Math.Min(MaxTypos, word.Length - 1)
            ? $" Did you mean '{nearest}'?"
            : "";

    public FileNode Required(string key) => this[key] ?? throw _node.Mistake($"'{key}' is missing.");

    /// <summary>The one of these keys that the map has; null if it has none.</summary>
    public string? OneOf(params string[] keys)
    {
        string[] present = [.. keys.Where(_values.ContainsKey).OrderBy(key => _values[key].Line)];
        return present is [var first, var second, ..]
            ? throw _values[second].Mistake($"'{first}' and '{second}' cannot be used together. In a list, each item begins with '- '.")
            : present.FirstOrDefault();
    }

    /// <summary>Refuses all other keys.</summary>
    /// <param name="what">The kind of this map, like <c>a pause</c>.</param>
    public void Allow(string what, params string[] keys)
    {
        if (_values.Keys.Except(keys).FirstOrDefault() is { } key)
            throw _values[key].Mistake($"'{key}' has no effect on {what}.");
    }

    private static string Plain(string key) => string.Concat(key.Where(c => c is not ('-' or '_' or ' '))).ToLowerInvariant();

    private static int Typos(string a, string b) => UnknownSettings.Distance(Plain(a), Plain(b));

    private static string Advice(string word, string[] keys)
    {
        if (Plain(word) is "target" or "baseurl" or "host")
            return " Name the board on the command line, with --target.";
        var meant = OtherWords.FirstOrDefault(other => keys.Contains(other.Key) && other.Words.Contains(Plain(word))).Key;
        return meant is null ? Suggestion(word, keys) : $" Did you mean '{meant}'?";
    }
}
