using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Reading.Lists;

/// <summary>A topic as lists show it.</summary>
internal static class TopicRowItem
{
    /// <summary>A wait of this length is highlighted. A weekend is shorter.</summary>
    private static readonly TimeSpan LongWait = TimeSpan.FromDays(3);

    public static HtmlBuilder AddRow(this HtmlBuilder html, TopicRow row, Avatars avatars, DateTimeOffset now)
    {
        var (topic, address) = (row.Topic, row.Topic.Address);
        html.Add($"<li class=\"topic {(row.Unread is null ? "" : "has-unread")}\" id=\"t-{topic.Id}\" data-latest=\"{topic.LastPost}\"");
        html.AddAttribute("data-private", row.IsPublic ? null : "yes");
        html.AddAttribute("data-pinned", topic.IsPinned ? "yes" : null).Add($">");
        html.AddAvatar(topic.AuthorId, topic.Author, avatars.AddressOf(topic.AuthorId), topic.Author);
        AddAbout(html, row, row.Unread is { First: var first } ? $"{address}?at={first}#p-{first}" : address);
        if (row.Work?.Assignee is { } assignee)
            html.Add($"\n<span class=\"faces\" role=\"img\" aria-label=\"{T["RowAssignee", assignee.Name]}\">");
        else
            html.Add($"\n<span class=\"faces\" aria-hidden=\"true\">");
        foreach (var person in row.Faces)
            html.AddAvatar(person.Id, person.Name, avatars.AddressOf(person.Id), person.Name);
        html.Add($"</span>\n<span class=\"replies\">{T.CountMarkup("Replies", row.Activity.Replies, row.Activity.RepliesText)}</span>\n");
        var look = row.Work?.Wait is null ? "when" : WaitClassOf(now - row.Time);
        html.Add($"<a class=\"{look}\" rel=\"nofollow\" href=\"{address}?end=1#p-{topic.LastPostId}\">");
        html.Add($"<time class=\"ago\" datetime=\"{Times.Iso(row.Time)}\"");
        html.AddAttribute("data-format", Times.AgoFormat(row.Time, now));
        return html.Add($">{Times.Ago(row.Time, now)}</time></a></li>");
    }

    private static string WaitClassOf(TimeSpan wait) => wait < LongWait ? "when wait" : "when wait long";

    /// <param name="address">Leads to the first unread post, if there is one.</param>
    private static void AddAbout(HtmlBuilder html, TopicRow row, string address)
    {
        var place = row.Next is { } next ? $"{row.Topic.Address}?at={next}#p-{next}" : address;
        html.Add($"\n<div class=\"about\"><a class=\"title\" href=\"{place}\" dir=\"auto\">{row.Topic.Title}</a>");
        foreach (var badge in TopicBadges.Of(row.Topic, row.Channel?.Audience ?? default))
            html.Add($"<span class=\"badge\">{badge}</span>");
        foreach (var detail in row.Topic.Details.Items)
            detail.AddTo(html);
        html.Add($"<div class=\"sub\">");
        if (row.Channel is { } channel)
            html.Add($"<a class=\"channel\" data-hue=\"{channel.Hue}\" href=\"/c/{channel.Slug}\">{channel.Title}</a>");
        if (row.Work?.Wait is { } wait)
            html.Add($"<span class=\"waits\" dir=\"auto\">{wait.Text}</span>");
        else
            html.Add($"<span class=\"excerpt\" dir=\"auto\">{ExcerptOf(row)}</span>");
        if (row.Unread is { Count: var count })
        {
            var number = count < Unread.MaxCounted ? $"{count}" : $"{count - 1}+";
            html.Add($"<a class=\"badge unread\" href=\"{address}\">{T.Markup("NewIn", number, row.Topic.Title)}</a>");
        }
        html.Add($"</div></div>");
    }

    /// <summary>What the latest post says, with its author. A pinned topic shows what it is about.</summary>
    private static string ExcerptOf(TopicRow row)
    {
        var isOwn = row.Topic.IsPinned || row.Activity.Replies == 0;
        var excerpt = isOwn ? row.Activity.First : row.Activity.Latest;
        var author = isOwn ? row.Topic.Author : row.Topic.LastAuthor;
        if (excerpt.SignedFor(author) is var signed && signed != excerpt)
            return signed.Text;
        var text = excerpt.Text.Length > 0 || excerpt.Pictures == 0 ? excerpt.Text : T.Count("Pictures", excerpt.Pictures);
        return isOwn || text.Length == 0 ? text : T["ExcerptBy", author, text];
    }
}
