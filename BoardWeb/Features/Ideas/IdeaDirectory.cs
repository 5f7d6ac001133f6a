using System.Collections.Immutable;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The decisions about ideas in memory, so that a list can filter and sort all topics of a channel without a query.</summary>
public sealed class IdeaDirectory(
    BoardDatabase database,
    DecisionReader decisions,
    ChangeFeed feed,
    TopicDirectory directory,
    SupportRequests requests
) : IProjection
{
    private static readonly string[] OfTopics = [IdeaKinds.Status, IdeaKinds.Assignee, TopicKinds.MergedInto, TopicKinds.DuplicateOf];

    private volatile Dictionary<Guid, string> _kinds = [];
    private volatile State _state = State.Empty;

    /// <summary>False if the board has no channel for ideas or support. Then no changes are followed.</summary>
    public bool IsUsed => _kinds.Count > 0;

    /// <summary>Null unless the channel is for ideas or support.</summary>
    public string? KindOf(Guid channel) => _kinds.GetValueOrDefault(channel);

    /// <summary>Null unless the topic is in a channel for support.</summary>
    public SupportRequest? RequestOf(Guid topic) =>
        requests.Of(topic) is { } request && IsSupport(directory.Known.ChannelOf(topic)) ? request : null;

    /// <summary>That of a request or a duplicate can differ from the one that was set last.</summary>
    public string StatusOf(Guid topic)
    {
        var (request, latest) = (RequestOf(topic), _state.Latest);
        var (set, mark) = (latest.GetValueOrDefault((topic, IdeaKinds.Status)), latest.GetValueOrDefault((topic, TopicKinds.DuplicateOf)));
        return mark.Value is { Length: > 0 } && RowOrder.IsAfter(mark.Id, set.Id) && request is not { IsSolved: true }
            ? IdeaKinds.Declined
            : request?.Status ?? IdeaKinds.StatusIn(set.Value);
    }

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
        let changed = ((string[])[IdeaKinds.Assignee, IdeaKinds.Status, TopicKinds.DuplicateOf]).Max(property =>
            _state.Latest.GetValueOrDefault((key.Topic, property)).Id
        )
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
            await requests.ApplyAsync(changes, IsSupport, cancel);
        if (!IsUsed || OfTopics.SelectMany(property => decided[property]).Union(imported).ToList() is not [_, ..] topics)
            return;

        var (before, states) = (_state, await database.ReadAsync(c => decisions.Of(c, topics), cancel));
        _state = before.With(states.Values.SelectMany(state => state.All).Where(d => OfTopics.Contains(d.Property)));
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
        await requests.ResetAsync([.. kinds.Keys.Where(channel => kinds[channel] == IdeaChannels.Support.Name)], cancel);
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

    private bool IsSupport(Guid channel) => KindOf(channel) == IdeaChannels.Support.Name;

    private void Announce(Guid topic, State state)
    {
        foreach (var each in Targets(topic, state))
            feed.Versions.Add(CoreTables.Post, each);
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
