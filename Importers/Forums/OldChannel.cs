namespace Connect.Importers.Forums;

/// <summary>A forum, category or main tag. Channels can be nested to any depth.</summary>
/// <param name="Readers">Who could read its topics. The effect of its parents is included.</param>
internal sealed record OldChannel(string Key, string Title, OldAudience Readers)
{
    /// <summary>What stands for it in addresses, if that is not the key.</summary>
    public string? Slug { get; init; }

    /// <summary>The key of its parent.</summary>
    public string? Parent { get; init; }

    /// <summary>Plain text.</summary>
    public string Description { get; init; } = "";

    /// <summary>Who could start topics; null for all readers with an account.</summary>
    public OldAudience? Openers { get; init; }

    /// <summary>Who could reply; null for all readers with an account.</summary>
    public OldAudience? Writers { get; init; }

    /// <summary>Who moderated it without a right for the whole forum. Its subchannels are not implied.</summary>
    public OldAudience? Moderators { get; init; }

    public bool IsArchived { get; init; }

    public OldPurpose Purpose { get; init; }

    /// <summary>The text with which a new topic began, in the board's Markdown; empty if there is none.</summary>
    public string Template { get; init; } = "";
}

/// <summary>Except for the first, the names are those of the board's kinds of channels.</summary>
internal enum OldPurpose
{
    Topics,
    Ideas,
    Support,
}

internal enum OldLevel
{
    /// <summary>Only the groups and people that are named.</summary>
    Named,

    /// <summary>All active accounts, also later ones.</summary>
    Members,
    Everybody,
}

/// <summary>Exactly who had a right: the level, the groups and the people, but not those in <see cref="Except"/>. Staff are not implied.
/// All are named by their keys.</summary>
internal sealed record OldAudience(OldLevel Level)
{
    public IReadOnlyCollection<string> Groups { get; init; } = [];

    public IReadOnlyCollection<string> People { get; init; } = [];

    public IReadOnlyCollection<string> Except { get; init; } = [];
}
