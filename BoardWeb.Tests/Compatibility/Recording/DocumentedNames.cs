using System.Text.RegularExpressions;
using Connect.Cli.Local;

namespace Connect.BoardWeb.Tests.Compatibility.Recording;

/// <summary>Chooses the <see cref="Interfaces"/> that a release shows to its users. All other names can change.</summary>
internal static class DocumentedNames
{
    private static readonly string[] ForUsers = ["start", "use", "operate", "reference", "runbook"];

    public static IEnumerable<string> Among(IEnumerable<string> interfaces)
    {
        var manual = string.Join(
            '\n',
            ForUsers
                .SelectMany(part => Directory.GetFiles(Path.Combine(Programs.Repository, "docs", part), "*.md"))
                .Append(Path.Combine(Programs.Repository, "README.md"))
                .Select(File.ReadAllText)
        );
        return interfaces.Where(line => PatternOf(line.Split(' ')) is not { } pattern || Regex.IsMatch(manual, pattern));
    }

    /// <summary>How the manual writes a name. Null if a generated reference or the OpenAPI document lists all names of its kind.</summary>
    private static string? PatternOf(string[] line) =>
        line switch
        {
            ["script", var name] => $@"scripts/{Regex.Escape(name)}(?![\w-])",
            ["route", "board", _, var path] when path.StartsWith("/api/v1/", StringComparison.Ordinal) => null,
            ["route", _, _, var path] => $@"{string.Join(@"[^/\s]+", path.Split("{}").Select(Regex.Escape))}(?![\w/-])",
            ["json", var keys, ..] => $@"\b{Regex.Escape(keys.Split('.')[^1].TrimEnd('[', ']'))}\b",
            _ => null,
        };
}
