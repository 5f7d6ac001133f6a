using System.Net;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Pages.Frame;
using Connect.BoardWeb.Tests.Access;
using Connect.BoardWeb.Tests.Accounts;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Demo;
using Connect.Node.Decisions;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>An owner keeps a board that began with the demonstration. It is one story, because it needs a server of its own.</summary>
[Trait("Run", "slow")]
public sealed class FirstDaysTests : IAsyncLifetime
{
    private AccessBoard _board = null!;
    private PlainBrowser _owner = null!;

    public async ValueTask InitializeAsync() => _board = await AccessBoard.StartAsync(Engine.MariaDB);

    public ValueTask DisposeAsync() => _board.DisposeAsync();

    [Fact]
    public async Task The_demonstration_ticks_no_step_and_goes_without_the_posts_of_real_people()
    {
        await new DemoImport(_board.Node.Url, _board.Token, _board.Node.Settings.Cluster).RunAsync(DateTimeOffset.UtcNow, default);
        _owner = _board.Browser();
        await _owner.SignInAsync("administrator", _board.Token);
        await _owner.GoAsync("/settings/owner");
        await _owner.SendAsync("main form", ("Name", "Olga"), ("Password", PlainBrowser.Password));
        Assert.Equal(["/settings/owner", "/admin/sign-up"], await DoneAsync());
        Assert.False(await NeedsCodeAsync());
        await RemoveDemoAsync();
        Assert.False(await NeedsCodeAsync());
        await _board.PersonAsync();
        Assert.True(await NeedsCodeAsync());
        Assert.Equal(["/settings/owner", "/admin/sign-up"], await DoneAsync());

        await CreateChannelsAsync();
        await ConfirmAddressAsync();
        await InvitationTests.InviteAsync(_owner);
        Assert.Equal(
            ["/settings/owner", "/admin/mail", "/account/mail", "/admin/sign-up", "/new-channel", "/admin/invitations"],
            await DoneAsync()
        );
        await OneServerIsNoWarningAsync();
        await MenuIsShortAndLeadsEverywhereAsync();
        await AnUpgradeBringsNoFinishedListBackAsync();
    }

    [Fact, Trait("Run", "all")]
    public async Task An_invented_account_that_somebody_has_taken_over_counts_as_a_person_and_stays()
    {
        await new DemoImport(_board.Node.Url, _board.Token, _board.Node.Settings.Cluster).RunAsync(DateTimeOffset.UtcNow, default);
        await _board.CallAsync("POST tokens", new { account = "Marek", label = "For a friend" });
        Assert.True(await NeedsCodeAsync());
        _owner = (await _board.PersonAsync("administrator")).Browser;
        await _owner.GoAsync("/admin/demo");
        await _owner.SendAsync("#remove");
        Assert.Equal(("/admin", false), (_owner.Path.Split('?')[0], (await _board.AccountAsync("Marek")).IsClosed));
    }

    private async Task RemoveDemoAsync()
    {
        var topic = (await ListAsync("channels/garden/topics", "id"))[0];
        await _board.CallAsync($"POST topics/{topic}/posts", new { body = "A real reply" });
        await _owner.GoAsync("/admin");
        Assert.Equal("Garden", (await _owner.FollowAsync("a[href='/admin/demo']")).QuerySelector("#kept .hint")!.TextContent);
        Assert.Null((await _owner.SendAsync("#remove")).QuerySelector("a[href='/admin/demo']"));
        await Wait.UntilAsync(
            async () =>
                (await ListAsync("topics", "id")).SequenceEqual([topic])
                && (await ListAsync($"topics/{topic}/posts", "body")).Count(body => body.Length > 0) == 1,
            "only the real post is left"
        );
        Assert.Equal(["General", "Garden"], await ListAsync("channels", "title"));
        await _owner.GoAsync("/admin/demo");
        Assert.Contains("Restore", (await _owner.FollowAsync("#removed a")).QuerySelector("#delete")!.TextContent);
        var guest = _board.Browser();
        Assert.Contains("A real reply", (await guest.GoAsync($"/t/{topic}")).Body!.TextContent);
        Assert.DoesNotContain("beekeepers", (await guest.GoAsync("/groups")).Body!.TextContent);
        Assert.DoesNotContain("Nadia", (await _owner.GoAsync("/admin/members")).Body!.TextContent);
    }

