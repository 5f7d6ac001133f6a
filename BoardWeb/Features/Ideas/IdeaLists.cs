using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Lists;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>An idea or a request, as one reader sees it in a list.</summary>
/// <param name="Wait">Null unless it is a request that needs a reply.</param>
public sealed record ListedIdea(TopicRow Row, Idea Idea, Ballot Ballot, RequestWait? Wait)
{
    public DateTimeOffset? WaitingSince => Wait is null ? null : Uuid7.TimeOf(Wait.Since);

    /// <summary>Its row with the assignee.</summary>
    public TopicRow RowWithWork(bool showsWait)
    {
        var assignee = Idea.Assignee is { } person ? new RecentAuthor(person.Id, person.Name) : null;
        if (!showsWait || Wait is null)
            return Row with { Work = new(assignee, null) };
        var text = Wait.IsAgain ? T["Ideas.WroteAgain", Row.Topic.Author] : T["Ideas.Asked", Row.Topic.Author];
        return Row with { Work = new(assignee, (text, Uuid7.TimeOf(Wait.Since))) };
    }
}

/// <param name="Count">The number of topics on all pages.</param>
/// <param name="Next">The cursor, if another page follows.</param>
public sealed record IdeaPage(IReadOnlyList<ListedIdea> Items, int Count, Guid? Next);

