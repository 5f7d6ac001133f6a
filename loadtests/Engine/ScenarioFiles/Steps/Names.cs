using System.Text.RegularExpressions;
using Connect.LoadTests.ScenarioFiles.Syntax;

namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>The variables that exist at a place of a scenario, while the file is read from top to bottom.</summary>
internal sealed partial class Names
{
    private const string EnvironmentPrefix = "env.";

    private static readonly Dictionary<string, Func<Values, string>> BuiltIn = new()
    {
        ["token"] = values => values.Token,
        ["run"] = values => values.Run,
        ["person"] = values => $"{values.Person}",
        ["iteration"] = values => $"{values.Iteration}",
        ["uuid"] = _ => Guid.NewGuid().ToString(),
    };

    /// <summary>The values from answers that every way to this place has taken.</summary>
    public HashSet<string> Taken { get; set; } = [];

    public Dictionary<string, Template> Variables { get; } = [];

    public Dictionary<string, DataFeed> Data { get; } = [];

    /// <summary>The first place that needs the token of the command line; null if there is none.</summary>
    public FileNode? TokenUse { get; private set; }

    /// <summary>The key of a value, as the name of a variable.</summary>
    public static string Of(FileNode pair) =>
        Word().IsMatch(pair.Key) ? pair.Key : throw pair.Mistake($"'{pair.Key}' cannot be a name. Use letters, digits, - and _.");

    /// <exception cref="ScenarioFileException">There is no such variable here.</exception>
    public Template.Part Find(string name, FileNode use)
    {
        if (Taken.Contains(name))
            return new(values => values[name]);
        if (Variables.TryGetValue(name, out var variable))
            return new(values => values.Once(variable, variable.Text)) { Definition = variable };
        if (name == "token")
            TokenUse ??= use;
        if (BuiltIn.TryGetValue(name, out var builtIn))
            return new(builtIn);
        if (name.Split('.', 2) is [var file, var column] && Data.TryGetValue(file, out var feed))
            return new(feed.Column(column, use));
        if (name.StartsWith(EnvironmentPrefix, StringComparison.Ordinal))
        {
            var value = Environment.GetEnvironmentVariable(name[EnvironmentPrefix.Length..])
                ?? throw use.Mistake($"The environment variable {name[EnvironmentPrefix.Length..]} is not set.");
            return new(_ => value);
        }
        if (RandomNumber().Match(name) is { Success: true, Groups: var ends })
        {
            var (least, most) = (long.Parse(ends[1].Value), long.Parse(ends[2].Value));
            // Two boards get the same numbers from a small range. Large ranges often serve as unique names, so they are not seeded.
            return least <= most
                ? new(values => $"{(most - least < ushort.MaxValue ? values.Random : Random.Shared).NextInt64(least, most + 1)}")
                : throw use.Mistake($"Write the smaller number of {name} first.");
        }
        throw use.Mistake($"Unknown variable '{name}'.{Advice(name)}");
    }

    private string Advice(string name)
    {
        var column = name.Split('.', 2)[^1];
        string[] known = [.. Taken, .. Variables.Keys, .. BuiltIn.Keys];
        return Section.Suggestion(name, known.Concat(Data.Keys.Select(file => $"{file}.{column}")))
            + $" Variables here: {string.Join(", ", known.Concat(Data.Keys.Select(file => file + ".COLUMN")).Distinct())}."
            + " A value from an answer exists only after its step, and not in another weighted step.";
    }

    [GeneratedRegex(@"^[\w-]+\z")]
    private static partial Regex Word();

    [GeneratedRegex(@"^random\(\s*(-?[0-9]{1,18})\s*,\s*(-?[0-9]{1,18})\s*\)$")]
    private static partial Regex RandomNumber();
}
