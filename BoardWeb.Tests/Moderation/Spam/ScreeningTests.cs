using System.Net;
using Connect.BoardWeb.Accounts.Screening;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Access;
using Connect.BoardWeb.Tests.Accounts;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Decisions;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation.Spam;

/// <summary>Blocks, Akismet and StopForumSpam.</summary>
[Collection<OnSpamBoard>, Trait("Run", "slow")]
public sealed class ScreeningTests(SpamBoard board) : IAsyncLifetime
{
    private static readonly RequestDelegate[] Faults =
    [
        context => Results.StatusCode(503).ExecuteAsync(context),
        context => context.Response.WriteAsync("<html>Maintenance</html>"),
        context => context.Response.WriteAsync("""{"success":0,"error":"rate limit exceeded"}"""),
        context => Task.Run(context.Abort),
    ];

    private Person _admin = null!;

    private AccessBoard Api => board.Api;

    public async ValueTask InitializeAsync()
    {
        _admin = await board.PersonAsync(role: Roles.Administrator);
        await _admin.Browser.GoAsync(SpamBoard.Settings);
        board.Asked.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        board.Fault = null;
        string[] set = [SpamKinds.Akismet, SpamKinds.StopForumSpam, SpamKinds.Throwaway, EntryKinds.Confirm, EntryKinds.MembersOnly];
        foreach (var property in set)
            await Api.SetAsync(property, "");
    }

    [Fact]
    public async Task Blocked_domains_and_networks_need_an_invitation()
    {
        var early = await board.PersonAsync("198.51.100.9");
        var refused = await _admin.Browser.SendAsync("#block", ("Entries", "junk.example\n10.0.0"));
        Assert.Contains("“10.0.0”", refused.QuerySelector("#block .fault")!.TextContent, StringComparison.Ordinal);
        await _admin.Browser.SendAsync("#block", ("Entries", "@Junk.example\u00a0, 198.51.100.* # bots\r\n2001:db8::1"));
        await _admin.Browser.SendAsync("#throwaway");
        Assert.Contains("at junk.example", (await SignUpAsync(null, "a@mail.JUNK.example")).Fault, StringComparison.Ordinal);
        Assert.Contains("at mailinator.com", (await SignUpAsync(null, "a@mailinator.com")).Fault, StringComparison.Ordinal);
        Assert.Contains("your network", (await SignUpAsync("2001:db8::77", "")).Fault, StringComparison.Ordinal);
        Assert.Empty((await SignUpAsync(null, "a@nojunk.example")).Fault);
        Assert.NotNull(await Api.Node.Service<MailAddresses>().WhyNotAskAsync(early.Id, "b@junk.example", default));
        var post = await board.ReplyAsync(early, await board.TopicAsync(), "Hello");
        Assert.Contains("blocked network", await board.WhyHeldAsync(post), StringComparison.Ordinal);
        await _admin.Browser.SendAsync("form:has([value='junk.example'])");
        Assert.Empty((await SignUpAsync(null, "a@junk.example")).Fault);
        var invited = await board.PersonAsync("198.51.100.10", invitation: await InvitationTests.InviteAsync(_admin.Browser));
        Assert.Equal("member", await Api.StandingAsync(invited));
    }

