using System.CommandLine;

namespace Connect.LoadTests.Cli;

internal static class CommandText
{
    /// <summary>The command line that repeats this run. It has no paths of this machine, because results are published.</summary>
    public static string Of(ParseResult parse)
    {
        var words = parse.Tokens.Select(t => t.Value).ToArray();
        var shown = words.Select(
            (word, i) => i > 0 && words[i - 1] is "--data" or "--results" or "--out" or "--token-file" ? "PATH" : word
        );
        return "dotnet run --project loadtests -c Release -- " + string.Join(' ', shown);
    }
}
