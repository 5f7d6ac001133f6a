using System.Globalization;

namespace Connect.LoadTests.ScenarioFiles.Syntax;

/// <summary>A value in a scenario file: a scalar, a list or a map. Its methods throw a <see cref="ScenarioFileException"/> for a value
/// of another kind.</summary>
/// <param name="Line">From 1. For a value in a map, the line of its key.</param>
internal sealed record FileNode(string File, long Line)
{
    /// <summary>The key of this value, or of the list that contains it.</summary>
    public string Key { get; init; } = "";

    public string? Scalar { get; init; }

    /// <summary>True for a scalar without quotes. It can be a number, true, false or null.</summary>
    public bool IsPlain { get; init; }

    /// <summary>True if a comment follows that looks like the rest of the text, as in <c>Topic #1</c>.</summary>
    public bool IsCut { get; init; }

    public IReadOnlyList<FileNode>? Items { get; init; }

    public IReadOnlyList<FileNode>? Pairs { get; init; }

    /// <summary>The number of values in it, with aliases expanded.</summary>
    public long Size { get; init; } = 1;

    public bool IsEmpty => IsPlain && Scalar is "";

    public ScenarioFileException Mistake(string cause) => new(File, Line, cause);

    public string Text() => Scalar ?? throw Mistake($"'{Key}' needs a single value. If it begins with {{ or [, put it in quotes.");

    /// <summary>A text for reports: one line, and not empty.</summary>
    public string Label() => TextFile.OneLine(Text()).Trim() is { Length: > 0 } label ? label : throw Mistake($"'{Key}' is empty.");

    /// <summary>A single value is a list with one item.</summary>
    public IReadOnlyList<FileNode> List() =>
        IsEmpty || Items is [] ? throw Mistake($"'{Key}' is empty.") : [.. (Items ?? [this]).Select(item => item with { Key = Key })];

    public IReadOnlyList<FileNode> Map() =>
        Pairs ?? (IsEmpty ? [] : throw Mistake($"'{Key}' needs keys with values, like 'key: value' with a space after the colon."));

    public double Number(double least, double most) =>
        double.TryParse(Text(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most
            ? number
            : throw Mistake($"'{Key}' must be a number from {least} to {most}, not '{Scalar}'.");

    public int WholeNumber(int least, int most) =>
        int.TryParse(Text(), NumberStyles.Integer, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most
            ? number
            : throw Mistake($"'{Key}' must be a whole number from {least} to {most}, not '{Scalar}'.");

    public T Choice<T>()
        where T : struct, Enum
    {
        string[] names = [.. Enum.GetNames<T>().Select(name => name.ToLowerInvariant())];
        return names.Contains(Text().ToLowerInvariant())
            ? Enum.Parse<T>(Text(), ignoreCase: true)
            : throw Mistake($"'{Key}' cannot be '{Scalar}'.{Section.Suggestion(Text(), names)} Use one of: {string.Join(", ", names)}.");
    }
}
