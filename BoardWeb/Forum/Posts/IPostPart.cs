using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>What a feature shows in posts. Its <see cref="PostView.Details"/> must compare by value, as records do, because readers share a
/// rendered post as long as these are equal.</summary>
public interface IPostPart
{
    /// <summary>Writes something at the foot of a post. It must read nothing but the post and the language.</summary>
    void AddToFoot(HtmlBuilder html, PostView post) { }

    /// <summary>As <see cref="AddToFoot"/>, beside the name of the author.</summary>
    void AddBesideName(HtmlBuilder html, PostView post) { }

    /// <summary>As <see cref="AddToFoot"/>, for a block above the text.</summary>
    void AddAboveText(HtmlBuilder html, PostView post) { }

    /// <summary>A Razor component for a block below the text, which reads only its parameter <c>Post</c>. Null for most posts.</summary>
    Type? BelowOf(PostView post) => null;

    /// <summary><see cref="Read"/> gets the posts that a row of this table names in its followed and indexed column <c>post_id</c>. So
    /// other pages need no statement for this part. Null for none.</summary>
    Table? Source => null;

    /// <summary>False while <see cref="Read"/> would find nothing.</summary>
    bool CanRead => true;

    /// <summary>Details for all readers. They are read and cached with the posts, so their table must be followed by its post.</summary>
    /// <param name="counts">If false, the numbers of people who have voted, reacted or answered are left out.</param>
    IEnumerable<(Guid Post, object Detail)> Read(DbConnection connection, IReadOnlyCollection<Guid> posts, bool counts) => [];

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

internal static class PostParts
{
    /// <summary>SQL for <see cref="PostRow.Parts"/>.</summary>
    public static string Bits(this IPostPart[] parts) =>
        string.Concat(parts.Select((part, i) => part is { Source: { } table, CanRead: true } ? Bit(table, i) : "")) + "0";

    private static string Bit(Table table, int index) =>
        $"IF((SELECT 1 FROM {table} attached WHERE attached.post_id = p.id LIMIT 1) IS NULL, 0, {1L << index}) + ";
}

/// <summary>A detail with texts. Caches of posts count its size.</summary>
public interface ILargeDetail
{
    /// <summary>The approximate size in memory.</summary>
    int Bytes { get; }
}
