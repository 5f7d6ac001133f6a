using System.Net;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>Many people at one address, robots, and the way from a missing page to the sign-in.</summary>
[Trait("Run", "slow")]
public sealed class SignUpTests(MariaDbStage stage)
{
    private static int _offices;

    private readonly string _address = $"192.0.2.{Interlocked.Increment(ref _offices)}";

    [Fact]
    public async Task Thirty_people_at_one_address_sign_up_and_in_at_once_while_its_pages_must_wait()
    {
        var people = await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => OpenAsync(stage.A)));
        var names = people.Select(_ => $"Colleague {PageTests.Unique()}").ToList();
        await using (new HeldShare(stage.A, SharedResource.Pages, _address))
            foreach (
                var (form, password, status) in new[]
                {
                    ("/signup", "short", HttpStatusCode.UnprocessableEntity),
                    ("/signup", PlainBrowser.Password, HttpStatusCode.Redirect),
                    ("/signin", PlainBrowser.Password, HttpStatusCode.Redirect),
                }
            )
                Assert.All(await Task.WhenAll(people.Zip(names, (http, name) => SendAsync(http, form, name, password))), answer =>
                    Assert.Equal(status, answer.StatusCode)
                );
        Array.ForEach(people, http => http.Dispose());
    }

    [Fact]
    public async Task Every_refused_sign_up_gets_a_page_with_the_time_until_the_next_one()
    {
        using var http = await OpenAsync(stage.A);
        var refused = 0;
        for (var sent = 0; refused <= 2 * RateLimits.PostBurst; sent++)
        {
            Assert.True(sent < 10 * RateLimits.EntryBurst, "no limit applies");
            using var answer = await SendAsync(http, "/signup", "", "");
            if (answer.StatusCode != HttpStatusCode.TooManyRequests)
                continue;
            refused++;
            Assert.True(sent >= RateLimits.EntryBurst);
            Assert.Equal(RateLimits.EntryEvery, answer.Headers.RetryAfter!.Delta);
            Assert.Contains($"in {RateLimits.EntryEvery.Seconds} seconds", await answer.Content.ReadAsStringAsync());
        }
    }

    [Fact]
    public async Task An_address_that_guesses_waits_as_long_as_it_is_told_but_known_browsers_there_do_not()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using var node = await BoardNode.StartAsync(stage.Server, "n3", services: s =>
            s.AddSingleton(p => ActivatorUtilities.CreateInstance<WrongPasswords>(p, (TimeProvider)time))
        );
        await node.ReadyAsync();
        var name = $"Colleague {PageTests.Unique()}";
        using var owner = new PlainBrowser(node.Url);
        await owner.SignUpAsync(name);
        using var guesser = await OpenAsync(node);
        for (var i = 0; i < WrongPasswords.OfAddressPerMinute; i++)
            Assert.Equal(HttpStatusCode.UnprocessableEntity, (await SendAsync(guesser, "/signin", $"nobody {i}", "a guess")).StatusCode);
        var refused = await SendAsync(guesser, "/signin", name, PlainBrowser.Password);
        Assert.Equal(HttpStatusCode.TooManyRequests, refused.StatusCode);
        var wait = refused.Headers.RetryAfter!.Delta!.Value;
        Assert.Contains($"Try again in {wait.TotalSeconds} s.", await refused.Content.ReadAsStringAsync());

        using var colleague = await OpenAsync(node, $"; connect-browser={owner.Cookie("connect-browser")}");
        Assert.Equal(HttpStatusCode.Redirect, (await SendAsync(colleague, "/signin", name, PlainBrowser.Password)).StatusCode);
        time.Advance(wait - TimeSpan.FromSeconds(1));
        Assert.Equal(HttpStatusCode.TooManyRequests, (await SendAsync(guesser, "/signin", name, PlainBrowser.Password)).StatusCode);
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(HttpStatusCode.Redirect, (await SendAsync(guesser, "/signin", name, PlainBrowser.Password)).StatusCode);
    }

    [Fact]
    public async Task A_robot_that_fills_in_every_field_gets_no_account()
    {
        var name = $"Robot {PageTests.Unique()}";
        using var robot = new PlainBrowser(stage.A.Url);
        var fields = (await robot.GoAsync("/signup"))
            .QuerySelectorAll("main form input:not([type=hidden])")
            .Select(i => i.GetAttribute("name")!);
        var page = await robot.SendAsync("main form", [.. fields.Select(f => (f, f == "Password" ? PlainBrowser.Password : name))]);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, robot.Status);
        Assert.Contains("hidden field", page.QuerySelector("[role=alert]")!.TextContent);
        Assert.Empty(await stage.A.Service<AccountReader>().NamedAsync(name, default));

        // A person whose browser filled it in only has to enter the password again.
        Assert.NotNull(page.QuerySelector("[hidden] #remarks"));
        Assert.Equal(name, (await robot.SendAsync("main form", ("Password", PlainBrowser.Password))).QuerySelector(".me")!.TextContent);
    }

    [Fact]
    public async Task Every_404_leads_a_guest_to_the_sign_in_and_back_and_looks_alike_for_private_and_missing_topics()
    {
        var name = $"Member {PageTests.Unique()}";
        using var member = new PlainBrowser(stage.A.Url);
        await member.SignUpAsync(name);
        Assert.Null((await member.GoAsync("/no/such/page")).QuerySelector("#sign-in"));
        await member.GoAsync("/c/general/new");
        await member.SendAsync("main form", ("Title", "Among us"), ("Body", "For members"), ("Audience", "members"));
        var (topic, missing) = (member.Path.Split('/')[2], Guid.CreateVersion7(DateTimeOffset.UtcNow.AddDays(-1)).ToString());

        using var guest = new PlainBrowser(stage.A.Url);
        foreach (var address in new[] { "/no/such/page?a=1&b=%26", "/c/none", $"/u/{missing}", $"/f/{missing}/a%20b.txt", $"/p/{missing}" })
        {
            var link = (await guest.GoAsync(address)).QuerySelector("#sign-in")!.GetAttribute("href");
            Assert.Equal((HttpStatusCode.NotFound, $"/signin?returnUrl={Uri.EscapeDataString(address)}"), (guest.Status, link));
        }
        var ofMissing = (await guest.GoAsync($"/t/{missing}?number=1")).DocumentElement.OuterHtml;
        Assert.Equal(ofMissing.Replace(missing, topic), (await guest.GoAsync($"/t/{topic}?number=1")).DocumentElement.OuterHtml);
        await guest.FollowAsync("#sign-in");
        var page = await guest.SendAsync("main form", ("Name", name), ("Password", PlainBrowser.Password));
        Assert.Contains("For members", page.Body!.TextContent);
    }

    private static async Task<HttpResponseMessage> SendAsync(HttpClient http, string form, string name, string password)
    {
        using var fields = new FormUrlEncodedContent([new("Name", name), new("Password", password)]);
        return await http.PostAsync(form, fields);
    }

    /// <summary>A guest at the address of this test who has loaded a form.</summary>
    private async Task<HttpClient> OpenAsync(BoardNode node, string moreCookies = "")
    {
        using var browser = new PlainBrowser(node.Url);
        var token = (await browser.GoAsync("/signup")).QuerySelector("[name=__RequestVerificationToken]")!.GetAttribute("value");
        var http = node.Client(address: _address);
        http.DefaultRequestHeaders.Add("RequestVerificationToken", token);
        http.DefaultRequestHeaders.Add("Cookie", $"connect-form={browser.Cookie("connect-form")}{moreCookies}");
        return http;
    }
}
