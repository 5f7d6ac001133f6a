using System.Net;
using AngleSharp.Html.Dom;
using Connect.Backup.Full;
using Connect.Backup.Restoring;
using Connect.Backup.Snapshots;
using Connect.Backup.Stores;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Features.Events;
using Connect.BoardWeb.Features.Push;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Inbox;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Access;
using Connect.BoardWeb.Tests.Compatibility;
using Connect.BoardWeb.Tests.Groups;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Integrations.Inbox;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Settings;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Xunit;
using static Connect.BoardWeb.Tests.Accounts.OrganizationStage;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>A board that admits only the people of an organization, with a real provider.</summary>
[Trait("Run", "slow")]
public sealed partial class OurPeopleTests(OrganizationStage stage) : IClassFixture<OrganizationStage>, IAsyncLifetime
{
    private const string OnlyProvider = "only with the account of your organization",
        NotOurs = "does not confirm that you are one of them",
        Warning = "Sign in again to keep your access";

    private SendingStage Ring => stage.Ring;

    private PlainBrowser Admin => stage.Operator.Browser;

    public ValueTask InitializeAsync() => new(stage.ResetAsync());

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task An_owner_must_meet_the_rule_and_sees_who_loses_access_before_it_applies()
    {
        var (owner, unlinked, linked) = (await OwnerAsync(), await WithPasswordAsync(), stage.Person());
        await linked.EnterAsync();
        using var program = await Ring.MemberAsync("Robot", Ring.B);
        using var token = Ring.B.Client(await Ring.A.OwnTokenAsync(await stage.AccountAsync(unlinked)));

        Has(await TryAsync(owner, "groups", "typo"), "groups = [\"staff\"]");
        var others = (await TryAsync(stage.Operator, "groups", "staff")).QuerySelector("[name=Proof]")!.GetAttribute("value")!;
        var list = (await TryAsync(owner, "groups", "staff")).QuerySelectorAll("#affected .card-row").Select(r => r.TextContent).ToList();
        Assert.Contains("No access", list.Single(row => row.Contains(unlinked.Name)));
        Assert.Contains("signing in soon", list.Single(row => row.Contains(linked.Name)));
        Assert.DoesNotContain(list, row => row.Contains(owner.Name));
        Assert.Contains("tokens keep working", list.Single(row => row.Contains("Robot")));
        Has(await owner.Browser.SendAsync("#require", ("Proof", others)), "Test the rule again");
        await token.ExpectAsync(200, "GET channels");

        await TryAsync(owner, "groups", "staff");
        await owner.Browser.SendAsync("#require");
        await Ring.B.StepAsync();
        Assert.Equal((true, true, false), (await owner.IsInAsync(), await linked.IsInAsync(), await unlinked.IsInAsync()));
        Assert.Contains("suspended", await token.ExpectAsync(401, "GET channels"));
        await program.ExpectAsync(200, "GET channels");
        Has(await stage.Person().Browser.SignInAsync("Robot", program.DefaultRequestHeaders.Authorization!.Parameter!), OnlyProvider);
        Has(await owner.Browser.GoAsync("/admin/members?standing=Suspended"), unlinked.Name);
        await Ring.A.RunJobUntilAsync(
            ProviderWatch.Name,
            async () => (await linked.Browser.GoAsync("/signin")).QuerySelector("#ends") is not null,
            "the person is warned"
        );
        await owner.Browser.GoAsync("/account/sign-in");
        await owner.Browser.SendAsync("form[action$='unlink']");
        Assert.Equal(HttpStatusCode.Conflict, owner.Browser.Status);

        await owner.Browser.GoAsync(Page);
        Has(await owner.Browser.SendAsync("#off"), "All suspended people get their access back");
        await owner.Browser.SendAsync("#more-readers", ("AllowMoreReaders", "true"));
        await Ring.B.StepAsync();
        await token.ExpectAsync(200, "GET channels");
        await unlinked.Browser.SignInAsync(unlinked.Name, PlainBrowser.Password);
        Assert.True(await unlinked.IsInAsync());
    }

    [Fact]
    public async Task The_pages_for_providers_link_to_the_help()
    {
        foreach (var address in (string[])["/admin/sign-in", Page])
            Assert.NotNull((await Admin.GoAsync(address)).QuerySelector("a[href='/help/sign-up']"));
    }

