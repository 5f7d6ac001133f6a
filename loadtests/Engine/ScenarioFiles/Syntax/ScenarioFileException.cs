namespace Connect.LoadTests.ScenarioFiles.Syntax;

/// <summary>A mistake in a scenario file or in its data. The message names the file, the line and the cause.</summary>
/// <param name="line">From 1; null if the mistake is the whole file.</param>
public sealed class ScenarioFileException(string file, long? line, string cause)
    : Exception(TextFile.OneLine(line is null ? $"{file}: {cause}" : $"{file}, line {line}: {cause}"));
