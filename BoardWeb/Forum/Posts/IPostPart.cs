using System.Data.Common;
using System.Security.Claims;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>What a feature shows in posts. Its <see cref="PostView.Details"/> must compare by value, as records do, because readers share a
/// rendered post as long as these are equal.</summary>
public interface IPostPart
{
    /// <summary>A Razor component for the foot of each post, with the parameter <c>Post</c>. It must read nothing else.</summary>
    Type? Component => null;

    /// <summary>As <see cref="Component"/>, for a block below the text. It is rendered only for posts that have details.</summary>
    Type? Below => null;

    /// <summary>As <see cref="Below"/>, for something beside the name of the author.</summary>
    Type? BesideName => null;

    /// <summary>An SQL condition for the posts <c>p</c> that <see cref="Read"/> gets; null for all. It is part of the query for the posts,
    /// so other pages need no statement for this part.</summary>
    string? Condition => null;

    /// <summary>Details for all readers. They are read and cached with the posts, so their table must be followed by its post.</summary>
    IEnumerable<(Guid Post, object Detail)> Read(DbConnection connection, IReadOnlyCollection<Guid> posts) => [];

    /// <summary>Details that only this reader sees. Each page and live update asks for them, so they must come from memory.</summary>
    ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadOwnAsync(Guid reader, IEnumerable<Guid> posts, CancellationToken cancel) =>
        new([]);

    /// <summary>As <see cref="ReadOwnAsync"/>, also for guests: details that depend on the posts, the reader's rights or the
    /// time.</summary>
    ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadShownAsync(
        ClaimsPrincipal? reader,
        IReadOnlyList<PostView> posts,
        CancellationToken cancel
    ) => new([]);
}

/// <summary>A detail with texts. Caches of posts count its size.</summary>
public interface ILargeDetail
{
    /// <summary>The approximate size in memory.</summary>
    int Bytes { get; }
}
