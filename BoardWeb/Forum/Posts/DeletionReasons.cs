using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The detail of a post whose reason for being deleted, erased or moved away is not for this reader.</summary>
internal sealed record WithheldReason;

/// <summary>Keeps the reasons on placeholders with their <see cref="EarlierReaders"/>.</summary>
internal sealed class DeletionReasons(EarlierReaders readers) : IPostPart
{
    public async ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadShownAsync(
        ClaimsPrincipal? reader,
        IReadOnlyList<PostView> posts,
        CancellationToken cancel
    )
    {
        List<(Guid Post, object Detail)>? withheld = null;
        foreach (var post in posts)
            if (post.State.Deleted is { Reason.Length: > 0 } gone && !await IsForAsync(reader ?? Identity.Guest, post, gone, cancel))
                (withheld ??= []).Add((post.Id, new WithheldReason()));
        return withheld ?? Enumerable.Empty<(Guid, object)>();
    }

    private async ValueTask<bool> IsForAsync(Viewer viewer, PostView post, Revision gone, CancellationToken cancel)
    {
        if (gone.ById == viewer.Account)
            return true;
        // What repeats the deletion of a copy was written in another topic.
        if (gone.Post != post.Id || IdMarks.IsDerived(gone.Id))
            return viewer.May(Right.ReadPast);
        return await readers.IncludeAsync(viewer, post.Topic, gone.Id, viewer.MayIn(Right.ReadHidden, post.Channel), cancel);
    }
}
