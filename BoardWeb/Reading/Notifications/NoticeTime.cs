using Connect.BoardWeb.Languages;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>A time in the text of a notification, which the list shows in the browser's zone.</summary>
/// <param name="Words">The part of the text that names it.</param>
public sealed record NoticeTime(string Words, DateTimeOffset At)
{
    /// <summary>The text of a notification, with an element for each of its times.</summary>
    public static IHtmlContent HtmlOf(Notification item)
    {
        var html = new HtmlContentBuilder();
        var rest = item.Text;
        foreach (var time in item.TimesInText)
            if (rest.Split(time.Words, 2) is [var before, var after])
            {
                html.Append(before).AppendHtml($"<time datetime=\"{Times.Iso(time.At)}\">").Append(time.Words).AppendHtml("</time>");
                rest = after;
            }
        return html.Append(rest);
    }
}
