using System.Net;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Turns the escapes and character references of Markdown into what readers see. The editor writes them for pasted text.</summary>
internal static partial class MarkdownEscapes
{
    /// <summary>Code between backticks stays as it is. So does all other syntax, because the addresses of links are searched too.</summary>
    public static string Resolved(string markdown) =>
        EscapeOrCode()
            .Replace(markdown, static match => match.ValueSpan[0] switch
                {
                    '\\' => match.Value[1..],
                    '&' => WebUtility.HtmlDecode(match.Value),
                    _ => match.Value,
                });

    [GeneratedRegex(@"\\[!-/:-@\[-`{-~]|&#?[0-9A-Za-z]{1,32};|(?<!`)(?<ticks>(?>`+)).+?(?<!`)\k<ticks>(?!`)", RegexOptions.Singleline)]
    private static partial Regex EscapeOrCode();
}
