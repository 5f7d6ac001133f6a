using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Push;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Callbacks;

/// <summary>Emails and pushes for unseen messages, mentions and replies, on a healthy ring.</summary>
[Trait("Run", "slow")]
public sealed partial class CallbackTests(CallbackStage stage) : IClassFixture<CallbackStage>
{
    private BoardNode A => stage.Ring.A;

    [Fact]
    public async Task A_mention_and_a_reply_arrive_once_as_one_thread_and_no_digest_repeats_them()
    {
        var ann = await stage.PersonAsync();
        var (topic, post) = await stage.MentionAsync(ann, "Tea <b>or</b> coffee?", stage.Ring.B);
        var first = await stage.ReceivedAsync(ann, "Tea <b>or</b> coffee?");
        Assert.Equal(("[Connect] Tea <b>or</b> coffee?", null), (first.Subject, first.InReplyTo));
        Assert.StartsWith("administrator mentioned you", first.TextBody, StringComparison.Ordinal);
        Assert.Contains($"{CallbackStage.Board}/t/{topic}?at={post}", first.TextBody, StringComparison.Ordinal);
        var push = Assert.Single(stage.Push.To(ann.Device));
        Assert.Equal(("Tea <b>or</b> coffee?", $"/t/{topic}?at={post}#p-{post}"), (push["title"], push["url"]));
        Assert.Equal(
            (await stage.CallAsync("GET push", null, ann, stage.Ring.B)).GetProperty("applicationServerKey").GetString(),
            push.Key
        );

        var own = (await stage.CallAsync($"POST topics/{topic}/posts", new { body = "Tea." }, ann)).GetProperty("id").GetGuid();
        await stage.CallAsync($"POST topics/{topic}/posts", new { body = "For everybody who follows." });
        await stage.CallAsync($"POST topics/{topic}/posts", new { body = "Which one? " + new string('ä', 9000), inReplyTo = own });
        var second = await stage.ReceivedAsync(ann, "Which one?");
        Assert.Equal($"Re: {first.Subject}", second.Subject);
        var root = $"topic-{topic:N}-{ann.Account.Id:N}@connect.example";
        Assert.Equal(root, Assert.Single(first.References));
        Assert.Equal([root, first.MessageId!, second.InReplyTo!], second.References.ToList());
        Assert.NotEqual(first.MessageId, second.MessageId);
        Assert.EndsWith("@connect.example", second.MessageId, StringComparison.Ordinal);
        await CallbackStage.RecordedAsync(A, ann, 4);
        Assert.Equal((2, 2), (stage.Sink.To(ann.Address).Count, stage.Push.To(ann.Device).Count));
        Assert.Null(await A.Service<DigestComposer>().OfAsync(ann.Account, DigestFrequency.Daily, null, default));
    }

    [Fact]
    public async Task A_mention_with_a_picture_and_a_file_arrives_as_HTML_and_text_with_full_addresses()
    {
        var ann = await stage.PersonAsync();
        JsonElement[] files = [await UploadAsync("cat.png", Publishing.FileTests.Png(4, 4)), await UploadAsync("notes.txt", [65, 66])];
        var body = $"{ann.Mention} Attached: **Look**\n\n{files[0].GetProperty("markdown")}\n\n{files[1].GetProperty("markdown")}";
        await stage.CallAsync("POST channels/general/topics", new { title = "Attached", body });

        var mail = await stage.ReceivedAsync(ann, "Attached");
        Assert.Contains("<strong>Look</strong>", mail.HtmlBody, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"\*\*|\]\(", mail.TextBody!);
        Assert.DoesNotMatch("(href|src)=\"/", mail.HtmlBody!);
        foreach (var file in files)
        {
            var address = $"{CallbackStage.Board}{file.GetProperty("address")}";
            Assert.Contains(address, mail.TextBody, StringComparison.Ordinal);
            Assert.Contains(address, mail.HtmlBody, StringComparison.Ordinal);
        }

        async Task<JsonElement> UploadAsync(string name, byte[] bytes)
        {
            using var http = stage.Ring.Admin();
            using var content = new ByteArrayContent(bytes);
            using var answer = await http.PostAsync($"/api/v1/files?name={name}", content);
            return await answer.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
        }
    }

