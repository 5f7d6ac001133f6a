namespace Connect.Cli.Output;

/// <summary>Text for people, in lines that fit into a terminal.</summary>
internal static class WrappedText
{
    /// <summary>Columns of a line.</summary>
    public const int Width = 100;

    private const string Further = "  ";

    /// <summary>Writes text, broken between words. Further lines are indented by two more blanks than the first one.</summary>
    /// <param name="output">Where it goes.</param>
    /// <param name="text">Its leading blanks are the indentation. Colors take no room.</param>
    public static void Write(TextWriter output, string text)
    {
        foreach (var line in Lines(text))
            output.WriteLine(line);
    }

    internal static IEnumerable<string> Lines(string text) => text.Split('\n').SelectMany(LinesOfParagraph);

    private static IEnumerable<string> LinesOfParagraph(string text)
    {
        var indent = text[..(text.Length - text.TrimStart(' ').Length)];
        var line = indent;
        var isEmpty = true;
        foreach (var word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!isEmpty && Terminal.Columns(line) + 1 + Terminal.Columns(word) > Width)
            {
                yield return line;
                (line, isEmpty) = (indent + Further, true);
            }
            line += isEmpty ? word : " " + word;
            isEmpty = false;
        }
        yield return line;
    }
}
