namespace Connect.BoardWeb.Forum.Access;

/// <summary>Who can read a topic at one time.</summary>
/// <param name="IfShown">By its channel and its own audience.</param>
/// <param name="Reach">The same on a board that can be closed to guests, and without the lists that anybody can join.</param>
internal sealed record TopicReaders(Guid Channel, ChannelAudience IfShown, ChannelAudience Reach)
{
    /// <summary>The decision that hides it; null if it is shown.</summary>
    public Guid? HiddenBy { get; init; }

    /// <summary>Like <see cref="Reach"/>, but a hidden topic has only the moderators of its channel, and no deleted group is
    /// named.</summary>
    public ChannelAudience Actual { get; init; } = Reach;

    /// <summary>It has further readers, if it counts as shown at both times.</summary>
    public bool IsMoreOpenThan(TopicReaders then) => IfShown.Exceeds(then.IfShown) || Reach.Exceeds(then.Reach);

    /// <summary>Those further readers are all members, or guests. People who were admitted by name or group do not count.</summary>
    public bool IsPublishedSince(TopicReaders then) => IsPublished(then.IfShown, IfShown) || IsPublished(then.Reach, Reach);

    /// <summary>For a hidden topic. The moderators of its channel can include somebody who was no reader then. Or they could publish what
    /// was private then, because they may show a topic that was opened before it was hidden.</summary>
    public bool ExceedsWhileHidden(TopicReaders then) =>
        (Actual.Lists?.All(list => list.Count > 0) == true && Actual.Exceeds(then.Reach))
        || (then.HiddenBy != HiddenBy && IsPublishedSince(then));

    /// <summary>What was taken away then would get further readers, at the latest when the topic is shown. If the same decision still
    /// hides it, that is left to the question for showing it.</summary>
    public bool Exceeds(TopicReaders then) =>
        IsMoreOpenThan(then) || (then.HiddenBy is not null && then.HiddenBy != HiddenBy && IfShown.Audience < Audience.Moderators);

    private static bool IsPublished(ChannelAudience before, ChannelAudience after) =>
        after.Audience <= Audience.Members && after.Exceeds(before);
}
