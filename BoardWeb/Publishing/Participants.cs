using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Publishing;

/// <summary>Finds and changes the participants of private conversations. Only participants can add others, and only themselves can
/// leave.</summary>
public sealed class Participants(AccountReader accounts, TopicReader topics, ReadAccess access, WriteBatcher writes)
{
    /// <summary>The maximum number of people in a conversation.</summary>
    public const int MaxPeople = 20;

    /// <summary>Finds the accounts with these names, except the user.</summary>
    /// <param name="names">Names separated by commas.</param>
    /// <returns>The accounts, or an error if there is none, if one does not exist, or if there are too many.</returns>
    public async Task<(IReadOnlyList<AccountView> People, string? Fault)> NamedAsync(
        string? names,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var wanted = (names ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Distinct().ToList();
        if (wanted.Count >= MaxPeople)
            return ([], T["TooManyPeople", MaxPeople]);
        var people = new List<AccountView>();
        foreach (var name in wanted)
        {
            var found = await accounts.NamedAsync(name.TrimStart('@'), cancel);
            if (found.Count == 0 || found[0].IsFromMails)
                return ([], T["SearchNoPerson", name]);
            people.Add(found[0]);
        }
        return ([.. people.Where(p => p.Id != Identity.AccountOf(user)).DistinctBy(p => p.Id)], null);
    }

    /// <summary>The participants of a conversation, also <see cref="Conversations.Moderators"/>; empty for other topics.</summary>
    public Task<IReadOnlySet<Guid>> PeopleAsync(Guid topic, CancellationToken cancel) => access.PeopleAsync(topic, cancel);

    /// <summary>The people in a conversation by name, without <see cref="Conversations.Moderators"/>; empty for other topics.</summary>
    public async Task<IReadOnlyList<AccountView>> OfAsync(Guid topic, CancellationToken cancel) =>
        [
            .. (
                await accounts.FindAsync([.. (await access.PeopleAsync(topic, cancel)).Where(p => p != Conversations.Moderators)], cancel)
            ).OrderBy(a => a.Name, StringComparer.CurrentCultureIgnoreCase),
        ];

    /// <summary>Adds people to a conversation. They can read all of its posts, and are notified.</summary>
    /// <returns>The result of the write, or why nobody was added.</returns>
    public async Task<(WriteResult? Result, Refusal? Refusal)> AddAsync(
        TopicView topic,
        string? names,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var (there, me) = (await access.PeopleAsync(topic.Id, cancel), Viewer.Of(user).Participant);
        if (me is not { } by || !there.Contains(by))
            return (null, new(StatusCodes.Status403Forbidden, T["OnlyParticipants"]));
        var (people, fault) = await NamedAsync(names, user, cancel);
        List<Guid> added = [.. people.Select(p => p.Id).Where(p => !there.Contains(p))];
        fault ??= people.Count == 0 ? T["NobodyNamed"] : null;
        if (there.Count + added.Count > MaxPeople)
            fault = T["TooManyPeople", MaxPeople];
        if (fault is not null)
            return (null, new(StatusCodes.Status422UnprocessableEntity, [("to", fault)]));
        if (added.Count == 0)
            return (WriteResult.Unchanged, null);
        var first = (await topics.OpeningAsync(topic.Id, cancel))?.Post ?? topic.Id;
        return (
            await writes.WriteAsync(
                new(next =>
                    [
                        .. added.SelectMany(p => Rows(next, topic.Id, first, p, by)),
                        .. NewRestriction.Of(writes, next, NewRestriction.Versions),
                    ]
                )
            ),
            null
        );
    }

    /// <summary>The user leaves a conversation, and cannot read it any more.</summary>
    public async Task<WriteResult> LeaveAsync(TopicView topic, ClaimsPrincipal user, CancellationToken cancel)
    {
        var me = Identity.AccountOf(user)!.Value;
        return (await access.PeopleAsync(topic.Id, cancel)).Contains(me)
            ? await writes.WriteAsync(new(next => [new NewParticipant(next(), topic.Id, me, false, me)]))
            : WriteResult.Unchanged;
    }

    /// <summary>The rows that add somebody. The notification about the conversation comes first, so that a mention in it is not a second
    /// one. Notifications about further posts follow because of the level.</summary>
    internal static IEnumerable<NewRow> Rows(Func<Guid> next, Guid topic, Guid firstPost, Guid person, Guid by)
    {
        yield return new NewParticipant(next(), topic, person, true, by);
        if (person == by || person == Conversations.Moderators)
            yield break;
        yield return new NewMention(next(), firstPost, firstPost, topic, person, by, NotificationKind.Conversation, "");
        yield return new NewNotificationLevel(next(), person, topic, NotificationLevel.Joined);
    }
}
