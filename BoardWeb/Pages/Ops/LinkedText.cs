using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>Makes links of the pages that a daemon's message names: those of the board's staff, and those of the manual.</summary>
public static partial class LinkedText
{
    public static IHtmlContent Of(string message)
    {
        var html = new HtmlContentBuilder();
        var end = 0;
        foreach (Match page in NamedPage().Matches(message))
        {
            var address = page.Value.StartsWith('/') ? page.Value : ManualPage.AddressOf(page.Value);
            if (address is null)
                continue;
            html.Append(message[end..page.Index]).AppendFormat("<a href=\"{0}\">{1}</a>", address, page.Value);
            end = page.Index + page.Length;
        }
        return html.Append(message[end..]);
    }

    [GeneratedRegex($@"(?<=^|[ (])(/(admin|account|hooks|moderation|ops)(/[a-z-]+)*|{ManualPage.PathPattern})(?=$|[ ,;)]|\.( |$))")]
    private static partial Regex NamedPage();
}
