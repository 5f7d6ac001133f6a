using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>The accounts in memory, which decide what people can do.</summary>
[Trait("Run", "slow")]
public sealed class AccountCacheTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private static readonly string[] Properties = [DecisionProperty.Role, DecisionProperty.Banned, DecisionProperty.SignedOut];

    /// <summary>The rows of each node arrive in order, but one node is an hour behind.</summary>
    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Rights_in_memory_match_the_rows_after_a_random_history(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        var seed = Random.Shared.Next();
        var (random, ids) = (new Random(seed), new Uuid7(TimeProvider.System));
        var (cache, people) = (stage.B.Service<AccountCache>(), new List<Guid>());
        for (var i = 0; i < 4; i++)
        {
            var name = $"Random {PageTests.Unique()}";
            await stage.MemberAsync(name);
            people.Add(
                Uuid7.FromBytes(await stage.SqlAsync(c => c.QuerySingle<byte[]>("SELECT id FROM account WHERE name = @name", new { name })))
            );
        }
        var behind = DateTimeOffset.UtcNow.AddHours(-1);
        var latest = new Dictionary<(Guid Person, string Property), (Guid Id, string Value)>();
        for (var step = 0; step < 4; step++)
        {
            var rows = Enumerable.Range(0, 12).Select(_ => Draw()).ToArray();
            foreach (var some in rows.Chunk(5))
                await stage.SqlAsync(c =>
                    c.Execute(
                        """
                        INSERT INTO decision (id,node,subject_id,property,value,author_id,reason)
                        VALUES (@Id,@Node,@Person,@Property,@Value,@Person,'')
                        """,
                        some
                    )
                );
            await stage.B.StepAsync();
            foreach (var ((person, property), row) in latest)
                Assert.Equal((seed, row.Value), (seed, (await cache.FindAsync(person, default))!.State[property]!.Value));
        }

        object Draw()
        {
            var (person, property) = (people[random.Next(people.Count)], Properties[random.Next(Properties.Length)]);
            var node = random.Next(3);
            var id = node == 0 ? Guid.CreateVersion7(behind = behind.AddSeconds(1)) : ids.Next();
            var value = property switch
            {
                DecisionProperty.Role => Roles.All[random.Next(Roles.All.Count)],
                DecisionProperty.Banned => DateTimeOffset.UtcNow.AddDays(random.Next(9)).ToString("O"),
                _ => "",
            };
            if (!latest.TryGetValue((person, property), out var known) || id.CompareTo(known.Id) > 0)
                latest[(person, property)] = (id, value);
            return new
            {
                Id = Uuid7.ToBytes(id),
                Node = 4750 + node,
                Person = Uuid7.ToBytes(person),
                Property = property,
                Value = value,
            };
        }
    }

    /// <summary>The rights in the session cookie must not become valid again, because they can be days old.</summary>
    [Fact, Trait("Run", "all")]
    public async Task Rights_come_from_the_server_while_the_feed_is_stuck_and_from_memory_while_the_server_is()
    {
        await using var server = await Server.StartAsync(Engine.MariaDB);
        var token = await BoardNode.CreateRingAsync(server);
        await using var node = await BoardNode.StartAsync(server, "n1");
        await node.ReadyAsync();
        var (cache, tokens, feed) = (node.Service<AccountCache>(), node.Service<ApiTokens>(), node.Service<ChangeFeed>());
        var id = (await node.Service<AccountReader>().NamedAsync("administrator", CancellationToken.None))[0].Id;
        Assert.Equal(Roles.Administrator, (await cache.FindAsync(id, default))!.Role);
        Assert.NotNull(await tokens.OwnerAsync(token, default));
        await feed.InTurnAsync(WhileStuckAsync, default);

        async Task WhileStuckAsync()
        {
            var row = $"0x{node.Service<Uuid7>().Next():N}, 4750";
            var sql =
                $"INSERT INTO decision VALUES ({row}, 0x{id:N}, 'role', '{Roles.Member}', 0x{id:N}, '');"
                + $"INSERT INTO api_token_grant SELECT {row}, id, '' FROM api_token";
            await node.Service<BoardDatabase>().ReadAsync(c => c.Execute(sql));
            await Wait.UntilAsync(() => Task.FromResult(!feed.IsRecent), "the feed is late");
            Assert.Equal(Roles.Member, (await cache.FindAsync(id, default))!.Role);
            Assert.Null(await tokens.OwnerAsync(token, default));
            server.Signal("STOP");
            var later = await cache.FindAsync(id, default);
            server.Signal("CONT");
            Assert.Equal(Roles.Member, later!.Role);
        }
    }

    [Fact]
    public async Task A_new_password_and_a_namesake_reach_an_account_and_its_token_with_one_step()
    {
        var token = await mariaDb.MemberAsync($"Program {PageTests.Unique()}");
        var (cache, tokens) = (mariaDb.B.Service<AccountCache>(), mariaDb.B.Service<ApiTokens>());
        await mariaDb.B.StepAsync();
        var owner = (await tokens.OwnerAsync(token, default))!;
        var id = owner.Account.Id;
        Assert.False(owner.IsDelegated);
        Assert.Null((await cache.FindAsync(id, default))!.PasswordHash);

        await ArriveAsync($"INSERT INTO login_key VALUES (0x{Guid.CreateVersion7():N}, 4753, 0x{id:N}, 'arrived-hash')");
        Assert.Equal("arrived-hash", (await cache.FindAsync(id, default))!.PasswordHash);
        Assert.True((await tokens.OwnerAsync(token, default))!.IsDelegated);

        var earlier = Guid.CreateVersion7(owner.Account.CreatedAt.AddMinutes(-1));
        await ArriveAsync($"INSERT INTO account SELECT 0x{earlier:N}, 4754, name, name_key FROM account WHERE id = 0x{id:N}");
        Assert.Contains('~', (await cache.FindAsync(id, default))!.Name);
        Assert.Contains('~', (await tokens.OwnerAsync(token, default))!.Account.Name);

        async Task ArriveAsync(string sql)
        {
            await mariaDb.SqlAsync(c => c.Execute(sql));
            await mariaDb.B.StepAsync();
        }
    }
}
