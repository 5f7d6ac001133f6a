using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Events;

/// <summary>The detail of a topic with an event.</summary>
/// <param name="Plan">Its next date.</param>
public sealed record EventOfTopic(Guid Post, EventPlan Plan) : TopicDetail
{
    public override void AddTo(HtmlBuilder html) => EventCard.AddBadge(html, Plan);
}

/// <summary>All events in memory. So lists need no query for them, and neither does a board without any.</summary>
public sealed class EventDirectory(BoardDatabase database, ChangeFeed feed, TopicDirectory directory, TimeProvider time)
    : IProjection,
        ITopicPart
{
    /// <summary>A round says which cancelled dates count.</summary>
    private static readonly Table[] Tables =
    [
        CoreTables.TopicEvent,
        CoreTables.EventSeries,
        CoreTables.EventDate,
        CoreTables.EventVariant,
        CoreTables.AnswerRound,
    ];

    private volatile State _state = new([]);
    private DateTimeOffset _turnedAt = time.GetUtcNow();

    public bool IsUsed => _state.ByPost.Count > 0;

    /// <summary>All that were not over at this time, whoever can see them.</summary>
    public IEnumerable<StoredEvent> Since(DateTimeOffset since) =>
        _state.LastFirst.TakeWhile(each => each.OverAt > since).Select(each => each.Event);

    /// <summary>All that repeat, or once did.</summary>
    public IEnumerable<StoredEvent> Dated => _state.ByPost.Values.Where(each => each.Plan.IsDated);

    public IEnumerable<StoredEvent> SeenBy(Viewer viewer, DateTimeOffset since) =>
        Since(since)
            .Where(each => each is { IsPublic: true, Plan.IsShown: true } && directory.Known.ShownEntryOf(viewer, each.Topic) is not null);

    public bool HasComing(ClaimsPrincipal user) => IsUsed && SeenBy(user, time.GetUtcNow()).Any();

    public ValueTask<IEnumerable<(Guid Topic, TopicDetail Detail)>> ReadAsync(IReadOnlyList<Guid> topics, CancellationToken cancel) =>
        new(IsUsed ? topics.SelectMany(DetailsOf) : []);

    /// <summary>Outdates the pages that show a date of a series which has ended since the last call. No row tells them.</summary>
    public void Turn()
    {
        var now = time.GetUtcNow();
        foreach (var each in Dated.Where(each => each.Plan.DatesSince(_turnedAt).FirstOrDefault()?.OverAt <= now))
            feed.Versions.Add(CoreTables.Post, each.Topic);
        _turnedAt = now;
    }

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        if (changes.Any(change => change.Table == CoreTables.ImportNote || (IsUsed && RemovedAccounts.DependOn(change))))
        {
            await ResetAsync(cancel);
            return;
        }
        var posts = changes.Where(change => Tables.Contains(change.Table)).Select(change => change.IdIn("post_id")).ToHashSet();
        if (IsUsed)
        {
            var subjects = changes.Where(change => change.Table == CoreTables.Decision).Select(change => change.IdIn("subject_id"));
            posts.UnionWith(subjects.SelectMany(topic => _state.ByTopic[topic], (_, each) => each.Post));
            posts.UnionWith(directory.LastRead.Select(post => post.Id).Where(_state.ByPost.ContainsKey));
        }
        if (posts.Count == 0)
            return;
        var read = await database.ReadAsync(c => EventTable.WithPosts(c, posts), cancel);
        if (read.Exists(IsNew))
            Replace([.. read.UnionBy(_state.ByPost.Values, each => each.Post)]);
    }

    public async Task ResetAsync(CancellationToken cancel) => Replace(await database.ReadAsync(c => EventTable.WithPosts(c, null), cancel));

    private bool IsNew(StoredEvent read) => read != _state.ByPost.GetValueOrDefault(read.Post);

    private void Replace(List<StoredEvent> all)
    {
        var changed = all.FindAll(IsNew);
        _state = new(all);
        changed.ForEach(each => feed.Versions.Add(CoreTables.Post, each.Topic));
    }

    /// <summary>After a merge, a topic can have several. The earliest post stands for it.</summary>
    private IEnumerable<(Guid, TopicDetail)> DetailsOf(Guid topic) =>
        _state.ByTopic[topic].Where(each => each is { IsPublic: true, Plan.IsShown: true }).MinBy(each => each.Post) is { } first
            ? [(topic, new EventOfTopic(first.Post, first.Plan.Next(time.GetUtcNow())))]
            : [];

    private sealed class State(List<StoredEvent> all)
    {
        public Dictionary<Guid, StoredEvent> ByPost { get; } = all.ToDictionary(each => each.Post);

        public ILookup<Guid, StoredEvent> ByTopic { get; } = all.ToLookup(each => each.Topic);

        public (StoredEvent Event, DateTimeOffset OverAt)[] LastFirst { get; } =
        [.. all.Select(each => (Event: each, each.OverAt)).OrderByDescending(each => each.OverAt)];
    }
}
