namespace Connect.Node.Tables;

/// <summary>The limits of the board that an import must keep too (docs/reference/limits.md). Lengths are in characters.</summary>
public static class BoardLimits
{
    /// <summary>Of an account or a group.</summary>
    public const int MaxName = 40;

    /// <summary>Of a channel or a topic.</summary>
    public const int MaxTitle = 200;

    /// <summary>What stands beside the names of a group's members.</summary>
    public const int MaxGroupTitle = 30;

    public const int MaxSlug = 64;

    /// <summary>The value of a decision, such as a description or a profile.</summary>
    public const int MaxValue = 400;

    public const int MaxReason = 200;

    /// <summary>The number of people that a right in a channel names.</summary>
    public const int MaxNamedPeople = 100;

    public const int MaxParticipants = 20;

    /// <summary>The number of tags of a topic.</summary>
    public const int MaxTags = 10;

    /// <summary>The template of a channel. It leaves most of a post to its author.</summary>
    public const int MaxTemplate = 4000;

    /// <summary>The number of saved replies, and the characters of each. The editor gets all of them at once.</summary>
    public const int MaxSavedReplies = 200,
        MaxReplyTitle = 100,
        MaxReplyBody = 8000;

    /// <summary>The number of choices of a poll.</summary>
    public const int MaxChoices = 50;

    /// <summary>The question of a poll, or one of its choices.</summary>
    public const int MaxPollText = 255;

    /// <summary>The number of channels in the list of all channels.</summary>
    public const int MaxListedChannels = 500;
}
