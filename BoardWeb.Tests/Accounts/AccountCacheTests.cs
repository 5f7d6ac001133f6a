using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>The accounts in memory, which decide what people can do.</summary>
public sealed class AccountCacheTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    private static readonly string[] Properties = [DecisionProperty.Role, DecisionProperty.Banned, DecisionProperty.SignedOut];

    /// <summary>Rows of several nodes arrive in any order. Some are older than those that this node has already read.</summary>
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
        var latest = new Dictionary<(Guid Person, string Property), (Guid Id, string Value)>();
        for (var step = 0; step < 4; step++)
        {
            var rows = Enumerable.Range(0, 12).Select(_ => Draw()).ToArray();
            random.Shuffle(rows);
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
            await Wait.UntilAsync(
                async () =>
                {
                    foreach (var person in people)
                    {
                        var state = (await cache.FindAsync(person, CancellationToken.None))!.State;
                        if (Properties.Any(p => state[p]?.Value != (latest.TryGetValue((person, p), out var row) ? row.Value : null)))
                            return false;
                    }
                    return true;
                },
                $"the accounts match the rows of step {step} with seed {seed}"
            );
        }

        object Draw()
        {
            var (person, property) = (people[random.Next(people.Count)], Properties[random.Next(Properties.Length)]);
            var id = random.Next(3) == 0 ? Guid.CreateVersion7(DateTimeOffset.UtcNow.AddSeconds(-random.Next(3600))) : ids.Next();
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
                Node = 4730 + random.Next(3),
                Person = Uuid7.ToBytes(person),
                Property = property,
                Value = value,
            };
        }
    }

    /// <summary>Otherwise the rights in the session cookie would be valid again, which can be days old.</summary>
    [Fact]
    public async Task The_last_known_rights_are_valid_while_the_database_server_does_not_respond()
    {
        await using var server = await Server.StartAsync(Engine.MariaDB);
        await BoardNode.CreateRingAsync(server);
        await using var node = await BoardNode.StartAsync(server, "n1");
        await node.ReadyAsync();
        var (cache, decisions) = (node.Service<AccountCache>(), node.Service<DecisionCounter>());
        var id = (await node.Service<AccountReader>().NamedAsync("administrator", CancellationToken.None))[0].Id;
        var known = await cache.FindAsync(id, CancellationToken.None);
        server.Signal("STOP");
        await Wait.UntilAsync(() => Task.FromResult(decisions.HasNews(id, decisions.Count)), "the board cannot look for new decisions");
        var later = await cache.FindAsync(id, CancellationToken.None);
        server.Signal("CONT");
        Assert.Equal(Roles.Administrator, known!.Role);
        Assert.Equal(known.Role, later!.Role);
    }

    [Fact]
    public void Only_the_subjects_of_new_decisions_are_read_again()
    {
        var (decisions, ann, ben) = (Checked(out _), Guid.NewGuid(), Guid.NewGuid());
        var before = decisions.Count;
        Assert.False(decisions.HasNews(ann, before));
        decisions.Add([ann]);
        Assert.True(decisions.HasNews(ann, before));
        Assert.False(decisions.HasNews(ann, decisions.Count));
        Assert.False(decisions.HasNews(ben, before));
        decisions.AddAll();
        Assert.True(decisions.HasNews(ben, before));
        Assert.False(decisions.HasNews(ben, decisions.Count));
    }

    [Fact]
    public void No_decision_is_missed_when_there_are_more_subjects_than_are_remembered()
    {
        var decisions = Checked(out _);
        var before = decisions.Count;
        var subjects = Enumerable.Range(0, DecisionCounter.MaxSubjects + 10).Select(_ => Guid.NewGuid()).ToList();
        decisions.Add(subjects);
        Assert.All(subjects, s => Assert.True(decisions.HasNews(s, before)));
    }

    /// <summary>Otherwise a banned person would keep their rights if only new decisions could not be read.</summary>
    [Fact]
    public void Rights_in_memory_are_not_used_when_nobody_has_looked_for_new_decisions()
    {
        var decisions = Checked(out var clock);
        Assert.False(decisions.HasNews(Guid.NewGuid(), decisions.Count));
        clock.Advance(TimeSpan.FromSeconds(4));
        Assert.True(decisions.HasNews(Guid.NewGuid(), decisions.Count));
        Assert.True(new DecisionCounter(clock).HasNews(Guid.NewGuid(), 0));
    }

    private static DecisionCounter Checked(out FakeTimeProvider clock)
    {
        var decisions = new DecisionCounter(clock = new FakeTimeProvider());
        decisions.SetChecked(clock.GetTimestamp());
        return decisions;
    }
}
