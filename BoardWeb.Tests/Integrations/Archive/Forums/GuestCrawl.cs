using System.Net;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Forums;

/// <summary>Everything that a guest gets from a small board: all that links lead to, and the address of every row, linked or not.</summary>
internal sealed partial class GuestCrawl
{
    /// <summary>Far more than a test board has. It ends a crawl of endless links.</summary>
    private const int MaxPages = 3000;

    /// <summary>The search is in lower case, because its page repeats the words.</summary>
    private static readonly string[] Lists =
    [
        "/",
        "/channels",
        "/people",
        "/groups",
        "/tags",
        "/feed",
        "/sitemap.xml",
        "/search?q=secret",
        "/search?q=secret+in:messages",
    ];

    private GuestCrawl() { }

    /// <summary>The answers by their addresses. The text includes the headers.</summary>
    public Dictionary<string, (HttpStatusCode Status, string Text)> Pages { get; } = [];

    /// <param name="board">A board with few posts.</param>
    /// <param name="more">Further addresses, such as those of the old forum.</param>
    public static async Task<GuestCrawl> RunAsync(NewBoard board, params string[] more)
    {
        await Wait.UntilAsync(() => Task.FromResult(board.Node.Service<SearchIndexer>().IsComplete), "the index is read");
        await board.Node.Service<SearchIndexer>().CatchUpAsync(default);
        var slugs = await board.SqlAsync(c => c.Query<string>("SELECT slug FROM channel").ToList());
        var open = new Queue<string>([.. Lists, .. more, .. slugs.SelectMany(slug => new[] { $"/c/{slug}", $"/c/{slug}/feed" })]);
        foreach (
            var (table, forms) in new[] { ("topic", "/t/# /t/#/feed"), ("post", "/p/# /p/#/poll"), ("file", "/f/#"), ("account", "/u/#") }
        )
        {
            foreach (var id in await IdsAsync(board, table))
                Array.ForEach(forms.Replace("#", $"{id}", StringComparison.Ordinal).Split(' '), open.Enqueue);
        }

        var crawl = new GuestCrawl();
        while (open.TryDequeue(out var path))
        {
            if (crawl.Pages.ContainsKey(path) || Skipped().IsMatch(path))
                continue;
            Assert.True(crawl.Pages.Count < MaxPages, $"The links do not end: {path}");
            // Each client has its own address, so no limit on requests hides a page.
            using var client = board.Node.Client();
            using var answer = await client.GetAsync(path);
            var text = $"{answer.Headers}{answer.Content.Headers}\n{await answer.Content.ReadAsStringAsync()}";
            Assert.True((int)answer.StatusCode is < 500 and not 429, $"{path}: {answer.StatusCode}");
            crawl.Pages[path] = (answer.StatusCode, text);
            foreach (var link in Link().Matches(text).Select(match => WebUtility.HtmlDecode(match.Groups[1].Value)))
            {
                var isValid = Uri.TryCreate(new(client.BaseAddress!, path), link, out var target);
                if (
                    isValid
                    && target!.Authority == client.BaseAddress!.Authority
                    && !target.AbsolutePath.StartsWith("//", StringComparison.Ordinal)
                )
                    open.Enqueue(target.PathAndQuery);
            }
        }
        return crawl;
    }

    /// <summary>The words like SECRET-staff in the first pages of all topics that this browser can open, sorted.</summary>
    public static async Task<string[]> SecretsAsync(NewBoard board, PlainBrowser browser)
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var topic in await IdsAsync(board, "topic"))
        {
            var page = await browser.GoAsync($"/t/{topic}");
            Assert.True(browser.Status is HttpStatusCode.OK or HttpStatusCode.NotFound, $"{topic}: {browser.Status}");
            found.UnionWith(Secret().Matches(page.Body!.InnerHtml).Select(match => match.Value));
        }
        return [.. found];
    }

    /// <summary>The addresses whose answers contain the text.</summary>
    public string[] With(string text) =>
        [.. Pages.Where(page => page.Value.Text.Contains(text, StringComparison.Ordinal)).Select(page => page.Key)];

    private static Task<List<Guid>> IdsAsync(NewBoard board, string table) =>
        board.SqlAsync(c => c.Query<byte[]>($"SELECT id FROM {table}").Select(id => Uuid7.FromBytes(id)).ToList());

    [GeneratedRegex("(?:\\b(?:href|src)=\"|<loc>|\nLocation: )([^\"<\r\n]+)")]
    private static partial Regex Link();

    /// <summary>Streams do not end, forms that lead back have a new address for each page, and filters only narrow a search.</summary>
    [GeneratedRegex("/live($|\\?)|^/(signin|signup|language|scheme)|^/search\\?.*(since|solved|channel)=")]
    private static partial Regex Skipped();

    [GeneratedRegex("SECRET(-[a-z]+)*")]
    private static partial Regex Secret();
}
