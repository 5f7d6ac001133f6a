using System.Data.Common;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>What a feature shows at the foot of each post. Its <see cref="PostView.Details"/> must compare by value, as records do,
/// because readers share a rendered post as long as these are equal.</summary>
public interface IPostPart
{
    /// <summary>A Razor component with the parameter <c>Post</c>. It must read nothing else.</summary>
    Type Component { get; }

    /// <summary>Details for all readers. They are read and cached with the posts, so their table must be followed by its post.</summary>
    IEnumerable<(Guid Post, object Detail)> Read(DbConnection connection, IReadOnlyCollection<Guid> posts) => [];

    /// <summary>Details that only this reader sees. Each page and live update asks for them, so they must come from memory.</summary>
    ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadOwnAsync(Guid reader, IEnumerable<Guid> posts, CancellationToken cancel) =>
        new([]);
}
