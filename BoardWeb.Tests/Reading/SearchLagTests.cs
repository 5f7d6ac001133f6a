using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Tests.Moderation;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.Extensions.DependencyInjection;
using Xunit;
using static Connect.BoardWeb.Tests.Reading.HiddenMatchTests;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>What holds while the index is behind the rows, or cannot be used.</summary>
[Trait("Run", "slow")]
public sealed class SearchLagTests(MariaDbStage mariaDb, MySqlStage mysql)
{
    [Fact]
    public async Task Words_that_were_withdrawn_change_no_answer_while_the_index_still_has_them()
    {
        await using var board = await BoardNode.StartAsync(mariaDb.Server, "n9", services: s =>
            s.AddSingleton(p => ActivatorUtilities.CreateInstance<SearchIndexer>(p, new StandingTime()))
        );
        await board.ReadyAsync();
        using var reader = await TestAccount.NewAsync(mariaDb, board);
        using var mona = await TestAccount.NewAsync(mariaDb, mariaDb.A, "moderator");
        using var sam = await TestAccount.NewAsync(mariaDb, mariaDb.A);
        var (left, right, unwanted, stem, title) = (Word(), Word(), Word(), Word(), Word());
        var renamed = await mariaDb.TopicAsync();
        Guid[] topics = [await mariaDb.TopicAsync(body: left), await mariaDb.TopicAsync(body: right), await mariaDb.TopicAsync(body: left)];
        var edited = await mona.ReplyAsync(topics[0], "Nothing");
        await board.IndexAsync();
        var before = await AnswersAsync();

        // Each is newer than all visible matches, and none is the best post of its topic.
        var posts = new List<Guid>();
        foreach (var author in new[] { mona, mona, mona, sam })
            posts.Add(await author.ReplyAsync(topics[0], $"{left} {unwanted} v{stem}"));
        await mona.CallAsync($"PUT posts/{edited}", new { body = $"b{stem}" });
        await mona.CallAsync($"PATCH topics/{renamed}", new { title });
        await board.IndexAsync();
        Assert.NotEqual(before, await AnswersAsync());
        await mona.CallAsync($"DELETE posts/{posts[0]}");
        await NoteAsync(mariaDb, posts[1]);
        await NoteAsync(mariaDb, posts[2], "wait:new");
        await mona.CallAsync($"PUT accounts/{sam.Id}/removal", new { });
        Assert.Equal($"b{stem}", (string?)(await PagesAsync(reader, $"q=v{stem}&match=some"))[0]["corrections"]![0]!["added"]![0]);
        await mona.CallAsync($"PUT posts/{edited}", new { body = "Nothing" });
        await mona.CallAsync($"PATCH topics/{renamed}", new { title = "Untitled" });
        Assert.Equal(before, await AnswersAsync());
        Assert.Equal(1, (await board.Service<RankedSearch>().RepliesAsync([topics[0]], default))[topics[0]]);

        var query = SearchQuery.Parse(unwanted).Query!;
        Assert.Equal(4, (await board.Service<SearchIndexer>().Index!.FindAsync(query, SearchScope.Everything, null, 9, default)).Count);
        await mona.CallAsync($"POST posts/{posts[0]}/restore", new { });
        Assert.Single((await PagesAsync(reader, $"q={unwanted}&match=some"))[0]["items"]!.AsArray());

        async Task<List<string>> AnswersAsync()
        {
            var pages = new List<JsonNode>();
            string[] queries = [$"{left}+{right}", $"{left}+-{unwanted}", $"{right}+{unwanted}", $"v{stem}", $"b{stem}", title];
            foreach (var q in queries)
                pages.AddRange(await PagesAsync(reader, $"q={q}&match=some"));
            foreach (var q in new[] { $"b{stem}", title, $"b{stem}&topic={topics[0]}&order=best" })
                pages.AddRange(await PagesAsync(reader, $"q={q}"));
            return pages.ConvertAll(page => page.ToJsonString());
        }
    }

    [Theory]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task Without_an_index_only_those_are_held_who_have_published_too_little(string engine)
    {
        var stage = StageOn.Of(engine, mariaDb, mysql);
        using var ann = await TestAccount.NewAsync(stage, stage.A);
        var (topic, _) = await ann.TopicAsync("general", "Old");
        await ann.CallAsync($"DELETE posts/{await ann.ReplyAsync(topic, "Deleted")}");
        await NoteAsync(stage, await ann.ReplyAsync(topic, "Held"), "wait:new");
        await using var board = await BoardNode.StartAsync(stage.Server, "n9", s =>
            (s.Web.SearchFile, s.Posts.NewMembers) = (stage.Server.Folder, new() { Wait = 2 })
        );
        await board.ReadyAsync();
        var user = Identity.Of((await stage.A.Service<AccountReader>().NamedAsync(ann.Name, default))[0], "test", DateTimeOffset.UtcNow);
        Assert.True(await board.Service<NewMembers>().IsHeldAsync(user, default));
        await ann.ReplyAsync(topic, "Published");
        Assert.False(await board.Service<NewMembers>().IsHeldAsync(user, default));
        Assert.Null(board.Service<SearchIndexer>().Index);
    }

    private static string Word() => Random.Shared.GetString("bcdfghjkmpqvwxz", 12);

    /// <summary>The next turn of the indexer never comes. Only its pauses between batches pass.</summary>
    private sealed class StandingTime : TimeProvider
    {
        private static readonly TimeSpan BatchPause = TimeSpan.FromMilliseconds(5);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, dueTime == BatchPause ? dueTime : Timeout.InfiniteTimeSpan, period);
    }
}