    [Fact]
    public async Task A_mention_in_a_followed_channel_is_one_email_of_its_list()
    {
        var ann = await stage.PersonAsync();
        await stage.CallAsync("POST channels", new { slug = "listed", title = "Listed" });
        await stage.CallAsync("PUT channels/listed/attention", new { level = "follow" }, ann);
        await stage.CallAsync("PUT mail/subscriptions", new { posts = true }, ann);

        await stage.CallAsync("POST channels/listed/topics", new { title = "Named", body = ann.Mention });
        await stage.CallAsync("POST channels/listed/topics", new { title = "Unnamed", body = "For all" });

        await stage.Sink.WaitAsync(ann.Address, "Unnamed");
        Assert.Equal(2, stage.Sink.To(ann.Address).Count);
        Assert.All(stage.Sink.To(ann.Address), mail => Assert.Equal("Listed <listed.connect.example>", mail.Headers["List-Id"]));
    }

    [Fact]
    public async Task A_mention_of_a_group_calls_back_its_members_until_they_are_removed()
    {
        var (ann, bob) = (await stage.PersonAsync(), await stage.PersonAsync());
        var group = (await stage.CallAsync("POST groups", new { name = "callers" })).GetProperty("id").GetGuid();
        await stage.CallAsync($"PATCH groups/{group}/members", new { add = new[] { ann.Account.Id, bob.Account.Id } });
        await stage.CallAsync(
            "POST channels",
            new
            {
                slug = "callers",
                title = "Callers",
                audience = "people",
                groups = new[] { group },
            }
        );
        await stage.CallAsync($"PATCH groups/{group}/members", new { remove = new[] { bob.Account.Id } });

        await stage.CallAsync("POST channels/callers/topics", new { title = "Inside", body = $"@callers {bob.Mention} Inside" });
        await stage.MentionAsync(bob, "Outside");

        Assert.Contains("mentioned your group @callers", (await stage.ReceivedAsync(ann, "Inside")).TextBody, StringComparison.Ordinal);
        await stage.ReceivedAsync(bob, "Outside");
        Assert.Equal((1, 1), (stage.Sink.To(bob.Address).Count, stage.Push.To(bob.Device).Count));
    }

    [Fact]
    public async Task A_request_to_join_calls_back_the_owner_and_the_answer_calls_back_who_asked()
    {
        var (ann, bob) = (await stage.PersonAsync(), await stage.PersonAsync());
        var group = (await stage.CallAsync("POST groups", new { name = "askers", joining = "request" })).GetProperty("id").GetGuid();
        await stage.CallAsync($"PATCH groups/{group}/owners", new { add = new[] { ann.Account.Id } });

        await stage.CallAsync($"PUT groups/{group}/membership", null, bob);
        var asked = await stage.ReceivedAsync(ann, "has asked to join");
        Assert.Equal("[Connect] askers", asked.Subject);
        Assert.Contains($"{CallbackStage.Board}/g/{group}", asked.TextBody, StringComparison.Ordinal);

        await stage.CallAsync($"PATCH groups/{group}/members", new { add = new[] { bob.Account.Id } }, ann);
        await stage.ReceivedAsync(bob, "was accepted");
        await CallbackStage.RecordedAsync(A, bob, 2);
        Assert.Equal((1, 1), (stage.Sink.To(bob.Address).Count, stage.Push.To(bob.Device).Count));
        Assert.Null(await A.Service<DigestComposer>().OfAsync(bob.Account, DigestFrequency.Daily, null, default));
    }

    [Fact]
    public async Task Every_message_of_a_conversation_calls_back()
    {
        var (ann, bob) = (await stage.PersonAsync(), await stage.PersonAsync());
        var wanted = new
        {
            to = new[] { ann.Account.Name },
            title = "Between us",
            body = "first words",
        };
        var talk = (await stage.CallAsync("POST conversations", wanted, bob)).GetProperty("id").GetGuid();
        var first = await stage.ReceivedAsync(ann, "first words");
        await stage.CallAsync($"POST topics/{talk}/posts", new { body = "second words" }, bob, stage.Ring.B);
        Assert.Equal(first.MessageId, (await stage.ReceivedAsync(ann, "second words")).InReplyTo);
        await stage.CallAsync($"POST topics/{talk}/posts", new { body = "an answer" }, ann);
        await stage.ReceivedAsync(bob, "an answer");
        Assert.Equal((2, 1), (stage.Sink.To(ann.Address).Count, stage.Sink.To(bob.Address).Count));
    }

