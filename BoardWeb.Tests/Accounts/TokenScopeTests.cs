using System.Net;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Tests.Api;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Dapper;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>The scopes of API tokens, and their revocation.</summary>
[Trait("Run", "slow")]
public sealed class TokenScopeTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    /// <summary>Takes the endpoints from the routing table, so new ones are tested too.</summary>
    [Fact]
    public async Task A_token_with_the_scope_read_cannot_change_anything()
    {
        using var reader = mariaDb.A.Client(await ScopedAsync(mariaDb, TokenScopes.Reading));
        using var writer = mariaDb.A.Client(await ScopedAsync(mariaDb, TokenScopes.Writing));
        var topic = await mariaDb.TopicAsync();
        var writing = 0;
        foreach (var (method, path) in Endpoints(topic.ToString()))
        {
            using var request = new HttpRequestMessage(method, path)
            {
                Content =
                    method == HttpMethod.Get ? null
                    : path is "/api/v1/import" or "/api/v1/import/check" ? new StringContent("{}", Encoding.UTF8, "application/jsonl")
                    : JsonContent.Create(new { }),
            };
            using var other = new HttpRequestMessage(method, path);
            if (method == HttpMethod.Get)
            {
                var refused = await ApiContractTests.AssertProblemAsync(await writer.SendAsync(other), 403);
                Assert.Contains("scope", refused.GetProperty("detail").GetString(), StringComparison.Ordinal);
                continue;
            }
            var problem = await ApiContractTests.AssertProblemAsync(await reader.SendAsync(request), 403);
            var cause = path == Node.Security.OperatorProof.Route ? "not the cluster key" : "This token has the scopes 'read'";
            Assert.Contains(cause, problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
            writing++;
        }
        Assert.True(writing > 15, $"only {writing} endpoints write");
        Assert.Equal(HttpStatusCode.OK, (await reader.GetAsync($"/api/v1/topics/{topic}/posts")).StatusCode);
        Assert.Equal(
            HttpStatusCode.Created,
            (await writer.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "written" })).StatusCode
        );
    }

    [Fact]
    public async Task A_token_has_the_permissions_of_a_role_only_with_the_matching_scope()
    {
        using var plain = mariaDb.A.Client(await ScopedAsync(mariaDb, TokenScopes.Reading, TokenScopes.Writing));
        using var moderator = mariaDb.A.Client(await ScopedAsync(mariaDb, TokenScopes.Reading, TokenScopes.Moderate));
        using var administrator = mariaDb.A.Client(
            await ScopedAsync(mariaDb, TokenScopes.Reading, TokenScopes.Writing, TokenScopes.Administer)
        );
        using var member = mariaDb.A.Client(await mariaDb.MemberAsync($"Somebody {PageTests.Unique()}"));
        var topic = await mariaDb.TopicAsync();
        var post = (
            await (
                await member.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "mine" })
            ).Content.ReadFromJsonAsync<JsonElement>()
        )
            .GetProperty("id")
            .GetGuid();

        // With only the scopes read and write, an administrator's token has the permissions of a member.
        Assert.Equal(HttpStatusCode.Forbidden, (await plain.DeleteAsync($"/api/v1/posts/{post}")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await plain.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { locked = true })).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await plain.GetAsync("/api/v1/decisions")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await moderator.PatchAsJsonAsync($"/api/v1/topics/{topic}", new { locked = true })).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await moderator.GetAsync("/api/v1/decisions")).StatusCode);
        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await moderator.PostAsJsonAsync($"/api/v1/topics/{topic}/posts", new { body = "x" })).StatusCode
        );
        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await moderator.PatchAsJsonAsync("/api/v1/channels/general", new { description = "x" })).StatusCode
        );
        Assert.Equal(HttpStatusCode.OK, (await administrator.DeleteAsync($"/api/v1/posts/{post}")).StatusCode);
    }

    [Fact]
    public async Task A_token_cannot_create_a_token_with_more_scopes()
    {
        using var administrator = mariaDb.A.Client(await ScopedAsync(mariaDb, TokenScopes.Reading, TokenScopes.Administer));
        await ApiContractTests.AssertProblemAsync(await administrator.PostAsJsonAsync("/api/v1/tokens", new { label = "everything" }), 403);
        await ApiContractTests.AssertProblemAsync(
            await administrator.PostAsJsonAsync("/api/v1/tokens", new { scopes = Scopes("write") }),
            403
        );
        await ApiContractTests.AssertProblemAsync(
            await administrator.PostAsJsonAsync("/api/v1/tokens", new { scopes = Scopes("everything") }),
            422
        );
        await ApiContractTests.AssertProblemAsync(
            await administrator.PostAsJsonAsync("/api/v1/tokens", new { scopes = Array.Empty<string>() }),
            422
        );
        Assert.Equal(
            HttpStatusCode.Created,
            (await administrator.PostAsJsonAsync("/api/v1/tokens", new { scopes = Scopes("read") })).StatusCode
        );
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task A_token_can_be_revoked_only_by_its_owner_and_then_fails_on_every_node(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        var token = await stage.MemberAsync($"Owner {PageTests.Unique()}");
        using var owner = stage.A.Client(token);
        var made = await (await owner.PostAsJsonAsync("/api/v1/tokens", new { label = "backup", scopes = Scopes("write", "read", "read") }))
            .EnsureSuccessStatusCode()
            .Content.ReadFromJsonAsync<JsonElement>();
        Assert.Equal("read write", string.Join(' ', made.GetProperty("scopes").EnumerateArray().Select(s => s.GetString())));
        var id = made.GetProperty("id").GetGuid();
        using var here = stage.A.Client(made.GetProperty("token").GetString());
        using var there = stage.B.Client(made.GetProperty("token").GetString());
        foreach (var program in new[] { here, there })
            Assert.Equal(HttpStatusCode.OK, (await program.GetAsync("/api/v1/channels")).StatusCode);
        var listed = (await owner.GetFromJsonAsync<JsonElement>("/api/v1/tokens")).GetProperty("items").EnumerateArray().ToList();
        Assert.Equal(["backup", "test"], listed.Select(t => t.GetProperty("label").GetString()));
        Assert.Equal(JsonValueKind.Null, listed[1].GetProperty("scopes").ValueKind); // no scopes: all permissions of its account

        using var stranger = stage.A.Client(await stage.MemberAsync($"Stranger {PageTests.Unique()}"));
        Assert.Equal(HttpStatusCode.NotFound, (await stranger.DeleteAsync($"/api/v1/tokens/{id}")).StatusCode);
        Assert.Equal(HttpStatusCode.Forbidden, (await here.DeleteAsync($"/api/v1/tokens/{id}")).StatusCode);
        Assert.Equal(HttpStatusCode.OK, (await owner.DeleteAsync($"/api/v1/tokens/{id}")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await owner.DeleteAsync($"/api/v1/tokens/{id}")).StatusCode);
        Assert.Equal(HttpStatusCode.Unauthorized, (await here.GetAsync("/api/v1/channels")).StatusCode);
        await stage.B.StepAsync();
        Assert.Equal(HttpStatusCode.Unauthorized, (await there.GetAsync("/api/v1/channels")).StatusCode);
        Assert.Single((await owner.GetFromJsonAsync<JsonElement>("/api/v1/tokens")).GetProperty("items").EnumerateArray());
    }

    /// <summary>The clock stands still, so this does not depend on the speed of the machine.</summary>
    [Fact]
    public async Task A_token_that_was_just_created_on_another_node_works_as_soon_as_its_row_arrives()
    {
        var clock = new StoppedClock();
        var tokens = new ApiTokens(mariaDb.B.Service<AccountReader>(), mariaDb.B.Service<ChangeFeed>(), clock);
        var token = ApiTokens.New();
        var owner = tokens.OwnerAsync(token, TestContext.Current.CancellationToken);
        await clock.Waits;
        await mariaDb.SqlAsync(c =>
            c.Execute(
                """
                INSERT INTO api_token (id,node,account_id,token_hash,label,unlimited)
                SELECT @id,4712,id,@hash,'late',FALSE FROM account WHERE name = 'administrator'
                """,
                new { id = Uuid7.ToBytes(new Uuid7(TimeProvider.System).Next()), hash = ApiTokens.HashOf(token) }
            )
        );
        Assert.Equal("administrator", (await owner)?.Account.Name);
    }

    [Fact, Trait("Run", "all")]
    public async Task After_many_wrong_tokens_the_queries_of_only_that_address_take_turns_and_right_tokens_still_work()
    {
        const string Guesser = "192.0.2.1";
        var tokens = new ApiTokens(mariaDb.A.Service<AccountReader>(), mariaDb.A.Service<ChangeFeed>(), new StoppedClock());
        var right = await mariaDb.MemberAsync($"Neighbour {PageTests.Unique()}");
        for (var i = 0; i < ApiTokens.WrongBurst; i++)
            Assert.Equal((false, 0), await FindAsync($"wrong{i}", Guesser));
        Assert.Equal((false, 2), await FindAsync(ApiTokens.New(), Guesser)); // it could still have arrived
        Assert.Equal((true, 1), await FindAsync(right, Guesser));
        Assert.Equal((false, 0), await FindAsync("revoked", "192.0.2.2"));
        Assert.Equal((false, 1), await FindAsync("revoked", "192.0.2.2"));

        async Task<(bool IsFound, int Turns)> FindAsync(string token, string address)
        {
            var turns = 0;
            var sender = new TokenSender(address, () =>
            {
                turns++;
                return ValueTask.FromResult<IDisposable>(Stream.Null);
            });
            var owner = await tokens.FindAsync(token, sender, TestContext.Current.CancellationToken);
            return (owner is not null, turns);
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task Wrong_tokens_count_also_if_their_client_does_not_wait_for_the_answer()
    {
        var sender = new TokenSender("192.0.2.1", () => throw new NotSupportedException());
        var clock = new StoppedClock();
        var tokens = new ApiTokens(mariaDb.A.Service<AccountReader>(), mariaDb.A.Service<ChangeFeed>(), clock);
        for (var i = 1; i < ApiTokens.WrongBurst; i++)
            Assert.Null(await tokens.FindAsync($"wrong{i}", sender, TestContext.Current.CancellationToken));
        using var client = new CancellationTokenSource();
        var left = tokens.FindAsync(ApiTokens.New(), sender, client.Token);
        await Task.WhenAny(clock.Waits, left);
        await client.CancelAsync();
        // The next token asks for a turn.
        await Assert.ThrowsAsync<NotSupportedException>(() => tokens.FindAsync("next", sender, TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Only_a_token_without_scopes_works_as_a_password_and_revoking_it_ends_its_sessions()
    {
        var name = $"Tokened {PageTests.Unique()}";
        var token = await mariaDb.MemberAsync(name);
        using var owner = mariaDb.A.Client(token);
        var scoped = await (
            await owner.PostAsJsonAsync("/api/v1/tokens", new { scopes = TokenScopes.All })
        ).Content.ReadFromJsonAsync<JsonElement>();
        using var reader = new PlainBrowser(mariaDb.A.Url);
        Assert.Null((await reader.SignInAsync(name, scoped.GetProperty("token").GetString()!)).QuerySelector(".me"));
        Assert.NotNull((await reader.SignInAsync(name, token)).QuerySelector(".me"));
        var items = (await owner.GetFromJsonAsync<JsonElement>("/api/v1/tokens")).GetProperty("items").EnumerateArray();
        var full = items.Single(t => t.GetProperty("scopes").ValueKind == JsonValueKind.Null).GetProperty("id").GetGuid();
        (await owner.DeleteAsync($"/api/v1/tokens/{full}")).EnsureSuccessStatusCode();
        Assert.Null((await reader.GoAsync("/")).QuerySelector(".me"));
        Assert.Null((await reader.SignInAsync(name, token)).QuerySelector(".me"));
    }

    [Fact]
    public async Task A_token_is_invalid_after_its_end_and_cannot_create_one_that_is_valid_for_longer()
    {
        var end = DateTimeOffset.UtcNow.AddDays(1);
        using var admin = mariaDb.Admin(mariaDb.A);
        var made = await CreateAsync(admin, end, HttpStatusCode.Created);
        Assert.Equal(end.ToUnixTimeSeconds(), made.GetProperty("expiresAt").GetDateTimeOffset().ToUnixTimeSeconds());
        var token = made.GetProperty("token").GetString()!;
        using var program = mariaDb.A.Client(token);
        await CreateAsync(program, null, HttpStatusCode.Forbidden);
        await CreateAsync(program, end.AddHours(1), HttpStatusCode.Forbidden);
        await CreateAsync(program, end.AddHours(-1), HttpStatusCode.Created);
        await CreateAsync(program, end.AddDays(-2), HttpStatusCode.UnprocessableEntity);

        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var tokens = new ApiTokens(mariaDb.B.Service<AccountReader>(), mariaDb.B.Service<ChangeFeed>(), clock);
        Assert.NotNull(await tokens.OwnerAsync(token, CancellationToken.None));
        clock.SetUtcNow(end);
        Assert.Null(await tokens.OwnerAsync(token, CancellationToken.None));

        static async Task<JsonElement> CreateAsync(HttpClient http, DateTimeOffset? expiresAt, HttpStatusCode expected)
        {
            var answer = await http.PostAsJsonAsync("/api/v1/tokens", new { scopes = Scopes("read", "administer"), expiresAt });
            Assert.Equal(expected, answer.StatusCode);
            return await answer.Content.ReadFromJsonAsync<JsonElement>();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Tokens_are_revoked_with_a_new_password_if_the_user_wants_it(bool isWanted)
    {
        using var reader = new PlainBrowser(mariaDb.A.Url);
        await reader.SignUpAsync($"Cautious {PageTests.Unique()}");
        await reader.GoAsync("/account/tokens");
        var token = (await reader.SendAsync("#make", ("Label", "script"), ("Password", PlainBrowser.Password)))
            .QuerySelector(".secret")!
            .TextContent;
        using var program = mariaDb.A.Client(token);
        Assert.Equal(HttpStatusCode.OK, (await program.GetAsync("/api/v1/channels")).StatusCode);

        var page = await reader.GoAsync("/account");
        Assert.NotNull(page.QuerySelector("#password input[name=RevokeTokens]"));
        await reader.SendAsync(
            "#password",
            ("Old", PlainBrowser.Password),
            ("New", "another long password"),
            ("RevokeTokens", isWanted ? "true" : "false")
        );
        Assert.Equal(isWanted ? HttpStatusCode.Unauthorized : HttpStatusCode.OK, (await program.GetAsync("/api/v1/channels")).StatusCode);
    }

    /// <summary>A repair copies rows table by table. Until the scopes of a token have arrived, it must not have all permissions.</summary>
    [Theory]
    [InlineData(new string[0], HttpStatusCode.Unauthorized)]
    [InlineData(new[] { "read", "" }, HttpStatusCode.Unauthorized)]
    [InlineData(new[] { "", "read" }, HttpStatusCode.OK)]
    public async Task The_scopes_of_a_token_do_not_depend_on_the_order_in_which_rows_arrive(string[] grants, HttpStatusCode expected)
    {
        var token = ApiTokens.New(TokenScopes.Of(["read"]));
        var ids = new Uuid7(TimeProvider.System);
        var account = await mariaDb.SqlAsync(c =>
            c.QueryFirst<byte[]>("SELECT id FROM account WHERE name = 'administrator' ORDER BY id LIMIT 1")
        );
        var id = Uuid7.ToBytes(ids.Next());
        // the latest arrives first
        var rows = grants.Select(scopes => (Grant: Uuid7.ToBytes(ids.Next()), Scopes: scopes)).Reverse().ToList();
        await mariaDb.SqlAsync(c =>
            rows.Sum(r =>
                c.Execute(
                    "INSERT INTO api_token_grant (id,node,token_id,scopes) VALUES (@Grant,4714,@id,@Scopes)",
                    new
                    {
                        r.Grant,
                        id,
                        r.Scopes,
                    }
                )
            )
        );
        await mariaDb.SqlAsync(c =>
            c.Execute(
                "INSERT INTO api_token (id,node,account_id,token_hash,label,unlimited) VALUES (@id,4714,@account,@hash,'repaired',0)",
                new
                {
                    id,
                    account,
                    hash = ApiTokens.HashOf(token),
                }
            )
        );
        using var program = mariaDb.A.Client(token);
        Assert.Equal(expected, (await program.GetAsync("/api/v1/channels")).StatusCode);
    }

    [Fact]
    public async Task Tokens_can_be_created_and_revoked_without_JavaScript()
    {
        using var reader = new PlainBrowser(mariaDb.A.Url);
        await reader.SignUpAsync($"Maker {PageTests.Unique()}");
        await reader.GoAsync("/account");
        await reader.FollowAsync("a[href='/account/tokens']");
        var page = await reader.SendAsync("#make", ("Label", "<b>my script</b>"), ("Password", PlainBrowser.Password));
        var token = page.QuerySelector(".secret")!.TextContent;
        Assert.Contains("<b>my script</b>", page.QuerySelector("#tokens b")!.TextContent, StringComparison.Ordinal);
        using var program = mariaDb.A.Client(token);
        Assert.Equal(HttpStatusCode.OK, (await program.GetAsync("/api/v1/channels")).StatusCode);
        Assert.Equal(
            HttpStatusCode.Forbidden,
            (await program.PostAsJsonAsync("/api/v1/channels", new { slug = "x", title = "x" })).StatusCode
        );
        await reader.SendAsync("#make", ("Label", ""));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, reader.Status);
        await reader.SendAsync("#make", ("Label", "x"), ("Scopes", "everything"));
        Assert.Equal(HttpStatusCode.UnprocessableEntity, reader.Status);
        await reader.GoAsync("/account/tokens");
        page = await reader.SendAsync("#tokens .post-button");
        Assert.Null(page.QuerySelector("#tokens .post-button"));
        Assert.Equal(HttpStatusCode.Unauthorized, (await program.GetAsync("/api/v1/channels")).StatusCode);
        Assert.NotNull(page.QuerySelector(".me"));
    }

    private List<(HttpMethod Method, string Path)> Endpoints(string id) =>
        [
            .. mariaDb
                .A.App.Services.GetServices<EndpointDataSource>()
                .SelectMany(s => s.Endpoints)
                .OfType<RouteEndpoint>()
                .Where(e => e.RoutePattern.RawText!.TrimStart('/').StartsWith("api/", StringComparison.Ordinal))
                .Where(e => e.Metadata.GetMetadata<ForeignCallAttribute>() is null) // they read with POST; see GalleryTests
                .SelectMany(e =>
                    (e.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods ?? ["GET", "POST"]).Select(m =>
                        (
                            new HttpMethod(m),
                            "/"
                                + e.RoutePattern.RawText!.TrimStart('/')
                                    .Replace("{slug}", "general", StringComparison.Ordinal)
                                    .Replace("{kind}", "like", StringComparison.Ordinal)
                                    .Replace("{id:guid}", id, StringComparison.Ordinal)
                                    .Replace("{id}", id, StringComparison.Ordinal)
                                    .Replace("{version:guid}", id, StringComparison.Ordinal)
                                    .Replace("{account:guid}", id, StringComparison.Ordinal)
                                    .Replace("{name}", "notes", StringComparison.Ordinal)
                                    .Replace($"{{{CollectionTokens.RouteValue}}}", "notes", StringComparison.Ordinal)
                                    .Replace("{key}", "key", StringComparison.Ordinal)
                                    .Replace("{ride}", "ride", StringComparison.Ordinal)
                                    .Replace("{field}", "field", StringComparison.Ordinal)
                        )
                    )
                )
                .Select(e =>
                {
                    Assert.DoesNotContain("{", e.Item2, StringComparison.Ordinal);
                    return e;
                }),
        ];

    private static string[] Scopes(params string[] scopes) => scopes;

    /// <summary>An administrator's token with these scopes.</summary>
    private static async Task<string> ScopedAsync(StageOn stage, params string[] scopes)
    {
        using var admin = stage.Admin(stage.A);
        var made = await (
            await admin.PostAsJsonAsync(
                "/api/v1/tokens",
                new
                {
                    label = "scoped",
                    scopes,
                    unlimited = true,
                }
            )
        ).EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
        return made.GetProperty("token").GetString()!;
    }

    private sealed class StoppedClock : TimeProvider
    {
        private readonly TaskCompletionSource _waits = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Somebody has begun to wait.</summary>
        public Task Waits => _waits.Task;

        public override long GetTimestamp() => 0;

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _waits.TrySetResult();
            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
