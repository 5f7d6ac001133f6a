using System.Diagnostics;
using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Reading.Activity;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Histories.Leaks;
using Connect.BoardWeb.Tests.Integrations.Mail;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.Extensions.DependencyInjection;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.BulkStage;

namespace Connect.BoardWeb.Tests.Integrations;

/// <summary>Budgets of the work that concerns all posts or all members.</summary>
[Trait("Run", "slow")]
public sealed class BulkWorkTests
{
    private const int Posts = 20_000,
        Writers = 10;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_export_and_the_sitemaps_read_few_rows_for_each_post_and_lists_count_all_posts()
    {
        var (post, topic, writer) = (Id(2, "seq"), Id(1, "seq DIV 20 * 20"), Person($"1 + seq % {Writers}"));
        var erased = $"FROM seq_5_to_{Posts - 1}_step_{Writers}";
        await using var stage = await StartAsync(
            $"""
            INSERT INTO topic SELECT {topic}, 3, (SELECT MIN(id) FROM channel), {writer}, 'A title', NULL FROM seq_0_to_{Posts - 1}_step_20;
            INSERT INTO post SELECT {post}, 3, {topic}, {writer}, NULL, IF(seq % {Writers} = 5, 'secret', 'Text'), NULL
              FROM seq_0_to_{Posts - 1};
            INSERT INTO post_revision SELECT {Id(3, "seq")}, 3, {post}, {writer}, 'erase', NULL, '' {erased};
            INSERT INTO decision SELECT {Id(4, "seq")}, 3, {post}, 'erased', 'post', {writer}, 'a law' {erased};
            """
        );

        var export = "";
        var rows = await stage.RowsAsync(async () => export = await stage.Admin.GetStringAsync("/api/v1/export", Cancel));
        Assert.InRange(export.Count('\n'), Posts, 2 * Posts);
        Assert.DoesNotContain("secret", export, StringComparison.Ordinal);
        Assert.InRange(rows, Posts, 25 * export.Count('\n'));

        stage.Node.Service<Versions>().AddAll();
        using var guest = stage.Node.Client();
        Assert.InRange(await stage.RowsAsync(() => guest.GetStringAsync("/sitemap.xml", Cancel)), Posts, 4 * Posts);

        // One search for a list counts the same as one for each member.
        var people = await PeopleAsync(stage, Writers + 1);
        var contributions = stage.Node.Service<Contributions>();
        var counts = (await contributions.PostsOfAsync(people, Viewer.Guest, Cancel))!;
        foreach (var person in people)
        {
            var shown = (await contributions.OfAsync(person, Viewer.Guest, Cancel))[1].Count;
            var published = await stage.Node.Service<SearchIndexer>().Index!.CountOfAsync(person, Posts, Cancel);
            Assert.Equal(new PostCounts(shown, published), counts[person]);
        }
        Assert.Equal(Posts - (Posts / Writers), counts.Values.Sum(count => count.Shown));

        // So does the pass over all posts, which an export of thousands of members takes.
        var silent = Enumerable.Range(0, 5000).Select(_ => Guid.CreateVersion7());
        var ofAll = (await contributions.PostsOfAsync([.. people.Skip(1), .. silent], Viewer.Guest, Cancel))!;
        Assert.All(people.Skip(1), person => Assert.Equal(counts[person], ofAll[person]));
        Assert.Equal(counts.Values.Sum(count => count.Shown) - counts[people[0]].Shown, ofAll.Values.Sum(count => count.Shown));
    }

    [Theory, InlineData(99, "99"), InlineData(100, "99+"), InlineData(150, "99+")]
    public async Task A_full_queue_says_that_more_waits_and_shows_no_exact_number(int held, string number)
    {
        var (topic, post, writer) = (Id(1, "0"), Id(2, "seq"), Person("1"));
        await using var stage = await StartAsync(
            $"""
            INSERT INTO topic SELECT {topic}, 3, (SELECT MIN(id) FROM channel), {writer}, 'A title', NULL;
            INSERT INTO post SELECT {post}, 3, {topic}, {writer}, NULL, CONCAT('Text ', seq), NULL FROM seq_0_to_{held};
            INSERT INTO decision SELECT {Id(3, "seq")}, 3, {post}, '{DecisionProperty.Review}', '{Approval.OfNewMember}', {writer}, ''
              FROM seq_1_to_{held};
            """
        );
        using var admin = new PlainBrowser(stage.Node.Url);
        await admin.SignInAsync("administrator", stage.Admin.DefaultRequestHeaders.Authorization!.Parameter!);

        // A page leaves the number out if the database is slow.
        await Wait.UntilAsync(async () => (await admin.GoAsync("/")).QuerySelector("#queue") is not null, "the queue is counted");
        var page = await admin.GoAsync("/moderation");

        Assert.Equal(Math.Min(held, Undecided.MaxCounted), page.QuerySelectorAll("section.waiting").Length);
        Assert.Equal(number, page.QuerySelector("#queue .count")!.FirstChild!.TextContent);
        Assert.Equal(held >= Undecided.MaxCounted, page.QuerySelector("#more-waiting") is not null);
    }