    [Fact]
    public async Task An_answer_calls_back_the_person_who_asked_but_not_everybody_who_follows()
    {
        var (ann, bob) = (await stage.PersonAsync(), await stage.PersonAsync());
        var asked = await stage.CallAsync("POST channels/general/topics", new { title = "A question", body = "How?" }, ann);
        var posts = $"POST topics/{asked.GetProperty("id").GetGuid()}/posts";
        await stage.CallAsync(posts, new { body = "first answer" }, bob, stage.Ring.B);
        Assert.Contains("answered in your topic", (await stage.ReceivedAsync(ann, "first answer")).TextBody);
        await stage.CallAsync(posts, new { body = "second answer" });
        await stage.ReceivedAsync(ann, "second answer");
        await stage.MentionAsync(bob, "the end");
        await stage.ReceivedAsync(bob, "the end");
        Assert.Equal((2, 1), (stage.Sink.To(ann.Address).Count, stage.Sink.To(bob.Address).Count));
    }

    [Fact]
    public async Task What_was_read_removed_blocked_or_closed_to_the_person_before_its_turn_is_not_sent()
    {
        var (ann, banned) = (await stage.PersonAsync(), await stage.PersonAsync());
        await CallbackStage.SeeAsync(A, "n0", "n1");
        try
        {
            await stage.MentionAsync(banned, "banned");
            await stage.CallAsync(
                $"PUT accounts/{banned.Account.Id}/ban",
                new { until = DateTimeOffset.UtcNow.AddDays(1), reason = "spam" }
            );
            var read = await stage.MentionAsync(ann, "read");
            await stage.CallAsync($"PUT topics/{read.Topic}/read", new { upTo = read.Post }, ann);
            await stage.CallAsync($"DELETE posts/{(await stage.MentionAsync(ann, "deleted")).Post}");
            await stage.CallAsync($"PATCH topics/{(await stage.MentionAsync(ann, "hidden")).Topic}", new { hidden = true });
            await stage.CallAsync($"PUT topics/{(await stage.MentionAsync(ann, "muted")).Topic}/attention", new { level = "mute" }, ann);
            var talk = await stage.CallAsync(
                "POST conversations",
                new
                {
                    to = new[] { ann.Account.Name },
                    title = "left",
                    body = "left",
                }
            );
            await stage.CallAsync($"DELETE conversations/{talk.GetProperty("id")}/people", null, ann);
            var (spammer, blocked) = (await stage.PersonAsync(), await stage.PersonAsync());
            foreach (var author in new[] { spammer, blocked })
                await stage.CallAsync("POST channels/general/topics", new { title = "unwanted", body = ann.Mention }, author);
            await stage.CallAsync($"PUT accounts/{spammer.Account.Id}/removal", new { reason = "spam" });
            await stage.CallAsync($"PUT blocks/{blocked.Account.Id}", null, ann);
            var edited = await stage.MentionAsync(ann, "edited");
            await stage.CallAsync($"PUT posts/{edited.Post}", new { body = $"{ann.Mention} corrected" });
        }
        finally
        {
            await CallbackStage.SeeAsync(A, "n1", "n2");
        }
        await stage.ReceivedAsync(ann, "corrected");
        Assert.Equal((1, 1), (stage.Sink.To(ann.Address).Count, stage.Push.To(ann.Device).Count));
        Assert.Null(await A.Service<CallbackSender>().TakeTurnAsync(banned.Account.Id, default));
        Assert.Equal((0, 0), (stage.Sink.To(banned.Address).Count, stage.Push.To(banned.Device).Count));
    }

