using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>The repository on GitHub, GitLab or Forgejo whose issues the posts of a board refer to.</summary>
/// <param name="Site">The scheme and host, such as <c>https://github.com</c>.</param>
/// <param name="Path"><c>owner/name</c>. On GitLab, groups can stand between the two.</param>
public sealed partial record Repository(string Site, string Path)
{
    /// <summary>Characters. Each link in a post repeats the address.</summary>
    public const int MaxAddress = 200;

    private const string GitHub = "github.com";

    /// <summary>The pages of a repository from which people copy its address.</summary>
    private static readonly string[] Pages = "- actions blob commits discussions issues pull pulls releases src tree wiki".Split(' ');

    /// <summary>It needs no encoding in HTML.</summary>
    public string Address => $"{Site}/{Path}";

    public string Name => Path[(Path.LastIndexOf('/') + 1)..];

    /// <param name="typed"><c>owner/name</c> on GitHub, or an address to browse or to clone. A password in it is dropped.</param>
    /// <returns>Null if it names no repository.</returns>
    public static Repository? Of(string? typed)
    {
        if (Typed().Match(typed?.Trim() ?? "") is not { Success: true } found)
            return null;
        var host = found.Groups["host"].Success ? found.Groups["host"].Value.ToLowerInvariant() : GitHub;
        var isGitHub = host is GitHub or $"www.{GitHub}";
        var names = found.Groups["path"].Value.Split('/', StringSplitOptions.RemoveEmptyEntries);
        List<string> path = [.. names.TakeWhile((name, i) => i < 2 || !(isGitHub || Pages.Contains(name)))];
        if (path.Count < 2)
            return null;
        if (path[^1].EndsWith(".git", StringComparison.Ordinal))
            path[^1] = path[^1][..^".git".Length];
        var scheme = found.Groups["plain"].Success ? "http" : "https";
        Repository repository = new($"{scheme}://{host}", string.Join('/', path));
        return path.TrueForAll(PathPart().IsMatch) && repository.Address.Length <= MaxAddress ? repository : null;
    }

    [GeneratedRegex(
        """
            \A (?: (?: https | (?<plain>http) ) :// (?: [^/@\s]* @ )? (?<host> [a-z0-9][-.a-z0-9]* (?: :[0-9]{1,5} )? ) /
                 | git@ (?<host> [a-z0-9][-.a-z0-9]* ) :
                 | (?<host> [-a-z0-9]+ (?: \.[-a-z0-9]+ )+ (?: :[0-9]{1,5} )? ) /
               )?
            (?<path> [^?\#\s]* ) (?: [?\#] \S* )? \z
            """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex Typed();

    [GeneratedRegex(@"\A\.?[A-Za-z0-9_][-.A-Za-z0-9_]*\z")]
    private static partial Regex PathPart();
}
