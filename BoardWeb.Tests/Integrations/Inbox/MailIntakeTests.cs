using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Inbox;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Mail;
using Connect.Node.Settings;
using Dapper;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Inbox;

/// <summary>What single emails become, without a mailbox.</summary>
[Trait("Run", "slow")]
public sealed class MailIntakeTests(MariaDbStage ring)
{
    private static readonly InboxSettings Settings = new()
    {
        Host = "imap.example",
        Address = "board@connect.example",
        AuthServer = "mx.connect.example",
        Key = "the key",
    };

    [Fact]
    public async Task A_reply_that_is_too_early_for_slow_mode_comes_back_with_its_text_and_the_time_to_wait()
    {
        var ann = await PersonAsync();
        var (topic, _, notification) = await NotifyAsync(ann);
        await CallAsync(HttpMethod.Put, $"topics/{topic}/slow-mode", new { seconds = 3600 });
        Assert.Equal(MailResult.Posted, (await TakeAsync(ann.Reply(notification, "Tea, please."))).Outcome);
        var early = await TakeAsync(ann.Reply(notification, "And cake."), ring.B);
        Assert.Equal((MailResult.Limit, false), (early.Outcome, early.MustWait));
        Assert.Contains("You can post again in", early.Answer!.Lead);
        Assert.Contains("And cake.", $"{early.Answer.Items[^1]}");
    }

    [Fact]
    public async Task A_reply_to_a_hidden_post_is_refused_at_once_and_one_to_a_missing_post_after_a_day()
    {
        var ann = await PersonAsync();
        var (topic, _, notification) = await NotifyAsync(ann);
        await CallAsync(HttpMethod.Patch, $"topics/{topic}", new { audience = "moderators" });
        var hidden = await TakeAsync(ann.Reply(notification, "Tea, please."));
        Assert.Equal(MailResult.NotAllowed, hidden.Outcome);

        var earlier = DateTimeOffset.UtcNow.AddDays(-2);
        using var reply = ann.Reply(await HeadersAsync(ann, Guid.CreateVersion7(earlier), Guid.CreateVersion7(earlier)), "And cake.");
        await Assert.ThrowsAsync<NotArrivedException>(() => TakeAsync(reply, hoursOld: 23));
        var missing = await TakeAsync(reply, hoursOld: 25);
        Assert.Equal((hidden.Outcome, hidden.Answer!.Lead), (missing.Outcome, missing.Answer!.Lead));
    }

