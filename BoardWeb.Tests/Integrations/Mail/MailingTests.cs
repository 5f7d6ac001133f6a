using System.Diagnostics;
using System.Net;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Mailings;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Mail;

/// <summary>Emails for every post, weekly summaries and announcements.</summary>
[Trait("Run", "all")]
public sealed class MailingTests : IAsyncLifetime
{
    private const string Page = "/admin/announcements";

    /// <summary>The rate of the mail server.</summary>
    private const int PerSecond = 100;

    private readonly CallbackStage _stage = new();

    private BoardNode A => _stage.Ring.A;

    /// <summary>No summary is due by itself.</summary>
    public async ValueTask InitializeAsync() =>
        await _stage.StartAsync("MariaDB", s => (s.Mail.DigestHour, s.Mail.PerMinute) = ((DateTime.UtcNow.Hour + 6) % 24, 60 * PerSecond));

    public ValueTask DisposeAsync() => _stage.DisposeAsync();

    [Fact]
    public async Task A_follower_gets_each_new_post_once_as_from_a_mailing_list()
    {
        var (ann, bob, blocked) = (await _stage.PersonAsync(), await _stage.PersonAsync(), await _stage.PersonAsync());
        await _stage.CallAsync("POST channels", new { slug = "tea", title = "Tee & Kräuter" });
        await _stage.CallAsync("POST channels", new { slug = "green", title = "Green" });
        await _stage.CallAsync("PATCH channels/green", new { parent = "tea" });
        await _stage.CallAsync("PUT words", new { word = "suspect", effect = "wait" });
        await TopicAsync("tea", "before");
        await _stage.CallAsync("PUT channels/tea/attention", new { level = "follow" }, ann);
        await _stage.CallAsync($"PUT blocks/{blocked.Account.Id}", null, ann);
        await _stage.CallAsync("PUT mail/subscriptions", new { posts = true }, ann, _stage.Ring.B);

        var topic = await TopicAsync("green", "opening");
        await _stage.CallAsync($"POST topics/{topic}/posts", new { body = "unwanted" }, blocked);
        await _stage.CallAsync($"PATCH topics/{await TopicAsync("general", "moved")}", new { channel = "tea" });
        var held = (await _stage.CallAsync($"POST topics/{topic}/posts", new { body = "suspect" }, bob)).GetProperty("id");
        var mention = (await _stage.CallAsync($"POST topics/{topic}/posts", new { body = $"{ann.Mention} hello" })).GetProperty("id");
        const int Many = CallbackRules.MaxInAll + 5;
        for (var i = 0; i < Many; i++)
            await _stage.CallAsync($"POST topics/{topic}/posts", new { body = $"number {i}." }, bob, _stage.Ring.B);
        await MailAsync(ann, $"number {Many - 1}.");
        Assert.DoesNotContain(_stage.Sink.To(ann.Address), m => Has(m, "suspect"));
        await _stage.CallAsync($"PUT posts/{mention}", new { body = $"{ann.Mention} edited" });
        await _stage.CallAsync($"POST waiting/{held}/approve", new { });
        var approved = await MailAsync(ann, "suspect");

        var first = _stage.Sink.To(ann.Address).Single(m => m.InReplyTo is null);
        Assert.Equal(($"{bob.Account.Name} via Connect", first.MessageId), (approved.From[0].Name, approved.InReplyTo));
        Assert.Equal(("Green <green.connect.example>", "list"), (first.Headers["List-Id"], first.Headers["Precedence"]));
        Assert.Equal($"<{CallbackStage.Board}/c/green>", first.Headers["List-Archive"]);

        // The list has not used up the limit of notifications, and its link does not end them.
        await UnsubscribeAsync(first);
        await _stage.CallAsync($"POST topics/{topic}/posts", new { body = "afterwards" });
        await _stage.MentionAsync(ann, "elsewhere");
        Assert.Null((await MailAsync(ann, "elsewhere")).Headers["List-Id"]);
        Assert.Equal(Many + 4, _stage.Sink.To(ann.Address).Count);
        Assert.False((await _stage.CallAsync("GET mail", null, ann)).GetProperty("subscriptions").GetProperty("posts").GetBoolean());
    }

