using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>The detail of a topic that has tags.</summary>
public sealed record TagsOfTopic(SequenceKey<TagName> Names) : TopicDetail
{
    /// <summary>The tags among the details of a topic.</summary>
    public static TagName[] Of(TopicView topic) => topic.Details.Items.OfType<TagsOfTopic>().FirstOrDefault()?.Names.Items ?? [];

    public override void AddTo(HtmlBuilder html)
    {
        foreach (var name in Names.Items)
            html.Add($"<a class=\"tag\" href=\"{name.Address}\" dir=\"auto\">{name.Text}</a>");
    }
}

/// <summary>The projection of all tags (<see cref="TagTable"/>), so that no page needs a query for them.</summary>
public sealed class TagDirectory : IProjection, ITopicPart
{
    private readonly BoardDatabase _database;
    private readonly DecisionReader _decisions;
    private readonly ChangeFeed _feed;
    private readonly TopicTable _topics;
    private readonly ReadAccess _access;
    private volatile TagGroups _groups;

    public TagDirectory(BoardDatabase database, DecisionReader decisions, ChangeFeed feed, TopicDirectory topics, ReadAccess access)
    {
        (_decisions, _access) = (decisions, access);
        (_database, _feed, _topics, _groups) = (database, feed, topics.Known, new(new([]), topics.Known));
        _topics.ReadersChanged += topic => _groups.Forget(topic);
    }

    /// <summary>As of the feed's last step.</summary>
    public TagTable Known => _groups.Table;

    /// <summary>As of the feed's last step.</summary>
    public VisibleTags KnownTo(Viewer viewer) =>
        new(
            _groups,
            topic => _topics.Shows(viewer, topic),
            viewer.May(Right.ReadPast) ? null : (id, cancel) => _access.PastAsync(id, viewer, cancel)
        );

    /// <summary>After <see cref="ChangeFeed.CurrentAsync"/>.</summary>
    public async Task<VisibleTags> VisibleAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        await _feed.CurrentAsync(cancel);
        return KnownTo(user);
    }

    /// <summary>The topics of a tag, latest activity first.</summary>
    /// <param name="before">The newest post of the last topic on the previous page; null for the first page.</param>
    /// <returns>The topics of the page, and the cursor of the next one.</returns>
    public (List<Guid> Topics, Guid? Next) PageOf(TagView tag, ClaimsPrincipal user, Guid? before, int limit)
    {
        var places = RecentOf(tag, user, before, limit + 1);
        return ([.. places.Take(limit).Select(place => place.Topic)], places.Count > limit ? places[limit - 1].Latest : null);
    }

    /// <inheritdoc cref="PageOf" path="/summary"/>
    public List<TopicPlace> RecentOf(TagView tag, Viewer viewer, Guid? before, int limit)
    {
        var table = Known;
        return _topics.RecentAmong(tag.Topics, topic => table.Has(topic, tag.Name.Id), viewer, before, limit);
    }

    ValueTask<IEnumerable<(Guid Topic, TopicDetail Detail)>> ITopicPart.ReadAsync(IReadOnlyList<Guid> topics, CancellationToken cancel)
    {
        var table = Known;
        return new(topics.Where(t => table.Of(t).Count > 0).Select(t => (t, (TopicDetail)new TagsOfTopic(new([.. table.NamesOf(t)])))));
    }

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var rows = changes.ToLookup(change => change.Table);
        var decided = rows[CoreTables.Decision].ToLookup(row => row.TextIn("property"), row => row.IdIn("subject_id"));
        var mayDiffer =
            rows.Contains(CoreTables.ImportNote)
            || decided.Any(d => d.Key is TagQueries.Renamed or TagQueries.Removed or TagQueries.Undone);
        if (mayDiffer && await _database.ReadAsync(Changes, cancel) is var latest && !latest.SequenceEqual(Known.Changes))
        {
            _groups = new(Known.With(latest), _topics);
            _feed.Versions.AddAll();
        }
        HashSet<Guid> changed =
        [
            .. rows[CoreTables.TopicTag].Concat(rows[CoreTables.ImportNote]).Select(row => row.IdIn("topic_id")),
            .. decided[DecisionProperty.Title].Where(topic => Known.RowsOf(topic).Count > 0), // it can be erased
        ];
        if (changed.Count == 0)
            return;
        var found = (await _database.ReadAsync(c => TagQueries.OfTopics(c, changed), cancel)).ToLookup(row => row.Topic);
        foreach (var topic in changed)
        {
            _groups.Set(topic, found[topic]);
            _feed.Versions.Add(CoreTables.Topic, topic);
        }
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var (table, all) = (new TagTable(await _database.ReadAsync(Changes, cancel)), new List<Tagging>());
        for (Guid? last = Guid.Empty; last is { } after; )
        {
            (var some, last) = await _database.ReadAsync(c => TagQueries.After(c, after), cancel);
            all.AddRange(some);
        }
        foreach (var topic in all.GroupBy(row => row.Topic))
            table.Set(topic.Key, topic);
        _groups = new(table, _topics);
    }

    private List<TagChange> Changes(DbConnection connection) => TagQueries.Changes(connection, _decisions);
}
