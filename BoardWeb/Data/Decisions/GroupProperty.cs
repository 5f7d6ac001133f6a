using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>The properties of a group. It has no row of its own, and exists as soon as it has a name.</summary>
public static class GroupProperty
{
    public const string Name = GroupKinds.Name,
        Description = GroupKinds.About;

    /// <summary>Who can see the group, see its members, and mention it. The values are those of <c>Group.NameOf</c>.</summary>
    public const string Visibility = GroupKinds.Visibility,
        MemberList = GroupKinds.MemberList,
        Mention = GroupKinds.Mention;

    /// <summary>Who can send it a private message, with the same values.</summary>
    public const string Messages = GroupKinds.Messages;

    /// <summary>How people get in: <c>closed</c>, <c>request</c> or <c>open</c>.</summary>
    public const string Joining = GroupKinds.Joining;

    /// <summary>What stands beside the names of its members; empty for nothing.</summary>
    public const string Title = GroupKinds.Title;

    /// <summary>The beginnings of the properties for each owner, and for each person who asks to join, as in <c>NamedPeople</c>.</summary>
    public const string OfOwners = GroupKinds.OfOwners,
        OfRequests = GroupKinds.OfRequests;

    /// <summary><see cref="DecisionProperty.Yes"/>; empty if it was restored.</summary>
    public const string Deleted = GroupKinds.Deleted;

    /// <summary>Its members have changed: the numbers of added and of removed people, and the account if it is only one. It is the last
    /// row of each such transaction, so that everything which depends on decisions is outdated after the members have arrived.</summary>
    public const string Members = GroupKinds.Members;

    /// <summary>Those that describe the group.</summary>
    public static readonly IReadOnlyList<string> Settings =
    [
        Name,
        Description,
        Visibility,
        MemberList,
        Mention,
        Messages,
        Joining,
        Title,
        Deleted,
    ];

    /// <summary>True for the <see cref="Settings"/>, owners and requests.</summary>
    public static bool IsOfGroup(string property) =>
        Settings.Contains(property)
        || property.StartsWith(OfOwners, StringComparison.Ordinal)
        || property.StartsWith(OfRequests, StringComparison.Ordinal);
}
