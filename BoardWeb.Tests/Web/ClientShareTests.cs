using System.Net;
using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

public sealed class ClientShareTests(MariaDbStage ring)
{
    private static readonly string Longest = new('x', PostRules.MaxBodyBytes);

    [Fact]
    public async Task A_client_that_uses_its_whole_share_is_refused_and_others_are_served()
    {
        // At the same time, because each refusal comes after a wait.
        var (topic, networks) = (await ring.TopicAsync(), 0);
        await Task.WhenAll(
            CheckAsync(SharedResource.Pages, $"/t/{topic}", HttpStatusCode.OK),
            CheckAsync(SharedResource.Pages, $"/t/{Guid.CreateVersion7()}/live", HttpStatusCode.NotFound),
            CheckAsync(SharedResource.Pages, $"/f/{Guid.CreateVersion7()}/missing.txt", HttpStatusCode.NotFound),
            CheckAsync(SharedResource.Streams, $"/t/{Guid.CreateVersion7()}/live", HttpStatusCode.NotFound),
            CheckAsync(SharedResource.Searches, "/search?q=word", HttpStatusCode.OK),
            CheckAsync(SharedResource.Downloads, $"/f/{Guid.CreateVersion7()}/missing.txt", HttpStatusCode.NotFound)
        );

        async Task CheckAsync(SharedResource resource, string path, HttpStatusCode served)
        {
            using var other = ring.A.Client();
            var network = $"2001:db8:5:{++networks}::";
            using var greedy = ring.A.Client(address: network + "2");
            await using (new HeldShare(ring.A, resource, network + "1"))
            {
                var refused = await greedy.GetAsync(path);
                Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
                Assert.NotNull(refused.Headers.RetryAfter);
                Assert.Equal(served, (await other.GetAsync(path)).StatusCode);
                Assert.Equal(HttpStatusCode.OK, (await greedy.GetAsync("/health/live")).StatusCode);
            }
            Assert.Equal(served, (await greedy.GetAsync(path)).StatusCode);
        }
    }

    /// <summary>The first page with code takes seconds on a busy node, and all readers at an address can wait for it.</summary>
    [Fact]
    public async Task A_page_waits_for_earlier_pages_of_its_client_that_take_several_seconds()
    {
        const string Address = "2001:db8:6::1";
        using var reader = ring.A.Client(address: Address);
        var path = $"/t/{await ring.TopicAsync()}";
        Task<HttpResponseMessage> page;
        await using (new HeldShare(ring.A, SharedResource.Pages, Address))
        {
            page = reader.GetAsync(path);
            await Task.Delay(TimeSpan.FromSeconds(7));
            Assert.False(page.IsCompleted);
        }
        Assert.Equal(HttpStatusCode.OK, (await page).StatusCode);
    }

    [Fact]
    public void The_daily_limit_for_text_belongs_to_one_account_and_ends_at_the_named_time()
    {
        var time = new FakeTimeProvider();
        var (quota, author) = (new TextQuota(time), User(Guid.NewGuid()));
        for (var i = 0; i < TextQuota.BytesPerDay / Longest.Length; i++)
            Assert.Null(quota.Add(author, Longest));
        var wait = quota.Add(author, Longest)!.RetryAfter!.Value;
        Assert.Null(quota.Add(User(Guid.NewGuid()), Longest));
        time.Advance(wait - TimeSpan.FromSeconds(1));
        Assert.NotNull(quota.Add(author, Longest));
        time.Advance(TimeSpan.FromSeconds(2));
        Assert.Null(quota.Add(author, Longest));
    }

    [Fact]
    public async Task A_post_above_the_daily_limit_is_refused_and_stays_in_the_form()
    {
        using var author = new PlainBrowser(ring.A.Url);
        await author.SignUpAsync($"Author {PageTests.Unique()}");
        var profile = (await author.GoAsync($"/t/{await ring.TopicAsync()}")).QuerySelector(".me")!.GetAttribute("href")!;
        Assert.Null(ring.A.Service<TextQuota>().Add(User(Guid.Parse(profile["/u/".Length..])), new string('x', TextQuota.BytesPerDay)));
        var page = await author.SendAsync("#reply", ("Body", Longest));
        Assert.Equal(HttpStatusCode.TooManyRequests, author.Status);
        Assert.Equal(Longest, page.QuerySelector("#reply textarea")!.TextContent.Trim());
    }

    internal static ClaimsPrincipal User(Guid account) => new(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, $"{account:N}")], "test"));
}
