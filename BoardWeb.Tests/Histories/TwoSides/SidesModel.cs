namespace Connect.BoardWeb.Tests.Histories.TwoSides;

// The rules of docs/operate/rare-cases.md for a partition. They must use no code of the board.

/// <summary>Each includes fewer people than the previous one.</summary>
internal enum Readers
{
    Guests,
    Members,
    Moderators,
}

/// <summary>A post, wherever it is. Of the decisions of both sides, the latest counts.</summary>
/// <param name="id">The id with which it was written.</param>
internal sealed class SidesPost(Guid id, string word)
{
    public Guid Id => id;

    /// <summary>A word of each version, the current one last.</summary>
    public List<string> Words { get; } = [word];

    public bool IsOfAuthor { get; init; }
    public bool IsDeleted { get; set; }
    public bool IsErased { get; set; }

    /// <summary>It waits, or was rejected.</summary>
    public bool IsHeld { get; set; }

    public bool IsForModerators { get; init; }

    /// <summary>The topics in which a side has had it.</summary>
    public HashSet<Guid> Places { get; } = [];

    /// <summary>The fewest readers that a side has left to it.</summary>
    public Readers Limit { get; set; }

    public bool IsPublic => !IsDeleted && !IsErased && !IsHeld && !IsForModerators;

    /// <summary>For a reader of its topic.</summary>
    public bool IsShownTo(Readers reader, bool isAuthor) =>
        IsPublic || (!IsDeleted && !IsErased && (reader == Readers.Moderators || (isAuthor && IsOfAuthor)));
}

/// <summary>What one side knows. Restrictions are never lifted, so after healing the narrower one counts.</summary>
internal sealed class Knowledge
{
    public Dictionary<Guid, Readers> Topics { get; } = [];

    public HashSet<SidesPost> Posts { get; } = [];

    public void Restrict(Guid topic, Readers readers) => Topics[topic] = new[] { Topics.GetValueOrDefault(topic), readers }.Max();

    public void Learn(Knowledge other)
    {
        Posts.UnionWith(other.Posts);
        foreach (var (topic, readers) in other.Topics)
            Restrict(topic, readers);
    }
}