    [Fact]
    public async Task Without_a_mail_server_a_mentioned_group_costs_a_few_statements_and_no_turn()
    {
        await using var stage = await StartAsync(services: SendingBoard.SendOnRequest);
        var triggers = stage.Node.Service<CallbackTriggers>();
        await triggers.TakeAsync(Cancel);
        await MentionGroupAsync(stage);
        await stage.Node.StepAsync();

        using var trace = new SqlTrace();
        await TracedAsync(trace, async () => Assert.Empty(await triggers.TakeAsync(Cancel)));

        Assert.InRange(trace.Statements.Count, 0, 4);
    }

    [Fact]
    public async Task A_personal_mention_does_not_wait_for_the_emails_to_a_group()
    {
        await using var sink = SmtpSink.Start();
        await using var stage = await StartAsync(change: DigestTests.With(sink));
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        sink.Relays = mail => mail.TextBody!.Contains("Only for you", StringComparison.Ordinal) ? Task.CompletedTask : release.Task;
        try
        {
            await MentionGroupAsync(stage);
            await Wait.UntilAsync(() => Task.FromResult(sink.Attempts > 0), "the emails to the group have begun");
            await PostAsync(stage, "@person1 Only for you");
            await sink.WaitAsync("person1@reader.example", "Only for you");
            Assert.Single(sink.Mails);
        }
        finally
        {
            release.SetResult();
        }
        await Wait.UntilAsync(() => Task.FromResult(sink.Mails.Count > 20), "the group gets its emails");
    }

    [Fact]
    public async Task After_the_first_round_of_digests_a_changed_choice_costs_a_few_statements()
    {
        await using var sink = SmtpSink.Start();
        var (person, all) = (Person("seq"), $"FROM seq_1_to_{MemberCount}");
        await using var stage = await StartAsync(
            $"INSERT INTO digest_choice (id, node, account_id, frequency) SELECT {person}, 3, {person}, 'daily' {all};",
            DigestTests.With(sink),
            SendingBoard.SendOnRequest
        );
        var period = DigestPeriod.At(DateTimeOffset.UtcNow, stage.Node.Settings.Mail.DigestHour, DigestFrequency.Daily);
        await stage.ExecuteAsync(
            $"INSERT INTO digest_sent (id, node, account_id, period, outcome) SELECT {person}, 3, {person}, {period}, 'sent' {all}"
        );
        var job = ActivatorUtilities.CreateInstance<DigestScheduler>(stage.Node.App.Services).Jobs.Single();
        await stage.Node.StepAsync();
        await job.Run(Cancel);
        await stage.Node.Service<MailAddresses>().ChooseAsync((await PeopleAsync(stage, 1))[0], DigestFrequency.Weekly, Cancel);
        await stage.Node.StepAsync();

        using var trace = new SqlTrace();
        await TracedAsync(trace, () => job.Run(Cancel));

        Assert.Equal(2, trace.Statements.Count);
    }

    private static Task TracedAsync(SqlTrace trace, Func<Task> work) =>
        Task.Run(() =>
        {
            Activity.Current = trace.Activity;
            return work();
        });

    private static async Task<List<Guid>> PeopleAsync(BulkStage stage, int count)
    {
        List<Guid> people = [];
        for (var number = 1; number <= count; number++)
            people.Add((await stage.Node.Service<AccountReader>().NamedAsync($"person{number}", Cancel))[0].Id);
        return people;
    }

    /// <summary>The group has everybody but the first person.</summary>
    private static async Task MentionGroupAsync(BulkStage stage)
    {
        using var made = await stage.Admin.PostAsJsonAsync("/api/v1/groups", new { name = "crew" }, Cancel);
        var group = (await made.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>(Cancel)).GetProperty("id").GetGuid();
        var (id, person) = ($"CONCAT(LEFT(0x{group:N}, 12), RIGHT({Person("seq")}, 4))", Person("seq"));
        var members = $"SELECT {id}, 3, 0x{group:N}, {person}, 1, {person} FROM seq_2_to_{MemberCount}";
        await stage.ExecuteAsync($"INSERT INTO group_member {members}");
        await stage.Node.StepAsync();
        await PostAsync(stage, "@crew For all");
        Assert.Equal(MemberCount - 1, stage.Node.Service<GroupDirectory>().Known.MembersOf(group).Count);
    }

    private static async Task PostAsync(BulkStage stage, string body)
    {
        var topic = new { title = body, body };
        using var made = await stage.Admin.PostAsJsonAsync("/api/v1/channels/general/topics", topic, Cancel);
        made.EnsureSuccessStatusCode();
    }
}
