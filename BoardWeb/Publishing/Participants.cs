using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Reading.Messages;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Publishing;

/// <summary>Finds and changes the participants of private conversations. Only participants can add others, and only themselves can
/// leave. Somebody who has left can only be asked back.</summary>
public sealed class Participants(
    AccountReader accounts,
    TopicReader topics,
    ReadAccess access,
    ParticipantHistory history,
    Addressees addressees,
    MessagesToStaff toStaff,
    NewMembers members,
    WriteBatcher writes
)
{
    /// <summary>Asks somebody back into a conversation. It shows nothing of it, because they cannot read it yet.</summary>
    public static readonly NoticeKind Invitation = new(
        "invited",
        () => T["Messages"],
        () => T["NotifiedInvited"],
        (topic, _) => $"/messages/{topic}/rejoin"
    )
    {
        IsPersonal = true,
    };

    /// <summary>The recipients of a new conversation, as <see cref="Addressees.NamedAsync"/> finds them.</summary>
    public Task<NamedAddressees> NamedAsync(string? names, ClaimsPrincipal user, CancellationToken cancel) =>
        addressees.NamedAsync(names, user, [], cancel);

    /// <inheritdoc cref="Addressees.WhyNotHeldAsync"/>
    public Task<Refusal?> WhyNotWriteAsync(ClaimsPrincipal user, IEnumerable<Guid> people, CancellationToken cancel) =>
        addressees.WhyNotHeldAsync(user, "body", people, cancel);

    /// <inheritdoc cref="Addressees.AreStaffAsync"/>
    public Task<bool> AreStaffAsync(ClaimsPrincipal user, IEnumerable<Guid> people, CancellationToken cancel) =>
        addressees.AreStaffAsync(user, people, cancel);

    /// <summary>The participants of a conversation, also <see cref="Conversations.Moderators"/>; empty for other topics.</summary>
    public Task<IReadOnlySet<Guid>> PeopleAsync(Guid topic, CancellationToken cancel) => access.PeopleAsync(topic, cancel);

    /// <summary>The people in a conversation by name, without <see cref="Conversations.Moderators"/>; empty for other topics.</summary>
    public async Task<IReadOnlyList<AccountView>> OfAsync(Guid topic, CancellationToken cancel) =>
        [.. (await OfAsync([topic], cancel))[topic]];

    /// <summary>The same for several conversations, with one query.</summary>
    public async Task<ILookup<Guid, AccountView>> OfAsync(IEnumerable<Guid> conversations, CancellationToken cancel)
    {
        var people = new List<(Guid Topic, Guid Person)>();
        foreach (var topic in conversations)
            people.AddRange((await access.PeopleAsync(topic, cancel)).Where(p => p != Conversations.Moderators).Select(p => (topic, p)));
        return (await accounts.FindAsync([.. people.Select(p => p.Person).Distinct()], cancel))
            .OrderBy(a => a.Name, StringComparer.CurrentCultureIgnoreCase)
            .Join(people, a => a.Id, p => p.Person, (a, p) => (p.Topic, Account: a))
            .ToLookup(p => p.Topic, p => p.Account);
    }

    /// <summary>Adds people to a conversation. They can read all of its posts, and are notified. People who have left are invited
    /// instead, once for each time that they leave.</summary>
    public async Task<Outcome> AddAsync(TopicView topic, string? names, ClaimsPrincipal user, CancellationToken cancel)
    {
        var (there, me) = (await access.PeopleAsync(topic.Id, cancel), Viewer.Of(user).Participant);
        if (me is not { } by || !there.Contains(by))
            return Refusal.Forbidden(T["OnlyParticipants"]);
        var named = await addressees.NamedAsync(names, user, there, cancel);
        var (people, fault) = named;
        List<Guid> added = [.. people.Select(p => p.Id).Where(p => !there.Contains(p))];
        fault ??= people.Count == 0 ? T["NobodyNamed"] : null;
        if (fault is not null)
            return Refusal.Invalid("to", fault);
        if (await addressees.WhyNotHeldAsync(user, "to", added, cancel) is { } held)
            return held;
        var known = await history.CurrentAsync(topic.Id, cancel);
        List<Guid> coming = [.. added, .. known.Where(p => p.IsInvited).Select(p => p.Person), by];
        var left = known.Where(p => !p.IsPresent && added.Remove(p.Person)).ToList();
        left.RemoveAll(p => p.IsInvited);
        if (added.Count + left.Count == 0)
            return await writes.WriteAsync(Write.Nothing);
        fault = await addressees.WhyNotJoinAsync(topic.Id, named.HiddenGroups, coming, cancel)
            ?? await toStaff.WhyNotAddAsync(user, topic, coming, cancel);
        if (fault is not null)
            return Refusal.Invalid("to", fault);
        if (await members.CountAsync(user, "to", cancel) is { } tooOften)
            return tooOften;
        var first = (await topics.OpeningAsync(topic.Id, cancel))?.Post ?? topic.Id;
        return await writes.WriteAsync(
            new(next =>
                [
                    .. added.SelectMany(p => Rows(next, topic.Id, first, p, by)),
                    .. Addressees.Rows(next, topic.Id, named.HiddenGroups, by),
                    .. left.SelectMany(p =>
                        new NewRow[]
                        {
                            new NewParticipant(next(), topic.Id, p.Person, false, by),
                            new NewMention(next(), topic.Id, topic.Id, topic.Id, p.Person, by, Invitation.Name, ""),
                        }
                    ),
                ]
            )
        );
    }

    /// <summary>The user leaves a conversation, and cannot read it any more.</summary>
    public async Task<WriteResult> LeaveAsync(TopicView topic, ClaimsPrincipal user, CancellationToken cancel)
    {
        var me = Identity.AccountOf(user)!.Value;
        return (await history.CurrentAsync(topic.Id, cancel)).Exists(p => p.Person == me && p.IsPresent)
            ? await writes.WriteAsync(new(next => [new NewParticipant(next(), topic.Id, me, false, me)]))
            : await writes.WriteAsync(Write.Nothing);
    }

    /// <summary>The people who were asked back into a conversation, and have not agreed yet.</summary>
    public async Task<IReadOnlyList<AccountView>> InvitedAsync(Guid topic, CancellationToken cancel) =>
        await accounts.FindAsync([.. (await history.CurrentAsync(topic, cancel)).Where(p => p.IsInvited).Select(p => p.Person)], cancel);

    /// <summary>The user's row if they take part or are asked back; else null.</summary>
    public async Task<Participation?> FindOwnAsync(Guid topic, ClaimsPrincipal user, CancellationToken cancel) =>
        (await history.CurrentAsync(topic, cancel)).Find(p => p.Person == Viewer.Of(user).Participant && (p.IsPresent || p.IsInvited));

    /// <summary>The user agrees to come back. Repeating the call changes nothing.</summary>
    public async Task<Outcome> RejoinAsync(Guid topic, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (await FindOwnAsync(topic, user, cancel) is not { } own)
            return Refusal.NotFound(T["TopicNotFound"]);
        if (own.IsPresent)
            return await writes.WriteAsync(Write.Nothing);
        var present = (await history.CurrentAsync(topic, cancel)).Count(p => p.IsPresent);
        if (present >= Addressees.LimitOf(present))
            return Refusal.Conflict(T["TooManyPeople", Addressees.LimitOf(present)]);
        return await writes.WriteAsync(new(next => [new NewParticipant(next(), topic, own.Person, true, own.Person)]));
    }

    /// <summary>The rows that add somebody. The notification about the conversation comes first, so that a mention in it is not a second
    /// one. Notifications about further posts follow because of the level.</summary>
    internal static IEnumerable<NewRow> Rows(Func<Guid> next, Guid topic, Guid firstPost, Guid person, Guid by)
    {
        yield return new NewParticipant(next(), topic, person, true, by);
        if (person == Conversations.Moderators)
            yield return new NewMention(next(), firstPost, firstPost, topic, person, by, NotificationKind.Moderators, "");
        if (person == by || person == Conversations.Moderators)
            yield break;
        yield return new NewMention(next(), firstPost, firstPost, topic, person, by, NotificationKind.Conversation, "");
        yield return new NewNotificationLevel(next(), person, topic, NotificationLevel.Joined);
    }
}
