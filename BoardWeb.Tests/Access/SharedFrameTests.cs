using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Database;
using Xunit;
using Member = Connect.BoardWeb.Tests.Pages.SharedListTests.Member;

namespace Connect.BoardWeb.Tests.Access;

/// <summary>A page has nothing of the reader for whom its frame was rendered (docs/adr/0044). That can be a reader of an earlier test, so
/// each page is also compared with the one from the views.</summary>
[Trait("Run", "slow")]
public sealed class SharedFrameTests(MariaDbStage ring)
{
    /// <summary>The timeline of a long topic and the list of other topics are views of their own.</summary>
    [Fact]
    public async Task Topics_in_the_same_frame_show_nothing_of_another_private_channel()
    {
        using var mona = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var ann = await Member.SignUpAsync(ring);
        using var ben = await Member.SignUpAsync(ring);
        var (hers, his) = (await TopicsAsync(ann), await TopicsAsync(ben));

        foreach (var (first, second) in hers.Zip(his))
            await AssertSeparateAsync(first, second);

        async Task<Visit[]> TopicsAsync(Member reader)
        {
            var (parent, slug) = (NewWord(), NewWord());
            string[] people = [reader.Name];
            await mona.CallAsync(
                "POST channels",
                new
                {
                    slug = parent,
                    title = $"About {parent}",
                    audience = "people",
                    people,
                }
            );
            await mona.CallAsync(
                "POST channels",
                new
                {
                    slug,
                    title = $"About {slug}",
                    audience = "people",
                    people,
                    parent,
                }
            );
            var (brief, _) = await mona.TopicAsync(slug, $"Short {slug}");
            var (longer, _) = await mona.TopicAsync(slug, $"Long {slug}");
            for (var i = 1; i < Timeline.MinPosts; i++)
                await mona.ReplyAsync(longer, $"Reply {i} in {slug}");
            // Otherwise the first request would change what is unread.
            foreach (var topic in new[] { brief, longer })
                await ring.A.Service<ReadMarks>().MarkAsync(reader.Id, topic, ring.A.Service<Uuid7>().Next(), default);
            return Array.ConvertAll([brief, longer], topic => new Visit(reader, $"/t/{topic}", [parent, slug, $"{brief}", $"{longer}"]));
        }
    }

    [Fact]
    public async Task Lists_in_the_same_frame_show_nothing_of_another_member()
    {
        using var ann = await Member.SignUpAsync(ring);
        using var ben = await Member.SignUpAsync(ring);
        await ring.TopicAsync();
        foreach (var list in (string[])["/", "/c/general"])
            await AssertSeparateAsync(new(ann, list, []), new(ben, list, []));
        await AssertSeparateAsync(await MessagesAsync(ann), await MessagesAsync(ben));

        // The frames stay when the rows get another author.
        using var author = await TestAccount.NewAsync(ring, ring.A);
        await author.TopicAsync("general", NewWord());
        foreach (var list in (string[])["/", "/c/general"])
            await ben.OwnPageAsync(list);

        async Task<Visit> MessagesAsync(Member reader)
        {
            using var writer = await TestAccount.NewAsync(ring, ring.A);
            var title = NewWord();
            string[] to = [reader.Name];
            await writer.CallAsync(
                "POST conversations",
                new
                {
                    to,
                    title,
                    body = $"Hello {title}",
                }
            );
            return new(reader, "/messages", [title, writer.Name]);
        }
    }

    private static string NewWord() => $"w{Guid.NewGuid():N}"[..12];

    private async Task AssertSeparateAsync(Visit first, Visit second)
    {
        var frames = ring.A.Service<PageFrames>();
        var (earlier, later) = ("", "");
        // A frame can expire between the two requests.
        await Wait.UntilAsync(
            async () =>
            {
                earlier = await first.HtmlAsync();
                var used = frames.Used;
                later = await second.HtmlAsync();
                return frames.Used > used;
            },
            $"{second.Address} needs no new frame"
        );
        foreach (var (own, html, other) in new[] { (first, earlier, second), (second, later, first) })
        {
            Assert.All(own.Secrets, secret => Assert.Contains(secret, html, StringComparison.Ordinal));
            Assert.All(other.Secrets, secret => Assert.DoesNotContain(secret, html, StringComparison.Ordinal));
            await own.Reader.OwnPageAsync(own.Address);
        }
    }

    /// <param name="Words">What the page shows only to this reader, besides their name and id.</param>
    private sealed record Visit(Member Reader, string Address, string[] Words)
    {
        public string[] Secrets => [Reader.Name, $"{Reader.Id}", .. Words];

        public async Task<string> HtmlAsync() => (await Reader.Browser.GoAsync(Address)).DocumentElement.OuterHtml;
    }
}
