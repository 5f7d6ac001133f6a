using Connect.Importers.Transfer;

namespace Connect.Importers.Moving;

/// <summary>When the channels of a forum get the readers that its dump names.</summary>
internal enum Opening
{
    /// <summary>With this import, also if an earlier one has left them closed.</summary>
    Now,

    /// <summary>When an administrator opens the forum. After that, new channels get them at once.</summary>
    AfterReview,

    /// <summary>The same, but new channels are also closed after the forum was opened.</summary>
    AfterEachReview,
}

/// <summary>What the operator has chosen for the import of a forum.</summary>
internal sealed record MoveOptions
{
    /// <summary>Opens a file by one of its places in the folder of files; returns null if it is not there.</summary>
    public Func<string, Stream?> OpenFile { get; init; } = _ => null;

    public FileTerms FileTerms { get; init; } = FileTerms.Usual;

    public bool IsDryRun { get; init; }

    public Opening Opening { get; init; }

    /// <summary>Opens the channels that an earlier release has closed because single accounts lacked a right.</summary>
    public bool Reopens { get; init; }

    /// <summary>Nobody becomes an administrator or a moderator, also not of a channel.</summary>
    public bool WithoutStaff { get; init; }

    /// <summary>Staff keep their roles although they can then read private places that the board has.</summary>
    public bool KeepsStaff { get; init; }

    /// <summary>The dump counts as newer than all earlier ones, and as complete.</summary>
    public bool IsNewest { get; init; }

    /// <summary>Where the forum was; null for the address in the dump.</summary>
    public Uri? OldUrl { get; init; }

    /// <summary>Later times in the dump are wrong.</summary>
    public DateTimeOffset Now { get; init; } = DateTimeOffset.UtcNow;
}
