using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Tests.Publishing;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Logos, colors, CSS, links and pages.</summary>
internal static class AppearanceActions
{
    [Action(1)]
    public static async Task ChangeLogo(Scene s)
    {
        s.Changes("/", "/manifest.webmanifest", "/admin/appearance");
        using var picture = Photos.Plain(40 + s.Number(40), 20, 10, 60, 160);
        await s.SendAsync(s.Administrator, $"POST /admin/appearance?handler=logo", ("logo", picture.PngsaveBuffer()), ("dark", s.Chance()));
        await s.SendAsync(s.Administrator, $"POST /admin/appearance?handler=name", ("showsName", s.Chance()));
        await s.SendAsync(s.Administrator, $"POST /admin/appearance?handler=remove", ("dark", s.Chance()));
    }

    [Action(1)]
    public static async Task ChangeColors(Scene s)
    {
        var channel = BoardActions.WithTopic(s);
        s.Changes("/", "/channels");
        await s.SendAsync(s.Administrator, $"POST /c/{channel.Slug}/color", ("color", $"#{s.Number(4096):x3}"));
        await s.SendAsync(s.Administrator, $"POST /settings", ("accent", s.OneOf("", "#fc0", "navy")));
    }

    /// <summary>With the boxes, so that the check of hidden rows reads them.</summary>
    [Action(1)]
    public static async Task ChangeFrontPage(Scene s)
    {
        s.Changes("/");
        (string, object?)[] fields = [("saves", true), ("box-events", true), ("box-popular", true), ("title", $"Hello {s.Number(100)}")];
        await s.SendAsync(s.Administrator, $"POST /admin/appearance?handler=look", fields);
    }

    [Action(1)]
    public static async Task ChangeCss(Scene s)
    {
        s.Changes("/", "/admin/appearance/css");
        await s.SendAsync(s.Administrator, $"POST /admin/appearance/css?handler=use");
        await s.SendAsync(s.Administrator, $"POST /admin/appearance/css", ("css", $"h1 {{ order: {s.Number(100)} }}"));
    }

    [Action(1)]
    public static async Task ChangeRobots(Scene s)
    {
        s.Changes("/robots.txt", "/settings/robots");
        await s.SendAsync(s.Administrator, $"PATCH /api/v1/settings/robots", ("rules", ""), ("blockAiCrawlers", s.Chance()));
        await s.SendAsync(s.Administrator, $"POST /settings/robots?handler=rules", ("rules", $"Crawl-delay: {s.Number(100)}"));
        await s.SendAsync(s.Administrator, $"POST /settings/robots?handler=ai", ("blockAiCrawlers", s.Chance()));
    }

    [Action(1)]
    public static async Task ChangeFeedSites(Scene s)
    {
        s.Changes("/settings/feeds");
        await s.SendAsync(s.Administrator, $"POST /settings/feeds", ("sites", $"site{s.Number(100)}.example"));
    }

    [Action(1)]
    public static async Task ChangeLinks(Scene s)
    {
        s.Changes("/");
        var (added, removed) = (new BoardLink(s.Chance(), 1, "/people", "Crew"), new BoardLink(s.Chance(), 1, "/people", "Crew"));
        (string, object?)[] fields = [("inHeader", added.IsInHeader), ("address", added.Address), ("label", added.Text)];
        await s.SendAsync(s.Administrator, $"POST /admin/appearance/links", fields);
        await s.SendAsync(s.Administrator, $"POST /admin/appearance/links?handler=remove", ("replaces", removed.Property));
    }

    [Action(1)]
    public static async Task ChangePages(Scene s)
    {
        s.Changes("/", "/pages/imprint");
        var (slug, deleted) = (s.OneOf("imprint", "privacy"), s.OneOf("imprint", "privacy"));
        await s.SendAsync(s.Administrator, $"POST /admin/pages?handler=delete", ("slug", deleted), ("confirmed", true));
        await s.SendAsync(
            s.Administrator,
            $"POST /admin/pages/edit",
            ("replaces", slug),
            ("slug", slug),
            ("title", "About us"),
            ("body", $"Version {s.Number(100)}"),
            ("readers", s.OneOf("Everybody", "Board", "Members")),
            ("inFooter", true),
            ("allowMoreReaders", true)
        );
    }
}