    private async Task CreateChannelsAsync()
    {
        foreach (var title in new[] { "中国", "日本", "C++", "C#", "Bicycles" })
            Assert.Contains("All about it", await CreateAsync(title));
        Assert.Equal("/c/bicycles", _owner.Path);
        foreach (var title in new[] { "中国", "Bicycles" })
        {
            await CreateAsync(title);
            Assert.Equal(HttpStatusCode.Conflict, _owner.Status);
        }

        async Task<string> CreateAsync(string title)
        {
            await _owner.GoAsync("/new-channel");
            return (await _owner.SendAsync("main form", ("Title", title), ("Description", "All about it")))
                .QuerySelector("main")!
                .TextContent;
        }
    }

    private async Task ConfirmAddressAsync()
    {
        await _owner.GoAsync("/admin");
        await _owner.FollowAsync("#needs-address a");
        await _owner.SendAsync("#address", ("Address", "olga@reader.example"), ("Password", PlainBrowser.Password));
        var mail = await _board.Mails.WaitAsync("olga@reader.example");
        await Wait.UntilAsync(async () => (await DoneAsync()).Contains("/admin/mail"), "the sent email ticks its step");
        Assert.DoesNotContain("/account/mail", await DoneAsync());
        await _owner.GoAsync(new Uri(mail.TextBody!.Split().First(word => word.Contains("/mail/confirm"))).PathAndQuery);
        await _owner.SendAsync("main form");
    }

    private async Task OneServerIsNoWarningAsync()
    {
        _board.Node.Daemon.Ring = _board.Node.Daemon.Ring with
        {
            Healthy = true,
            Nodes = [new() { Name = "n1", State = NodeState.Alive }],
            Warnings =
            [
                new("", ProblemKind.NoSecondCopy, "n1 is the only node in the ring, and posts:acknowledge is one", "connect invite"),
            ],
        };
        foreach (var path in new[] { "/admin", "/ops" })
        {
            var text = (await _owner.GoAsync(path)).QuerySelector("main")!.TextContent;
            Assert.Contains("runs on one server", text);
            Assert.DoesNotMatch("warning|posts:acknowledge|Ring closed", text);
        }
    }

    private async Task MenuIsShortAndLeadsEverywhereAsync()
    {
        var entries = await LinksAsync("/admin", ".sections a");
        Assert.InRange(entries.Count, 1, 16);
        var reached = entries.ToHashSet();
        foreach (var entry in entries)
            reached.UnionWith(await LinksAsync(entry, ".section-tabs a"));
        Assert.All(_board.Node.Service<IEnumerable<Section>>().Where(s => s.Group != SectionGroup.Account), s =>
            Assert.Contains(s.Address, reached)
        );
        Assert.Equal(["/admin/channels"], await LinksAsync("/c/general/settings", ".sections [aria-current]"));
        Assert.Equal(["/admin/mail"], await LinksAsync("/admin/inbox", ".sections [aria-current]"));
    }

    /// <summary>One page was enough for earlier releases.</summary>
    private async Task AnUpgradeBringsNoFinishedListBackAsync()
    {
        await _board.SetAsync(AppearanceKinds.Name, "Club");
        await _board.SetAsync(AppearanceKinds.Welcome, "Hello");
        await _board.SetAsync(AppearanceKinds.Logo, $"/f/{Guid.CreateVersion7()}/logo.png");
        await _owner.GoAsync("/admin/pages/edit?of=imprint");
        await _owner.SendAsync("#page", ("Body", "Olga"));
        Assert.Empty(await LinksAsync("/", ".first-steps li:not(.done) a"));
        await _board.SetAsync(EntryKinds.Founded, "1");
        Assert.Contains("/admin/pages", await LinksAsync("/", ".first-steps li:not(.done) a"));
    }

    private Task<bool> NeedsCodeAsync() => _board.Node.Service<GuardedSettings>().NeedsCodeAsync(default);

    private Task<List<string>> DoneAsync() => LinksAsync("/", ".first-steps .done a");

    private async Task<List<string>> LinksAsync(string path, string selector) =>
        [.. (await _owner.GoAsync(path)).QuerySelectorAll(selector).Select(link => link.GetAttribute("href")!)];

    private async Task<List<string>> ListAsync(string path, string field) =>
        [.. (await _board.CallAsync($"GET {path}?limit=100"))["items"]!.AsArray().Select(item => $"{item![field]}")];
}
