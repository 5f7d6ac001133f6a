using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using System.Xml.Linq;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Tests.Data;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Importers.Lists;
using Connect.Node.Database;
using Dapper;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Api;

/// <summary>Every text that a post, a title or a channel can contain, in every format that the board writes.</summary>
public sealed class OutputFormatTests(MariaDbStage ring)
{
    private static readonly XNamespace Atom = "http://www.w3.org/2005/Atom";

    public static TheoryData<string, string> Texts =>
        new()
        {
            { "colors of a terminal", "\u001b[1;31merror\u001b[0m: no such file" },
            { "all control characters", string.Concat(Enumerable.Range(1, 31).Select(c => (char)c)) },
            { "all further control characters", string.Concat(Enumerable.Range(127, 33).Select(c => (char)c)) },
            { "characters that are none", "a\uFFFE\uFFFF\uFDD0\uFDEF and \U0001FFFF\U0010FFFE b" },
            { "separators of lines", "one\u2028two\u2029three\u0085four\u000Bfive\u000Csix" },
            { "directions", "\u202Egnihton\u2066\u2067\u200F" },
            { "ends of markup", "]]> --> </script> <![CDATA[ <!-- <?xml ?> &lt; &#x1B; &nope; \"'\\" },
            { "a mailbox", "\nFrom nobody Thu Jan  1 00:00:00 1970\nSubject: x\n\n>From here\n.\n" },
            { "a long line", new string('x', 3000) },
            { "a pair at the place where texts are cut", new string('y', 199) + "💥 and so on" },
        };

    [Theory, Trait("Run", "slow")]
    [MemberData(nameof(Texts))]
    public async Task Every_format_can_hold_every_text(string name, string text)
    {
        Assert.NotEmpty(name);
        using var admin = ring.Admin(ring.A);
        var slug = $"o-{PageTests.Unique().ToLowerInvariant()}";
        var title = UserText.Cut(text, PostRules.MaxTitle - 1);
        await SendAsync("channels", new { slug, title = "plain" });
        var made = await SendAsync($"channels/{slug}/topics", new { title = "plain", body = $"{text}\n\n    {text}\n\n`{text}`\n\nplain" });
        var (topic, post) = (made.GetProperty("id").GetGuid(), made.GetProperty("postId").GetGuid());
        // Titles have stricter rules today than the rows that a board can contain.
        await ring.SqlAsync(c => c.Execute("UPDATE channel SET title = @title WHERE slug = @slug", new { title, slug }));
        await ring.SqlAsync(c => c.Execute("UPDATE topic SET title = @title WHERE id = @topic", new { title, topic = Ids.Bytes(topic) }));
        await Task.WhenAll(RepairedRowsTests.ReportAsync(ring.A), RepairedRowsTests.ReportAsync(ring.B));
        var body = (await admin.GetFromJsonAsync<JsonElement>($"/api/v1/posts/{post}")).GetProperty("body").GetString()!;
        Assert.Contains(text, body, StringComparison.Ordinal);

        foreach (var feed in new[] { $"/t/{topic}/feed", $"/c/{slug}/feed" })
            Assert.Single(XDocument.Parse(await admin.GetStringAsync(feed)).Root!.Elements(Atom + "entry"));
        Assert.NotEmpty(XDocument.Parse(await admin.GetStringAsync($"/sitemap/{Uuid7.TimeOf(topic):yyyy-MM}.xml")).Root!.Elements());
        var listed = JsonOf(await admin.GetStringAsync($"/api/v1/channels/{slug}/topics")).GetProperty("items").EnumerateArray();
        Assert.Equal(title, Assert.Single(listed).GetProperty("title").GetString());

        using var reader = new PlainBrowser(ring.B.Url);
        var search = $"/search?q=plain&topic={topic}";
        await ring.B.IndexAsync();
        Assert.Single((await reader.GoAsync(search)).QuerySelectorAll("h2 a.title"));
        foreach (var path in new[] { $"/t/{topic}", $"/c/{slug}", $"/p/{post}", search })
        {
            var page = await reader.GoAsync(path);
            Assert.Equal((HttpStatusCode.OK, path), (reader.Status, path));
            foreach (var data in page.Scripts.Where(s => s.Type == "application/ld+json"))
                Assert.Equal("https://schema.org", JsonOf(data.Text).GetProperty("@context").GetString());
        }

        var mail = Assert.Single(Mails(await admin.GetByteArrayAsync($"/api/v1/channels/{slug}/export.mbox")));
        Assert.Equal(body.ReplaceLineEndings("\n").TrimEnd(), mail.TextBody!.ReplaceLineEndings("\n").TrimEnd());
        Assert.Equal(["From", "Date", "Subject", "Message-Id"], mail.Headers.Take(4).Select(h => h.Field));

        var composer = ring.A.Service<DigestComposer>();
        var digest = new Digest(
            title,
            DigestFrequency.Daily,
            [new(title, title, $"{ring.A.Url}/t/{topic}", DateTimeOffset.UtcNow)],
            HasMore: false
        );
        using var sent = await composer.MakeAsync(digest, topic, "ann@example.org", 1);
        using var written = new MemoryStream();
        await sent.WriteToAsync(written);
        written.Position = 0;
        using var received = await MimeMessage.LoadAsync(written);
        Assert.Equal("ann@example.org", Assert.Single(received.To.Mailboxes).Address);
        Assert.NotEmpty(received.TextBody!);
        Assert.NotEmpty(received.HtmlBody!);

        var hook = JsonOf(Encoding.UTF8.GetString((await HookAsync(post))!.In(WebhookFormat.Json)));
        Assert.Equal(body, hook.GetProperty("data").GetProperty("post").GetProperty("body").GetString());

        async Task<JsonElement> SendAsync(string path, object value)
        {
            var answer = await admin.PostAsJsonAsync($"/api/v1/{path}", value);
            answer.EnsureSuccessStatusCode();
            return await answer.Content.ReadFromJsonAsync<JsonElement>();
        }
    }

