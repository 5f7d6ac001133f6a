using System.Text.Encodings.Web;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Pages.Front;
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
    PageTheme theme,
    IWriteState gate,
    NodeNames nodes
)
{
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

    /// <summary>Adds everything that <c>_Layout.cshtml</c> reads to the shape of a page. Null for banned or refused people.</summary>
    /// <param name="shape">Of the page without the layout. The form key and the antiforgery token are added to its own texts.</param>
    public async ValueTask<PageShape?> WithLayoutAsync(BoardPage page, PageShape shape)
    {
        var (context, user) = (page.HttpContext, page.User);
        if (user.Identity is not { IsAuthenticated: true })
            return shape with { Key = KeyOf(page, shape.Key, PageHead.Of(context).Root) };
        if (Identity.AccountOf(user) is not { } account || Identity.IsExcluded(user))
            return null;
        var member = (
            Viewer.Of(user).ModeratesAny,
            Identity.MayModerate(user),
            Identity.MayAdminister(user),
            nodes.AreSeveral,
            await waiting.OfAsync(user, context.RequestAborted)
        );
        return shape with
        {
            Key = KeyOf(page, shape.Key, member),
            Own =
            [
                .. shape.Own,
                AvatarOf(context),
                await BellAsync(context),
                LinkOf(context),
                page.FormKey!,
                antiforgery.GetAndStoreTokens(context).RequestToken!,
            ],
            Private = [.. shape.Private, account.ToString()],
        };
    }

    private static string BellOf(int count)
    {
        var (look, number) = (count > 0 ? "class=\"count\"" : "hidden=\"hidden\"", ShortCount.Of(count));
        return $"<span id=\"bell\" {look}>{number}<span class=\"sr\"> {HtmlEncoder.Default.Encode(T["NewNotifications"])}</span></span>";
    }

    /// <param name="reader">What the layout reads only for guests, or only for members.</param>
    private LayoutKey? KeyOf(BoardPage page, object? key, object reader) =>
        key is null || ShownFront.Of(page.HttpContext) is { FirstSteps: not null }
            ? null
            : new(
                (key, ShownFront.Of(page.HttpContext)),
                reader,
                Language.Edition,
                settings,
                theme.Of(page.HttpContext),
                (gate.WhyOnlyRead, page.ViewData["Behind"] is true, page.ViewData["Pending"] is true, page.ViewData["Confirmation"])
            );

    private sealed record LayoutKey(object Page, object Reader, string Language, BoardSettings Settings, ShownTheme Look, object Notices);
}
