using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Data.Common;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The <see cref="SupportRequest"/> of each topic that is or was in a channel for support, about 250 bytes each. It is part of the
/// <see cref="IdeaDirectory"/>, and changes only in the feed's turn.</summary>
public sealed class SupportRequests(
    BoardDatabase database,
    DecisionReader decisions,
    TopicDirectory directory,
    IAnsweredTopics answers,
    MergedAccounts merged,
    RowDates dates,
    Versions versions
)
{
    private readonly ConcurrentDictionary<Guid, Entry> _known = new();
    private volatile ImmutableSortedSet<(Guid Since, Guid Topic, int Number)> _waiting = [];
    private int _removals;

    public SupportRequest? Of(Guid topic) => _known.GetValueOrDefault(topic)?.Request;

    /// <summary>Those of some channels that have a <see cref="SupportRequest.Wait"/> and that the reader sees, the longest first.</summary>
    public IEnumerable<(Guid Since, Guid Topic)> WaitingIn(List<Guid> channels, Viewer viewer)
    {
        // Each page counts them all, and looking up thousands of topics would take most of its time.
        var sight = directory.Known.SightOf(viewer, channels.Contains);
        foreach (var (since, topic, number) in _waiting)
            if (sight.Shows(number) == true)
                yield return (since, topic);
    }

    /// <param name="isSupport">Gets a channel.</param>
    internal async Task ApplyAsync(IReadOnlyList<RowChange> changes, Func<Guid, bool> isSupport, CancellationToken cancel)
    {
        var (rows, removals) = (changes.ToLookup(change => change.Table), directory.Removals.Version);
        HashSet<Guid> accounts =
        [
            .. removals == _removals ? Enumerable.Empty<Guid>() : directory.Removals.Accounts,
            .. rows[CoreTables.Decision]
                .Where(change => change.TextIn("property") is AccountProperty.Merged or DecisionProperty.Erased)
                .SelectMany(change => merged.WithParts(merged.Resolve(change.IdIn("subject_id")))),
        ];
        HashSet<Guid> topics =
        [
            .. directory.LastRead.Select(post => post.Topic),
            .. rows[CoreTables.Topic].Select(change => change.Id),
            .. rows[CoreTables.Decision].Select(change => change.IdIn("subject_id")),
            .. rows[CoreTables.ImportNote].Select(change => change.IdIn("topic_id")),
        ];
        if (accounts.Count > 0)
            topics.UnionWith(_known.Where(each => each.Value.Accounts.Any(accounts.Contains)).Select(each => each.Key));
        await ReadAsync(topics.Where(topic => _known.ContainsKey(topic) || isSupport(directory.Known.ChannelOf(topic))), cancel);
        _removals = removals;
    }

    /// <remarks>The server names the topics, because the directory gets those of a repair only later.</remarks>
    internal async Task ResetAsync(IReadOnlyCollection<Guid> channels, CancellationToken cancel)
    {
        var topics = channels.Count == 0 ? [] : await database.ReadAsync(c => TopicEndings.EverIn(c, channels), cancel);
        await ReadAsync(topics, cancel);
        foreach (var gone in _known.Keys.Except(topics))
            Set(gone, null);
        _removals = directory.Removals.Version;
    }

    private async Task ReadAsync(IEnumerable<Guid> topics, CancellationToken cancel)
    {
        foreach (var some in topics.Chunk(TopicEndings.AtOnce))
        {
            var accepted = await answers.AcceptingRowsAsync(some, cancel);
            var found = await database.ReadAsync(c => Read(c, some, accepted), cancel);
            foreach (var topic in some)
                Set(topic, found.GetValueOrDefault(topic));
        }
    }

    private Dictionary<Guid, Entry> Read(DbConnection connection, Guid[] topics, Dictionary<Guid, Guid> accepted)
    {
        var states = decisions.Of(connection, topics);
        var replies = TopicEndings.LastReplies(connection, topics, merged);
        var posts = TopicEndings.PostsAfter(connection, replies.Select(r => (r.Topic, SupportRequest.StartOf(StateOf(r), r))));
        return replies.ToDictionary(reply => reply.Topic, EntryOf);

        SubjectState StateOf(LastReply reply) => states.GetValueOrDefault(reply.Topic, SubjectState.Empty);

        Entry EntryOf(LastReply reply)
        {
            var (late, asker) = (posts[reply.Topic], merged.Resolve(reply.TopicAuthor));
            var own = late.Where(post => !post.IsRemoved && merged.Resolve(post.Author) == asker).ToList();
            var request = SupportRequest.Of(StateOf(reply), reply, own, accepted.GetValueOrDefault(reply.Topic));
            if (request.Wait is { } wait)
                request = request with { Wait = wait with { Since = dates.Earliest(wait.Since) } };
            return new(request, [.. late.Select(post => post.Author).Union([reply.TopicAuthor, reply.Author])]);
        }
    }

    private void Set(Guid topic, Entry? entry)
    {
        var (before, after) = (Of(topic), entry?.Request);
        if (entry is null)
            _known.TryRemove(topic, out _);
        else
            _known[topic] = entry;
        if (before == after)
            return;
        var number = directory.Known.NumberOf(topic);
        var others = before?.Wait is { } ended ? _waiting.Remove((ended.Since, topic, number)) : _waiting;
        _waiting = after?.Wait is { } wait ? others.Add((wait.Since, topic, number)) : others;
        // Pages can have been made since the rows arrived.
        versions.Add(CoreTables.Post, topic);
    }

    /// <param name="Accounts">Those whose removal or merge can change it.</param>
    private sealed record Entry(SupportRequest Request, Guid[] Accounts);
}
