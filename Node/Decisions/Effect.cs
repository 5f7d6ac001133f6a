namespace Connect.Node.Decisions;

/// <summary>What a decision does to what people can read and do.</summary>
[Flags]
public enum Effect
{
    None = 0,
    Grants = 1,
    Restricts = 2,

    /// <summary>Some people can gain, and others lose.</summary>
    Both = Grants | Restricts,

    /// <summary>Content is removed for good. It comes with <see cref="Restricts"/>.</summary>
    Erases = 4,
}
