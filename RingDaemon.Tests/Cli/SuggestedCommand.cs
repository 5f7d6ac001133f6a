using System.Text.RegularExpressions;
using Connect.Cli;
using Xunit;

namespace Connect.RingDaemon.Tests.Cli;

/// <summary>Checks the fixes that problems suggest.</summary>
internal static partial class SuggestedCommand
{
    /// <summary>Fixes that are no commands of Connect.</summary>
    private const string Other = "^(on [^:]+: .+|set it to the same value .+|add a node on another machine .+)$";

    /// <summary>The command line must accept the command as it is.</summary>
    public static void AssertWorks(string fix)
    {
        foreach (var command in fix.Split(" && "))
            AssertOneWorks(command);
    }

    private static void AssertOneWorks(string fix)
    {
        string[] words = [.. Word().Matches(fix).Select(m => m.Value.Replace("'", "", StringComparison.Ordinal).Replace("\"", ""))];
        var args = words switch
        {
            [] => null,
            ["./connect" or "connect", .. var rest] => rest,
            ["dotnet", _, .. var rest] => rest,
            _ => null,
        };
        if (args is not null)
            Assert.True(CommandLine.Parse(args).Errors.Count == 0, $"{fix}: {string.Join("; ", CommandLine.Parse(args).Errors)}");
        else if (fix.Length > 0)
            Assert.Matches(Other, fix);
    }

    /// <summary>A word of the shell, with its quotes.</summary>
    [GeneratedRegex("""(?:'[^']*'|"[^"]*"|[^\s'"])+""")]
    private static partial Regex Word();
}
