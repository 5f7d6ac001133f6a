using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation.Spam;
using Connect.BoardWeb.Tests.Access;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation.Spam;

/// <summary>Verdicts follow from the samples. So those in memory must be the ones that the rows give.</summary>
[Trait("Run", "slow")]
public sealed class RecentSampleTests : IAsyncLifetime
{
    private const string Job = "samples of posts";

    private readonly Advertisements _words = new(2);
    private readonly SpamBoard _board = new();

    private AccessBoard Api => _board.Api;

    private RecentSamples Samples => Api.Node.Service<RecentSamples>();

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public ValueTask InitializeAsync() => _board.InitializeAsync();

    public ValueTask DisposeAsync() => _board.DisposeAsync();

    [Fact]
    public async Task After_each_kind_of_change_the_samples_in_memory_are_those_of_the_rows()
    {
        var (ann, bob, eve) = (await _board.PersonAsync(), await _board.PersonAsync(), await _board.PersonAsync());
        var (topic, channel, advertisement) = (await _board.TopicAsync(), await Api.ChannelAsync("everybody"), Text());
        var (first, other) = (await _board.ReplyAsync(ann, topic, advertisement), await Api.TopicAsync(channel, Text(), bob.Token));
        await Api.ConversationAsync(ann, Text());
        await CompareAsync();
        var held = await _board.ReplyAsync(eve, topic, advertisement);
        Assert.Equal(Trust.Held, (await CompareAsync()).Single(sample => sample.Post == held).Trust);
        await _board.ReplyAsync(eve, topic, Text());
        (string Call, object? Body, string? By)[] changes =
        [
            ($"PUT posts/{first}", new { body = Text() }, ann.Token),
            ($"DELETE posts/{first}", null, null),
            ($"POST posts/{first}/restore", new { }, null),
            ($"PATCH topics/{other.Topic}", new { title = _words.Noise(4) }, null),
            ($"PUT posts/{other.Post}/shared", null, null),
            ($"PUT posts/{other.Post}", new { body = Text() }, ann.Token),
            (
                $"POST topics/{topic}/move",
                new
                {
                    posts = new[] { first },
                    title = "Aside",
                    channel,
                },
                null
            ),
            ($"PATCH topics/{other.Topic}", new { audience = "moderators" }, null),
            ($"PATCH topics/{topic}", new { hidden = true }, null),
        ];
        foreach (var (call, body, by) in changes)
        {
            await Api.TextAsync(call, body, by);
            await CompareAsync();
        }

        // A post from a wrong clock counts when its time has come, and no longer if the clock goes back.
        var (open, ahead) = (await _board.TopicAsync(), Uuid7.LowestAt(DateTimeOffset.UtcNow.AddHours(1)));
        await Api.Node.Service<WriteBatcher>().WriteAsync(new(next => [Post(next(), open, ann.Id)]) { After = ahead });
        foreach (var (hours, counts) in new[] { (0, false), (2, true), (0, false), (24 * (RecentSamples.Days + 1), false) })
        {
            _board.Clock.Error = TimeSpan.FromHours(hours);
            Assert.Equal(counts, (await CompareAsync()).Exists(sample => sample.Post > ahead));
        }
    }

    [Fact]
    public async Task Texts_are_read_ahead_and_then_need_no_query_until_one_is_erased()
    {
        var (ann, topic) = (await _board.PersonAsync(), await _board.TopicAsync());
        var (writes, feed) = (Api.Node.Service<WriteBatcher>(), Api.Node.Service<ChangeFeed>());
        var written = await writes.WriteAsync(
            new(next => [.. Enumerable.Range(0, RecentSamples.AtOnce).Select(_ => Post(next(), topic, ann.Id))])
        );
        var erased = written.Ids[^1];
        await Api.Node.RunJobUntilAsync(Job, () => Task.FromResult(IsKept()), "the latest texts are read");
        await CompareAsync();
        feed.BeginPage();
        await feed.CurrentAsync(Cancel);
        using (var trace = new SqlTrace())
        {
            await Samples.ReadAsync(Cancel);
            Assert.Empty(trace.Statements);
        }

        await Api.CallAsync($"POST posts/{erased}/erase", new { reason = "Private data" });
        await Api.Node.StepAsync();
        Assert.False(IsKept());

        bool IsKept() => Samples.Kept.Any(sample => sample.Post == erased);
    }

    [Fact, Trait("Run", "all")]
    public async Task Only_the_latest_posts_stay_in_memory()
    {
        var (ann, topic) = (await _board.PersonAsync(), await _board.TopicAsync());
        await CompareAsync();
        await Api
            .Node.Service<WriteBatcher>()
            .WriteAsync(new(next => [.. Enumerable.Range(0, RecentSamples.MaxPosts + 10).Select(_ => Post(next(), topic, ann.Id))]));
        await CompareAsync();
        Assert.Equal(RecentSamples.MaxPosts, Samples.Kept.Count());
    }

    private static void AssertSame(TextPrint? expected, TextPrint? kept)
    {
        Assert.Equal(expected is null, kept is null);
        if (expected is null || kept is null)
            return;
        Func<TextPrint, Marks>[] parts = [p => p.Words, p => p.Pairs, p => p.Leads, p => p.Pitch, p => p.Named];
        Assert.All(parts, part => Assert.True(part(expected).IsSame(part(kept))));
        AssertSame(expected.Cited, kept.Cited);
    }

    private string Text() => $"{_words.Noise(12)} https://{_words.Noise(1)}.example/";

    private NewRow Post(Guid id, Guid topic, Guid author) => new(id, CoreTables.Post, [topic, author, null, _words.Noise(6), null]);

    /// <summary>Compares them with samples that are all read anew.</summary>
    private async Task<List<Sample>> CompareAsync()
    {
        await Api.Node.StepAsync();
        var (kept, topics) = (await Samples.ReadAsync(Cancel), Api.Node.Service<TopicDirectory>().Known);
        var member = Viewer.Guest with { IsMember = true };
        var posts = (await Api.Node.Service<BoardDatabase>().ReadAsync(Latest, Cancel)).FindAll(post =>
            topics.ShownEntryOf(Viewer.Staff, post.Topic) is { } topic
            && topic.Audience.Includes(member)
            && topic.Channel != Conversations.Channel
            && !topics.ChannelsClosedTo(member).Contains(topic.Channel)
        );
        var expected = new List<Sample>();
        foreach (var some in posts.Chunk(RecentSamples.AtOnce))
        {
            var found = await Api.Node.Service<SampleReader>().ReadAsync([.. some]);
            expected.AddRange(some.Select(post => found[post]).OfType<Sample>());
        }
        Assert.Equal(expected.Select(sample => sample with { Print = null! }), kept.Select(sample => sample with { Print = null! }));
        Assert.All(expected.Zip(kept), pair => AssertSame(pair.First.Print, pair.Second.Print));
        return kept;
    }

    private List<(Guid Id, Guid Topic, Guid Author)> Latest(DbConnection connection)
    {
        var now = _board.Clock.GetUtcNow();
        var rows = connection.QueryOnce<(byte[] Id, byte[] Topic, byte[] Author)>(
            $"""
            SELECT id, topic_id, author_id FROM post
            WHERE id BETWEEN 0x{Uuid7.LowestAt(now.AddDays(-RecentSamples.Days)):N} AND 0x{Uuid7.Horizon(now):N}
            ORDER BY id DESC LIMIT {RecentSamples.MaxPosts}
            """
        );
        return [.. rows.Select(row => (Ids.Of(row.Id), Ids.Of(row.Topic), Ids.Of(row.Author))).Reverse()];
    }
}