    [Fact]
    public async Task A_summary_goes_once_to_those_who_want_it_and_were_away_and_has_only_their_topics()
    {
        var (ann, bob, visitor) = (await _stage.PersonAsync(), await _stage.PersonAsync(), await _stage.PersonAsync());
        foreach (var person in new[] { ann, visitor })
            await _stage.CallAsync("PUT mail/subscriptions", new { summary = true }, person);
        await _stage.Ring.SqlAsync(c =>
            Dapper.SqlMapper.Execute(
                c,
                "INSERT INTO last_visit (id, node, account_id, visited_at) VALUES (@id, 1, @id, @at)",
                new { id = Ids.Bytes(visitor.Account.Id), at = DateTimeOffset.UtcNow.AddDays(-2).ToUnixTimeMilliseconds() }
            )
        );
        await _stage.CallAsync(
            "POST channels",
            new
            {
                slug = "staff",
                title = "Staff",
                audience = "moderators",
            }
        );
        await _stage.CallAsync($"POST topics/{await TopicAsync("general", "lively")}/posts", new { body = "Yes" }, visitor);
        await TopicAsync("general", "quiet");
        await TopicAsync("staff", "confidential");
        await _stage.CallAsync($"PUT topics/{await TopicAsync("general", "boring")}/attention", new { level = "mute" }, ann);
        await _stage.CallAsync("POST channels/general/topics", new { title = "unwanted", body = "unwanted" }, bob);
        await _stage.CallAsync($"PUT blocks/{bob.Account.Id}", null, ann);

        foreach (var node in new[] { A, _stage.Ring.B })
        {
            await node.StepAsync();
            var mailing = node.Service<WeeklySummary>().MailingOf(period: 20_000);
            Assert.Equal(RoundResult.Complete, await node.Service<MailingRound>().RunAsync(mailing, () => Task.FromResult(true), default));
        }

        var (mail, to) = Assert.Single(_stage.Sink.Mails);
        Assert.Equal(ann.Address, Assert.Single(to));
        Assert.Matches("(?s)lively.*quiet", mail.TextBody!);
        Assert.DoesNotMatch("confidential|boring|unwanted", mail.TextBody!);
    }

