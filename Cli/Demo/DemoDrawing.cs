namespace Connect.Cli.Demo;

/// <summary>A whiteboard or a canvas of the demonstration.</summary>
/// <param name="Format">The value of the topic's decision <c>drawing</c>.</param>
/// <param name="Edits">The JSON of each edit, oldest first.</param>
internal sealed record DemoDrawing(string Format, IReadOnlyList<string> Edits)
{
    /// <summary>A prime number. Pixels are placed in steps of this size, so that a replay does not go row by row.</summary>
    private const int Stride = 7919;

    /// <summary>Reads a file as <c>Cli/Demo/README.md</c> describes it.</summary>
    public static DemoDrawing Parse(string text)
    {
        var lines = text.ReplaceLineEndings("\n").Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (lines[0] == "whiteboard")
            return new(lines[0], lines[1..]);
        string[] pixels =
        [
            .. from row in lines[1..].Index()
            from cell in row.Item.Index()
            where cell.Item != '.'
            select $$"""{"op":"pixel","points":[{{cell.Index}},{{row.Index}},{{Convert.ToInt32($"{cell.Item}", 16)}}]}""",
        ];
        return new(lines[0], [.. pixels.Select((_, number) => pixels[number * Stride % pixels.Length])]);
    }
}
