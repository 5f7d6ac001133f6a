using Connect.BoardWeb.Data;
using Connect.BoardWeb.Reading.Activity;

namespace Connect.BoardWeb.Features.Reactions;

/// <summary>The number of reactions to the posts of a person, for their profile.</summary>
internal sealed class ReceivedReactions(BoardDatabase database, ReactionTable reactions) : IContributionPart
{
    private const int PostsAtOnce = 500;

    public string Title => T["Contributed.Reactions"];

    public async Task<int> CountAsync(IReadOnlyList<(Guid Topic, Guid Post)> posts, CancellationToken cancel)
    {
        var count = 0;
        foreach (var some in posts.Select(each => each.Post).Chunk(PostsAtOnce))
            count += await database.ReadAsync(
                c => reactions.Read(c, some, counts: true).Sum(found => ((ReactionCount)found.Detail).People),
                cancel
            );
        return count;
    }
}
