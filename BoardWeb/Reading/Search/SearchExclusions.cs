namespace Connect.BoardWeb.Reading.Search;

/// <summary>What the filters with a dash take out of one search.</summary>
/// <param name="filters">Each with the topics that it can match.</param>
internal sealed class SearchExclusions(
    IReadOnlyList<Guid> channels,
    IReadOnlyList<Guid> authors,
    IReadOnlyList<(ISearchFilter Filter, HashSet<Guid> Candidates)> filters
)
{
    public static readonly SearchExclusions None = new([], [], []);

    public IReadOnlyList<Guid> Channels => channels;

    public IReadOnlyList<Guid> Authors => authors;

    /// <summary>Those that <see cref="ConfirmAsync"/> has found so far. Confirming all candidates would grow with the board.</summary>
    public HashSet<Guid> Topics { get; } = [];

    /// <summary>Adds those of these topics that a filter matches to the <see cref="Topics"/>.</summary>
    public async Task ConfirmAsync(IEnumerable<Guid> topics, CancellationToken cancel)
    {
        foreach (var (filter, candidates) in filters)
        {
            List<Guid> named = [.. topics.Where(candidates.Contains).Distinct()];
            Topics.UnionWith(named.Except(await filter.UnconfirmedAsync(named, cancel)));
        }
    }
}
