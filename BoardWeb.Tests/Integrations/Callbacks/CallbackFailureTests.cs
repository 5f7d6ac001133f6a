using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Callbacks;

/// <summary>Emails and pushes while boards, the network or the mail server fail.</summary>
[Trait("Run", "slow")]
public sealed class CallbackFailureTests
{
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task When_the_sender_dies_the_next_one_sends_the_rest_and_repeats_only_what_was_on_its_way(string engine)
    {
        await using var stage = new CallbackStage();
        await stage.StartAsync(engine);
        var (a, b, ann) = (stage.Ring.A, stage.Ring.B, await stage.PersonAsync());
        await stage.MentionAsync(ann, "early");
        await CallbackStage.RecordedAsync(a, ann, 2);

        var answer = new TaskCompletionSource<int>();
        stage.Push.Answers[ann.Device.Address.Endpoint] = () => answer.Task;
        await stage.MentionAsync(ann, "on its way");
        await stage.Push.WaitAsync(ann.Device, "on its way");
        await CallbackStage.RecordedAsync(a, ann, 3);
        await stage.MentionAsync(ann, "waiting");
        await a.App.StopAsync(); // the push gets no answer, and no row
        stage.Push.Answers.Clear();
        answer.SetResult(201);
        await stage.MentionAsync(ann, "meanwhile", b);

        await CallbackStage.SeeAsync(b, "n2");
        await stage.ReceivedAsync(ann, "meanwhile");
        Assert.Equal(["early", "on its way", "waiting", "meanwhile"], stage.Sink.To(ann.Address).Select(m => m.Subject!.Split("] ")[1]));
        var pushes = stage.Push.To(ann.Device);
        Assert.Equal(["early", "on its way", "on its way", "waiting", "meanwhile"], pushes.Select(p => p["title"]));
        Assert.Equal((pushes[1].Topic, pushes[1]["tag"]), (pushes[2].Topic, pushes[2]["tag"]));
    }

    [Fact, Trait("Run", "all")]
    public async Task Each_side_of_a_partition_sends_what_it_has_and_nothing_is_repeated_after_it()
    {
        await using var stage = new CallbackStage();
        await stage.StartAsync("MariaDB");
        var (here, ann) = (stage.Ring.A, await stage.PersonAsync());
        await CallbackStage.SeeAsync(here, "n0", "n1");
        await stage.MentionAsync(ann, "on both sides");
        await RunAsync([
            "CREATE DATABASE other",
            .. BoardSchema.Tables.Concat(BoardSchema.Changing).Select(t => $"CREATE TABLE other.{t} LIKE connect.{t}"),
            $"GRANT SELECT, INSERT, UPDATE, DELETE ON other.* TO {Server.Board.User}",
            .. Copy("connect", "other"),
        ]);
        await using var there = await BoardNode.StartAsync(
            stage.Ring.Server,
            "n3",
            settings =>
            {
                stage.Configure(settings);
                settings.Database.Schema = "other";
            },
            services: CallbackStage.WithoutDelay
        );
        await there.ReadyAsync();
        await CallbackStage.SeeAsync(here, "n1");
        await CallbackStage.SeeAsync(there, "n3");
        await stage.MentionAsync(ann, "only here");
        await stage.MentionAsync(ann, "only there", there);
        await CallbackStage.RecordedAsync(here, ann, 4);
        await CallbackStage.RecordedAsync(there, ann, 4);

        await CallbackStage.SeeAsync(there, "n1", "n3");
        await stage.MentionAsync(ann, "not sent there", there);
        await RunAsync(Copy("other", "connect"));
        await stage.ReceivedAsync(ann, "not sent there");
        var mails = stage.Sink.To(ann.Address);
        Assert.Equal(
            ["not sent there", "on both sides", "on both sides", "only here", "only there"],
            mails.Select(m => m.Subject!.Split("] ")[1]).Order(StringComparer.Ordinal)
        );
        Assert.Equal(4, mails.DistinctBy(m => m.MessageId).Count());
        var pushes = stage.Push.To(ann.Device);
        Assert.Equal((5, 4, 1), (pushes.Count, pushes.DistinctBy(p => p.Topic).Count(), pushes.DistinctBy(p => p.Key).Count()));

        Task RunAsync(string[] statements) => stage.Ring.SqlAsync(c => statements.Sum(sql => c.Execute(sql)));

        static string[] Copy(string from, string to) =>
            [
                "START TRANSACTION",
                .. BoardSchema.Tables.Select(t => $"INSERT IGNORE INTO {to}.{t} SELECT * FROM {from}.{t}"),
                "COMMIT WORK",
            ];
    }

