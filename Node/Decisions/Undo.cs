namespace Connect.Node.Decisions;

/// <summary>How a rewind undoes a kind of decision. Most values name a thing whose properties return together, by a rule of the board. A
/// kind has several if it can be about different things.</summary>
[Flags]
public enum Undo
{
    Never = 0,

    /// <summary>It only records what other decisions do.</summary>
    Needless = 1 << 0,

    /// <summary>The earlier value is decided again.</summary>
    Plain = 1 << 1,
    Account = 1 << 2,
    Channel = 1 << 3,
    ChannelAccess = 1 << 4,
    Topic = 1 << 5,
    Post = 1 << 6,
    File = 1 << 7,
    Move = 1 << 8,
    Queue = 1 << 9,
    Group = 1 << 10,
    Tag = 1 << 11,
    Texts = 1 << 12,
    Rules = 1 << 13,
    Warning = 1 << 14,
}