    [Theory, InlineData(false, "Marlene"), InlineData(true, "")]
    public async Task The_name_is_suggested_from_UserInfo_whose_failure_stops_nobody(bool fails, string suggested)
    {
        var (sub, browser) = stage.Person();
        browser.SetCookie(
            "person",
            Employee.CookieOf(
                new
                {
                    sub,
                    preferred_username = "Marlene",
                    fails,
                }
            )
        );
        var page = await browser.GoAsync("/signin/with/other");
        Assert.Equal(suggested, page.QuerySelector("form[action='/signin/external'] [name=Name]")!.GetAttribute("value") ?? "");
    }

    [Fact]
    public async Task No_password_reset_invitation_or_other_provider_lets_anybody_in()
    {
        var (old, elsewhere, guest) = (await WithPasswordAsync(), stage.Person(), stage.Person());
        await elsewhere.EnterAsync("other");
        await guest.Browser.GoAsync("/signup");
        await stage.RequireAsync("", "@ACME.example, acme.test");

        Has(await guest.Browser.SendAsync("main form", ("Name", guest.Name), ("Password", PlainBrowser.Password)), OnlyProvider);
        Has(await old.Browser.SignInAsync(old.Name, PlainBrowser.Password), OnlyProvider);
        var account = await stage.AccountAsync(old);
        await old.Browser.GoAsync($"/reset?code={(await Ring.A.Service<PasswordResets>().MakeAsync(account, account.Id)).Code}");
        await old.Browser.SendAsync("#reset", ("Password", "another long password"));
        Has(await old.Browser.SignInAsync(old.Name, "another long password"), OnlyProvider);
        Has(await elsewhere.EnterAsync("other"), OnlyProvider);
        Has(await Admin.GoAsync("/settings/owner"), OnlyProvider);

        var page = await guest.Browser.GoAsync(await InvitationTests.InviteAsync(Admin));
        Assert.Contains("/with/acme", Assert.Single(page.QuerySelectorAll(".sign-in-with a")).GetAttribute("href"));
        Has(await guest.Has(domain: "notacme.example").EnterAsync(), NotOurs);
        Has(await guest.Has(isVerified: false).EnterAsync(), NotOurs);
        Assert.Empty(await Ring.A.Service<AccountReader>().NamedAsync(guest.Name, default));
        Assert.Equal((false, false, false), (await old.IsInAsync(), await elsewhere.IsInAsync(), await guest.IsInAsync()));
        await guest.Has().EnterAsync();
        Assert.True(await guest.IsInAsync());
    }

    [Fact]
    public async Task A_password_links_an_earlier_account_once_and_gives_a_colleague_nothing()
    {
        var (old, colleague) = (await WithPasswordAsync(), stage.Person());
        await stage.RequireAsync();
        Has(await LinkAsync(old.Has("guests")), OnlyProvider);
        Assert.Equal(old.Name, (await LinkAsync(old.Has())).QuerySelector(".me")?.TextContent);
        Has(await stage.Person().Browser.SignInAsync(old.Name, PlainBrowser.Password), OnlyProvider);

        Has(await LinkAsync(colleague), "linked with another login");
        await colleague.EnterAsync();
        await colleague.Browser.GoAsync("/account/merge");
        Has(await SendPasswordAsync(colleague), "linked with another login");

        async Task<IHtmlDocument> LinkAsync(Employee who)
        {
            await who.Browser.GoAsync("/signin/with/acme");
            await who.Browser.GoAsync("/signin?link=1");
            return await SendPasswordAsync(who);
        }

        Task<IHtmlDocument> SendPasswordAsync(Employee who) =>
            who.Browser.SendAsync("main form", ("Name", old.Name), ("Password", PlainBrowser.Password));
    }

    [Fact]
    public async Task People_without_a_link_are_told_once_how_to_get_their_account_back()
    {
        var (unlinked, banned, linked) = (await WithPasswordAsync(), await WithPasswordAsync(), stage.Person());
        await linked.EnterAsync();
        List<Called> people = [];
        foreach (var person in new[] { unlinked, banned, linked })
            people.Add(await stage.Calls.ReachAsync(await stage.AccountAsync(person)));
        await stage.Calls.CallAsync($"PUT accounts/{people[1].Account.Id}/ban", new { until = DateTimeOffset.UtcNow.AddYears(1) });
        await stage.RequireAsync();

        await stage.AfterAsync(8);
        Assert.Equal([0, 0, 0], people.Select(Told));
        await stage.AfterAsync(0);
        await stage.AfterAsync(1);
        Assert.Equal([1, 0, 0], people.Select(Told));
        await Admin.SendAsync("#off", ("AllowMoreReaders", "true"));
        await stage.RequireAsync();
        await stage.AfterAsync(0);
        Assert.Equal([2, 0, 0], people.Select(Told));

        int Told(Called person) => stage.Calls.Sink.To(person.Address).Count(mail => mail.TextBody!.Contains("Keep using it"));
    }

