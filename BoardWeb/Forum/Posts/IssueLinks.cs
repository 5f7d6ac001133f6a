using System.Text.RegularExpressions;
using Connect.BoardWeb.Data.Settings;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Makes links of <c>#123</c>, <c>name#123</c> and <c>owner/name#123</c>. They are no syntax of Markdown, so they change
/// neither how a text is parsed nor what the editor stores.</summary>
public static partial class IssueLinks
{
    /// <summary>Further references in a text stay text. A link is up to a hundred times as long as its reference.</summary>
    public const int MaxLinks = 500;

    /// <summary>The letters and digits of scripts that have spaces between their words.</summary>
    private const string InWord = @"A-Za-z0-9_\u00C0-\u0DFF\u1E00-\u1FFF";

    private const string InAddress = InWord + "./:?=@%-";

    /// <param name="html">As <see cref="MarkdownText"/> renders it: &lt; and &gt; occur only around tags.</param>
    /// <param name="repository">Null changes nothing.</param>
    public static string AddTo(string html, Repository? repository) =>
        repository is null || !html.Contains('#') ? html : WithLinks(html, repository);

    private static string WithLinks(string html, Repository repository)
    {
        var links = 0;
        return ReferenceOrMarkup().Replace(html, Linked);

        string Linked(Match found)
        {
            var (before, number) = (found.Groups["before"].Value, found.Groups["number"].Value);
            if (number.Length == 0 || links == MaxLinks || TargetOf(before, repository) is not var (path, named))
                return found.Value;
            links++;
            // GitHub and Forgejo redirect this address to a pull request, and GitLab to its own form with "/-/".
            var address = $"{repository.Site}/{path}/issues/{number}";
            return $"{before[..^named.Length]}<a href=\"{address}\" rel=\"nofollow noopener ugc\">{named}#{number}</a>";
        }
    }

    /// <summary>The repository that a reference means, and the name that it is given there; null if it is no reference.</summary>
    /// <param name="before">The word or address that ends at the number sign.</param>
    private static (string Path, string Named)? TargetOf(string before, Repository own)
    {
        var named = before[Punctuated().Match(before).Length..];
        if (named.Length == 0 || IsSame(own.Name) || IsSame(own.Path))
            return (own.Path, named);
        return OwnerAndName().IsMatch(named) ? (named, named) : null;

        bool IsSame(string name) => named.Equals(name, StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>Links, code and tags match too, so that nothing within them does.</summary>
    [GeneratedRegex(
        "<(?<element>a|code|pre)[ >].*?</\\k<element>>|<[^>]*>"
            + $"|(?:(?<![{InAddress}])|\\G)(?<before>(?>[{InAddress}]*))(?<![&#]|&amp;)#(?<number>[1-9][0-9]{{0,8}})(?![{InWord}])",
        RegexOptions.Singleline
    )]
    private static partial Regex ReferenceOrMarkup();

    /// <summary>What belongs to the sentence: the signs in <c>#1/#2</c> and <c>#1-#3</c>, or a word as in <c>Fixes:#4</c>.</summary>
    [GeneratedRegex(@"\A(?:[^/]*[.:?-]|/)\z")]
    private static partial Regex Punctuated();

    /// <summary>An owner has no dot, which tells it from a host.</summary>
    [GeneratedRegex(@"\A[A-Za-z0-9][-A-Za-z0-9_]*/\.?[A-Za-z0-9_][-.A-Za-z0-9_]*\z")]
    private static partial Regex OwnerAndName();
}
