using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Votes, and sets the status and the assignee. Pages and the API share these rules.</summary>
public sealed class IdeaWriter(
    TopicReader topics,
    ChannelReader channels,
    IdeaDirectory ideas,
    IdeaVotes votes,
    ChannelPeople people,
    AccountReader accounts,
    MergedAccounts merged,
    Commitments commitments,
    DecisionWriter decisions,
    WriteBatcher writes,
    ChangeFeed feed
)
{
    public static Refusal OtherChannel => Refusal.Conflict(T["Ideas.OtherChannel"]);

    /// <summary>All members who read it can then vote, also those who may not reply.</summary>
    public static bool TakesVotes(TopicView topic, ChannelView? channel) => WhyNoVotes(topic, channel) is null;

    /// <summary>Moderators can set the status, and the assignee.</summary>
    public Refusal? WhyNotStatus(ClaimsPrincipal user, TopicView topic) =>
        MaySetStatus(user, topic) && !topic.IsConversation ? null : Refusal.Forbidden(T["Ideas.OnlyAssignee"]);

    /// <summary>Repeating a call changes nothing. A vote can also be taken back after voting has ended.</summary>
    public async Task<Outcome> VoteAsync(ClaimsPrincipal user, Guid id, bool gives, CancellationToken cancel)
    {
        if (await topics.FindAsync(id, user, cancel) is not { } topic)
            return Refusal.NotFound(T["TopicNotFound"]);
        var channel = await channels.FindAsync(topic.Channel, user, cancel);
        if (channel?.Extra != IdeaChannels.Ideas)
            return Refusal.Conflict(T["Ideas.NoVotesHere"]);
        if (gives && WhyNoVotes(topic, channel) is { } ended)
            return Refusal.Forbidden(ended);

        await feed.CurrentAsync(cancel);
        var me = Identity.AccountOf(user)!.Value;
        var own = votes.Of(topic.Id, me).ToList();
        var given = own.Where(vote => vote.IsGiven).Select(vote => vote.Topic).ToList();
        if (gives == (given.Count > 0))
            return await writes.WriteAsync(Write.Nothing);
        return await writes.WriteAsync(
            new(next => [.. given.Union([topic.Id]).Select(each => new NewRow(next(), IdeaVotes.Declaration, [each, me, gives]))])
            {
                After = own.Select(vote => vote.Id).DefaultIfEmpty().Max(), // it can be that of a merged account
            }
        );
    }

    /// <param name="status">Null leaves it as it is.</param>
    /// <param name="assignee">A name or an id. Empty for nobody, and null leaves it as it is. Whether that person can read the topic
    /// changes no answer, because moderators of a channel do not know all its readers.</param>
    public async Task<Outcome> ChangeAsync(ClaimsPrincipal user, Guid id, string? status, string? assignee, CancellationToken cancel)
    {
        if (await topics.FindAsync(id, user, cancel) is not { } topic)
            return Refusal.NotFound(T["TopicNotFound"]);
        if (WhyNotStatus(user, topic) is { } refusal)
            return refusal;
        if (await channels.FindAsync(topic.Channel, user, cancel) is not { } channel || !IdeaChannels.Is(channel.Kind))
            return OtherChannel;
        if (TopicRules.WhyFrozen(channel, user) is { } frozen)
            return Refusal.Closed(frozen);
        if (status is not null && !IdeaKinds.Statuses.Contains(status))
            return Refusal.Invalid("status", T["Ideas.ChooseOneOf", string.Join(", ", IdeaKinds.Statuses)]);
        var name = assignee?.Trim();
        var person = string.IsNullOrEmpty(name) ? null : await FindPersonAsync(name, cancel);
        if (name is not null && !user.May(IdeaKinds.Triage, topic))
        {
            // A program can send the assignee back as it has read it.
            if (person != Identity.AccountOf(user))
                return Refusal.Forbidden(T["Ideas.OnlyModeratorsAssign"]);
            (name, person) = (null, null);
        }
        if (person is null && !string.IsNullOrEmpty(name))
            return Refusal.Invalid("assignee", T["Ideas.NoPerson", name]);

        await feed.CurrentAsync(cancel);
        // Notifications of decisions are also shown for topics that are hidden from their recipient.
        var isShown = !(topic.IsHidden || topic.IsHeld || topic.IsEmpty);
        var tellsVoters = isShown && status is not null;
        var followers = tellsVoters ? await commitments.FollowersAsync(topic.Id, cancel) : [];
        List<Change> changes = [];
        // A post or an accepted answer can have replaced the stored status. Setting it again is a change like any other.
        if (status is not null && (status != ideas.StatusOf(topic.Id) || status != IdeaKinds.StatusIn(topic.State.Text(IdeaKinds.Status))))
        {
            var change = new Change(topic.Id, IdeaKinds.Status, status == IdeaKinds.Open ? "" : status, isShown ? topic.AuthorId : null);
            changes.Add(change with { AlsoTells = followers, After = topic.LastPost });
        }
        var wanted = person is { } chosen ? DecisionProperty.IdText(chosen) : name;
        foreach (var change in DecisionWriter.Text(topic.Id, IdeaKinds.Assignee, topic.State.Text(IdeaKinds.Assignee) ?? "", wanted))
            changes.Add(change with { Tells = isShown ? person : null });
        return await decisions.SaveAsync(user, null, changes);
    }

    private static string? WhyNoVotes(TopicView topic, ChannelView? channel) =>
        topic switch
        {
            _ when channel is not { IsDeleted: false } => T["ChannelDeleted"],
            { IsHeld: true } => T["Ideas.NoVotesHeld"],
            { IsMerged: true } => T["Ideas.NoVotesMerged"],
            _ when Idea.IsFinished(IdeaKinds.StatusIn(topic.State.Text(IdeaKinds.Status))) => T["Ideas.NoVotesFinished"],
            { IsLocked: true } => T["Ideas.NoVotesLocked"],
            _ when channel is { IsArchived: true } => T["Ideas.NoVotesArchived"],
            _ => null,
        };

    private bool MaySetStatus(ClaimsPrincipal user, TopicView topic) =>
        user.May(IdeaKinds.SetStatus, topic)
        || (Viewer.Of(user).IsNamedFor(IdeaKinds.SetStatus, topic, merged) && TokenScopes.WhyLacking(user, TokenScopes.Writing) is null);

    private async Task<Guid?> FindPersonAsync(string name, CancellationToken cancel) =>
        await accounts.FindAsync((await people.FindAsync([name], cancel)).People ?? [], cancel) is [{ IsClosed: false } account]
            ? account.MergedInto?.Id ?? account.Id
            : null;
}