    [Fact, Trait("Run", "all")]
    public async Task A_recipient_whom_the_mail_server_defers_delays_no_email_of_any_kind()
    {
        await using var stage = new CallbackStage();
        await stage.StartAsync("MariaDB", s => (s.Mail.RetrySeconds, s.Mail.DigestHour) = (3600, DateTime.UtcNow.AddMinutes(-1).Hour));
        var (busy, other) = (await stage.PersonAsync(), await stage.PersonAsync("ann@xn--e1afmkfd.xn--80akhbyknj4f"));
        stage.Sink.Deferred[busy.Address] = 0;

        await stage.MentionAsync(busy, "notification");
        await DeferredAsync(1);
        await stage.MentionAsync(other, "notification");
        await stage.ReceivedAsync(other, "notification");

        await stage.CallAsync("PUT mail/digest", new { frequency = "daily" }, busy);
        await DeferredAsync(2);
        await stage.CallAsync("PUT mail/notifications", new { enabled = false }, other);
        await stage.MentionAsync(other, "digest");
        await stage.CallAsync("PUT mail/digest", new { frequency = "daily" }, other);
        await stage.Sink.WaitAsync(other.Address, "mentioned you: digest");

        await stage.CallAsync("PUT mail/address", new { address = busy.Address }, busy);
        await DeferredAsync(3);
        await stage.CallAsync("PUT mail/address", new { address = "next@reader.example" }, other);
        Assert.EndsWith("@connect.example", (await stage.Sink.WaitAsync("next@reader.example")).MessageId, StringComparison.Ordinal);
        using var alert = await stage.Ring.A.Service<MailComposer>().MakeAsync(new("Alert", "Text"), "Busy", busy.Address);
        Assert.Equal(MailOutcome.Deferred, await stage.Ring.A.Service<MailSender>().SendAsync(alert, MailKind.Alert, null, default));

        Task DeferredAsync(int times) =>
            Wait.UntilAsync(() => Task.FromResult(stage.Sink.Deferred[busy.Address] >= times), "an answer 450");
    }

    [Fact, Trait("Run", "all")]
    public async Task An_applicant_gets_nothing_from_a_board_that_is_closed()
    {
        await using var stage = new CallbackStage();
        await stage.StartAsync("MariaDB");
        var (node, ann) = (stage.Ring.A, await stage.PersonAsync());
        await CallbackStage.SeeAsync(node, "n0", "n1");
        await stage.MentionAsync(ann, "for members");
        var id = ann.Account.Id;
        await node.Service<WriteBatcher>()
            .WriteAsync(new(next => [new NewDecision(next(), id, DecisionProperty.Role, Roles.Reader, id, "")]));
        var applicant = (await node.Service<AccountReader>().FindAsync(id, default))!;
        Assert.Equal((1, true), await WaitingAsync());
        var close = (BoardSettings.Subject, EntrySettings.MembersOnlyProperty);
        await node.Service<WriteBatcher>()
            .WriteAsync(new(next => [new NewDecision(next(), close.Subject, close.MembersOnlyProperty, DecisionProperty.Yes, id, "")]));
        await node.StepAsync();
        Assert.Equal((0, false), await WaitingAsync());

        async Task<(int Callbacks, bool Digest)> WaitingAsync() =>
            (
                (await node.Service<CallbackReader>().UnseenAsync(applicant, Guid.Empty, default)).Count,
                await node.Service<DigestComposer>().OfAsync(applicant, DigestFrequency.Daily, null, default) is not null
            );
    }

    [Fact, Trait("Run", "all")]
    public async Task Postfix_accepts_and_delivers_a_thread_with_the_name_of_the_board()
    {
        await using var postfix = await Postfix.StartAsync();
        await using var stage = new CallbackStage();
        await stage.StartAsync("MariaDB", s => (s.Mail.Port, s.Mail.RetrySeconds) = (postfix.Port, 3600));
        using var owner = new Pages.PlainBrowser(stage.Ring.A.Url);
        await owner.SignInAsync("administrator", stage.Ring.Token);
        await owner.GoAsync("/settings");
        await owner.SendAsync("main form", ("Name", "Teestübchen"));
        var (busy, ann) = (await stage.PersonAsync(Postfix.Busy), await stage.PersonAsync("ann@xn--e1afmkfd.xn--80akhbyknj4f"));
        await stage.MentionAsync(busy, "later");
        await Wait.UntilAsync(() => Task.FromResult(postfix.Log.Contains("try again later", StringComparison.Ordinal)), "an answer 450");

        var (topic, _) = await stage.MentionAsync(ann, "Grüße");
        await stage.CallAsync($"POST topics/{topic}/posts", new { body = $"{ann.Mention}\n.\nFrom here {new string('x', 3000)}" });
        await Wait.UntilAsync(() => Task.FromResult(postfix.Mails.Count == 2), "Postfix has delivered both");
        var mails = postfix.Mails.OrderBy(m => m.InReplyTo is not null).ToList();
        Assert.Equal(["[Teestübchen] Grüße", "Re: [Teestübchen] Grüße"], mails.Select(m => m.Subject));
        Assert.Equal(mails[0].MessageId, mails[1].InReplyTo);
        Assert.Equal(("Teestübchen", ann.Address), (mails[1].From[0].Name, mails[1].Headers["Delivered-To"]));
        Assert.StartsWith("from connect.example ", mails[1].Headers["Received"], StringComparison.Ordinal);
        Assert.Matches(@"> \.\s+> From here x{3000}\s", mails[1].TextBody!);

        // Mail programs take the link from the header as it is.
        var link = System.Text.Encoding.ASCII.GetString(mails[1].Headers.Single(h => h.Field == "List-Unsubscribe").RawValue).Trim();
        Assert.Matches(@"\A<https://board\.example/\S+>\z", link);
        using var program = stage.Ring.B.Client();
        using var click = new FormUrlEncodedContent([KeyValuePair.Create("List-Unsubscribe", "One-Click")]);
        (await program.PostAsync(link.Trim('<', '>')[CallbackStage.Board.Length..], click)).EnsureSuccessStatusCode();
        Assert.False((await stage.CallAsync("GET mail", null, ann)).GetProperty("notifications").GetBoolean());
    }
}
