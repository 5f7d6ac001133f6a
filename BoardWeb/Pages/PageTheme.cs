using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Frame;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Pages;

/// <summary>What one reader gets of the <see cref="Appearance"/> on one page.</summary>
/// <param name="Reader">The smallest group of readers that has this reader.</param>
/// <param name="Colors">The address of the <see cref="ColorSheet"/>; null for none.</param>
/// <param name="Css">The address of the own CSS; null for none.</param>
public sealed record ShownTheme(Appearance Look, PageReaders Reader, string? Colors, string? Css)
{
    public ReaderScheme Scheme { get; init; }

    public BrandTheme Brand => new(Scheme, Look.Header);

    public IEnumerable<(string Address, string Text)> HeaderLinks => LinksIn(header: true);

    public IEnumerable<(string Address, string Text)> FooterLinks =>
        Look.Pages.Where(p => p.IsInFooter && p.Readers <= Reader).Select(p => (p.Address, p.Title)).Concat(LinksIn(header: false));

    /// <summary>The page needs <c>look.css</c>.</summary>
    public bool HasParts => Look.Logo is not null || Look.Front != FrontSettings.Default || HeaderLinks.Any() || FooterLinks.Any();

    /// <summary>For error pages, which are the same for everybody and need no database.</summary>
    public static ShownTheme Plain(BoardSettings board) => Plain(board, ReaderScheme.Device);

    /// <inheritdoc cref="Plain(BoardSettings)"/>
    public static ShownTheme Plain(BoardSettings board, ReaderScheme scheme) =>
        new(board.Look, ReaderOf(board, new ClaimsPrincipal()), ColorSheet.AddressOf(board.Look.Palette, [], scheme), null)
        {
            Scheme = scheme,
        };

    public static PageReaders ReaderOf(BoardSettings board, ClaimsPrincipal user)
    {
        if (Identity.IsMember(user))
            return PageReaders.Members;
        return board.Entry.MembersOnly ? PageReaders.Everybody : PageReaders.Board;
    }

    /// <summary>The links of a board for members only can be invitations to other places.</summary>
    private IEnumerable<(string Address, string Text)> LinksIn(bool header) =>
        Look.Links.Where(link => link.IsInHeader == header && Reader != PageReaders.Everybody).Select(link => (link.Address, link.Text));
}

/// <summary>Chooses the <see cref="ShownTheme"/> from memory. It stays the same during a request.</summary>
public sealed class PageTheme(BoardSettings board, ChannelColors colors, TopicDirectory directory, IEnumerable<Section> sections)
{
    /// <summary>Besides the pages in the frame of the account and the staff, these never get the own CSS.</summary>
    private static readonly PathString[] Unstyled =
    [
        // The way back from broken CSS, and forms with passwords.
        "/signin",
        "/signup",
        "/signout",
        "/invite",
        "/reset",
        "/mail",
        "/account",
        "/admin",
        "/settings",
        "/ops",
        // Conversations. CSS could move a link under the reader's finger depending on what they contain.
        "/messages",
        "/new-message",
        "/notifications",
        "/drafts",
        "/bookmarks",
        "/files",
        "/triage",
        "/f",
        "/p",
    ];

    private ShownTheme? _shown;

    /// <summary>A page that only sometimes has words of conversations sets this before it is rendered.</summary>
    public bool ShowsConversations { get; set; }

    public ShownTheme Of(HttpContext context) => _shown ??= Choose(context);

    private ShownTheme Choose(HttpContext context)
    {
        var (look, reader, scheme) = (board.Look, ShownTheme.ReaderOf(board, context.User), SchemeChoice.Of(context.Request));
        if (reader == PageReaders.Everybody)
            return ShownTheme.Plain(board, scheme);
        var css = look.Css is { } id && TakesCss(context) ? OwnCss.AddressOf(id, scheme) : null;
        return new(look, reader, ColorSheet.AddressOf(look.Palette, colors.Of(context.User), scheme), css) { Scheme = scheme };
    }

    private bool TakesCss(HttpContext context)
    {
        var path = context.Request.Path;
        if (ShowsConversations || Array.Exists(Unstyled, path.StartsWithSegments) || SectionMenu.Of(context, sections) is not null)
            return false;
        if (!Guid.TryParse(context.GetRouteValue("id") as string, out var topic))
            return true;
        var channel = directory.Known.ChannelOf(topic);
        return channel != Conversations.Channel && (channel != Guid.Empty || !path.StartsWithSegments("/t"));
    }
}