    [Theory]
    [InlineData("plain ü 💥", "plain ü 💥")]
    [InlineData("a\u001bb\u0000c\uFFFEd\uFFFF", "a\uFFFDb\uFFFDc\uFFFDd\uFFFD")]
    [InlineData("tab\tand\r\nline", "tab\tand\r\nline")]
    [InlineData("\U0001FFFF\U0010FFFF", "\U0001FFFF\U0010FFFF")]
    public void Characters_that_XML_does_not_allow_are_replaced(string text, string expected) =>
        Assert.Equal(expected, UserText.ForXml(text));

    [Fact]
    public void Halves_of_surrogate_pairs_are_replaced_in_XML()
    {
        var (high, low) = ("💥"[..1], "💥"[1..]);
        Assert.Equal("a\uFFFDb\uFFFDc\uFFFD", UserText.ForXml($"a{high}b{low}c{high}"));
        Assert.Equal("\uFFFD💥\uFFFD", UserText.ForXml($"{high}💥{low}"));
    }

    /// <summary>A JSON string can contain half of a surrogate pair, which UTF-8 and the database cannot hold.</summary>
    [Fact]
    public async Task A_text_that_is_not_valid_Unicode_is_refused()
    {
        using var admin = ring.Admin(ring.A);
        using var content = new StringContent("{\"title\":\"x\",\"body\":\"a\\ud83db\"}", Encoding.UTF8, "application/json");
        Assert.Equal(HttpStatusCode.BadRequest, (await admin.PostAsync("/api/v1/channels/general/topics", content)).StatusCode);
    }

    private Task<WebhookPayload?> HookAsync(Guid post) =>
        ring.A.Service<WebhookPayloads>().OfAsync(WebhookEvent.PostCreated, post, post, TestContext.Current.CancellationToken);

    private static JsonElement JsonOf(string text) => JsonDocument.Parse(text).RootElement;

    private static List<MimeMessage> Mails(byte[] mailbox) =>
        [.. new MboxReader(new MemoryStream(mailbox)).Read().Select(m => MimeMessage.Load(new MemoryStream(m.Bytes.ToArray())))];
}
