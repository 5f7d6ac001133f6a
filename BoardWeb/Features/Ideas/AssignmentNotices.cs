using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Tells people that their <see cref="Assignment"/> has ended, or that this was undone. All nodes compute the same cause for a
/// notification, and readers show each cause once.</summary>
internal sealed class AssignmentNotices(
    IdeaDirectory ideas,
    TopicDirectory directory,
    AssignmentEndings assignments,
    CommitmentEnds endings,
    BoardDatabase database,
    WriteBatcher writes,
    SenderSelection sender,
    TimeProvider time
) : IJobSource
{
    public static readonly NoticeKind Ended = new("assign-off", () => T["ATopic"], () => T["Ideas.NotifiedEnded"], (_, id) => $"/t/{id}")
    {
        CallsBack = true,
    };

    public static readonly NoticeKind Resumed = Ended with { Name = "assign-on", Text = () => T["Ideas.NotifiedResumed"] };

    /// <summary>The number of topics in one query.</summary>
    private const int AtOnce = 200;

    /// <summary>The topics whose assignees know this state.</summary>
    private HashSet<TopicState> _told = [];

    public IEnumerable<Job> Jobs => [Job.Every("assignments", TimeSpan.FromMinutes(1), RunAsync)];

    private static Guid CauseOf(Assignment assignment, EndingNews news) =>
        Uuid7.Named(news.Since, $"{KindOf(news).Name} {assignment.Topic} {assignment.Person}");

    private static NoticeKind KindOf(EndingNews news) => news.HasEnded ? Ended : Resumed;

    private async Task RunAsync(CancellationToken cancel)
    {
        if (!sender.IsThisNode || writes.Closed is not null)
            return;
        var present = ideas.AssignedSince(time.GetUtcNow() - CommitmentEnd.MaxAge).Select(StateOf).ToHashSet();
        HashSet<Guid> waiting = [];
        foreach (var some in present.Except(_told).Select(state => state.Topic).Chunk(AtOnce))
            waiting.UnionWith(await NotifyAsync(some, cancel));
        present.RemoveWhere(state => waiting.Contains(state.Topic));
        _told = present;
    }

    private TopicState StateOf(Guid topic) =>
        new(
            topic,
            ideas.AssignmentOf(topic),
            ideas.StatusOf(topic),
            ideas.KindOf(directory.Known.ChannelOf(topic)),
            directory.Known.ListedEntryOf(topic)?.Hidden
        );

    /// <returns>The topics with an ending that is too recent.</returns>
    private async Task<IEnumerable<Guid>> NotifyAsync(Guid[] topics, CancellationToken cancel)
    {
        await endings.RecordUpgradeAsync(cancel);
        var (since, now) = (await endings.SinceAsync(cancel), time.GetUtcNow());
        var all = (await assignments.OfAsync(topics, cancel)).FindAll(each => !(each.Ending?.At < since));
        var isWaiting = all.ToLookup(each => each.Ending?.IsSettledAt(now) == false);
        var settled = isWaiting[false].ToList();
        var told = await endings.ToldAsync(settled.Select(each => each.Person), topics, (Ended, Resumed), cancel);
        var rows = settled.SelectMany(each => each.Decisions.Select(d => d.Id).Append(each.Ending?.Id ?? Guid.Empty));
        var known = await NotifiedAsync(rows, cancel);
        var due = (
            from each in settled
            where each.Ending is null || !known.Contains((each.Ending.Id, each.Person))
            let committed = each.Decisions.FindLast(d => d.ById == each.Person || known.Contains((d.Id, each.Person))) ?? each.Decisions[0]
            let news = CommitmentEnd.NewsFor(each.Person, committed.Id, each.Ending, told.GetValueOrDefault((each.Person, each.Topic)))
            where news is not null
            select (each.Topic, each.Person, Kind: KindOf(news), Cause: CauseOf(each, news))
        ).ToList();
        var written = await NotifiedAsync(due.Select(notice => notice.Cause), cancel);
        foreach (var (topic, person, kind, cause) in due.Where(notice => !written.Contains((notice.Cause, notice.Person))))
            if ((await endings.ReadersAsync([person], viewer => directory.Known.IsOpenTo(viewer, topic), cancel)).Count > 0)
                await writes.WriteAsync(new(next => [kind.For(next(), person, cause).With("named", $"{topic}")]));
        return isWaiting[true].Select(each => each.Topic);
    }

    /// <summary>Who has a notification about which of these decisions or causes.</summary>
    private async Task<HashSet<(Guid Row, Guid Person)>> NotifiedAsync(IEnumerable<Guid> rows, CancellationToken cancel)
    {
        if (string.Join(',', rows.Distinct().Select(id => $"0x{id:N}")) is not { Length: > 0 } ids)
            return [];
        var sql = $"SELECT text_id, account_id FROM mention WHERE text_id IN ({ids})";
        var found = await database.ReadAsync(c => c.QueryOnce<(byte[] Row, byte[] Person)>(sql), cancel);
        return [.. found.Select(row => (Ids.Of(row.Row), Ids.Of(row.Person)))];
    }

    /// <summary>All that can end an assignment, from memory.</summary>
    /// <param name="IsHidden">Null if the topic is in no list.</param>
    private sealed record TopicState(Guid Topic, Guid Assignment, string Status, string? Kind, bool? IsHidden);
}
