using System.Globalization;
using System.IO.Compression;
using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

/// <summary>The cache of pages for guests, and compression.</summary>
[Trait("Run", "slow")]
public sealed class GuestPageCacheTests(MariaDbStage ring)
{
    [Theory]
    [InlineData("br")]
    [InlineData("gzip")]
    [InlineData("identity")]
    public async Task A_page_is_complete_in_every_encoding(string encoding)
    {
        var topic = await ring.TopicAsync(
            body: string.Join("\n\n", Enumerable.Range(0, 200).Select(i => $"Paragraph {i} of a long text."))
        );
        using var guest = Guest();
        // The first request renders the page, the second gets it from the cache.
        for (var i = 0; i < 2; i++)
        {
            var (text, answer, bytes) = await ReadAsync(guest, $"/t/{topic}", encoding);
            Assert.Contains("Paragraph 199 of a long text.", text, StringComparison.Ordinal);
            Assert.EndsWith("</html>", text.TrimEnd(), StringComparison.Ordinal);
            Assert.Equal(encoding == "identity" ? "" : encoding, string.Join(' ', answer.Content.Headers.ContentEncoding));
            Assert.Contains("Accept-Encoding", answer.Headers.Vary);
            Assert.Equal("no-cache", answer.Headers.CacheControl!.ToString());
            if (encoding != "identity")
                Assert.True(bytes < text.Length / 3, $"{bytes} of {text.Length}");
        }
    }

