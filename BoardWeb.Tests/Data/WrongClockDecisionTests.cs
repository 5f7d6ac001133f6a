using System.Net;
using System.Net.Http.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Tests.Accounts;
using Connect.BoardWeb.Tests.Data.Tables;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;
using Xunit;
using static Connect.BoardWeb.Tests.Applications.TestChannel;

namespace Connect.BoardWeb.Tests.Data;

/// <summary>What somebody decides after seeing a row outranks that row, whatever the clocks say.</summary>
[Trait("Run", "slow")]
public sealed class WrongClockDecisionTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1),
        Month = TimeSpan.FromDays(30),
        Decades = TimeSpan.FromDays(50 * 365);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory, InlineData(Engine.MariaDB), InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task In_every_table_with_a_key_a_new_row_follows_the_stored_one_and_moves_no_other_id(Engine engine)
    {
        await using var stage = await ClockStage.StartAsync(engine);
        var node = (await stage.AddAsync("n1")).Node;
        var (writes, tables) = (node.Service<WriteBatcher>(), node.Service<IEnumerable<Table>>().Where(t => t.Key.Count > 0).ToList());
        var indexes = await stage.SqlAsync(c =>
            c.Query<string>(
                    """
                    SELECT CONCAT(table_name, ':', GROUP_CONCAT(column_name ORDER BY seq_in_index), ',') FROM information_schema.statistics
                    WHERE table_schema = DATABASE() GROUP BY table_name, index_name
                    """
                )
                .AsList()
        );
        Assert.Contains(CoreTables.ApiTokenGrant, tables);
        Assert.Throws<ArgumentException>(() => new RowOrder(CoreTables.Report, "post_id"));

        foreach (var table in tables)
        {
            Assert.Contains(indexes, index => index.StartsWith($"{table}:{string.Join(',', table.Key)},", StringComparison.Ordinal));
            foreach (var (i, lead) in new[] { Decades, Month, Hour }.Index())
            {
                var values = new SampleRows(Guid.CreateVersion7, Guid.Empty, $"word{i}").Of(table).Values;
                var stored = Guid.CreateVersion7(DateTimeOffset.UtcNow + lead);
                await writes.WriteAsync(new(_ => [new NewRow(stored, table, values)]));
                var both = await Task.WhenAll(WriteAsync(), WriteAsync());
                Assert.All(both, id => Assert.InRange(id, stored, Uuid7.LowestAt(Uuid7.TimeOf(stored).AddSeconds(1))));
                Assert.True(await WriteAsync() > both.Max(), $"{table}, {lead}");

                async Task<Guid> WriteAsync() => (await writes.WriteAsync(new(next => [new NewRow(next(), table, values)]))).Ids[0];
            }
        }
        Assert.True(node.Service<Uuid7>().Next() < Uuid7.LowestAt(DateTimeOffset.UtcNow.AddSeconds(30)));
    }

    [Theory, InlineData(Engine.MariaDB), InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task A_closed_topic_a_revoked_token_and_an_ended_session_stay_so_whichever_clock_was_wrong(Engine engine)
    {
        await using var stage = await ClockStage.StartAsync(engine);
        var (one, other) = (await stage.AddAsync("n1"), await stage.AddAsync("n2", error: Hour));
        using var first = one.Node.Client(stage.Token);
        using var second = other.Node.Client(stage.Token);
        var checks = new List<Func<Task>>();

        // The errors of the clock that grants, and of both clocks when the rights are taken back.
        foreach (var (granting, revoking) in new[] { (Hour, default), (Month, default), (Decades, default), (default(TimeSpan), -Month) })
        {
            var body = new
            {
                title = "Secret",
                body = $"Of {checks.Count}",
                audience = "moderators",
            };
            var topic = (Guid)(await JsonAsync(first.PostAsJsonAsync("/api/v1/channels/general/topics", body), 201))["id"]!;
            other.Error = granting;
            await JsonAsync(second.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { audience = "everybody", allowMoreReaders = true }));
            string[] scopes = ["read"];
            var token = await JsonAsync(second.PostAsJsonAsync("/api/v1/tokens", new { label = "test", scopes }), 201);
            (one.Error, other.Error) = (revoking, default);
            await stage.StepAsync();
            await AssertAsync(HttpStatusCode.OK, HttpStatusCode.OK, one, other);

            await JsonAsync(first.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { audience = "moderators" }));
            await JsonAsync(first.DeleteAsync($"/api/v1/tokens/{token["id"]}"));
            await AssertAsync(HttpStatusCode.NotFound, HttpStatusCode.Unauthorized, one);
            checks.Add(() => AssertAsync(HttpStatusCode.NotFound, HttpStatusCode.Unauthorized, one, other));
            await other.Node.Service<ChangeFeed>().LatestAsync(Cancel);
            await checks[^1]();
            one.Error = default;

            async Task AssertAsync(HttpStatusCode ofTopic, HttpStatusCode ofToken, params ClockedBoard[] boards)
            {
                foreach (var board in boards)
                {
                    using var guest = board.Node.Client();
                    using var program = board.Node.Client((string)token["token"]!);
                    Assert.Equal(ofTopic, (await guest.GetAsync($"/t/{topic}")).StatusCode);
                    Assert.Equal(ofToken, (await program.GetAsync("/api/v1/channels")).StatusCode);
                }
            }
        }
        await AssertSessionsEndAsync(stage, one, other);

        // The time of the wrong rows comes.
        (one.Error, other.Error) = (Decades + Month, Decades + Month);
        await stage.StepAsync();
        foreach (var check in checks)
            await check();
    }

    [Fact]
    public async Task An_answer_from_a_clock_that_was_ahead_does_not_count_for_an_event_that_is_added_anew()
    {
        await using var stage = await ClockStage.StartAsync(Engine.MariaDB);
        var board = await stage.AddAsync("n1");
        using var admin = board.Node.Client(stage.Token);
        var made = await JsonAsync(admin.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "Tea", body = "Text" }), 201);
        var (address, plan) = ($"/api/v1/posts/{made["postId"]}/event", new { startsAt = DateTimeOffset.UtcNow + Month });
        await JsonAsync(admin.PutAsJsonAsync(address, plan));
        board.Error = Hour;
        await JsonAsync(admin.PutAsJsonAsync($"{address}/answer", new { answer = "going" }));
        board.Error = default;
        Assert.Single((await JsonAsync(admin.GetAsync($"{address}/answers")))["items"]!.AsArray());

        await JsonAsync(admin.DeleteAsync(address));
        await JsonAsync(admin.PutAsJsonAsync(address, plan));

        Assert.Empty((await JsonAsync(admin.GetAsync($"{address}/answers")))["items"]!.AsArray());
    }

    [Theory, Trait("Run", "all"), InlineData(Engine.MariaDB), InlineData(Engine.MySQL)]
    public async Task A_change_replaces_a_decision_that_is_hours_or_months_ahead(Engine engine)
    {
        await using var stage = await ClockStage.StartAsync(engine);
        var board = await stage.AddAsync("n1");
        using var admin = board.Node.Client(stage.Token, retries: false);
        var (near, far) = (await LockedAsync(Hour), await LockedAsync(Month));

        Assert.False((bool)(await JsonAsync(UnlockAndReadAsync(near)))["locked"]!);
        await JsonAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{far}", new { pinned = true }));
        await JsonAsync(admin.PostAsJsonAsync($"/api/v1/topics/{far}/posts", new { body = "A reply" }), 201);
        Assert.False((bool)(await JsonAsync(UnlockAndReadAsync(far)))["locked"]!);

        async Task<Guid> LockedAsync(TimeSpan lead)
        {
            var made = await JsonAsync(
                admin.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "Topic", body = "Text" }),
                201
            );
            var (topic, id) = ((Guid)made["id"]!, Guid.CreateVersion7(DateTimeOffset.UtcNow + lead));
            await stage.SqlAsync(c => c.Execute($"INSERT INTO decision VALUES (0x{id:N}, 77, 0x{topic:N}, 'locked', '1', 0x{id:N}, '')"));
            await stage.StepAsync();
            return topic;
        }

        async Task<HttpResponseMessage> UnlockAndReadAsync(Guid topic)
        {
            await JsonAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { locked = false }));
            return await admin.GetAsync($"/api/v1/topics/{topic}");
        }
    }

    [Theory, Trait("Run", "all"), InlineData(Engine.MariaDB), InlineData(Engine.MySQL)]
    public async Task Rights_that_compare_rows_of_different_kinds_hold_after_a_wrong_clock(Engine engine)
    {
        await using var stage = await ClockStage.StartAsync(engine);
        var board = await stage.AddAsync("n1");
        using var admin = board.Node.Client(stage.Token);
        using var guest = board.Node.Client();
        var made = await JsonAsync(
            admin.PostAsJsonAsync(
                "/api/v1/tokens",
                new
                {
                    account = "Sam",
                    label = "test",
                    unlimited = true,
                }
            ),
            201
        );
        using var sam = board.Node.Client((string)made["token"]!);
        var account = (await board.Node.Service<AccountReader>().NamedAsync("Sam", Cancel))[0];
        var body = new
        {
            title = "Secret",
            body = "First",
            audience = "moderators",
        };
        var secret = await JsonAsync(admin.PostAsJsonAsync("/api/v1/channels/general/topics", body), 201);
        var founder = (await board.Node.Service<AccountReader>().NamedAsync("administrator", Cancel))[0].Id;

        board.Error = Decades;
        var spam = await JsonAsync(sam.PostAsJsonAsync("/api/v1/channels/general/topics", new { title = "Spam", body = "Buy" }), 201);
        var post = (await JsonAsync(admin.PostAsJsonAsync($"/api/v1/topics/{secret["id"]}/posts", new { body = "Fruit" }), 201))["id"];
        await JsonAsync(admin.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "quince" }));
        await JsonAsync(admin.PutAsJsonAsync($"/api/v1/posts/{post}", new { body = "Harmless" }));
        var (code, logged) = await board.Node.Service<PasswordResets>().MakeAsync(account, founder);
        var scoped = await JsonAsync(admin.PostAsJsonAsync("/api/v1/tokens", new { label = "old" }), 201);
        board.Error = default;
        await stage.StepAsync();
        await Wait.UntilAsync(() => Task.FromResult(board.Node.Service<RowDates>().Of(logged.Ids[0]) != logged.Ids[0]), "rows have dates");

        // As an earlier release revokes it.
        var (revocation, token) = (Guid.CreateVersion7(), (Guid)scoped["id"]!);
        await stage.SqlAsync(c =>
            c.Execute($"INSERT INTO api_token_grant VALUES (0x{revocation:N}, 77, 0x{token:N}, ''), (0x{token:N}, 78, 0x{token:N}, 'read')")
        );
        using var program = board.Node.Client((string)scoped["token"]!);
        Assert.Equal(HttpStatusCode.Unauthorized, (await program.GetAsync("/api/v1/channels")).StatusCode);

        await JsonAsync(admin.PatchAsJsonAsync($"/api/v1/topics/{secret["id"]}", new { audience = "everybody", allowMoreReaders = true }));
        Assert.DoesNotContain("quince", await sam.GetStringAsync($"/api/v1/posts/{post}/revisions"), StringComparison.Ordinal);
        Assert.Contains("quince", await admin.GetStringAsync($"/api/v1/posts/{post}/revisions"), StringComparison.Ordinal);

        Assert.Equal(HttpStatusCode.OK, (await guest.GetAsync($"/t/{spam["id"]}")).StatusCode);
        await JsonAsync(admin.PutAsJsonAsync($"/api/v1/accounts/{account.Id}/removal", new { reason = "Spam" }));
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync($"/t/{spam["id"]}")).StatusCode);

        Assert.NotNull(await board.Node.Service<PasswordResets>().AccountOfAsync(code, Cancel));
        board.Error = PasswordResets.Lifetime + Hour;
        Assert.Null(await board.Node.Service<PasswordResets>().AccountOfAsync(code, Cancel));
    }

    [Theory, InlineData(Engine.MariaDB), InlineData(Engine.MySQL, Traits = ["Run", "all"])]
    public async Task An_upgrade_adds_no_readers_or_rights_by_rows_that_the_earlier_release_has_ignored(Engine engine)
    {
        await using var stage = await ClockStage.StartAsync(engine);
        var board = await stage.AddAsync("n1");
        var (closed, open, later) = (await TopicAsync(), await TopicAsync(), await TopicAsync());
        using (var admin = board.Node.Client(stage.Token))
            await JsonAsync(admin.PostAsJsonAsync("/api/v1/tokens", new { account = "Sam", label = "test" }), 201);
        var sam = (await board.Node.Service<AccountReader>().NamedAsync("Sam", Cancel))[0].Id;
        await stage.StopAsync(board);

        // What an earlier release leaves behind.
        await stage.SqlAsync(c => c.Execute($"DELETE FROM read_mark WHERE {IdNotes.IsUpgraded}"));
        await DecideAsync(Month, closed, DecisionProperty.TopicAudience, "");
        await DecideAsync(default, closed, DecisionProperty.TopicAudience, "moderators");
        await DecideAsync(Month, open, DecisionProperty.TopicAudience, "moderators");
        await DecideAsync(default, open, DecisionProperty.TopicAudience, "");
        await DecideAsync(Decades, later, DecisionProperty.Hidden, "");
        await DecideAsync(Month, sam, DecisionProperty.Role, Roles.Administrator);
        await StoreAsync(Month, "participant", $"0x{closed:N}, 0x{sam:N}, TRUE, 0x{sam:N}");
        await StoreAsync(Month, "login_key", $"0x{sam:N}, 'stolen'");
        await StoreAsync(default, "login_key", $"0x{sam:N}, 'new'");

        board = await stage.AddAsync("n1");
        Assert.Equal((false, false, true), (await IsReadAsync(closed), await IsReadAsync(open), await IsReadAsync(later)));
        var account = await board.Node.Service<AccountReader>().FindAsync(sam, Cancel);
        Assert.Equal((Roles.Member, "new"), (account!.Role, account.PasswordHash));
        Assert.False(await stage.SqlAsync(c => c.ExecuteScalar<bool>("SELECT present FROM participant ORDER BY id DESC LIMIT 1")));
        Assert.Equal(2, await CountAsync($"decision WHERE reason = '{IgnoredRows.Reason}'"));

        // A node with the earlier release decides, while this one cannot write.
        await stage.StopAsync(board);
        await stage.SqlAsync(c => c.Execute($"DELETE FROM read_mark WHERE {IdNotes.IsUpgraded}"));
        board = await stage.AddAsync("n1", schemaStep: 18);
        await DecideAsync(default, later, DecisionProperty.Hidden, DecisionProperty.Yes);
        using var program = board.Node.Client(stage.Token, retries: false);
        await Wait.UntilAsync(
            async () => (await program.GetAsync("/api/v1/channels")).StatusCode == HttpStatusCode.ServiceUnavailable,
            "nothing is answered"
        );
        using var reader = board.Node.Client(retries: false);
        Assert.Equal(HttpStatusCode.ServiceUnavailable, (await reader.GetAsync($"/t/{later}")).StatusCode);

        board.Node.Daemon.SchemaStep = BoardSchema.Steps.Count;
        await Wait.UntilAsync(async () => (await reader.GetAsync($"/t/{later}")).StatusCode == HttpStatusCode.NotFound, "it is hidden");
        await Wait.UntilAsync(async () => await CountAsync($"read_mark WHERE {IdNotes.IsUpgraded}") > 0, "the upgrade has ended");
        using var owner = board.Node.Client(stage.Token);
        await JsonAsync(owner.PatchAsJsonAsync($"/api/v1/topics/{closed}", new { audience = "everybody", allowMoreReaders = true }));
        await stage.StopAsync(board);
        using var next = (await stage.AddAsync("n1")).Node.Client();
        Assert.Equal(HttpStatusCode.OK, (await next.GetAsync($"/t/{closed}")).StatusCode);

        async Task<Guid> TopicAsync()
        {
            using var admin = board.Node.Client(stage.Token);
            var body = new { title = "Topic", body = $"Text {Guid.NewGuid()}" };
            return (Guid)(await JsonAsync(admin.PostAsJsonAsync("/api/v1/channels/general/topics", body), 201))["id"]!;
        }

        Task<int> StoreAsync(TimeSpan lead, string table, string values) =>
            stage.SqlAsync(c =>
                c.Execute($"INSERT INTO {table} VALUES (0x{Guid.CreateVersion7(DateTimeOffset.UtcNow + lead):N}, 77, {values})")
            );

        Task<int> DecideAsync(TimeSpan lead, Guid subject, string property, string value) =>
            StoreAsync(lead, "decision", $"0x{subject:N}, '{property}', '{value}', 0x{sam:N}, ''");

        Task<int> CountAsync(string rows) => stage.SqlAsync(c => c.ExecuteScalar<int>($"SELECT COUNT(*) FROM {rows}"));

        async Task<bool> IsReadAsync(Guid topic)
        {
            using var http = board.Node.Client();
            return (await http.GetAsync($"/t/{topic}")).IsSuccessStatusCode;
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task A_session_from_the_future_needs_its_saved_start_and_expires_by_its_date()
    {
        await using var stage = await ClockStage.StartAsync(Engine.MariaDB);
        var board = await stage.AddAsync("n1");
        using var saved = new PlainBrowser(board.Node.Url);
        using var unsaved = new PlainBrowser(board.Node.Url);
        board.Error = Decades;
        await unsaved.SignUpAsync("Ben");
        await stage.SqlAsync(c => c.Execute("DELETE FROM begun_session"));
        await saved.SignUpAsync("Ann");
        var row = Uuid7.FromBytes(await stage.SqlAsync(c => c.QuerySingle<byte[]>("SELECT id FROM begun_session")));
        board.Error = default;
        await stage.StepAsync();
        await Wait.UntilAsync(() => Task.FromResult(board.Node.Service<RowDates>().Of(row) != row), "the session has a date");
        Assert.Equal((true, false), (await IsSignedInAsync(saved), await IsSignedInAsync(unsaved)));

        board.Error = Sessions.MaxAge + Hour;
        Assert.False(await IsSignedInAsync(saved));
    }

    private static async Task<bool> IsSignedInAsync(PlainBrowser browser) => (await browser.GoAsync("/")).QuerySelector(".me") is not null;

    /// <summary>A new password ends a session from the future, and the sessions after it work and end one by one.</summary>
    private static async Task AssertSessionsEndAsync(ClockStage stage, ClockedBoard one, ClockedBoard other)
    {
        using var stolen = new PlainBrowser(other.Node.Url);
        other.Error = Month;
        await stolen.SignUpAsync("Ann");
        other.Error = default;
        Assert.True(await IsSignedInAsync(stolen));

        var account = (await one.Node.Service<AccountReader>().NamedAsync("Ann", Cancel))[0].Id;
        await one.Node.Service<Registration>().SetPasswordAsync(account, "another long password", Ending.OnlySessions, Cancel);
        await stage.StepAsync();
        Assert.False(await IsSignedInAsync(stolen));

        using var phone = new PlainBrowser(one.Node.Url);
        using var laptop = new PlainBrowser(one.Node.Url);
        await phone.SignInAsync("Ann", "another long password");
        await laptop.SignInAsync("Ann", "another long password");
        var ann = await one.Node.Service<AccountReader>().FindAsync(account, Cancel);
        await one.Node.Service<Sessions>().EndAsync(account, (await one.Node.Service<SessionList>().OfAsync(ann!, Cancel))[0].Began);
        Assert.Equal((true, false), (await IsSignedInAsync(phone), await IsSignedInAsync(laptop)));
    }
}
