using System.Collections.Immutable;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The decisions about ideas in memory, so that a list can filter and sort all topics of a channel without a query.</summary>
public sealed class IdeaDirectory(BoardDatabase database, DecisionReader decisions, ChangeFeed feed, TopicDirectory directory) : IProjection
{
    /// <summary>The number of topics in one query.</summary>
    private const int AtOnce = 200;

    private static readonly string[] OfTopics = [IdeaKinds.Status, IdeaKinds.Assignee, TopicKinds.MergedInto];

    private volatile Dictionary<Guid, string> _kinds = [];
    private volatile State _state = State.Empty;

    /// <summary>Who has written in a topic since it was finished.</summary>
    private volatile HashSet<(Guid Topic, Guid Author)> _lateWriters = [];

    /// <summary>False if the board has no channel for ideas or support. Then no changes are followed.</summary>
    public bool IsUsed => _kinds.Count > 0;

    /// <summary>Null unless the channel is for ideas or support.</summary>
    public string? KindOf(Guid channel) => _kinds.GetValueOrDefault(channel);

    /// <summary>A finished request is open again if it has a later post of its author.</summary>
    public string StatusOf(Guid topic) =>
        DecidedStatusOf(topic) is var status && Idea.IsFinished(status) && IsAskedAgain(topic) ? IdeaKinds.Open : status;

    public bool NeedsWork(TopicEntry? topic) => topic is not null && !Idea.IsFinished(StatusOf(topic.Id));

    /// <summary>The stored account, which can have been merged or closed since.</summary>
    public Guid? AssigneeOf(Guid topic) => _state.IdIn(topic, IdeaKinds.Assignee);

    /// <summary>The id of the decision that names its assignee.</summary>
    public Guid AssignmentOf(Guid topic) => _state.Latest.GetValueOrDefault((topic, IdeaKinds.Assignee)).Id;

    public bool IsMerged(Guid topic) => _state.IdIn(topic, TopicKinds.MergedInto) is not null;

    public IEnumerable<Guid> AssignedTo(Guid account) => _state.Naming[(IdeaKinds.Assignee, account)];

    /// <summary>The topics that have or had an assignee, except those that have been finished or unassigned since before this time. It has
    /// them also if the board no longer has such channels.</summary>
    public IEnumerable<Guid> AssignedSince(DateTimeOffset since) =>
        from key in _state.Latest.Keys
        where key.Property == IdeaKinds.Assignee
        let changed = Ids.Highest(AssignmentOf(key.Topic), _state.Latest.GetValueOrDefault((key.Topic, IdeaKinds.Status)).Id)
        where Uuid7.TimeOf(changed) >= since || (AssigneeOf(key.Topic) is not null && !Idea.IsFinished(StatusOf(key.Topic)))
        select key.Topic;

    /// <summary>The topic, and all that were merged into it, also through others.</summary>
    public List<Guid> WithSources(Guid topic) => Reachable(topic, into => _state.Naming[(TopicKinds.MergedInto, into)]);

    /// <summary>The topic and those that it was merged into, each with the id from which something of the first counts there.</summary>
    public IEnumerable<(Guid Topic, Guid Since)> WithTargets(Guid topic, Guid since)
    {
        var state = _state;
        foreach (var each in Targets(topic, state))
        {
            yield return (each, since);
            since = Ids.Highest(since, state.Latest.GetValueOrDefault((each, TopicKinds.MergedInto)).Id);
        }
    }

    /// <summary>Outdates what is kept of a topic, and of those that it was merged into.</summary>
    public void Announce(Guid topic) => Announce(topic, _state);

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        var decided = changes.Where(c => c.Table == CoreTables.Decision).ToLookup(c => c.TextIn("property"), c => c.IdIn("subject_id"));
        var imported = changes.Where(c => c.Table == CoreTables.ImportNote).Select(c => c.IdIn("topic_id")).ToList();
        if ((imported.Count > 0 || decided.Contains(ChannelKinds.Kind)) && !(await KindsAsync(cancel)).ToHashSet().SetEquals(_kinds))
        {
            await ResetAsync(cancel);
            feed.Versions.AddAll();
        }
        if (IsUsed)
            await ReadLateWritersAsync(directory.LastRead.Select(post => post.Topic), cancel);
        if (!IsUsed || OfTopics.SelectMany(property => decided[property]).Union(imported).ToList() is not [_, ..] topics)
            return;

