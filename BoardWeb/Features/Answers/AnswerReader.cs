using System.Collections.Concurrent;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Live;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Answers;

/// <summary>The detail of a topic whose accepted answer is shown.</summary>
public sealed record Answered(Guid Topic, Guid Post) : TopicDetail
{
    public override void AddTo(HtmlBuilder html) =>
        html.Add($"<a class=\"badge answered\" rel=\"nofollow\" href=\"/t/{Topic}?at={Post}#p-{Post}\">{T["Answers.Answered"]}</a>");

    public override Guid? AcceptedAnswer => Post;
}

/// <summary>Reads the answers of topics. It knows from memory which topics ever had one, so all others cost no query.</summary>
public sealed class AnswerReader(BoardDatabase database, ChangeFeed feed, TopicDirectory directory)
    : IProjection,
        ITopicPart,
        IAnsweredTopics,
        IDependentPosts
{
    /// <summary>The maximum number of cached answers, about 400 bytes each.</summary>
    private const int MaxKnown = 20_000;

    private readonly Cache<Guid, TopicAnswer> _known = new(MaxKnown, feed.Versions, (topic, _) => directory.VersionOf(topic));

    /// <summary>By topic, the posts that have rows.</summary>
    private volatile ConcurrentDictionary<Guid, Guid[]> _marked = new();

    /// <summary>As of the feed's last step.</summary>
    public async ValueTask<TopicAnswer> OfAsync(Guid topic, CancellationToken cancel) =>
        _marked.ContainsKey(topic) ? (await OfAsync([topic], cancel))[topic] : TopicAnswer.None;

    async ValueTask<IEnumerable<(Guid Topic, TopicDetail Detail)>> ITopicPart.ReadAsync(
        IReadOnlyList<Guid> topics,
        CancellationToken cancel
    ) =>
        topics is [var only] && !_marked.ContainsKey(only)
            ? []
            : from answer in await OfAsync(topics.Where(_marked.ContainsKey), cancel)
            where answer.Value.Shown is not null
            select (answer.Key, (TopicDetail)new Answered(answer.Key, answer.Value.Shown!.Value) { AcceptedAt = answer.Value.ChosenAt });

    /// <summary>The topics that ever had an accepted answer, whoever can see them.</summary>
    public async Task<ICollection<Guid>> MarkedAsync(CancellationToken cancel)
    {
        await feed.CurrentAsync(cancel);
        return _marked.Keys;
    }

    public Task<List<Guid>> BetweenAsync(DateTimeOffset first, DateTimeOffset last, CancellationToken cancel) =>
        database.ReadAsync(c => AnswerTable.TopicsBetween(c, Uuid7.LowestAt(first), Uuid7.LowestAt(last)), cancel);

    public async Task<Dictionary<Guid, Guid>> AcceptingRowsAsync(IEnumerable<Guid> topics, CancellationToken cancel) =>
        (await OfAsync(topics.Where(_marked.ContainsKey), cancel))
            .Where(answer => answer.Value.Shown is not null)
            .ToDictionary(answer => answer.Key, answer => answer.Value.Latest);

    /// <summary>The question shows the answer, and an earlier answer loses its mark.</summary>
    async ValueTask<IEnumerable<Guid>> IDependentPosts.OfAsync(PostView changed, CancellationToken cancel) =>
        _marked.GetValueOrDefault(changed.Topic, []).Contains(changed.Id)
        && await OfAsync(changed.Topic, cancel) is { Marked.Count: > 0 } of
            ? of.Marked.Append(of.Question).Except([changed.Id])
            : [];

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var rows = changes.Where(c => c.Table == AnswerTable.Declaration).Select(c => (c.IdIn("topic_id"), c.IdIn("post_id"))).ToList();
        var imported = changes.Where(c => c.Table == CoreTables.ImportNote).Select(c => c.IdIn("topic_id")).ToHashSet();
        if (imported.Count > 0)
            rows.AddRange(await database.ReadAsync(c => AnswerTable.Marked(c, imported), cancel));
        foreach (var (topic, post) in rows)
        {
            _marked[topic] = [.. _marked.GetValueOrDefault(topic, []).Union([post])];
            feed.Versions.Add(CoreTables.Post, topic);
        }
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var rows = await database.ReadAsync(c => AnswerTable.Marked(c, null), cancel);
        _marked = new(
            rows.Distinct().GroupBy(row => row.Topic, row => row.Post).ToDictionary(posts => posts.Key, posts => posts.ToArray())
        );
    }

    private Task<Dictionary<Guid, TopicAnswer>> OfAsync(IEnumerable<Guid> topics, CancellationToken cancel) =>
        _known.GetAllAsync(
            topics,
            async missing =>
            {
                var found = await database.ReadAsync(c => AnswerTable.Read(c, missing.SelectMany(t => _marked.GetValueOrDefault(t, []))));
                return missing.ToDictionary(topic => topic, topic => found.GetValueOrDefault(topic, TopicAnswer.None));
            },
            cancel
        );
}