    [Fact]
    public async Task Guests_get_cached_pages_and_see_posts_of_the_same_node_at_once()
    {
        var topic = await ring.TopicAsync();
        using var guest = Guest();
        using var admin = ring.Admin(ring.A);
        var other = await ring.TopicAsync();
        await Wait.UntilAsync(
            async () =>
            {
                (await admin.PostAsJsonAsync($"/api/v1/topics/{other}/posts", new { body = "elsewhere" })).EnsureSuccessStatusCode();
                return (await ReadAsync(guest, $"/t/{topic}")).Answer.Headers.Age is not null;
            },
            "a page stays in the cache while people post in another topic"
        );
        for (var i = 0; i < 5; i++)
        {
            await ReadAsync(guest, $"/t/{topic}");
            (await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = $"news {i}" })).EnsureSuccessStatusCode();
            Assert.Contains($"news {i}", (await ReadAsync(guest, $"/t/{topic}")).Text, StringComparison.Ordinal);
        }
    }

    /// <summary>Each change is visible at once on the node that made it, and on the other one after a second.</summary>
    [Fact]
    public async Task Guests_never_see_an_outdated_page_for_longer_than_a_second()
    {
        var topic = await ring.TopicAsync("Old title");
        var second = await ring.TopicAsync("Its neighbour");
        using var here = Guest(ring.A);
        using var there = Guest(ring.B);
        using var admin = ring.Admin(ring.A);
        var post = (await ReadJsonAsync(await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "from elsewhere" })))
            .GetProperty("id")
            .GetGuid();
        await AssertAsync(page => Assert.Contains("from elsewhere", page, StringComparison.Ordinal));
        await ChangeAsync(admin.PutAsync($"/api/v1/posts/{post}/reactions/like", null));
        await AssertAsync(page => Assert.Matches("data-react=\"like\"[^>]*>[^<]*<span\\s+class=\"sr\">[^<]*</span>1</a>", page));
        await ChangeAsync(admin.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "corrected" }));
        await AssertAsync(page => Assert.DoesNotContain("from elsewhere", page, StringComparison.Ordinal));
        await ChangeAsync(admin.DeleteAsync($"/api/v1/posts/{post}"));
        await AssertAsync(page => Assert.DoesNotContain("corrected", page, StringComparison.Ordinal));
        await ChangeAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{second}", new { hidden = true }));
        await AssertAsync(page => Assert.DoesNotContain("Its neighbour", page, StringComparison.Ordinal));
        await ChangeAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { hidden = true }));
        await AssertAsync(null);

        async Task AssertAsync(Action<string>? check)
        {
            var status = check is null ? HttpStatusCode.NotFound : HttpStatusCode.OK;
            var own = (await ReadAsync(here, $"/t/{topic}", status: status)).Text;
            await ring.StepAsync();
            var others = (await ReadAsync(there, $"/t/{topic}", status: status)).Text;
            check?.Invoke(own);
            check?.Invoke(others);
        }

        static async Task ChangeAsync(Task<HttpResponseMessage> request) => (await request).EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task A_cached_page_needs_no_SQL_statements_and_a_new_one_at_most_five()
    {
        var topic = await ring.TopicAsync();
        using var guest = Guest();
        var (least, cached) = (int.MaxValue, int.MaxValue);
        // What is in memory expires after some seconds, so the best of several pages counts.
        for (var i = 0; i < 10; i++)
        {
            least = Math.Min(least, await CountAsync($"/t/{topic}?n={i}"));
            cached = Math.Min(cached, await CountAsync($"/t/{topic}?n={i}"));
        }
        Assert.Equal(0, cached);
        Assert.InRange(least, 1, 5);

        async Task<int> CountAsync(string path)
        {
            using var trace = new SqlTrace();
            await ReadAsync(guest, path);
            return trace.Statements.Count;
        }
    }

    [Fact]
    public async Task A_cached_topic_needs_no_SQL_statements_after_a_reply_in_another_topic()
    {
        var (topic, other, inARow) = (await ring.TopicAsync(), await ring.TopicAsync(), 0);
        using var guest = Guest();
        using var admin = ring.Admin(ring.A);
        await Wait.UntilAsync(
            async () =>
            {
                await ReadAsync(guest, $"/t/{topic}");
                (await admin.PostAsJsonAsync($"/api/v1/topics/{other}/posts", new { body = "elsewhere" })).EnsureSuccessStatusCode();
                using var trace = new SqlTrace();
                await ReadAsync(guest, $"/t/{topic}");
                // Once can be luck, because the board also looks for new posts every second.
                inARow = trace.Statements.Count == 0 ? inARow + 1 : 0;
                return inARow == 3;
            },
            "three pages in a row need no statement"
        );
    }

    [Fact]
    public async Task Guests_never_get_a_page_that_was_rendered_for_a_member()
    {
        var topic = await ring.TopicAsync();
        var name = $"Owner {Guid.NewGuid():N}"[..20];
        using var member = new PlainBrowser(ring.A.Url);
        await member.SignUpAsync(name);
        using var guest = Guest();
        for (var i = 0; i < 10; i++)
        {
            Assert.DoesNotContain(name, (await ReadAsync(guest, $"/t/{topic}")).Text, StringComparison.Ordinal);
            Assert.Equal(name, (await member.GoAsync($"/t/{topic}")).QuerySelector(".me")!.TextContent);
        }
        Assert.NotNull((await member.GoAsync($"/t/{topic}")).QuerySelector("#reply"));
    }

    [Theory]
    [InlineData("gzip")]
    [InlineData("identity")]
    public async Task Links_to_the_posts_of_a_topic_share_one_page_and_keep_their_previews_and_return_addresses(string encoding)
    {
        var topic = await ring.TopicAsync("Fähre");
        using var guest = Guest();
        using var there = Guest(ring.B);
        using var admin = ring.Admin(ring.A);
        guest.DefaultRequestHeaders.Host = there.DefaultRequestHeaders.Host = "localhost";
        var (first, link) = (await LinkToReplyAsync("One"), "");
        (string Text, HttpResponseMessage Answer, long) shared = default;
        await Wait.UntilAsync(
            async () =>
            {
                link = await LinkToReplyAsync("Two");
                await ReadAsync(guest, first, encoding);
                shared = await ReadAsync(guest, link, encoding);
                return shared.Answer.Headers.Age is not null;
            },
            "the first request for a link gets a cached page"
        );
        Assert.Contains("og:description\" content=\"administrator: Two\"", shared.Text, StringComparison.Ordinal);
        Assert.Contains($"/signin?returnUrl={Uri.EscapeDataString(link)}\"", shared.Text, StringComparison.Ordinal);
        await ring.StepAsync();
        Assert.Equal((await ReadAsync(there, link)).Answer.Headers.ETag, shared.Answer!.Headers.ETag);

        async Task<string> LinkToReplyAsync(string body)
        {
            var post = await ReadJsonAsync(await admin.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body }));
            return $"{TopicAddress.Of(topic, "Fähre")}?at={post.GetProperty("id")}";
        }
    }

    [Fact]
    public async Task The_cache_separates_languages()
    {
        var topic = await ring.TopicAsync();
        using var guest = Guest();
        for (var i = 0; i < 5; i++)
        {
            Assert.Contains("lang=\"de\"", (await ReadAsync(guest, $"/t/{topic}", language: "de")).Text, StringComparison.Ordinal);
            Assert.Contains("lang=\"en\"", (await ReadAsync(guest, $"/t/{topic}", language: "en")).Text, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Error_pages_are_not_cached()
    {
        using var guest = Guest();
        var topic = Guid.CreateVersion7();
        for (var i = 0; i < 3; i++)
            Assert.Null((await ReadAsync(guest, $"/t/{topic}", status: HttpStatusCode.NotFound)).Answer.Headers.Age);
    }

    [Fact]
    public async Task A_page_is_complete_if_its_first_client_disconnects()
    {
        var topic = await ring.TopicAsync();
        using var admin = ring.Admin(ring.A);
        for (var i = 0; i < 25; i++)
            (
                await admin.PostAsJsonAsync(
                    $"/api/v1/topics/{topic}/posts",
                    new
                    {
                        body = string.Concat(
                            Enumerable.Range(0, 3000).Select(n => (n * 7919 + i).ToString("x6", CultureInfo.InvariantCulture) + " ")
                        ),
                    }
                )
            ).EnsureSuccessStatusCode();
        using var guest = Guest();
        for (var i = 0; i < 30; i++)
        {
            var path = $"/t/{topic}?n={i}";
            await DisconnectAsync(path);
            var text = (await ReadAsync(guest, path, "identity")).Text;
            Assert.EndsWith("</html>", text.TrimEnd(), StringComparison.Ordinal);
        }
    }

    /// <summary>Requests a page, reads its first bytes and closes the connection.</summary>
    private async Task DisconnectAsync(string path)
    {
        var url = new Uri(ring.A.Url);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096, LingerState = new(true, 0) };
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        await socket.ConnectAsync(url.Host, url.Port, timeout.Token);
        await socket.SendAsync(
            Encoding.ASCII.GetBytes(
                $"GET {path} HTTP/1.1\r\nHost: {url.Authority}\r\nAccept-Encoding: identity\r\nAccept-Language: en\r\n\r\n"
            ),
            timeout.Token
        );
        await socket.ReceiveAsync(new byte[512], timeout.Token);
    }

    private static async Task<JsonElement> ReadJsonAsync(HttpResponseMessage answer) =>
        await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();

    private HttpClient Guest(BoardNode? node = null) => (node ?? ring.A).Client(decompresses: false);

    private static async Task<(string Text, HttpResponseMessage Answer, long Bytes)> ReadAsync(
        HttpClient guest,
        string path,
        string encoding = "br",
        string language = "en",
        HttpStatusCode status = HttpStatusCode.OK
    )
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        request.Headers.AcceptEncoding.ParseAdd(encoding);
        request.Headers.AcceptLanguage.ParseAdd(language);
        var answer = await guest.SendAsync(request);
        Assert.Equal(status, answer.StatusCode);
        var bytes = await answer.Content.ReadAsByteArrayAsync();
        await using Stream plain = answer.Content.Headers.ContentEncoding.FirstOrDefault() switch
        {
            "br" => new BrotliStream(new MemoryStream(bytes), CompressionMode.Decompress),
            "gzip" => new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress),
            _ => new MemoryStream(bytes),
        };
        using var reader = new StreamReader(plain);
        return (await reader.ReadToEndAsync(), answer, bytes.Length);
    }
}
