namespace Connect.Importers.Forums;

/// <summary>What people can follow.</summary>
internal enum OldSubject
{
    Topic,
    Channel,
    Tag,
}

/// <summary>The names are those of the board's notification levels.</summary>
internal enum OldInterest
{
    Follow,

    /// <summary>The person has chosen this for a topic, whatever they chose for its channel.</summary>
    Normal,
    Mute,
}

/// <summary>What a person follows or mutes. The person and the subject can be unknown, or left out.</summary>
/// <param name="Person">The key of the person.</param>
/// <param name="Key">The key of the topic or channel, or the name of the tag.</param>
internal sealed record OldSubscription(string Person, OldSubject Subject, string Key, OldInterest Interest);
