using System.Text.Encodings.Web;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Pages;

/// <summary>What the pages with a list of topics show in it and around it. Members share all but the rows, the cursor and the numbers
/// of unread posts.</summary>
public static class ListParts
{
    /// <summary>The subject of the number of topics with unread posts. All other subjects are channels.</summary>
    public static readonly Guid AllTopics = Guid.Empty;

    /// <summary>What a view writes for the number of unread posts of a subject.</summary>
    public static IHtmlContent Count(HttpContext context, BoardOverview overview, Guid subject) =>
        JoinsFragmentsAttribute.InsertCount(context, subject, CountOf(overview, subject));

    /// <summary>As <see cref="MemberParts.ShapeAsync"/>, and adds everything that <c>_TopicList.cshtml</c>, <c>_Tabs.cshtml</c>,
    /// <c>_Pages.cshtml</c> and <c>_Side.cshtml</c> read.</summary>
    /// <param name="own">As <see cref="PageShape.Own"/>; empty if the page has no such text.</param>
    public static async ValueTask<PageShape?> ShapeAsync(TopicListPage page, object key, string own = "")
    {
        // Cursors change with each post, so few members ask for the same later page.
        if (page.IsLaterPage)
            return null;
        var (overview, rows) = (page.Overview, page.Topics);
        var cursor = page.Next is { } next ? $"before={next}\" class=\"older\">" : "";
        var services = page.HttpContext.RequestServices;
        var avatars = services.GetRequiredService<Avatars>();
        object? tabs = null;
        foreach (var part in services.GetServices<PagePart>())
            if (part.Shape is { } shapeOf)
                tabs = (tabs, shapeOf(services, page.User));
        var list = new ListKey(
            key,
            rows.Count == 0,
            page.Next is null,
            new([.. overview.Channels]),
            new([.. overview.Popular.Select(topic => (topic.Id, topic.Title))]),
            overview.Here,
            new([.. overview.Here?.People.Select(person => avatars.AddressOf(person.Id) ?? "") ?? []]),
            overview.Unread.Conversations,
            overview.Unread.HasNext,
            tabs
        );
        return await services.GetRequiredService<MemberParts>().ShapeAsync(page, list, cursor, own) is { } shape
            ? shape with
            {
                Private = page.Next is null ? null : $"before={page.Next}",
                Rows = services.GetRequiredService<TopicRowHtml>().RenderAll(rows),
                CountOf = subject => CountOf(overview, subject),
            }
            : null;
    }

    private static string CountOf(BoardOverview overview, Guid subject)
    {
        var count = subject == AllTopics ? overview.Unread.Topics : overview.Unread.Channels.GetValueOrDefault(subject);
        if (count == 0)
            return "";
        return $"<span class=\"number\">{(subject == AllTopics ? $"{count}" : HtmlEncoder.Default.Encode(T["NewCount", count]))}</span>";
    }

    private sealed record ListKey(
        object Page,
        bool IsEmpty,
        bool IsLast,
        SequenceKey<ChannelView> Channels,
        SequenceKey<(Guid Id, string Title)> Popular,
        object? Here,
        SequenceKey<string> Pictures,
        int Conversations,
        bool HasNext,
        object? Tabs
    );
}