        var (before, states) = (_state, await database.ReadAsync(c => decisions.Of(c, topics), cancel));
        _state = before.With(states.Values.SelectMany(state => state.All).Where(d => OfTopics.Contains(d.Property)));
        await ReadLateWritersAsync(topics, cancel);
        foreach (var topic in topics)
        {
            Announce(topic, before); // an undone merge takes votes away
            Announce(topic);
        }
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var (kinds, state) = (await KindsAsync(cancel), State.Empty.With(await LatestAsync(IdeaKinds.Assignee, cancel)));
        foreach (var property in kinds.Count > 0 || !state.Latest.IsEmpty ? OfTopics.Except([IdeaKinds.Assignee]) : [])
            state = state.With(await LatestAsync(property, cancel));
        _state = state;
        await ReadLateWritersAsync(state.Latest.Keys.Select(key => key.Topic), cancel);
        _kinds = kinds;
    }

    /// <summary>Two sides of a partition can merge topics in a circle.</summary>
    private static List<Guid> Reachable(Guid first, Func<Guid, IEnumerable<Guid>> next)
    {
        List<Guid> found = [first];
        for (var i = 0; i < found.Count; i++)
            foreach (var topic in next(found[i]))
                if (!found.Contains(topic))
                    found.Add(topic);
        return found;
    }

    private static List<Guid> Targets(Guid topic, State state) =>
        Reachable(topic, from => state.IdIn(from, TopicKinds.MergedInto) is { } into ? [into] : []);

    private string DecidedStatusOf(Guid topic) => IdeaKinds.StatusIn(_state.Latest.GetValueOrDefault((topic, IdeaKinds.Status)).Value);

    private bool IsAskedAgain(Guid id) =>
        directory.Known.ListedEntryOf(id) is { } topic
        && KindOf(topic.Channel) == IdeaChannels.Support.Name
        && _lateWriters.Contains((id, topic.Author));

    private void Announce(Guid topic, State state)
    {
        foreach (var each in Targets(topic, state))
            feed.Versions.Add(CoreTables.Post, each);
    }

    private async Task ReadLateWritersAsync(IEnumerable<Guid> topics, CancellationToken cancel)
    {
        var (finished, live) = (topics.Where(topic => Idea.IsFinished(DecidedStatusOf(topic))).ToHashSet(), PostSql.Public);
        if (finished.Count == 0)
            return;
        var writers = _lateWriters.Where(each => !finished.Contains(each.Topic)).ToHashSet();
        foreach (var some in finished.Select(IsLateIn).Chunk(AtOnce))
        {
            var sql = $"SELECT DISTINCT p.topic_id, p.author_id FROM {live.From} WHERE ({string.Join(" OR ", some)}) AND {live.Condition}";
            var rows = await database.ReadAsync(c => c.QueryOnce<(byte[] Topic, byte[] Author)>(sql), cancel);
            writers.UnionWith(rows.Select(row => (Ids.Of(row.Topic), Ids.Of(row.Author))));
        }
        var before = _lateWriters;
        _lateWriters = writers;
        // Pages can have been made since the posts arrived.
        foreach (var (topic, _) in writers.Except(before).Concat(before.Except(writers)))
            Announce(topic);

        string IsLateIn(Guid topic) =>
            $"p.topic_id = 0x{topic:N} AND " + RowOrder.IsAfter("p.id", $"0x{_state.Latest[(topic, IdeaKinds.Status)].Id:N}");
    }

    private async Task<Dictionary<Guid, string>> KindsAsync(CancellationToken cancel) =>
        (await LatestAsync(ChannelKinds.Kind, cancel)).Where(d => IdeaChannels.Is(d.Value)).ToDictionary(d => d.Subject, d => d.Value);

    private Task<List<Decision>> LatestAsync(string property, CancellationToken cancel) =>
        database.ReadAsync(c => decisions.Latest(c, property, "", int.MaxValue), cancel);

    private sealed class State(ImmutableDictionary<(Guid Topic, string Property), (Guid Id, string? Value)> latest)
    {
        public static readonly State Empty = new(ImmutableDictionary<(Guid, string), (Guid, string?)>.Empty);

        public ImmutableDictionary<(Guid Topic, string Property), (Guid Id, string? Value)> Latest => latest;

        /// <summary>The topics by the account or topic that their property names.</summary>
        public ILookup<(string Property, Guid? Id), Guid> Naming =>
            field ??= latest.ToLookup(each => (each.Key.Property, IdIn(each.Value.Value)), each => each.Key.Topic);

        public Guid? IdIn(Guid topic, string property) => IdIn(latest.GetValueOrDefault((topic, property)).Value);

        public State With(IEnumerable<Decision> decided) =>
            new(latest.SetItems(decided.Select(d => KeyValuePair.Create((d.Subject, d.Property), (d.Id, (string?)d.Value)))));

        private static Guid? IdIn(string? value) => Guid.TryParse(value, out var id) ? id : null;
    }
}
