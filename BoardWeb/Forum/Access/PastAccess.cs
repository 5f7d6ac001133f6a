using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>When a topic was open to a reader, with the standing and role that they have today. It is computed from the log of decisions,
/// so it also holds for rows of earlier releases and of imports. Points in time are ids. Where a wrong clock has made one, the order
/// is unknown, and a topic that was ever closed counts as closed all the time.</summary>
public sealed class PastAccess(RowDates dates)
{
    /// <summary>The first participants are saved with the first post, but get later ids. 1 s.</summary>
    private static readonly TimeSpan OneWrite = TimeSpan.FromSeconds(1);

    /// <summary>From which id on the topic was open or closed to the reader, oldest first. It is closed before the first.</summary>
    private readonly List<(Guid From, bool IsOpen)> _steps = [];

    /// <summary>The first post if the topic is a private conversation.</summary>
    private Guid? _opening;

    /// <summary>The channels in which hidden topics count as open.</summary>
    private Func<Guid, bool>? _isShownIn;

    /// <summary>The reader is a moderator, and this is no conversation that is closed to moderators.</summary>
    public bool ReadsAll { get; private set; }

    public bool IsOpen => _steps is [.., { IsOpen: true }];

    /// <param name="isShownIn">Hiding closes no topic while it is in a channel for which this is true.</param>
    public static PastAccess Read(
        DbConnection connection,
        DecisionReader decisions,
        GroupTable groups,
        RowDates dates,
        Guid topic,
        Viewer viewer,
        Func<Guid, bool>? isShownIn = null
    )
    {
        var past = new PastAccess(dates) { _isShownIn = isShownIn };
        var opened = StoredRows.OfTopics(connection, topic).FirstOrDefault()?.Place;
        if (opened == Conversations.Channel)
            past.ReadConversation(connection, topic, viewer);
        else if (opened is { } channel)
            past.ReadTopic(connection, decisions, groups, topic, channel, viewer);
        return past;
    }

    /// <summary>True if the topic was open to the reader all the time from one id to another.</summary>
    public bool WasOpen(Guid from, Guid to)
    {
        if (IsInDoubt(HasDate(from) || HasDate(to)))
            return false;
        if (from == _opening)
            from = new[] { Uuid7.LowestAt(Uuid7.TimeOf(from) + OneWrite), to }.Min();
        return _steps.FindLast(step => step.From <= from).IsOpen
            && !_steps.Exists(step => step.From > from && step.From < to && !step.IsOpen);
    }

    /// <summary>The end of the latest time in which the topic was closed to the reader; the empty id if there was none.</summary>
    /// <param name="counts">Gets the start and the end of such a time. False ignores it.</param>
    /// <param name="highest">The highest id of the rows that are compared with the result.</param>
    public Guid OpenSince(Func<Guid, Guid, bool> counts, Guid highest = default)
    {
        if (IsInDoubt(highest > dates.Horizon))
            return Guid.AllBitsSet;
        var opened = Guid.AllBitsSet;
        foreach (var (from, isOpen) in Enumerable.Reverse(_steps))
            if (isOpen)
                opened = from;
            else if (counts(from, opened))
                return opened;
        return Guid.Empty;
    }

    private bool HasDate(Guid id) => dates.Earliest(id) != id;

    /// <summary>A conversation is closed before its first step.</summary>
    private bool IsInDoubt(bool isAhead) =>
        (_opening is not null || _steps.Exists(step => !step.IsOpen)) && (isAhead || _steps.Exists(step => HasDate(step.From)));

    private void ReadConversation(DbConnection connection, Guid topic, Viewer viewer)
    {
        _opening = FirstPost.Of(connection, topic);
        var rows = connection.Query<(byte[] Id, byte[] Account, bool Present)>(
            $"SELECT id, account_id, present FROM participant WHERE topic_id = @topic AND {ValidId.Is("id")} ORDER BY id",
            new { topic = Ids.Bytes(topic) }
        );
        foreach (var (id, account, present) in rows)
            if (Ids.Of(account) == viewer.Participant)
                _steps.Add((Ids.Of(id), present));
            else if (Ids.Of(account) == Conversations.Moderators)
                ReadsAll = present && viewer.May(Right.ReadPast);
    }

    private void ReadTopic(DbConnection connection, DecisionReader decisions, GroupTable groups, Guid topic, Guid opened, Viewer viewer)
    {
        ReadsAll = viewer.May(Right.ReadPast);
        // The ids under which a channel can name the reader, and since when. Only the present time in a group counts.
        var me = viewer.Account ?? Guid.Empty;
        var since = groups.Of(me).ToDictionary(g => g.Group.Id, g => g.Since);
        since[me] = Guid.Empty;
        string[] properties = [DecisionProperty.ChannelAudience, .. since.Keys.Select(NamedPeople.PropertyOf)];
        var ofTopic = decisions.History(
            connection,
            [topic],
            DecisionProperty.Channel,
            DecisionProperty.TopicAudience,
            DecisionProperty.Hidden
        );
        var channels = ofTopic.Where(d => d.Property == DecisionProperty.Channel).Select(d => DecisionProperty.ChannelOf(d.Value, opened));
        var (asked, history) = (new HashSet<Guid>(), new List<Decision>(ofTopic));
        while (channels.Append(opened).Where(asked.Add).ToList() is { Count: > 0 } further)
        {
            var found = decisions.History(connection, further, properties);
            history.AddRange(found);
            channels = found.Select(d => ChannelRules.Parse(d.Value).Parent).OfType<Guid>();
        }
        var state = new Dictionary<(Guid, string), string>();
        var decided = history.DistinctBy(d => d.Id).ToDictionary(d => d.Id);
        _steps.Add((Guid.Empty, true));
        foreach (var now in decided.Keys.Union(since.Values).Order())
        {
            if (decided.TryGetValue(now, out var decision))
                state[(decision.Subject, decision.Property)] = decision.Value;
            var place = DecisionProperty.ChannelOf(Value(topic, DecisionProperty.Channel), opened);
            var readers = RulesOf(place).ReadersWith(RulesOf, null);
            var isHidden = Value(topic, DecisionProperty.Hidden) == DecisionProperty.Yes && _isShownIn?.Invoke(place) != true;
            var own = isHidden ? Audience.Moderators : Audiences.Of(Value(topic, DecisionProperty.TopicAudience));
            _steps.Add((now, readers.Narrowed(own).Includes(viewer)));

            ChannelRules RulesOf(Guid channel)
            {
                var rules = ChannelRules.Of(properties.Select(property => (property, Value(channel, property))));
                var isNamed = rules.Read.Named.Any(id => since.TryGetValue(id, out var from) && from <= now);
                return isNamed ? rules with { Read = rules.Read with { Named = new HashSet<Guid> { me } } } : rules;
            }
        }

        string Value(Guid subject, string property) => state.GetValueOrDefault((subject, property), "");
    }
}