    [Fact]
    public async Task A_reply_answers_its_post_once_on_any_node_and_only_from_its_recipient()
    {
        var (ann, ben) = (await PersonAsync(), await PersonAsync());
        var (topic, post, notification) = await NotifyAsync(ann);
        using var reply = ann.Reply(notification, $"Tea, please. I got {notification.MessageId} from you.");
        Assert.Equal(MailResult.Posted, (await TakeAsync(reply)).Outcome);
        await CallAsync(HttpMethod.Patch, $"topics/{topic}", new { locked = true });
        var again = await TakeAsync(reply, ring.B);
        Assert.Equal((MailResult.Posted, topic, null), (again.Outcome, again.Topic, again.Answer));
        var saved = Assert.Single(await PostsAsync(topic), p => p.AuthorId == ann.Account.Id);
        Assert.Equal(post, saved.RepliesTo?.Post);
        Assert.StartsWith("Tea, please.", saved.Body, StringComparison.Ordinal);
        Assert.DoesNotContain(ReplySecret.In(notification.MessageId)!.Text, saved.Body, StringComparison.Ordinal);

        var locked = await TakeAsync(ann.Reply(notification, "And cake."));
        Assert.Equal(MailResult.NotAllowed, locked.Outcome);
        Assert.Contains("locked", locked.Answer!.Lead, StringComparison.Ordinal);
        Assert.Null((await TakeAsync(ben.Reply(notification, "I was sent a copy."))).Topic);
        var stranger = await TakeAsync((ann with { Address = "nobody@people.example" }).Reply(notification, "Me too."));
        Assert.Equal((MailResult.UnknownSender, null), (stranger.Outcome, stranger.Answer));
        using var away = ann.Reply(notification, "I am on holiday.");
        away.Headers.Add("Auto-Submitted", "auto-replied");
        var automatic = await TakeAsync(away);
        Assert.Equal((MailResult.Automatic, null), (automatic.Outcome, automatic.Answer));
        Assert.Equal(MailResult.NoSecret, (await TakeAsync(ann.Write(Settings.Address, "Re: Tea", "Where to?"))).Outcome);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_reply_that_both_sides_of_a_partition_have_posted_is_one_post_when_the_rows_meet()
    {
        const int OtherSide = 4867;
        var ann = await PersonAsync();
        var (topic, _, notification) = await NotifyAsync(ann);
        var earlier = ring.A.Service<Uuid7>().Next();
        using var reply = ann.Reply(notification, "Tea, please.");
        await TakeAsync(reply);
        var own = Assert.Single(await PostsAsync(topic), p => p.AuthorId == ann.Account.Id).Id;
        // The texts can differ, because each side gives files its own ids.
        var sql =
            "INSERT INTO post (id, node, topic_id, author_id, in_reply_to, body, request_key) "
            + $"SELECT 0x{earlier:N}, {OtherSide}, topic_id, author_id, in_reply_to, 'Tea.', request_key FROM post WHERE id = 0x{own:N}";
        await ring.SqlAsync(c => c.Execute(sql));
        var again = await TakeAsync(reply, ring.B);
        Assert.Equal((MailResult.Posted, topic, null), (again.Outcome, again.Topic, again.Answer));
        Assert.Equal(earlier, Assert.Single(await PostsAsync(topic), p => p.AuthorId == ann.Account.Id).Id);
    }

    [Fact, Trait("Run", "all")]
    public async Task The_author_gets_back_what_they_typed_into_the_quote_of_Outlook()
    {
        var ann = await PersonAsync();
        var (topic, _, notification) = await NotifyAsync(ann);
        const string Quote = "From: Board\nSent: 3 March 2026\nTo: Ann\nSubject: A topic\n\nBen replied.\n\nA topic\nTea?\n";
        var typed = await TakeAsync(ann.Reply(notification, $"Hello.\n\n{Quote}With milk.\n\nRead and reply"));
        Assert.Equal("With milk.", typed.Answer!.Items[^1].Markdown);
        Assert.Equal("Hello.", Assert.Single(await PostsAsync(topic), p => p.AuthorId == ann.Account.Id).Body);
        var plain = await TakeAsync(ann.Reply(notification, $"With milk.\n\n{Quote}\nRead and reply"));
        Assert.Equal((MailResult.Posted, null), (plain.Outcome, plain.Answer));
    }

    [Fact]
    public async Task A_secret_ends_with_a_ban_that_was_lifted_and_with_an_address_that_came_back()
    {
        var ann = await PersonAsync();
        var beforeBan = (await NotifyAsync(ann)).Mail;
        await CallAsync(HttpMethod.Put, $"accounts/{ann.Account.Id}/ban", new { until = DateTimeOffset.UtcNow.AddDays(1) });
        await CallAsync(HttpMethod.Put, $"accounts/{ann.Account.Id}/ban", new { until = (DateTimeOffset?)null });
        Assert.Equal(MailResult.EndedSecret, (await TakeAsync(ann.Reply(beforeBan, "Back again."))).Outcome);
        var afterBan = (await NotifyAsync(ann)).Mail;
        Assert.Equal(MailResult.Posted, (await TakeAsync(ann.Reply(afterBan, "Back again."))).Outcome);
        await (ann with { Address = $"other-{ann.Address}" }).ConfirmAsync(ring.A);
        await ann.ConfirmAsync(ring.A);
        Assert.Equal(MailResult.EndedSecret, (await TakeAsync(ann.Reply(afterBan, "Once more."))).Outcome);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_reply_to_a_plus_address_follows_its_moved_post_and_brings_its_files()
    {
        var ann = await PersonAsync();
        // New members can be limited to text.
        await CallAsync(HttpMethod.Put, $"accounts/{ann.Account.Id}/role", new { role = "moderator" });
        var (from, post, notification) = await NotifyAsync(ann, Settings with { PlusAddressing = true });
        var to = await ring.TopicAsync();
        await CallAsync(HttpMethod.Post, $"topics/{from}/move", new { posts = new[] { post }, to });
        var body = new BodyBuilder { TextBody = "Here is the list." };
        body.Attachments.Add("list.txt", Encoding.UTF8.GetBytes("Tea and cake"));
        using var reply = ann.Write(notification.ReplyTo.Mailboxes.Single().Address, "Another subject", "");
        reply.Body = body.ToMessageBody();
        Assert.Equal(to, (await TakeAsync(reply)).Topic);
        var saved = Assert.Single(await PostsAsync(to), p => p.AuthorId == ann.Account.Id);
        Assert.Matches(@"^Here is the list\.\s+\[list\.txt\]\(/f/", saved.Body);
        Assert.NotNull(saved.RepliesTo);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_merged_account_replies_as_the_remaining_one_only_after_its_owner_has_claimed_it()
    {
        var (old, remaining) = (await PersonAsync(), await PersonAsync());
        var (topic, _, notification) = await NotifyAsync(old);
        var into = DecisionProperty.IdText(remaining.Account.Id);
        await DecideAsync(remaining, new(old.Account.Id, AccountProperty.Merged, into));
        Assert.Equal(MailResult.NotAllowed, (await TakeAsync(old.Reply(notification, "In another name."))).Outcome);
        await DecideAsync(remaining, new(old.Account.Id, AccountProperty.Claimed, into));
        Assert.Equal(MailResult.Posted, (await TakeAsync(old.Reply(notification, "It is me."))).Outcome);
        Assert.Equal("It is me.", Assert.Single(await PostsAsync(topic), p => p.StoredAuthor == remaining.Account.Id).Body);
    }

    [Fact]
    public async Task A_topic_needs_the_verdict_of_the_named_server_and_a_private_channel_is_not_revealed()
    {
        var ann = await PersonAsync();
        var (open, closed) = (await ChannelAsync(ann, "everybody"), await ChannelAsync(ann, "moderators"));
        var asked = await TakeAsync(Signed(open, "mx.forger.example"));
        Assert.Equal((MailResult.Asked, null, MailKind.PublicTopic), (asked.Outcome, asked.Topic, asked.Kind));
        Assert.StartsWith("/mail/topic?token=", asked.Answer!.Action!.Address, StringComparison.Ordinal);
        using var sentOn = Signed("friend@people.example", Settings.AuthServer);
        sentOn.Headers.Add("Delivered-To", open);
        Assert.Equal(MailResult.Asked, (await TakeAsync(sentOn)).Outcome);

        using var copied = Signed("friend@people.example", Settings.AuthServer);
        copied.Cc.Add(new MailboxAddress("", open));
        Assert.Equal(MailResult.Asked, (await TakeAsync(copied)).Outcome);

        using var signed = Signed(open, Settings.AuthServer);
        var topic = (await TakeAsync(signed)).Topic!.Value;
        Assert.Equal(topic, (await TakeAsync(signed, ring.B)).Topic);
        Assert.Equal("Who comes?", Assert.Single(await PostsAsync(topic)).Body);

        var hidden = await TakeAsync(Signed(closed, Settings.AuthServer));
        var unknown = await TakeAsync(Signed("unknown@connect.example", Settings.AuthServer));
        Assert.Equal((unknown.Outcome, unknown.Answer!.Lead, null), (hidden.Outcome, hidden.Answer!.Lead, hidden.Topic));

        MimeMessage Signed(string to, string server)
        {
            var mail = ann.Write(to, "Picnic", "Who comes?");
            mail.Headers.Insert(0, "Authentication-Results", $"{server}; dmarc=pass header.from=people.example");
            return mail;
        }
    }

    private async Task<Writer> PersonAsync()
    {
        var name = $"Ann {PageTests.Unique()}";
        await ring.MemberAsync(name);
        return await Writer.OfAsync(ring.A, name);
    }

    /// <returns>Its address.</returns>
    private async Task<string> ChannelAsync(Writer by, string audience)
    {
        var slug = $"mail-{PageTests.Unique()}";
        var id = (
            await CallAsync(
                HttpMethod.Post,
                "channels",
                new
                {
                    slug,
                    title = slug,
                    audience,
                }
            )
        ).GetProperty("id").GetGuid();
        await DecideAsync(by, new(id, DecisionProperty.ChannelAddress, $"{slug}@connect.example"));
        return $"{slug}@connect.example";
    }

    private async Task DecideAsync(Writer by, Change change) =>
        await ring.A.Service<DecisionWriter>().DecideAsync(Identity.Of(by.Account, "test", DateTimeOffset.UtcNow), null, [change]);

    /// <summary>A new topic with a reply, and the headers of the notification about that reply.</summary>
    private async Task<(Guid Topic, Guid Post, MimeMessage Mail)> NotifyAsync(Writer to, InboxSettings? inbox = null)
    {
        var topic = await ring.TopicAsync();
        var post = (await CallAsync(HttpMethod.Post, $"topics/{topic}/posts", new { body = "Tea?" })).GetProperty("id").GetGuid();
        return (topic, post, await HeadersAsync(to, topic, post, inbox));
    }

    private async Task<MimeMessage> HeadersAsync(Writer to, Guid topic, Guid post, InboxSettings? inbox = null)
    {
        var mail = new MimeMessage { Subject = "A topic", To = { new MailboxAddress("", to.Address) } };
        var account = (await ring.A.Service<AccountReader>().FindAsync(to.Account.Id, default))!;
        var call = new CallbackMessage(topic, post, null, false, "", "", "", "");
        await ring.A.Service<MailThread>().JoinAsync(mail, account, call, inbox ?? Settings, default);
        return mail;
    }

    private async Task<Handled> TakeAsync(MimeMessage message, BoardNode? node = null, int hoursOld = 0)
    {
        await ring.StepAsync();
        var mail = new IncomingMail(message, new(default, DateTimeOffset.UtcNow.AddHours(-hoursOld), 0));
        return await (node ?? ring.A).Service<MailIntake>().TakeAsync(mail, Settings, default);
    }

    private Task<List<PostView>> PostsAsync(Guid topic) => ring.A.Service<PostReader>().AfterAsync(topic, null, 50, Viewer.Staff, default);

    private async Task<JsonElement> CallAsync(HttpMethod method, string path, object body)
    {
        using var http = ring.Admin(ring.A);
        using var request = new HttpRequestMessage(method, $"/api/v1/{path}") { Content = JsonContent.Create(body) };
        using var answer = await http.SendAsync(request);
        Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
        return await answer.Content.ReadFromJsonAsync<JsonElement>();
    }
}
