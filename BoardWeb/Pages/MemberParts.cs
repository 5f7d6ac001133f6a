using System.Text.Encodings.Web;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages;

/// <summary>What the layout shows of the signed-in reader. Its texts stay the same during a request.</summary>
public sealed class MemberParts(
    AvatarHtml avatars,
    IAntiforgery antiforgery,
    NotificationCount notifications,
    BoardSettings settings,
    IWriteGate gate
)
{
    private string? _avatar;

    /// <summary>The link to the reader's profile, as HTML.</summary>
    public static string LinkOf(HttpContext context) =>
        $"<a class=\"me\" href=\"/u/{Identity.AccountOf(context.User)}\" dir=\"auto\">"
        + $"{HtmlEncoder.Default.Encode(context.User.Identity!.Name!)}</a>";

    /// <summary>The reader's avatar, as HTML.</summary>
    public async ValueTask<string> AvatarAsync(HttpContext context) =>
        _avatar ??= await avatars.RenderAsync(Identity.AccountOf(context.User)!.Value, context.User.Identity!.Name!);

    /// <summary>Adds everything that <c>_Layout.cshtml</c> reads to the shape of a page. Null for guests, moderators, and banned or
    /// refused people.</summary>
    /// <param name="key">As <see cref="PageShape.Key"/>, for the page without the layout.</param>
    /// <param name="own">As <see cref="PageShape.Own"/>, without the texts of this type and the antiforgery token.</param>
    public async ValueTask<PageShape?> ShapeAsync(PageModel page, object key, params string[] own)
    {
        var (context, request) = (page.HttpContext, page.Request);
        if (Identity.AccountOf(context.User) is not { } account || Identity.MayModerate(context.User) || Identity.IsExcluded(context.User))
            return null;
        return new(
            new LayoutKey(
                key,
                Language.Current,
                request.PathBase + request.Path + request.QueryString,
                settings,
                gate.WhyOnlyRead,
                page.ViewData["Behind"] is true,
                await notifications.OfAsync(context.User, context.RequestAborted)
            ),
            [.. own, await AvatarAsync(context), LinkOf(context), antiforgery.GetAndStoreTokens(context).RequestToken!],
            account.ToString()
        );
    }

    private sealed record LayoutKey(
        object Page,
        string Language,
        string Address,
        BoardSettings Settings,
        string? Notice,
        bool IsBehind,
        int? Notifications
    );
}
