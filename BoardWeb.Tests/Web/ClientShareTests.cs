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

    [Fact, Trait("Run", "slow")]
    public async Task A_client_that_uses_its_whole_share_waits_and_others_are_served()
    {
        await EachWaitingAsync("2001:db8:4", async (resource, path, served, network) =>
        {
            using var other = ring.A.Client();
            using var greedy = ring.A.Client(address: network + "2");
            Task<HttpResponseMessage> waiting;
            await using (new HeldShare(ring.A, resource, network + "1"))
            {
                waiting = greedy.GetAsync(path);
                // The first page with code takes seconds on a busy node, and all readers at an address can wait for it.
                await Task.Delay(TimeSpan.FromSeconds(6));
                Assert.False(waiting.IsCompleted);
                Assert.Equal(served, (await other.GetAsync(path)).StatusCode);
                Assert.Equal(HttpStatusCode.OK, (await greedy.GetAsync("/health/live")).StatusCode);
            }
            Assert.Equal(served, (await waiting).StatusCode);
        });
    }

    [Fact]
    public Task A_stream_beyond_the_share_of_its_client_is_refused() =>
        RefusesAsync(SharedResource.Streams, $"/t/{Guid.CreateVersion7()}/live", HttpStatusCode.NotFound, "2001:db8:6::");

    [Fact, Trait("Run", "all")]
    public Task A_request_beyond_the_share_of_its_client_is_refused_after_the_longest_wait() =>
        EachWaitingAsync("2001:db8:5", RefusesAsync);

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

    /// <summary>Checks all kinds of requests that can wait at the same time, each from a network of its own.</summary>
    private async Task EachWaitingAsync(string prefix, Func<SharedResource, string, HttpStatusCode, string, Task> check) =>
        await Task.WhenAll(
            check(SharedResource.Pages, $"/t/{await ring.TopicAsync()}", HttpStatusCode.OK, $"{prefix}:1::"),
            check(SharedResource.Pages, $"/t/{Guid.CreateVersion7()}/live", HttpStatusCode.NotFound, $"{prefix}:2::"),
            check(SharedResource.Pages, $"/f/{Guid.CreateVersion7()}/missing.txt", HttpStatusCode.NotFound, $"{prefix}:3::"),
            check(SharedResource.Searches, "/search?q=word", HttpStatusCode.OK, $"{prefix}:4::"),
            check(SharedResource.Downloads, $"/f/{Guid.CreateVersion7()}/missing.txt", HttpStatusCode.NotFound, $"{prefix}:5::")
        );

    private async Task RefusesAsync(SharedResource resource, string path, HttpStatusCode served, string network)
    {
        using var other = ring.A.Client();
        using var greedy = ring.A.Client(address: network + "2");
        await using (new HeldShare(ring.A, resource, network + "1"))
        {
            var refused = await greedy.GetAsync(path);
            Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
            Assert.NotNull(refused.Headers.RetryAfter);
            Assert.Equal(served, (await other.GetAsync(path)).StatusCode);
        }
        Assert.Equal(served, (await greedy.GetAsync(path)).StatusCode);
    }
}
