using System.Text.Encodings.Web;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Pages.Triage;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Pages;

/// <summary>What the pages with a list of topics show in it and around it. Its frame has all but the rows, the cursor, the numbers
/// of unread posts, and who is here.</summary>
public static class ListParts
{
    /// <summary>The subject of the number of topics with unread posts. All other subjects are channels.</summary>
    public static readonly Guid AllTopics = Guid.Empty;

    /// <summary>What a view writes for the number of unread posts of a subject.</summary>
    public static IHtmlContent Count(HttpContext context, BoardOverview overview, Guid subject) =>
        context.PlaceholdersOf(overview).Html(subject, (page, own, id) => page.AddOwn(CountOf(own, id)));

    /// <summary>What a view writes for the rows of a list.</summary>
    public static IHtmlContent Rows(HttpContext context, IReadOnlyList<TopicRow> rows) =>
        context
            .PlaceholdersOf(rows)
            .Html(
                (page, own) =>
                {
                    var html = page.Context.RequestServices.GetRequiredService<TopicRowHtml>();
                    page.AddRows(html.RenderAll(own, keeps: !page.Context.Request.Query.ContainsKey("before")));
                }
            );

    /// <summary>As <see cref="MemberParts.WithLayoutAsync"/>, and adds everything that <c>_TopicList.cshtml</c>, <c>_Tabs.cshtml</c>,
    /// <c>_Pages.cshtml</c> and <c>_Side.cshtml</c> read.</summary>
    /// <param name="own">As <see cref="PageShape.Own"/>; empty if the page has no such text.</param>
    public static async ValueTask<PageShape?> ShapeAsync(TopicListPage page, object key, string own = "")
    {
        var (overview, rows) = (page.Overview, page.Topics);
        var cursor = page.Next is { } next ? $"before={next}\" class=\"older\">" : "";
        var services = page.HttpContext.RequestServices;
        object? tabs = null;
        foreach (var part in services.GetServices<PagePart>())
            if (part.Shape is { } shapeOf)
                tabs = (tabs, shapeOf(services, page.User));
        var list = new ListKey(
            key,
            page.Request.Path.Value,
            rows.Count == 0,
            page.IsLaterPage,
            page.IsKept,
            page.Next is null,
            new([.. overview.Channels]),
            overview.Here?.IsEmpty,
            overview.Unread.Conversations,
            overview.Unread.HasNext,
            tabs,
            new([.. MenuButton.MenusOfList(page.HttpContext, rows).Select(menu => menu.Name)])
        );
        var here = overview.Here is { } people ? await services.GetRequiredService<HereHtml>().RenderAsync(people) : null;
        PageShape shape = new(list, [overview, rows, here], [cursor, own])
        {
            Private = page.Next is null ? [] : [$"before={page.Next}"],
            // Cursors change with each post, so few members ask for the same later page.
            IsReadOften = !page.IsLaterPage,
        };
        return await services.GetRequiredService<MemberParts>().WithLayoutAsync(page, shape);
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
        string? Path,
        bool IsEmpty,
        bool IsLater,
        bool IsKept,
        bool IsLast,
        SequenceKey<ChannelView> Channels,
        bool? IsNobodyHere,
        int Conversations,
        bool HasNext,
        object? Tabs,
        SequenceKey<string> Menus
    );
}
