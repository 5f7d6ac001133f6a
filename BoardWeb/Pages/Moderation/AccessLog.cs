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
            (GroupProperty.Deleted, "") => T.Html("Log.Restored", about),
            (GroupProperty.Deleted, _) => T.Html("Log.Deleted", about),
            (GroupProperty.Members, var value) => value.Split(' ') switch
            {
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