    [Fact]
    public Task Unconfirmed_access_ends_on_every_path_after_a_warning_and_returns_with_a_sign_in() => SuspendAndResumeAsync(stage);

    [Fact, Trait("Run", "all")]
    public async Task Unconfirmed_access_also_ends_on_MySQL()
    {
        await using var own = new OrganizationStage();
        await own.StartAsync("MySQL");
        await SuspendAndResumeAsync(own);
    }

    [Fact]
    public async Task A_refusal_by_the_provider_suspends_at_once_but_an_outage_only_after_a_further_week()
    {
        await stage.RequireAsync();
        var (leaver, ann) = (stage.Person(), stage.Person());
        await leaver.EnterAsync();
        await ann.EnterAsync();
        Has(await stage.Person(leaver.Name).Has("alumni").EnterAsync(), NotOurs);
        Assert.False(await leaver.IsInAsync());
        await ann.Has(fails: true).EnterAsync();
        Assert.Equal(HttpStatusCode.BadGateway, ann.Browser.Status);

        await stage.Provider.StopAsync();
        await ann.Has().EnterAsync();
        Assert.Equal(HttpStatusCode.BadGateway, ann.Browser.Status);
        await stage.AfterAsync(24);
        await stage.AfterAsync(34);
        var rescuer = stage.Person();
        await rescuer.Browser.SignInAsync("administrator", Ring.Token);
        Has(await rescuer.Browser.GoAsync(Page), leaver.Name);
        await stage.StartProviderAsync();
        await stage.AfterAsync(34.5);
        Assert.True(await ann.IsInAsync());

        await stage.AfterAsync(39);
        Assert.False(await ann.IsInAsync());
        await ann.EnterAsync();
        Assert.True(await ann.IsInAsync());
    }

    [Fact]
    public async Task A_claim_decides_who_is_in_a_group_after_a_question_that_names_its_channels()
    {
        using var api = Ring.Admin();
        var group = (await stage.Calls.CallAsync("POST groups", new { name = "chemists" })).GetProperty("id").GetGuid();
        await api.ExpectAsync(201, "POST channels", "{'slug':'lab','title':'Laboratory','audience':'people','groups':['chemists']}");
        var ann = stage.Person();
        await Admin.GoAsync(Page);
        Has(await Admin.SendAsync("#map", ("Group", $"{group}"), ("Provider", "acme"), ("Accepted", "lab\r\nother")), "reads: Laboratory");
        Assert.False(await ReadsAsync("staff lab"));
        await Admin.SendAsync("#more-readers", ("AllowMoreReaders", "true"));
        Assert.True(await ReadsAsync("staff lab"));
        Assert.True(await ReadsAsync("staff", fails: true));
        Assert.False(await ReadsAsync("staff"));

        // Somebody who avoids the provider keeps their account, but not its groups.
        Assert.True(await ReadsAsync("lab"));
        var added = await WithPasswordAsync();
        await stage.Calls.CallAsync($"PATCH groups/{group}/members", new { add = new[] { added.Name } });
        Has(await Admin.GoAsync($"/g/{group}"), "provider decides who is in this group");
        var back = await WithPasswordAsync();
        await stage.Calls.CallAsync($"PATCH groups/{group}/members", new { add = new[] { back.Name } });
        await stage.AfterAsync(24);
        await stage.Calls.CallAsync($"PATCH groups/{group}/members", new { remove = new[] { (await stage.AccountAsync(back)).Id } });
        await stage.Calls.CallAsync($"PATCH groups/{group}/members", new { add = new[] { back.Name } });
        Has(await ann.Browser.GoAsync("/notifications"), Warning);
        Has(await ann.Browser.GoAsync("/c/lab"), "Laboratory");
        await stage.AfterAsync(32);
        await ann.Browser.GoAsync("/c/lab");
        await added.Browser.GoAsync("/c/lab");
        Assert.Equal((HttpStatusCode.NotFound, HttpStatusCode.NotFound), (ann.Browser.Status, added.Browser.Status));

        // Somebody who was added again after their warning gets a new one, with the whole notice.
        Has(await back.Browser.GoAsync("/c/lab"), "Laboratory");
        await stage.AfterAsync(40);
        await back.Browser.GoAsync("/c/lab");
        Assert.Equal(HttpStatusCode.NotFound, back.Browser.Status);

        var form = (IHtmlFormElement)(await Admin.GoAsync(Page)).QuerySelector($"#map-{group}")!;
        form.SetAttribute("action", form.QuerySelector("[formaction]")!.GetAttribute("formaction"));
        await Admin.SendFormAsync(form);
        Assert.False(await ReadsAsync("staff lab"));

        async Task<bool> ReadsAsync(string groups, bool fails = false)
        {
            await ann.Has(groups, fails: fails).EnterAsync();
            await ann.Browser.GoAsync("/c/lab");
            return ann.Browser.Status == HttpStatusCode.OK;
        }
    }

