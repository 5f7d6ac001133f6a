using System.Net;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web;
using Connect.Node;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

/// <summary>What pages show at once, although they may be late.</summary>
[Trait("Run", "slow")]
public sealed class LatePageTests
{
    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task Late_pages_show_own_writes_on_every_node_and_follow_links_to_new_topics(string engine)
    {
        // Without a limit for the lag, speed decides nothing.
        await using var stage = await SendingStage.StartAsync(engine, services: s => s.AddSingleton(new PageLag(TimeSpan.MaxValue)));
        using var reader = new PlainBrowser(stage.A.Url);
        await reader.SignUpAsync("Reader");
        for (var round = 0; round < 3; round++)
        {
            var (topic, _) = await stage.TopicAsync($"Topic {round}");
            reader.MoveTo(stage.A.Url);
            Assert.NotNull((await reader.GoAsync("/")).QuerySelector($"a[href^='/t/{topic}']"));

            reader.MoveTo(stage.B.Url);
            var page = await reader.GoAsync($"/t/{topic}");
            Assert.Equal(HttpStatusCode.OK, reader.Status);

            reader.MoveTo(stage.A.Url);
            await reader.ForgeAsync(
                "/write/draft",
                ("Body", $"Draft {round}"),
                ("Seen", "0"),
                Field("Place"),
                Field("__RequestVerificationToken")
            );
            Assert.InRange((int)reader.Status, 200, 204);
            // It would end by itself on a slow machine.
            reader.SetCookie(RequestArrival.Cookie, "n1");
            reader.MoveTo(stage.B.Url);
            Assert.Equal($"Draft {round}", (await reader.GoAsync($"/t/{topic}")).QuerySelector("#reply [name=Body]")!.TextContent.Trim());

            (string, string) Field(string name) => (name, page.QuerySelector($"#reply [name={name}]")!.GetAttribute("value")!);
        }

        using var script = stage.A.Client();
        var form = await reader.GoAsync($"/t/{(await stage.TopicAsync("Last")).Topic}");
        script.DefaultRequestHeaders.Add("Cookie", $"connect={reader.Cookie("connect")}; connect-form={reader.Cookie("connect-form")}");
        var fields = ((string[])["Place", "__RequestVerificationToken"]).ToDictionary(
            name => name,
            name => form.QuerySelector($"#reply [name={name}]")!.GetAttribute("value")!
        );
        (fields["Body"], fields["Seen"]) = ("A last draft", "0");
        using var answer = await script.PostAsync("/write/draft", new FormUrlEncodedContent(fields));
        Assert.Contains(answer.Headers.GetValues("Set-Cookie"), c =>
            c.StartsWith($"{RequestArrival.Cookie}=n1;", StringComparison.Ordinal)
        );
    }

    [Theory]
    [InlineData("MariaDB")]
    [InlineData("MySQL", Traits = ["Run", "all"])]
    public async Task A_look_finds_new_rows_and_a_feed_that_is_further_behind_than_the_lag_makes_pages_wait(string engine)
    {
        await using var stage = await SendingStage.StartAsync(engine, services: s =>
            s.AddSingleton(PageLag.Usual)
                .Configure<HostOptions>(host => host.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore)
        );
        var feed = stage.B.Service<ChangeFeed>();
        using var reader = new PlainBrowser(stage.B.Url);
        await reader.SignUpAsync("Reader");
        await stage.B.Service<ServiceRestarter>().StopAsync(CancellationToken.None);
        await stage.B.Service<FeedPace>().StopAsync(CancellationToken.None);
        await feed.LookAsync(full: false, CancellationToken.None);
        var (found, _) = await stage.TopicAsync("Found by a look");
        await feed.LookAsync(full: false, CancellationToken.None);
        Assert.True(stage.B.Service<TopicDirectory>().Known.Contains(found));

        var (topic, _) = await stage.TopicAsync("While the feed stands");
        await Wait.UntilAsync(() => Task.FromResult(feed.LateStep is null), "the feed is too far behind");
        Assert.NotNull((await reader.GoAsync("/")).QuerySelector($"a[href^='/t/{topic}']"));
    }
}