    [Fact]
    public async Task Akismet_holds_spam_and_what_it_cannot_check()
    {
        await _admin.Browser.SendAsync("#akismet", ("Key", "wrong"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, _admin.Browser.Status);
        await _admin.Browser.SendAsync("#akismet", ("Key", SpamBoard.Key));
        var (ann, topic) = (await board.PersonAsync(), await board.TopicAsync());
        var post = await board.ReplyAsync(ann, topic, "Grüße & hello");
        Assert.True(await board.IsPublicAsync(post));
        Assert.Equal(("Grüße & hello", ann.Browser.Address!), (board.Asked.Last()["comment_content"], board.Asked.Last()["user_ip"]));
        Assert.Contains("as spam", await board.WhyHeldAsync(await board.ReplyAsync(ann, topic, "pills")), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, await Api.StatusAsync($"PUT posts/{post}", new { body = "pills" }, ann.Token));
        foreach (var fault in Faults)
        {
            board.Fault = fault;
            Assert.Contains(
                "could not check",
                await board.WhyHeldAsync(await board.ReplyAsync(ann, topic, "Hi")),
                StringComparison.Ordinal
            );
        }
        await Api.CallAsync($"PUT posts/{post}", new { body = "Hello" }, ann.Token);
        Assert.Contains(
            "to Akismet failed",
            (await _admin.Browser.GoAsync(SpamBoard.Settings)).Body!.TextContent,
            StringComparison.Ordinal
        );
        Assert.DoesNotMatch($"{SpamKinds.Akismet}|{EntryKinds.Founded}", await Api.TextAsync("GET export"));
        Assert.DoesNotContain(SpamBoard.Key, Api.Node.Service<BoardSettingsReader>().Current.Spam.AkismetKey, StringComparison.Ordinal);
        await _admin.Browser.SendAsync("#akismet");
        Assert.True(await board.IsPublicAsync(await board.ReplyAsync(ann, topic, "pills")));
    }

    [Fact]
    public async Task Akismet_learns_which_of_its_findings_a_moderator_has_published()
    {
        await _admin.Browser.SendAsync("#akismet", ("Key", SpamBoard.Key));
        var (ann, topic, closed) = (await board.PersonAsync(), await board.TopicAsync(), await board.TopicAsync());
        await Api.CallAsync($"POST waiting/{await board.ReplyAsync(ann, topic, "Cheap pills")}/reject", new { });
        var hidden = await board.ReplyAsync(ann, closed, "Secret pills");
        await Api.CallAsync($"PATCH topics/{closed}", new { hidden = true });
        await Api.CallAsync($"POST waiting/{hidden}/approve", new { });

        await ApproveAsync(await board.ReplyAsync(ann, topic, "My cat refuses her pills"), 1);
        var opened = await board.SendAsync(
            await board.PersonAsync(),
            "channels/general/topics",
            new { title = "Vet", body = "Which pills?" }
        );
        await ApproveAsync((Guid)opened["id"]!, 2);
        Assert.Null(Api.Node.Service<SpamCheckers>().FaultOf(SpamCheckers.Akismet));

        async Task ApproveAsync(Guid held, int count)
        {
            await Api.CallAsync($"POST waiting/{held}/approve", new { });
            await Api.Node.RunJobUntilAsync(AkismetCorrections.Name, () => Task.FromResult(board.Corrections.Count >= count), "it is told");
            Assert.Equal(count, board.Corrections.Count);
            Assert.Equal(board.Asked.Last(), board.Corrections.Last());
        }
    }

    [Fact]
    public async Task The_owner_sees_the_alert_of_Akismet_while_it_lasts()
    {
        const string Alert = "Your plan ends soon.";
        var answer = "invalid";
        board.Fault = context =>
        {
            context.Response.Headers["X-akismet-alert-msg"] = Alert;
            return context.Response.WriteAsync(answer, context.RequestAborted);
        };
        Assert.Contains(Alert, (await _admin.Browser.SendAsync("#akismet", ("Key", SpamBoard.Key))).QuerySelector("#akismet")!.TextContent);
        answer = "valid";
        await _admin.Browser.SendAsync("#akismet", ("Key", SpamBoard.Key));
        answer = "false";
        var (ann, topic) = (await board.PersonAsync(), await board.TopicAsync());
        Assert.True(await board.IsPublicAsync(await board.ReplyAsync(ann, topic, "Good morning")));
        Assert.Contains(Alert, (await _admin.Browser.GoAsync(SpamBoard.Settings)).QuerySelector("#alert")!.TextContent);
        board.Fault = null;
        await board.ReplyAsync(ann, topic, "Good evening");
        Assert.Null((await _admin.Browser.GoAsync(SpamBoard.Settings)).QuerySelector("#alert"));
    }

    [Fact]
    public async Task Akismet_gets_nothing_of_private_places()
    {
        await _admin.Browser.SendAsync("#akismet", ("Key", SpamBoard.Key));
        Assert.True(board.Asked.TryDequeue(out _));
        await WriteAsync(ann => Api.ConversationAsync(_admin, "secret", ann.Token));
        await WriteAsync(ann => Api.TopicAsync("general", "secret", ann.Token, audience: "members"));
        await WriteAsync(async ann => await Api.TopicAsync(await Api.ChannelAsync("members"), "secret", ann.Token));
        await WriteAsync(async ann => await Api.TopicAsync(await Api.ChannelAsync("people", [ann.Name]), "secret", ann.Token));
        await Api.SetAsync(EntryKinds.MembersOnly, DecisionProperty.Yes);
        await WriteAsync(ann => Api.TopicAsync("general", "secret", ann.Token));
        Assert.Empty(board.Asked);

        async Task WriteAsync(Func<Person, Task<(Guid Topic, Guid Post)>> open)
        {
            var ann = await board.PersonAsync();
            var reply = await board.ReplyAsync(ann, (await open(ann)).Topic, "secret");
            await Api.CallAsync($"PUT posts/{reply}", new { body = "more secret" }, ann.Token);
        }
    }

    [Fact]
    public async Task A_sign_up_waits_if_StopForumSpam_lists_it_or_is_down()
    {
        await _admin.Browser.SendAsync("#stop-forum-spam");
        Assert.Equal("member", await Api.StandingAsync(await board.PersonAsync()));
        Assert.Equal("applicant", await Api.StandingAsync(await board.PersonAsync(SpamBoard.ListedAddress)));
        foreach (var fault in Faults)
        {
            board.Fault = fault;
            Assert.Equal("applicant", await Api.StandingAsync(await board.PersonAsync()));
        }
        var queue = (await _admin.Browser.GoAsync("/moderation")).QuerySelector(".new-people")!.TextContent;
        Assert.Matches("(?s)listed at StopForumSpam.*StopForumSpam did not answer", queue);
    }

    [Fact]
    public async Task A_confirmed_address_does_not_admit_a_listed_person()
    {
        await _admin.Browser.SendAsync("#stop-forum-spam");
        await Api.SetAsync(EntryKinds.Confirm, DecisionProperty.Yes);
        var (name, _) = await SignUpAsync(SpamBoard.ListedAddress, "listed@reader.example");
        Assert.Equal(["emailhash", "ip"], Assert.Single(board.Asked).Keys.Order());
        Assert.NotNull(
            await Api.Node.Service<MailAddresses>().ConfirmAsync((await Api.AccountAsync(name)).Id, "listed@reader.example", default)
        );
        Assert.Equal(Roles.Reader, (await Api.AccountAsync(name)).Role);
    }

    [Fact]
    public async Task A_checker_that_never_answers_counts_as_down()
    {
        await _admin.Browser.SendAsync("#stop-forum-spam");
        board.Fault = context => Task.Delay(Timeout.Infinite, context.RequestAborted);
        var url = Api.Node.Settings.Posts.Checkers.StopForumSpam;
        var impatient = new NodeSettings { Posts = { Checkers = { StopForumSpam = url, WaitMilliseconds = 100 } } };
        using var checkers = ActivatorUtilities.CreateInstance<SpamCheckers>(Api.Node.App.Services, impatient);
        Assert.Equal(Verdict.Unknown, await checkers.OfSignUpAsync(IPAddress.Loopback, null, default));
    }

    private async Task<(string Name, string Fault)> SignUpAsync(string? client, string address)
    {
        var (browser, name) = (board.Browser(client), $"P{PageTests.Unique()}");
        await browser.GoAsync("/signup");
        var page = await browser.SendAsync("main form", ("Name", name), ("Password", PlainBrowser.Password), ("Address", address));
        return (name, browser.Status == HttpStatusCode.OK ? "" : page.Body!.TextContent);
    }
}