    [Fact]
    public async Task One_of_two_providers_is_enough_and_an_owner_cannot_drop_their_own()
    {
        var (owner, partner) = (await OwnerAsync(), stage.Person().Has("partners"));
        await TryAsync(owner, "groups", "staff");
        await owner.Browser.SendAsync("#require");
        await stage.RequireAsync("", "acme.example", "other");
        await partner.EnterAsync("other");
        Has(await partner.EnterAsync(), NotOurs);
        Assert.True(await partner.IsInAsync());

        await owner.Browser.GoAsync($"{Page}?without=acme");
        Has(await owner.Browser.SendAsync("#drop"), "You would lose your own access");
        Has(await owner.Browser.GoAsync($"{Page}?without=other"), partner.Name);
        await owner.Browser.SendAsync("#drop");
        Assert.Equal((true, false), (await owner.IsInAsync(), await partner.IsInAsync()));
    }

    [Fact]
    public async Task A_restored_board_stays_closed_and_names_the_provider_that_it_needs()
    {
        var (old, ann) = (await WithPasswordAsync(), stage.Person());
        await stage.RequireAsync();
        await ann.EnterAsync();
        await using var server = await Server.StartAsync(Engine.MariaDB);
        await RestoreAsync(server);
        var state = Path.Combine(server.Folder, "state");
        await using var node = await BoardNode.StartAsync(server, "n1", s => (s.Web.Url, s.StateFolder) = (stage.SpareUrl, state));
        await node.ReadyAsync();
        var watch = ActivatorUtilities.CreateInstance<ProviderWatch>(node.App.Services).Jobs.Single();
        Assert.NotNull(watch.PartFault());

        var browser = stage.Person(node: node).Browser;
        Has(await browser.GoAsync("/signup"), "sign-in provider is not set up");
        Has(await browser.SignInAsync(old.Name, PlainBrowser.Password), OnlyProvider);
        await browser.SignInAsync("administrator", Ring.Token);
        Has(await browser.GoAsync("/admin"), $"“acme” at {stage.Provider.Url}");
        await browser.GoAsync("/admin/sign-in");
        var (client, code) = (stage.Provider.Named("acme"), await node.Daemon.OperatorCodeAsync());
        await browser.SendAsync("#add-oidc", ("ClientId", client.ClientId), ("ClientSecret", client.ClientSecret), ("Code", code));
        Assert.Equal(ann.Name, (await stage.Person(ann.Name, node).EnterAsync()).QuerySelector(".me")?.TextContent);
        Assert.Null(watch.PartFault());
        Has(await browser.SendAsync("#remove-acme", ("Code", await node.Daemon.OperatorCodeAsync())), "People need this provider");
    }

    private static void Has(IHtmlDocument page, string text) =>
        Assert.True(page.Body!.TextContent.Contains(text), $"No '{text}' in: {(page.QuerySelector("main") ?? page.Body).TextContent}");