/// <summary>Lists ideas and requests. It begins with the topics that the reader can see, so no other one changes a count or a
/// page.</summary>
public sealed class IdeaLists(
    IdeaDirectory ideas,
    SupportRequests requests,
    IdeaVotes votes,
    TopicDirectory directory,
    TopicReader topics,
    TopicRows rows,
    MergedAccounts merged
)
{
    private static readonly string[] Views = [.. IdeaKinds.Statuses, IdeaChannels.Mine, IdeaChannels.NeedsReply];

    /// <summary>The error in the name of a view, or null. Without a view, a list has all that is not finished.</summary>
    public static string? FaultOf(string? view) =>
        view is null || Views.Contains(view) ? null : T["Ideas.ChooseOneOf", string.Join(", ", Views)];

    /// <summary>As of the feed's last step.</summary>
    public bool HasAssigned(ClaimsPrincipal user) => ideas.IsUsed && AssignedTo(user).Any();

    /// <summary>The length of a channel's queue, as of the feed's last step.</summary>
    public int CountWaiting(ChannelView channel, Viewer viewer) => WaitingIn(channel, viewer).Count();

    /// <summary>The queue begins with the longest wait. In other views, pinned topics come first. Ideas follow by their votes, and requests
    /// by their latest post.</summary>
    public async Task<IdeaPage> OfAsync(
        ChannelView channel,
        string? view,
        ClaimsPrincipal user,
        Guid? after,
        int limit,
        CancellationToken cancel
    )
    {
        var table = await directory.CurrentAsync(cancel);
        if (view == IdeaChannels.NeedsReply)
            return await QueueAsync(channel, user, after, limit, cancel);
        var places = WithSubchannels(channel, user).Select(each => each.Id);
        var found =
            view == IdeaChannels.Mine
                ? AssignedTo(user).Where(topic => places.Contains(table.ChannelOf(topic)))
                : places
                    .SelectMany(id => table.Pinned(id, user, table.Count).Concat(table.Recent(id, user, null, table.Count)))
                    .Select(place => place.Topic)
                    .Where(topic => view is null ? ideas.NeedsWork(table.ListedEntryOf(topic)) : ideas.StatusOf(topic) == view);
        return await PageAsync(found, byVotes: channel.Extra == IdeaChannels.Ideas, user, after, limit, cancel);
    }

    /// <summary>The unfinished topics of all channels that the user takes care of.</summary>
    public async Task<IdeaPage> AssignedAsync(ClaimsPrincipal user, Guid? after, int limit, CancellationToken cancel)
    {
        await directory.CurrentAsync(cancel);
        return await PageAsync(AssignedTo(user), byVotes: false, user, after, limit, cancel);
    }

    /// <summary>Topics in other kinds of channels are left out.</summary>
    public async Task<List<ListedIdea>> DescribeAsync(IReadOnlyList<TopicView> found, ClaimsPrincipal user, CancellationToken cancel)
    {
        await directory.CurrentAsync(cancel);
        return
        [
            .. from row in await rows.OfAsync(found, user, cancel)
            let idea = Idea.Of(row.Topic)
            where idea is not null
            let wait = ideas.RequestOf(row.Topic.Id)?.Wait
            select new ListedIdea(row, idea, IdeaDetails.BallotOf(votes, row.Topic, row.Channel, user), wait),
        ];
    }

    private static IEnumerable<ChannelView> WithSubchannels(ChannelView channel, Viewer viewer) =>
        channel.SubchannelsOf(viewer).Where(each => each.Kind == channel.Kind).Append(channel);

    private IEnumerable<(Guid Since, Guid Topic)> WaitingIn(ChannelView channel, Viewer viewer)
    {
        var places = WithSubchannels(channel, viewer)
            .Where(each => each is { IsArchived: false, IsDeleted: false } && each.Extra == IdeaChannels.Support)
            .Select(each => each.Id)
            .ToList();
        return requests.WaitingIn(places, viewer);
    }

    /// <param name="after">The beginning of a wait. It stays valid when that topic gets its reply.</param>
    private async Task<IdeaPage> QueueAsync(ChannelView channel, ClaimsPrincipal user, Guid? after, int limit, CancellationToken cancel)
    {
        var (count, page) = (0, new List<(Guid Since, Guid Topic)>());
        foreach (var waiting in WaitingIn(channel, user))
        {
            count++;
            if (page.Count <= limit && waiting.Since > after.GetValueOrDefault())
                page.Add(waiting);
        }
        var views = await topics.FindAsync([.. page.Take(limit).Select(each => each.Topic)], user, cancel);
        return new(await DescribeAsync(views, user, cancel), count, page.Count > limit ? page[limit - 1].Since : null);
    }

    private IEnumerable<Guid> AssignedTo(Viewer viewer) =>
        from account in viewer.Account is { } me ? merged.WithParts(me) : []
        from topic in ideas.AssignedTo(account)
        where ideas.NeedsWork(directory.Known.ListedEntryOf(topic))
        where directory.Known.ShownEntryOf(viewer, topic) is { Readers: not null } entry && ideas.KindOf(entry.Channel) is not null
        select topic;

    private async Task<IdeaPage> PageAsync(
        IEnumerable<Guid> found,
        bool byVotes,
        ClaimsPrincipal user,
        Guid? after,
        int limit,
        CancellationToken cancel
    )
    {
        var viewer = Viewer.Of(user);
        // A late reply can show a merged topic again, but its votes count for the other one.
        var all = found
            .Distinct()
            .Where(topic => !byVotes || !ideas.IsMerged(topic))
            .Select(RankOf)
            .Where(rank => rank is not null)
            .Select(rank => rank!.Value)
            .ToList();
        // If the last topic of the previous page is gone, the list begins again, so that nothing is left out.
        var start = after is { } last ? RankOf(last) : null;
        var page = all.Where(rank => start is null || rank.CompareTo(start.Value) < 0).OrderDescending().Take(limit + 1).ToList();
        var views = await topics.FindAsync([.. page.Take(limit).Select(rank => rank.Topic)], viewer, cancel);
        return new(await DescribeAsync(views, user, cancel), all.Count, page.Count > limit ? page[limit - 1].Topic : null);

        (bool Pinned, int Votes, Guid? Activity, Guid Topic)? RankOf(Guid topic)
        {
            if (directory.Known.ShownEntryOf(viewer, topic) is not { } entry)
                return null;
            return byVotes ? (entry.Pinned, votes.CountOf(topic), null, topic) : (entry.Pinned, 0, entry.Latest, topic);
        }
    }
}
