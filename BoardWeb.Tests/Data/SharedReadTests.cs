using System.Collections.Concurrent;
using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

[Trait("Run", "slow")]
public sealed class SharedReadTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Fact]
    public async Task Callers_who_come_during_a_query_share_later_ones_also_if_it_fails_or_one_of_them_leaves()
    {
        var cancel = TestContext.Current.CancellationToken;
        var reads = new SharedReads<int, string>(mariaDb.A.Service<BoardDatabase>(), new FakeTimeProvider());
        var (sizes, crowd) = (new ConcurrentQueue<int>(), new List<Task<string?>>());
        using var leave = new CancellationTokenSource();
        await Assert.ThrowsAsync<FormatException>(() => reads.FindAsync(0, Query, cancel));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => crowd[0]);
        var found = await Task.WhenAll(crowd.Skip(1));
        Assert.Equal(Enumerable.Range(1, 150).Select(key => key == 7 ? null : $"value {key}"), found);
        Assert.Equal([1, 100, 51], sizes);

        Dictionary<int, string> Query(DbConnection _, List<int> keys)
        {
            sizes.Enqueue(keys.Count);
            if (sizes.Count > 1)
                return keys.Where(key => key != 7).ToDictionary(key => key, key => $"value {key}");
            crowd.Add(reads.FindAsync(0, Query, leave.Token));
            crowd.AddRange(Enumerable.Range(1, 150).Select(key => reads.FindAsync(key, Query, cancel)));
            leave.Cancel();
            throw new FormatException();
        }
    }

    [Fact]
    public async Task A_key_that_makes_the_query_fail_does_not_fail_the_others()
    {
        var cancel = TestContext.Current.CancellationToken;
        var reads = new SharedReads<int, string>(mariaDb.A.Service<BoardDatabase>(), new FakeTimeProvider());
        var crowd = new List<Task<string?>>();
        Assert.Equal("value 0", await reads.FindAsync(0, Query, cancel));
        Assert.Equal("value 1", await crowd[0]);
        await Assert.ThrowsAsync<FormatException>(() => crowd[1]);
        Assert.Equal("value 3", await crowd[2]);

        Dictionary<int, string> Query(DbConnection _, List<int> keys)
        {
            if (keys is [0])
                crowd.AddRange(Enumerable.Range(1, 3).Select(key => reads.FindAsync(key, Query, cancel)));
            return keys.Contains(2) ? throw new FormatException() : keys.ToDictionary(key => key, key => $"value {key}");
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task People_whose_languages_are_read_together_each_get_their_last_choice()
    {
        var (languages, cancel) = (mariaDb.A.Service<AccountLanguages>(), TestContext.Current.CancellationToken);
        string[][] choices =
        [
            ["en"],
            ["en", "de"],
            [],
            ["de", ""],
        ];
        var people = new List<Guid>();
        foreach (var tags in choices)
        {
            var token = await mariaDb.MemberAsync($"Speaker {PageTests.Unique()}");
            people.Add((await mariaDb.A.Service<AccountReader>().WithTokenAsync(token, cancel))!.Account.Id);
            foreach (var tag in tags)
                await languages.SaveAsync(people[^1], tag);
        }
        await mariaDb.StepAsync();
        var together = await Task.WhenAll(people.Select(person => languages.SavedAsync(person, cancel).AsTask()));
        Assert.Equal(choices.Select(tags => tags.LastOrDefault()), together);
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Tokens_that_are_read_together_have_the_same_owners_as_alone(string engine)
    {
        var (stage, cancel) = (StageOn.Of(engine, mariaDb, mysql), TestContext.Current.CancellationToken);
        var (first, second) = ($"First {PageTests.Unique()}", $"Second {PageTests.Unique()}");
        string[] tokens =
        [
            ApiTokens.New(),
            await stage.MemberAsync(first),
            await stage.MemberAsync(second, unlimited: true),
            await stage.MemberAsync(first, unlimited: true),
            ApiTokens.New(isGiven: true),
        ];
        var accounts = stage.A.Service<AccountReader>();
        var alone = new List<TokenOwner?>();
        foreach (var token in tokens)
            alone.Add(await accounts.WithTokenAsync(token, cancel));
        var together = await Task.WhenAll(tokens.Select(token => accounts.WithTokenAsync(token, cancel)));
        Assert.Equal([null, first, second, first, null], together.Select(owner => owner?.Account.Name));
        Assert.Equal(alone.Select(Rights), together.Select(Rights));

        static string Rights(TokenOwner? o) => $"{o?.Account.Id} {o?.Unlimited} {o?.Giver?.Id} {o?.IsDelegated} {o?.IsUnconfirmed}";
    }
}