    private static async Task SuspendAndResumeAsync(OrganizationStage on)
    {
        await on.RequireAsync();
        var (ann, calls, node) = (on.Person(), on.Calls, on.Ring.A);
        await ann.EnterAsync();
        var account = await on.AccountAsync(ann);
        var called = await calls.ReachAsync(account);
        var (topic, _) = await calls.MentionAsync(called, "Before");
        await calls.ReceivedAsync(called, "Before");
        var inbox = new InboxSettings
        {
            Host = "imap.example",
            Address = "board@connect.example",
            Key = "the key",
        };
        var (call, source) = (await node.Service<CallbackReader>().UnseenAsync(account, Guid.Empty, default))[^1];
        var message = await node.Service<CallbackReader>().MessageAsync(account, call, source, default);
        using var notification = await node.Service<PostMailer>().MakeAsync(account, called.Address, message, inbox, default);
        using var token = on.Ring.B.Client(called.Token);
        await calls.CallAsync($"PUT posts/{call.Post}/event", new { startsAt = DateTimeOffset.UtcNow.AddDays(90) });
        await node.Service<CalendarAddresses>().CreateAsync(account.Id, default);
        var calendar = Assert.Single(await node.Service<CalendarAddresses>().OfAsync(account.Id, default)).Path;
        using var app = on.Ring.B.Client();

        await on.AfterAsync(22);
        Assert.Equal(0, Warnings());
        // A job that comes late still gives the whole notice.
        await on.AfterAsync(40);
        await on.AfterAsync(46);
        Assert.Equal(1, Warnings());
        Assert.Contains(Warning, await token.ExpectAsync(200, "GET notifications"));
        await AssertAccessAsync(true);

        using var session = on.Ring.B.Client();
        session.DefaultRequestHeaders.Add("Cookie", $"connect={ann.Browser.Cookie("connect")}");
        using var live = (await session.GetAsync($"/t/{topic}/live", HttpCompletionOption.ResponseHeadersRead)).EnsureSuccessStatusCode();
        using var stream = new StreamReader(await live.Content.ReadAsStreamAsync());
        await on.AfterAsync(48);
        await calls.CallAsync($"POST topics/{topic}/posts", new { body = $"{called.Mention} Meanwhile" });
        Assert.False(await ClosedBoardTests.ArrivesAsync(stream, "Meanwhile"));
        await AssertAccessAsync(false);

        await ann.EnterAsync();
        await AssertAccessAsync(true);
        await calls.MentionAsync(called, "Afterwards");
        await calls.ReceivedAsync(called, "Afterwards");

        int Warnings() => calls.Sink.To(called.Address).Count(mail => mail.Subject!.Contains(Warning));

        async Task AssertAccessAsync(bool has)
        {
            ann.Browser.MoveTo(on.Ring.B.Url);
            Assert.Equal(has, await ann.IsInAsync());
            ann.Browser.MoveTo(node.Url);
            await on.Ring.B.StepAsync();
            await token.ExpectAsync(has ? 200 : 401, "GET channels");
            Assert.Equal(has, (await app.GetStringAsync(calendar)).Contains("VEVENT"));
            Assert.Equal(has, (await token.GetAsync("/feed")).IsSuccessStatusCode);
            var now = await on.AccountAsync(ann);
            Assert.Equal(has, (await node.Service<PushDevices>().OfAsync(now, default)).Count > 0);
            Assert.Equal(has, await node.Service<DigestComposer>().OfAsync(now, "daily", null, default) is not null);
            if (!has)
                Assert.Empty(await node.Service<CallbackReader>().UnseenAsync(now, Guid.Empty, default));
            using var reply = new Writer(account, called.Address).Reply(notification, $"By email {PageTests.Unique()}");
            var handled = await node.Service<MailIntake>().TakeAsync(new(reply, new(default, DateTimeOffset.UtcNow, 0)), inbox, default);
            Assert.Equal(has, handled.Outcome == MailResult.Posted);
        }
    }

    private async Task<Employee> WithPasswordAsync()
    {
        var person = stage.Person();
        await person.Browser.SignUpAsync(person.Name);
        return person;
    }

    private async Task<Employee> OwnerAsync()
    {
        var owner = await WithPasswordAsync();
        await stage.Calls.CallAsync($"PUT accounts/{(await stage.AccountAsync(owner)).Id}/role", new { role = "administrator" });
        return owner;
    }

    private async Task RestoreAsync(Server server)
    {
        // The servers of a ring have this view.
        var view = $"CREATE OR REPLACE VIEW {BoardSchema.StepView} AS SELECT {BoardSchema.Steps.Count} AS step";
        await Ring.SqlAsync(c => c.Execute(view));
        var source = BoardNode.SettingsFor(Ring.Server, "n1", Ring.Server.Folder);
        source.Database.AccountsFile = Path.Combine(server.Folder, "reader.json");
        (DatabaseAccounts.Generate() with { Daemon = new("tester", "Aa1_tester") }).Save(source.Database.AccountsFile);
        using var store = new FolderStore(Directory.CreateDirectory(Path.Combine(server.Folder, "backups")).FullName);
        var report = await new BackupRun(source, store, StoredRelease.Passphrase, SilentProgress.Instance).RunAsync(default);

        var settings = BoardNode.SettingsFor(server, "n1", server.Folder);
        var target = new BoardServer("n1", settings.Database, new("tester", "Aa1_tester"));
        await target.RunAsync(c => c.Execute(view), default);
        var backup = BackupFile.Open(report.File, "the backup", StoredRelease.Passphrase, default);
        await new RestoredBoard(backup, settings.Cluster, ClusterKeys.Load(settings.KeyFile)).FillAsync(target, default);
    }
}
