using Connect.Node.Moving;

namespace Connect.Importers.Forums;

internal enum OldRole
{
    /// <summary>The account was never activated or approved, or it was switched off. It reads no more than a guest.</summary>
    Inactive,
    Member,

    /// <summary>A moderator of the whole forum. Others are in <see cref="OldChannel.Moderators"/>.</summary>
    Moderator,
    Administrator,
}

/// <summary>An account of another forum, or the name under which a guest or a deleted account wrote.</summary>
/// <param name="Name">As people typed it to sign in, without escapes.</param>
internal sealed record OldPerson(string Key, string Name, DateTimeOffset Joined)
{
    /// <summary>What stands for the person in the address of their profile, if that is not the key.</summary>
    public string? Slug { get; init; }

    public OldRole Role { get; init; } = OldRole.Member;

    /// <summary>The hash in the form in which the board stores it, from <see cref="Connect.Node.Security.OldPasswordHash"/>.</summary>
    public string? Password { get; init; }

    public string? Mail { get; init; }

    public bool IsMailConfirmed { get; init; }

    /// <summary>The forum sent no more mail: the person had turned all of it off, or it bounced.</summary>
    public bool IsMailStopped { get; init; }

    public IReadOnlyList<OldSignIn> SignIns { get; init; } = [];

    /// <summary>Plain text.</summary>
    public string? About { get; init; }

    public OldFile? Avatar { get; init; }

    public OldBan? Ban { get; init; }
}

/// <summary>An account at another site with which a person signed in.</summary>
/// <param name="Subject">Its id at that site, which never changes. It is no name and no address.</param>
internal sealed record OldSignIn(OldProvider Provider, string Subject);

/// <param name="Until">Null if it does not end.</param>
/// <param name="MayRead">The person could still sign in and read, but not write.</param>
internal sealed record OldBan(DateTimeOffset? Until, string Reason, bool MayRead = false);

/// <summary>A group of people. Groups that only stand for all guests or all members are levels of <see cref="OldAudience"/>.</summary>
/// <param name="Members">The keys of its people, without those who have only applied.</param>
internal sealed record OldGroup(string Key, string Name, IReadOnlyCollection<string> Members)
{
    /// <summary>Plain text.</summary>
    public string About { get; init; } = "";

    /// <summary>Other members could not see that it exists.</summary>
    public bool IsHidden { get; init; }

    /// <summary>What stood beside the names of its members, as plain text.</summary>
    public string Title { get; init; } = "";

    /// <summary>Who could list its members; null if that is not known. The board shows the title to the same people.</summary>
    public OldAudience? ListedFor { get; init; }
}
