using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>For whom something was written: who could read a topic at each time. It is computed from the log of decisions, so it also
/// holds for rows of earlier releases and of imports. Points in time are ids. Only a person's present time in a group counts.</summary>
internal sealed class ReaderHistory(Guid topic, Guid opened, GroupTable groups, RowDates dates)
{
    /// <summary>People who are added to a conversation together get their ids within this time. 1 s.</summary>
    public static readonly TimeSpan OneWrite = TimeSpan.FromSeconds(1);

    private readonly List<Decision> _decisions = [];

    /// <summary>Oldest first.</summary>
    private readonly List<(Guid Id, Guid Account, bool IsPresent)> _participants = [];

    public bool IsConversation => opened == Conversations.Channel;

    public bool IsOfTopic => opened != topic;

    public TopicReaders Now => field ??= At(Guid.AllBitsSet);

    /// <param name="place">A topic. Any other id counts as a channel, such as a gallery.</param>
    public static ReaderHistory Read(DbConnection connection, DecisionReader decisions, GroupTable groups, RowDates dates, Guid place)
    {
        var history = new ReaderHistory(place, StoredRows.OfTopics(connection, place) is [var row] ? row.Place : place, groups, dates);
        history.Read(connection, decisions, []);
        if (history.IsConversation)
            return history;
        var all = history._decisions;
        // A merge hides a topic only until it has a post again.
        all.RemoveAll(d => d.Property == DecisionProperty.Hidden && IdMarks.IsDerived(d.Id));
        var named = NamedPeople.Of(all.Select(d => d.Value)).Where(id => groups.Find(id) is not null).ToList();
        string[] ofGroups = [GroupProperty.Name, GroupProperty.Visibility, GroupProperty.Joining, GroupProperty.Deleted];
        all.AddRange(decisions.History(connection, [BoardSettings.Subject, .. named], [EntrySettings.MembersOnlyProperty, .. ofGroups]));
        return history;
    }

    /// <summary>The history of one reader. It reads only the decisions that can name them.</summary>
    /// <param name="isShownIn">Hiding closes no topic while it is in a channel for which this is true.</param>
    public static PastAccess ReadFor(
        DbConnection connection,
        DecisionReader decisions,
        GroupTable groups,
        RowDates dates,
        Guid topic,
        Viewer viewer,
        Func<Guid, bool>? isShownIn = null
    )
    {
        if (StoredRows.OfTopics(connection, topic) is not [var row])
            return new([], null, dates);
        // The ids under which a channel can name the reader, and since when.
        var me = viewer.Account ?? Guid.Empty;
        var since = groups.Of(me).ToDictionary(g => g.Group.Id, g => g.Since);
        since[me] = Guid.Empty;
        var history = new ReaderHistory(topic, row.Place, groups, dates);
        history.Read(connection, decisions, [DecisionProperty.ChannelAudience, .. since.Keys.Select(NamedPeople.PropertyOf)]);
        var readsAll = viewer.May(Right.ReadPast);
        if (history.IsConversation)
        {
            var own = history._participants.Where(p => p.Account == viewer.Participant).Select(p => (p.Id, p.IsPresent));
            readsAll &= history._participants.FindLast(p => p.Account == Conversations.Moderators).IsPresent;
            return new([.. own], Topics.FirstPost.Of(connection, topic), dates) { ReadsAll = readsAll };
        }
        var steps = history.Replay(history._decisions.Select(d => d.Id).Union(since.Values), id => id);
        return new([.. steps.Select(step => (step.Time, IsOpen(step.Readers, step.Time)))], null, dates) { ReadsAll = readsAll };

        bool IsOpen(TopicReaders then, Guid time) =>
            then.HiddenBy is not null && isShownIn?.Invoke(then.Channel) != true
                ? Audience.Moderators.Includes(viewer)
                : Replace(then.IfShown, id => since.TryGetValue(id, out var from) && from <= time ? [me] : []).Includes(viewer);
    }

    /// <summary>The times at which the topic can have lost readers, or gained this one.</summary>
    public IEnumerable<Guid> ChangesFor(Guid account) =>
        [
            .. _decisions.Select(decision => dates.Earliest(decision.Id)),
            .. _participants.Select(row => Uuid7.LowestAt(Uuid7.TimeOf(dates.Earliest(row.Id)) + OneWrite)),
            .. groups.Of(account).Select(group => dates.Earliest(group.Since)),
        ];

    public TopicReaders At(Guid time)
    {
        if (!IsConversation)
            return Replay([time], dates.Earliest).Single().Readers;
        var rows = _participants.Where(row => dates.Earliest(row.Id) <= time).GroupBy(row => row.Account);
        var people = rows.Where(person => person.Last().IsPresent).Select(person => person.Key).ToHashSet();
        // People are admitted to all of a conversation, so it never counts as opened.
        return new(opened, new(Audience.Moderators), new(Audience.Moderators)) { Actual = new(Audience.People, [people]) };
    }

    /// <summary>The readers when a row was written. If a wrong clock leaves the order open, all that the topic has had.</summary>
    public IEnumerable<TopicReaders> When(Guid row) =>
        !IsConversation && _decisions.Select(d => d.Id).Append(row).Any(id => dates.Earliest(id) != id)
            ? Replay(_decisions.Select(d => d.Id).Append(row), id => id).Select(step => step.Readers)
            : [At(row)];

    /// <summary>True if all members or guests are readers now, but were not at some time since the row. Each time counts, because what
    /// is out of sight can still get new words.</summary>
    public bool WasPublishedAfter(Guid row)
    {
        var later = Replay(_decisions.Select(d => d.Id).Where(id => id > row), id => id).Select(step => step.Readers);
        return When(row).Concat(later).Any(Now.IsPublishedSince);
    }