    [Fact]
    public async Task A_message_to_all_moderators_calls_them_back_without_its_content()
    {
        var (mona, bob) = (await stage.PersonAsync(), await stage.PersonAsync());
        await stage.CallAsync($"PUT accounts/{mona.Account.Id}/role", new { role = "moderator" });
        await stage.CallAsync(
            "POST conversations",
            new
            {
                moderators = true,
                title = "A secret",
                body = "A secret",
            },
            bob
        );
        var mail = await stage.ReceivedAsync(mona, "only moderators can read");
        Assert.DoesNotContain(
            "secret",
            $"{mail.Subject} {mail.TextBody} {stage.Push.To(mona.Device)[0].Content}",
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task One_click_ends_these_emails_and_turning_them_on_sends_nothing_old()
    {
        var ann = await stage.PersonAsync();
        await stage.MentionAsync(ann, "before");
        var mail = await stage.ReceivedAsync(ann, "before");
        // Only now, or a digest with the same word could arrive first.
        await stage.CallAsync("PUT mail/digest", new { frequency = "weekly" }, ann);
        Assert.Equal("List-Unsubscribe=One-Click", mail.Headers["List-Unsubscribe-Post"]);
        var link = mail.Headers["List-Unsubscribe"]!.Trim('<', '>')[CallbackStage.Board.Length..];
        using var program = stage.Ring.B.Client();
        (await program.GetAsync(link)).EnsureSuccessStatusCode();
        Assert.True((await stage.CallAsync("GET mail", null, ann)).GetProperty("notifications").GetBoolean());
        using var click = new MultipartFormDataContent { { new StringContent("One-Click"), "List-Unsubscribe" } };
        Assert.Equal(HttpStatusCode.OK, (await program.PostAsync(link, click)).StatusCode);
        var choice = await stage.CallAsync("GET mail", null, ann);
        Assert.Equal((false, "weekly"), (choice.GetProperty("notifications").GetBoolean(), choice.GetProperty("digest").GetString()));
        await stage.CallAsync("PUT mail/digest", new { frequency = "never" }, ann);

        await stage.MentionAsync(ann, "between");
        await stage.Push.WaitAsync(ann.Device, "between");
        await stage.CallAsync("PUT mail/notifications", new { enabled = true }, ann);
        await stage.MentionAsync(ann, "after");
        await stage.ReceivedAsync(ann, "after");
        Assert.DoesNotContain(stage.Sink.To(ann.Address), m => m.Subject!.Contains("between", StringComparison.Ordinal));
    }

    [Fact]
    public async Task An_address_from_before_the_upgrade_gets_no_emails_also_when_it_is_changed()
    {
        var account = Guid.CreateVersion7();
        await A.Service<WriteBatcher>().WriteAsync(new(next => [new NewMailAddress(next(), account, "old@reader.example", true)]));
        await A.Service<MailAddresses>().GiveAsync(account, "new@reader.example");
        Assert.NotNull(await A.Service<MailAddresses>().ConfirmAsync(account, "new@reader.example", default));
        Assert.False((await A.Service<MailChoices>().OfAsync(account, default)).Enabled);
    }

    [Fact]
    public async Task Receivers_that_want_it_later_get_it_later()
    {
        var ann = await stage.PersonAsync();
        (stage.Sink.Deferred[ann.Address], stage.Push.Answers[ann.Device.Address.Endpoint]) = (0, () => Task.FromResult(429));
        await stage.MentionAsync(ann, "patience");
        await Wait.UntilAsync(() => Task.FromResult(stage.Sink.Deferred[ann.Address] > 0 && stage.Push.To(ann.Device).Count > 0), "a try");
        stage.Sink.Deferred.Clear();
        stage.Push.Answers.Clear();
        await CallbackStage.RecordedAsync(A, ann, 2);
        Assert.Single(stage.Sink.To(ann.Address));
        Assert.True(stage.Push.To(ann.Device).Count > 1);
    }

    [Theory, InlineData(404), InlineData(410)]
    public async Task A_subscription_that_is_gone_ends(int status)
    {
        var ann = await stage.PersonAsync();
        stage.Push.Answers[ann.Device.Address.Endpoint] = () => Task.FromResult(status);
        await stage.MentionAsync(ann, "gone");
        await CallbackStage.RecordedAsync(A, ann, 2);
        Assert.Empty((await stage.CallAsync("GET push", null, ann)).GetProperty("devices").EnumerateArray());
    }

    [Fact]
    public async Task A_browser_gets_pushes_in_its_language_until_it_signs_out()
    {
        var (name, device) = ($"Ann {PageTests.Unique()}", stage.Push.Subscribe());
        using var browser = new PlainBrowser(A.Url) { Language = "de" };
        await browser.SignUpAsync(name);
        await browser.GoAsync("/account/push");
        var (endpoint, p256dh, auth) = device.Address;
        var page = await browser.SendAsync("#push", ("endpoint", endpoint), ("p256dh", p256dh), ("auth", auth));
        Assert.Single(page.QuerySelectorAll("#devices .badge"));
        await stage.Ring.TopicAsync("Hallo", $"@\"{name}\"");
        await stage.Push.WaitAsync(device, "hat dich erwähnt");

        // The language of the account comes before that of the device.
        await browser.GoAsync("/language");
        await browser.SendAsync("main form", ("Name", "en"));
        await Task.WhenAll(A.StepAsync(), stage.Ring.B.StepAsync());
        await stage.Ring.TopicAsync("Hello", $"@\"{name}\"");
        await stage.Push.WaitAsync(device, "mentioned you");

        var account = (await A.Service<AccountReader>().NamedAsync(name, default))[0];
        await browser.SendAsync(PlainBrowser.SignOut);
        await A.StepAsync();
        Assert.Empty(await A.Service<PushDevices>().OfAsync(account, default));
    }

    [Fact]
    public async Task A_device_belongs_to_the_last_person_who_turned_it_on()
    {
        var (ann, bob) = (await stage.PersonAsync(), await stage.PersonAsync());
        await stage.CallAsync($"DELETE push/devices/{ann.Device.Address.Device}", null, bob);
        Assert.Single(await A.Service<PushDevices>().OfAsync(ann.Account, default));
        await stage.CallAsync("POST push/devices", ann.Device.Json, bob, stage.Ring.B);
        Assert.Empty(await A.Service<PushDevices>().OfAsync(ann.Account, default));
        await stage.CallAsync($"DELETE push/devices/{ann.Device.Address.Device}", null, bob);
        Assert.Equal(bob.Device.Address, Assert.Single(await A.Service<PushDevices>().OfAsync(bob.Account, default)).Address);
    }

    [Fact]
    public async Task Invalid_subscriptions_are_refused_with_the_field()
    {
        using var http = A.Client((await stage.PersonAsync()).Token);
        var good = stage.Push.Subscribe().Address;
        (PushAddress Address, string? Key, string Field)[] wrong =
        [
            (good with { Endpoint = "" }, null, "endpoint"),
            (good with { Endpoint = good.Endpoint + " x" }, null, "endpoint"),
            (good with { Endpoint = good.Endpoint + new string('x', PushAddress.MaxEndpoint) }, null, "endpoint"),
            (good with { P256dh = "B" + new string('A', 86) }, null, "keys"),
            (good with { Auth = "?" }, null, "keys"),
            (good, good.P256dh, "applicationServerKey"),
        ];
        foreach (var ((endpoint, p256dh, auth), applicationServerKey, field) in wrong)
        {
            using var answer = await http.PostAsJsonAsync(
                "/api/v1/push/devices",
                new
                {
                    endpoint,
                    keys = new { p256dh, auth },
                    applicationServerKey,
                }
            );
            Assert.Equal(HttpStatusCode.UnprocessableEntity, answer.StatusCode);
            Assert.Contains($"\"{field}\":", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task By_default_no_push_goes_to_this_machine()
    {
        var ann = await stage.PersonAsync();
        var device = Assert.Single(await A.Service<PushDevices>().OfAsync(ann.Account, default));
        var settings = new NodeSettings { Hooks = { AllowPrivate = true } };
        Assert.False(PushAddress.Reach(settings).AllowPrivate);
        var secure = device.Address with { Endpoint = device.Address.Endpoint.Replace("http:", "https:", StringComparison.Ordinal) };
        Assert.All([device.Address, secure], address => Assert.NotNull(address.EndpointFault(PushAddress.Reach(settings))));
        using var client = new PushClient(settings, TimeProvider.System);
        // It counts as no response, so one wrong answer of a name server removes no device.
        var answer = await client.SendAsync(device, Guid.Empty, "{}", default);
        Assert.Equal(0, answer.Status);
        Assert.Contains("not allowed", answer.Reason, StringComparison.Ordinal);
        Assert.Empty(stage.Push.To(ann.Device));
    }
}
