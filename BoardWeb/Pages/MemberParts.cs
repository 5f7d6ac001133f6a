using System.Text.Encodings.Web;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Antiforgery;

namespace Connect.BoardWeb.Pages;

/// <summary>What the layout shows of the signed-in reader. Its texts stay the same during a request.</summary>
public sealed class MemberParts(
    Avatars avatars,
    IAntiforgery antiforgery,
    NotificationCount notifications,
    ModerationCount waiting,
    BoardSettings settings,
    PageLook look,
    IWriteGate gate
)
{
    /// <summary>Higher numbers of notifications are shown as "99+".</summary>
    private const int MaxShown = 99;

    private string? _avatar,
        _bell;

    /// <summary>The link to the reader's profile, as HTML.</summary>
    public static string LinkOf(HttpContext context) =>
        $"<a class=\"me\" href=\"/u/{Identity.AccountOf(context.User)}\" dir=\"auto\">"
        + $"{HtmlEncoder.Default.Encode(context.User.Identity!.Name!)}</a>";

    /// <summary>The reader's avatar, as HTML.</summary>
    public string AvatarOf(HttpContext context) =>
        _avatar ??= avatars.HtmlOf(Identity.AccountOf(context.User)!.Value, context.User.Identity!.Name!);

    /// <summary>The number of the reader's new notifications, as HTML.</summary>
    public async ValueTask<string> BellAsync(HttpContext context) =>
        _bell ??= BellOf(await notifications.OfAsync(context.User, context.RequestAborted) ?? 0);

    /// <summary>Adds everything that <c>_Layout.cshtml</c> reads to the shape of a page. Null for guests, and banned or refused
    /// people.</summary>
    /// <param name="key">As <see cref="PageShape.Key"/>, for the page without the layout.</param>
    /// <param name="own">As <see cref="PageShape.Own"/>, without the texts of this type, the form key and the antiforgery token.</param>
    public async ValueTask<PageShape?> ShapeAsync(BoardPage page, object key, params string[] own)
    {
        var (context, request, user) = (page.HttpContext, page.Request, page.User);
        if (Identity.AccountOf(user) is not { } account || Identity.IsExcluded(user))
            return null;
        return new(
            new LayoutKey(
                key,
                Language.Edition,
                request.PathBase + request.Path + request.QueryString,
                settings,
                look.Of(context),
                gate.WhyOnlyRead,
                page.ViewData["Behind"] is true,
                Viewer.Of(user).ModeratesAny,
                Identity.MayModerate(user),
                Identity.MayAdminister(user),
                await waiting.OfAsync(user, context.RequestAborted)
            ),
            [
                .. own,
                AvatarOf(context),
                await BellAsync(context),
                LinkOf(context),
                page.FormKey!,
                antiforgery.GetAndStoreTokens(context).RequestToken!,
            ],
            account.ToString()
        );
    }

    private static string BellOf(int count)
    {
        var (look, number) = (count > 0 ? "class=\"count\"" : "hidden=\"hidden\"", count > MaxShown ? $"{MaxShown}+" : $"{count}");
        return $"<span id=\"bell\" {look}>{number}<span class=\"sr\"> {HtmlEncoder.Default.Encode(T["NewNotifications"])}</span></span>";
    }

    private sealed record LayoutKey(
        object Page,
        string Language,
        string Address,
        BoardSettings Settings,
        ShownLook Look,
        string? Notice,
        bool IsBehind,
        bool ModeratesAny,
        bool MayModerate,
        bool MayAdminister,
        int? Waiting
    );
}
