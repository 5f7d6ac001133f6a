using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>How the log describes decisions on groups, and on who can read and write in a channel.</summary>
internal static class AccessLog
{
    /// <param name="about">The link to the subject.</param>
    /// <returns>Null for other decisions.</returns>
    public static IHtmlContent? Words(Decision decision, object about, GroupTable groups) =>
        (decision.Property, decision.Value) switch
        {
            (GroupProperty.Name, var name) => T.Html("Log.GroupNamed", about, name),
            (GroupProperty.Description, _) => T.Html("Log.Described", about),
            (GroupProperty.Visibility, var who) => T.Html("Log.Audience", about, OfGroup(who)),
            (GroupProperty.MemberList, var who) => T.Html("Log.GroupMemberList", about, OfGroup(who)),
            (GroupProperty.Mention, var who) => T.Html("Log.GroupMention", about, OfGroup(who)),
            (GroupProperty.Messages, var who) => T.Html("Log.GroupMessages", about, OfGroup(who)),
            (GroupProperty.Joining, var how) => T.Html("Log.GroupJoining", about, Group.TextOf(Group.JoiningNamed(how) ?? Joining.Closed)),
            (GroupProperty.Title, "") => T.Html("Log.GroupNoTitle", about),
            (GroupProperty.Title, var title) => T.Html("Log.GroupTitle", about, title),
            var (property, value) when GroupProperty.IsOfGroup(property) && NamedPeople.AccountOf(value) is { } account => OfPerson(
                decision,
                account,
                about
            ),
            (GroupProperty.Deleted, "") => T.Html("Log.Restored", about),
            (GroupProperty.Deleted, _) => T.Html("Log.Deleted", about),
            (GroupProperty.Members, var value) => value.Split(' ') switch
            {
                ["1", "0", var person] when person == $"{decision.ById}" => T.Html("Log.GroupJoined", about),
                ["1", "0", var person] => T.Html("Log.PersonAdded", about, person),
                ["0", "1", var person] when person == $"{decision.ById}" => T.Html("Log.GroupLeft", about),
                ["0", "1", var person] => T.Html("Log.PersonRemoved", about, person),
                [var added, var removed] => T.Html("Log.GroupMembers", about, added, removed),
                _ => null,
            },
            (DecisionProperty.ChannelAudience, var value) when ChannelRules.Parse(value) is (var who, not null) => T.Html(
                "Log.Subchannel",
                about,
                T[$"Audience.{who}"]
            ),
            (ChannelRules.Openers, var who) => T.Html("Log.Openers", about, T[$"Audience.{Audiences.Of(who)}"]),
            (ChannelRules.Writers, var who) => T.Html("Log.Writers", about, T[$"Audience.{Audiences.Of(who)}"]),
            var (property, value) when IsAboutNamed(property) => NamedPeople.AccountOf(value) is { } id
                ? OfNamed(id, value[0] == NamedPeople.Added, ListOf(property, about), groups)
                : null,
            _ => null,
        };

    private static bool IsAboutNamed(string property) =>
        NamedPeople.IsProperty(property)
        || NamedPeople.IsProperty(property, NamedPeople.OfModerators)
        || ChannelRules.IsAboutWriting(property);

    /// <summary>For a decision on an owner, or on a request to join.</summary>
    private static IHtmlContent OfPerson(Decision decision, Guid account, object about) =>
        (NamedPeople.IsProperty(decision.Property, GroupProperty.OfOwners), decision.Value[0] == NamedPeople.Added) switch
        {
            (true, true) => T.Html("Log.GroupOwnerAdded", about, account),
            (true, false) => T.Html("Log.GroupOwnerRemoved", about, account),
            (false, true) when account != decision.ById => T.Html("Log.GroupReopened", about, account),
            (false, true) => T.Html("Log.GroupAsked", about),
            _ when account == decision.ById => T.Html("Log.GroupWithdrawn", about),
            _ => T.Html("Log.GroupDeclined", about, account),
        };

    private static string OfGroup(string who) => T[$"Audience.Group.{Group.AudienceNamed(who) ?? Audience.Moderators}"];

    private static object ListOf(string property, object channel)
    {
        if (NamedPeople.IsProperty(property))
            return channel;
        if (NamedPeople.IsProperty(property, NamedPeople.OfModerators))
            return T.Html("Log.ModeratorsOf", channel);
        return NamedPeople.IsProperty(property, NamedPeople.OfOpeners)
            ? T.Html("Log.OpenersOf", channel)
            : T.Html("Log.WritersOf", channel);
    }

    private static IHtmlContent OfNamed(Guid id, bool isAdded, object list, GroupTable groups) =>
        (groups.Find(id), isAdded) switch
        {
            (null, true) => T.Html("Log.PersonAdded", list, id),
            (null, false) => T.Html("Log.PersonRemoved", list, id),
            ({ } group, true) => T.Html("Log.GroupAdded", list, group.Address, group.Name),
            ({ } group, false) => T.Html("Log.GroupRemoved", list, group.Address, group.Name),
        };
}