    /// <summary>As <see cref="TopicReaders.Actual"/>, with the people of that time in the place of their groups, in at most one
    /// list.</summary>
    public ChannelAudience PeopleAt(Guid time)
    {
        var all = Replace(At(time).Actual, id => groups.Find(id) is null ? [id] : MembersOf(id));
        return all is { Audience: Audience.People, Lists: [var first, ..] lists }
            ? new(Audience.People, [first.Where(id => lists.All(list => list.Contains(id))).ToHashSet()])
            : new(all.Audience);

        IEnumerable<Guid> MembersOf(Guid group) => groups.MembersOf(group).Where(m => dates.Earliest(m.Id) <= time).Select(m => m.Account);
    }

    private static ChannelAudience Replace(ChannelAudience audience, Func<Guid, IEnumerable<Guid>> named) =>
        new(audience.Audience, [.. (audience.Lists ?? []).Select(list => list.SelectMany(named).ToHashSet())]);

    /// <param name="timeOf">From when on the decision with an id counts.</param>
    private IEnumerable<(Guid Time, TopicReaders Readers)> Replay(IEnumerable<Guid> times, Func<Guid, Guid> timeOf)
    {
        var coming = new Queue<Decision>(_decisions.OrderBy(d => timeOf(d.Id)));
        var latest = new Dictionary<(Guid, string), Decision>();
        foreach (var time in times.Order())
        {
            while (coming.Count > 0 && timeOf(coming.Peek().Id) <= time)
            {
                var next = coming.Dequeue();
                if (RowOrder.IsAfter(next.Id, latest.GetValueOrDefault((next.Subject, next.Property))?.Id ?? Guid.Empty))
                    latest[(next.Subject, next.Property)] = next;
            }
            yield return (time, ReadersOf(latest.Values.ToLookup(d => d.Subject)));
        }
    }

    private TopicReaders ReadersOf(ILookup<Guid, Decision> latest)
    {
        var state = new SubjectState(latest[topic]);
        var channel = DecisionProperty.ChannelOf(state.Text(DecisionProperty.Channel), opened);
        var rules = RulesOf(channel);
        var shown = rules.ReadersWith(RulesOf, null).Narrowed(Audiences.Of(state.Text(DecisionProperty.TopicAudience)));
        var existing = Group.Of(latest.SelectMany(subject => subject)).Where(group => !group.IsDeleted).ToList();
        var open = existing.Where(group => group.Admission == Joining.Open).Select(group => group.Id);
        var reach = shown with { Lists = [.. (shown.Lists ?? []).Where(list => !list.Overlaps(open))] };
        if (new SubjectState(latest[BoardSettings.Subject]).Text(EntrySettings.MembersOnlyProperty) is not null)
            reach = reach.Narrowed(Audience.Members);
        var hiding = state.Is(DecisionProperty.Hidden) ? state[DecisionProperty.Hidden] : null;
        var above = rules.Parent is { } parent ? RulesOf(parent) : ChannelRules.Open;
        var actual = hiding is null ? reach : reach.Within(new(Audience.People, [rules.Moderators.Union(above.Moderators).ToHashSet()]));
        return new(channel, shown, reach)
        {
            HiddenBy = hiding?.Id,
            Actual = Replace(actual, id => groups.Find(id) is null || existing.Exists(group => group.Id == id) ? [id] : []),
        };

        ChannelRules RulesOf(Guid id) => ChannelRules.Of(latest[id].Select(d => (d.Property, d.Value)));
    }

    /// <param name="ofChannels">The properties of channels that are read; none for all.</param>
    private void Read(DbConnection connection, DecisionReader decisions, string[] ofChannels)
    {
        if (IsConversation)
        {
            var rows = connection.Query<(byte[] Id, byte[] Account, bool Present)>(
                $"SELECT id, account_id, present FROM participant WHERE topic_id = @topic AND {ValidId.Is("id")} ORDER BY id",
                new { topic = Ids.Bytes(topic) }
            );
            _participants.AddRange(rows.Select(row => (Ids.Of(row.Id), Ids.Of(row.Account), row.Present)));
            if (_participants.Exists(row => row.Account == Conversations.Moderators))
                AddEndsOfReports(connection);
            return;
        }
        string[] ofTopic = [DecisionProperty.Channel, DecisionProperty.TopicAudience, DecisionProperty.Hidden];
        _decisions.AddRange(decisions.History(connection, [topic], ofTopic));
        var asked = new HashSet<Guid>();
        while (_decisions.Select(ChannelIn).OfType<Guid>().Append(opened).Where(asked.Add).ToList() is { Count: > 0 } channels)
            _decisions.AddRange(decisions.History(connection, channels, ofChannels));
    }

    /// <summary>Each closed report counts as the moderators' leaving. The last entry says whether they read now.</summary>
    private void AddEndsOfReports(DbConnection connection)
    {
        var (isRead, closings) = ReportedConversations.Read(connection, topic);
        _participants.AddRange(closings.Select(id => (id, Conversations.Moderators, false)));
        _participants.Sort((one, other) => one.Id.CompareTo(other.Id));
        var last = _participants.FindLastIndex(each => each.Account == Conversations.Moderators);
        var row = _participants[last];
        _participants[last] = row with { IsPresent = isRead && (row.IsPresent || closings.Contains(row.Id)) };
    }

    /// <summary>The channel to which the decision moves the topic, or which it makes a parent.</summary>
    private Guid? ChannelIn(Decision decision) =>
        decision.Property switch
        {
            DecisionProperty.Channel => DecisionProperty.ChannelOf(decision.Value, opened),
            DecisionProperty.ChannelAudience => ChannelRules.Parse(decision.Value).Parent,
            _ => null,
        };
}
