using System.Globalization;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Languages;

namespace Connect.BoardWeb.Pages.Site;

/// <summary>Takes out of the board's HTML what needs a running board. Texts and attributes contain no "&lt;" and "&gt;", because all
/// renderers encode them.</summary>
internal static partial class StaticHtml
{
    /// <summary>Posts without their buttons. The choices of polls and the numbers of reactions stay, but are no links.</summary>
    public static string WithoutActions(string posts)
    {
        var html = Foot().Replace(Control().Replace(posts, ""), foot => Action().Replace(foot.Value, ""));
        return AddressOfAction().Replace(html, "");
    }

    /// <summary>An age such as "3 min" would stay forever, so it becomes a date.</summary>
    public static string WithDates(string html) => Age().Replace(html, DateOf);

    private static string DateOf(Match age)
    {
        var time = DateTimeOffset.Parse(age.Groups["time"].ValueSpan, CultureInfo.InvariantCulture);
        var (title, text) = (HtmlEncoder.Default.Encode(Times.Format(time)), HtmlEncoder.Default.Encode(Times.Date(time)));
        return $"<time class=\"ago\" datetime=\"{Times.Iso(time)}\" title=\"{title} UTC\">{text}</time>";
    }

    /// <summary>Buttons, links that look like them, scripts, and the link that adds an event to a calendar.</summary>
    [GeneratedRegex(
        """<(button|script)\b.*?</\1>|<a class="button\b.*?</a>| · <a rel="nofollow" href="/p/[^"]*\.ics">[^<]*</a>""",
        RegexOptions.Singleline
    )]
    private static partial Regex Control();

    [GeneratedRegex("<footer class=\"post-foot\">.*?</footer>", RegexOptions.Singleline)]
    private static partial Regex Foot();

    [GeneratedRegex("<a (?!class=\"reaction\").*?</a>", RegexOptions.Singleline)]
    private static partial Regex Action();

    /// <summary>The board's own links to the forms of a post. Those of authors have another <c>rel</c>.</summary>
    [GeneratedRegex(""" (?:rel="nofollow" href="/p/[^"]*"|href="/p/[^"]*" rel="nofollow")(?=[^<>]*>)""")]
    private static partial Regex AddressOfAction();

    [GeneratedRegex("""<time class="ago" datetime="(?<time>[^"]+)"[^>]*>[^<]*</time>""")]
    private static partial Regex Age();
}
