using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>The people from whom one reader wants to get nothing.</summary>
/// <param name="Since">For each person, an id with the time from which they are ignored.</param>
public sealed record IgnoreList(IReadOnlyDictionary<Guid, Guid> Since)
{
    public static readonly IgnoreList Empty = new(new Dictionary<Guid, Guid>());

    public bool IsEmpty => Since.Count == 0;

    /// <summary>The people for <c>NOT IN</c> in SQL, where a list cannot be empty.</summary>
    public List<byte[]> Parameter => [.. Since.Keys.Append(Guid.AllBitsSet).Select(Ids.Bytes)];

    public bool Contains(Guid person) => Since.ContainsKey(person);
}

/// <summary>Says whom readers ignore. One feature can register it as a service.</summary>
public interface IIgnoreLists
{
    /// <summary>As of the feed's last step. Each page and live update asks for it, so it must come from memory.</summary>
    ValueTask<IgnoreList> OfAsync(Guid reader, CancellationToken cancel);

    /// <summary>When the list last changed, by <c>Versions</c>.</summary>
    long VersionOf(Guid reader);
}

/// <summary>The detail of a post whose author its reader ignores.</summary>
public sealed record IgnoredPost;

/// <summary>Whom readers ignore. Their posts are folded, are never unread and notify of nothing. Only the reader's own answers change, so
/// nobody else can find it out.</summary>
public sealed class IgnoredPeople(IIgnoreLists? lists = null)
{
    /// <param name="reader">Null for a guest.</param>
    public ValueTask<IgnoreList> OfAsync(Guid? reader, CancellationToken cancel) =>
        lists is not null && reader is { } account ? lists.OfAsync(account, cancel) : new(IgnoreList.Empty);

    /// <inheritdoc cref="IIgnoreLists.VersionOf"/>
    public long VersionOf(Guid reader) => lists?.VersionOf(reader) ?? 0;
}
