using Connect.Node.Database;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Where to search.</summary>
/// <param name="Topic">Only in this topic; null for all.</param>
/// <param name="Channels">Only in these channels; empty for all.</param>
/// <param name="Authors">Only posts of these accounts; empty for all.</param>
/// <param name="From">The earliest time; null without a limit.</param>
/// <param name="Until">The first time that is too late; null without a limit.</param>
/// <param name="Conversations">Only in these private conversations; null searches in channels.</param>
public sealed record SearchScope(
    Guid? Topic,
    IReadOnlyList<Guid> Channels,
    IReadOnlyList<Guid> Authors,
    DateTimeOffset? From = null,
    DateTimeOffset? Until = null,
    IReadOnlyList<Guid>? Conversations = null
)
{
    public static readonly SearchScope Everything = new(null, [], []);

    /// <summary>Only in these topics; null for all.</summary>
    public IReadOnlyList<Guid>? Topics { get; init; }

    /// <summary>Moderators also find posts that were removed with all posts of their author.</summary>
    public bool WithRemoved { get; init; }

    /// <summary>Only posts of one account.</summary>
    public static SearchScope WrittenBy(Guid author) => new(null, [], [author]);

    /// <summary>True if this author, and the time of this id, are in the scope.</summary>
    public bool Has(Guid id, Guid author) =>
        (Authors.Count == 0 || Authors.Contains(author))
        && (From is null || Uuid7.TimeOf(id) >= From)
        && (Until is null || Uuid7.TimeOf(id) < Until);
}
