using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;

namespace Connect.BoardWeb.Features.Bookmarks;

/// <summary>Private bookmarks on posts (docs/use/bookmarks.md).</summary>
internal sealed class BookmarksFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<BookmarkTable>().AddSingleton<BookmarkReader>().AddSingleton<BookmarkWriter>();
        services.AddSingleton<BookmarkMarks>().AddSingleton<IPostPart>(p => p.GetRequiredService<BookmarkMarks>());
        services.AddSingleton(new PagePart(PageSlot.BelowThePost, "/Features/Bookmarks/_Bookmark.cshtml"));
        services.AddSingleton(new MenuLink("/bookmarks", () => T["Bookmarks"]));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => BookmarkEndpoints.Map(api);
}