    [Fact]
    public async Task An_announcement_is_previewed_tested_sent_once_to_its_group_and_can_be_stopped()
    {
        var (ann, banned) = (await _stage.PersonAsync(), await _stage.PersonAsync());
        var (unconfirmed, outside) = (await _stage.PersonAsync(), await _stage.PersonAsync());
        var group = (await _stage.CallAsync("POST groups", new { name = "crew" })).GetProperty("id").GetGuid();
        await _stage.CallAsync($"PATCH groups/{group}/members", new { add = new[] { ann, banned, unconfirmed }.Select(p => p.Account.Id) });
        await _stage.CallAsync($"PUT accounts/{banned.Account.Id}/ban", new { until = DateTimeOffset.UtcNow.AddDays(1), reason = "spam" });
        await A.Service<MailAddresses>().RemoveAsync(unconfirmed.Account.Id, default);
        await A.Service<MailAddresses>().GiveAsync(unconfirmed.Account.Id, "new@reader.example");
        await _stage.CallAsync($"PUT accounts/{(await _stage.PersonAsync()).Account.Id}/merge", new { into = ann.Account.Id });
        using var owner = await OwnerAsync(A);
        (string, string)[] form = [("To", $"{group}"), ("Subject", "Party <b>"), ("Body", "Come **all**")];

        await owner.SendAsync("#announce", [.. form, ("To", "nobody")]);
        Assert.Equal(HttpStatusCode.UnprocessableEntity, owner.Status);
        var page = await owner.SendAsync("#announce", form);
        Assert.Equal("all", page.QuerySelector("#preview strong")!.TextContent);
        Assert.Contains("1 person", page.QuerySelector("#recipients")!.TextContent, StringComparison.Ordinal);
        page = await PressAsync(owner, page, "#test", form);
        Assert.Contains("no confirmed email address", page.Body!.TextContent, StringComparison.Ordinal);
        var me = (await A.Service<AccountReader>().NamedAsync("administrator", default))[0].Id;
        await A.Service<MailAddresses>().GiveAsync(me, "owner@reader.example");
        await A.Service<MailAddresses>().ConfirmAsync(me, "owner@reader.example", default);
        page = await PressAsync(owner, page, "#test", form);
        Assert.Equal("Party <b>", Assert.Single(_stage.Sink.To("owner@reader.example")).Subject);

        var question = (IHtmlFormElement)(await PressAsync(owner, page, "#send", form)).QuerySelector("#confirm")!;
        await owner.SendFormAsync(question, ("Confirmed", "true"));
        await owner.SendFormAsync(question, ("Confirmed", "true"));
        await ShowsAsync(owner, "Finished: 1 of 1 sent").WithJobAsync("announcements", A);
        Assert.Single(await A.Service<Announcements>().ProgressAsync(default));
        Assert.Equal(2, _stage.Sink.Mails.Count(m => m.Message.Subject == "Party <b>"));

        await UnsubscribeAsync(await _stage.Sink.WaitAsync(ann.Address, "Party"));
        _stage.Sink.Deferred[outside.Address] = 0;
        await AnnounceAsync(owner, "Later");
        await ShowsAsync(owner, "Sending: 1 of 2 sent").WithJobAsync("announcements", A);
        await owner.SendAsync("#latest form");
        await ShowsAsync(owner, "Stopped: 1 of 2 sent");
        Assert.Single(_stage.Sink.Mails, m => m.Message.Subject == "Later");

        var log = (await owner.GoAsync("/moderation/log")).QuerySelector("main")!.TextContent;
        Assert.Equal(2, log.AsSpan().Count("sent an announcement by email".AsSpan()));
        Assert.Contains("stopped an announcement", log, StringComparison.Ordinal);
        Assert.DoesNotContain("Party", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_announcement_waits_at_the_daily_limit_of_the_mail_server_and_every_node_tells_the_owner()
    {
        const string Waiting = "The last email could not be sent";
        var ann = await _stage.PersonAsync();
        using var owner = await OwnerAsync(_stage.Ring.B);
        _stage.Sink.Refuses = new(SmtpServer.Protocol.SmtpReplyCode.TransactionFailed, "5.2.0 SubmissionQuotaExceededException");
        await AnnounceAsync(owner, "Patience");
        await Wait.UntilAsync(async () => (await TextAsync("/admin")).Contains(Waiting, StringComparison.Ordinal), "the owner is told");
        Assert.Matches("(?s)sending limit.*Sending: 0 of 1 sent, 0 failed", await TextAsync(Page));
        Assert.Contains("sending limit", await TextAsync("/admin/mail"), StringComparison.Ordinal);

        _stage.Sink.Refuses = null;
        await ShowsAsync(owner, "Finished: 1 of 1 sent");
        Assert.Single(_stage.Sink.To(ann.Address));
        Assert.DoesNotContain(Waiting, await TextAsync("/admin"), StringComparison.Ordinal);

        async Task<string> TextAsync(string path) => (await owner.GoAsync(path)).QuerySelector("main")!.TextContent;
    }

    [Fact]
    public async Task An_announcement_to_ten_thousand_people_keeps_the_rate_survives_a_failover_and_delays_no_link()
    {
        const int People = 10_000;
        var (accepted, refused) = (new Queue<long>(), 0);
        _stage.Sink.IsTooFast = IsTooFast;
        foreach (var some in Enumerable.Range(0, People).Chunk(100))
            await A.Service<WriteBatcher>().WriteAsync(new(next => [.. some.SelectMany(number => Rows(next, number))]));
        var ann = await _stage.PersonAsync();
        await _stage.CallAsync("PUT mail/subscriptions", new { announcements = false }, ann);
        using var owner = await OwnerAsync(_stage.Ring.B);

        await AnnounceAsync(owner, "To all");
        await SentAsync(People / 10);
        await _stage.MentionAsync(ann, "urgent");
        await MailAsync(ann, "urgent");
        using var guest = new PlainBrowser(A.Url);
        await guest.GoAsync("/reset");
        await guest.SendAsync("#ask", ("Name", ann.Address));
        await MailAsync(ann, "/reset?code=");
        Assert.InRange(_stage.Sink.Mails.Count, 0, People - 1);

        // The first sender ends while the mail server has an email of it, so it can neither read the answer nor record it.
        var first = A.Service<JobRunner>();
        _stage.Sink.IsTooFast = () =>
        {
            _ = first.StopAsync(default);
            return IsTooFast();
        };
        await Wait.UntilAsync(() => Task.FromResult(first.ExecuteTask!.IsCompleted), "the first sender has ended");
        _stage.Sink.IsTooFast = IsTooFast;
        await CallbackStage.SeeAsync(_stage.Ring.B, "n2");
        await SentAsync(People);
        await ShowsAsync(owner, "Finished");

        var mails = _stage.Sink.Mails.Where(m => m.Message.Subject == "To all").ToList();
        Assert.Equal(People, mails.DistinctBy(m => m.To[0]).Count());
        Assert.Equal(People, mails.DistinctBy(m => m.Message.MessageId).Count());
        Assert.InRange(mails.Count, People, People + MailingRound.AtOnce);
        Assert.Equal(0, refused);

        Task SentAsync(int count) =>
            Wait.UntilAsync(() => Task.FromResult(_stage.Sink.Mails.Count >= count), $"{count} emails", TimeSpan.FromMinutes(15));

        bool IsTooFast()
        {
            lock (accepted)
            {
                while (accepted.TryPeek(out var at) && Stopwatch.GetElapsedTime(at).TotalSeconds >= 1)
                    accepted.Dequeue();
                var isFull = accepted.Count >= PerSecond;
                if (isFull)
                    refused++;
                else
                    accepted.Enqueue(Stopwatch.GetTimestamp());
                return isFull;
            }
        }

        static NewRow[] Rows(Func<Guid> next, int number)
        {
            var (id, name) = (next(), $"Reader {number}");
            return [new NewAccount(id, name, AccountName.KeyOf(name)), new NewMailAddress(next(), id, $"r{number}@reader.example", true)];
        }
    }

    private static bool Has(MimeMessage mail, string text) => mail.TextBody!.Contains(text, StringComparison.Ordinal);

    private static Task<IHtmlDocument> PressAsync(PlainBrowser owner, IHtmlDocument page, string button, (string, string)[] fields)
    {
        var form = (IHtmlFormElement)page.QuerySelector("#announce")!;
        form.SetAttribute("action", page.QuerySelector(button)!.GetAttribute("formaction"));
        return owner.SendFormAsync(form, fields);
    }

    private static async Task AnnounceAsync(PlainBrowser owner, string subject)
    {
        (string, string)[] fields = [("Subject", subject), ("Body", "Text")];
        await owner.GoAsync(Page);
        await PressAsync(owner, await owner.SendAsync("#announce", fields), "#send", fields);
        await owner.SendAsync("#confirm", ("Confirmed", "true"));
    }

    private static Task ShowsAsync(PlainBrowser owner, string text) =>
        Wait.UntilAsync(
            async () => (await owner.GoAsync(Page)).QuerySelector("#latest")?.TextContent.Contains(text, StringComparison.Ordinal) == true,
            $"the page shows {text}"
        );

    private async Task<PlainBrowser> OwnerAsync(BoardNode node)
    {
        var owner = new PlainBrowser(node.Url);
        await owner.SignInAsync("administrator", _stage.Ring.Token);
        await owner.GoAsync(Page);
        return owner;
    }

    private async Task<Guid> TopicAsync(string channel, string text) =>
        (await _stage.CallAsync($"POST channels/{channel}/topics", new { title = text, body = text })).GetProperty("id").GetGuid();

    private async Task<MimeMessage> MailAsync(Called person, string text)
    {
        await Wait.UntilAsync(() => Task.FromResult(_stage.Sink.To(person.Address).Exists(m => Has(m, text))), $"an email with {text}");
        return _stage.Sink.To(person.Address).Find(m => Has(m, text))!;
    }

    private async Task UnsubscribeAsync(MimeMessage mail)
    {
        using var program = _stage.Ring.B.Client();
        using var click = new FormUrlEncodedContent([KeyValuePair.Create("List-Unsubscribe", "One-Click")]);
        using var answer = await program.PostAsync(new Uri(mail.Headers["List-Unsubscribe"]!.Trim(' ', '<', '>')).PathAndQuery, click);
        Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
    }
}
