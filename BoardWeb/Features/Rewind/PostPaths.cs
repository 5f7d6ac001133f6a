using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing.Undoing;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>Follows posts that were moved, because a move gives a post another id.</summary>
internal static class PostPaths
{
    /// <summary>For each post that the user can see: itself and its copies, up to the one that has its place now.</summary>
    public static async Task<Dictionary<Guid, List<PostView>>> ReadAsync(
        PostReader posts,
        IReadOnlyCollection<Guid> wanted,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var (known, missing) = (new Dictionary<Guid, PostView>(), wanted.Distinct().ToList());
        while (missing.Count > 0)
        {
            var found = new List<PostView>();
            foreach (var some in missing.Chunk(UndoScope.ReadAtOnce))
                found.AddRange((await posts.FindAsync(some, user, cancel)).Values);
            found.ForEach(post => known[post.Id] = post);
            missing = [.. found.Select(NextOf).OfType<Guid>().Where(id => !known.ContainsKey(id)).Distinct()];
        }
        return wanted.Distinct().Where(known.ContainsKey).ToDictionary(id => id, PathOf);

        // Moves on two sides of a partition can form a circle.
        List<PostView> PathOf(Guid id)
        {
            List<PostView> path = [known[id]];
            while (NextOf(path[^1]) is { } next && known.TryGetValue(next, out var copy) && !path.Exists(post => post.Id == next))
                path.Add(copy);
            return path;
        }
    }

    private static Guid? NextOf(PostView post) => post.State.Deleted is { IsMoveAway: true } move ? move.Other : null;
}
