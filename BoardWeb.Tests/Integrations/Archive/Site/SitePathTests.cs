using Connect.Importers.Site;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Site;

/// <summary>The names of the files of a static site, and the replacing of its links.</summary>
public sealed class SitePathTests
{
    [Theory]
    [InlineData("boat-800x600.png", "image/png", "boat-800x600.png")]
    [InlineData("Übersicht.pdf", "application/pdf", "Übersicht.pdf")]
    [InlineData("notes.txt", "text/plain", "notes.txt")]
    [InlineData("page.html.txt", "text/plain", "page_html.txt")]
    [InlineData("page.log", "text/plain", "page_log.txt")]
    [InlineData("shell.php.png", "image/png", "shell_php.png")]
    [InlineData("page.html", "application/octet-stream", "page_html.bin")]
    [InlineData("page.html", "image/png", "page_html.png")]
    [InlineData("drawing.svg", "image/svg+xml", "drawing_svg.bin")]
    [InlineData("index.html", "text/html", "index_html.bin")]
    [InlineData("../../../x.txt", "text/plain", "x.txt")]
    [InlineData(".htaccess", null, "htaccess.bin")]
    [InlineData("..", "text/plain", "file.txt")]
    public void An_upload_gets_one_ending_that_runs_no_script(string name, string? type, string stored) =>
        Assert.Equal($"f/{Guid.Empty}/{stored}", SitePaths.OfUpload(Guid.Empty, name, type));

    [Fact]
    public void The_sizes_of_a_picture_with_a_long_name_fit_a_file_system_and_differ()
    {
        var stem = new string('絵', 80);
        string[] paths = [.. ((string[])["", "-12000x9000"]).Select(s => SitePaths.OfUpload(Guid.Empty, $"{stem}{s}.jpeg", "image/jpeg"))];
        Assert.Distinct(paths);
        Assert.All(paths, path => Assert.True(SitePaths.IsSafe(path)));
    }

    [Theory]
    [InlineData("/", "index.html")]
    [InlineData("/tag/c%23/", "tag/c#/index.html")]
    [InlineData("/tag/..", null)]
    [InlineData("/tag/%2e%2e", null)]
    [InlineData("/tag/..%2F..%2Fx", null)]
    [InlineData("/tag/a%2Fb", null)]
    [InlineData("/tag/.git", null)]
    [InlineData("/tag/a%0Ab", null)]
    public void No_address_leaves_the_folder_or_names_something_hidden(string address, string? path) =>
        Assert.Equal(path, SitePaths.OfPage(address));

    [Theory]
    [InlineData("<a href=\"/gone\" rel=\"ugc\">a</a> <a href=\"/here\">b</a>", "<span>a</span> <a href=\"there\">b</a>")]
    [InlineData("<a href=\"/gone\"><img src=\"/gone\" alt=\"a &lt; b\" /></a>", "<span>a &lt; b</span>")]
    [InlineData("<img alt=\" src=\" src=\"/here\" />", "<img alt=\" src=\" src=\"there\" />")]
    [InlineData("<video src=\"/gone\" controls=\"\"></video>", "<video hidden></video>")]
    [InlineData("<code>&lt;a href=&quot;/gone&quot;&gt;</code>", "<code>&lt;a href=&quot;/gone&quot;&gt;</code>")]
    public async Task A_link_without_a_target_becomes_text(string html, string expected) =>
        Assert.Equal(
            expected,
            await SiteHtml.RewriteAsync(html, (address, _) => Task.FromResult(address == "/here" ? new SiteLink("there") : null))
        );
}
