using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Integrations.Inbox;

/// <summary>Finds the post that a reply by email answers. The caller checks the author's rights.</summary>
public sealed class ReplyPlaces(PostReader posts, TopicReader topics, ExpectedReaders readers)
{
    /// <summary>How often a post can have been moved since its email.</summary>
    private const int MaxMoves = 20;

    /// <returns>The post where it is now, and the result of <see cref="ExpectedReaders"/>. Null if this node does not have it.</returns>
    public async Task<(PostView Post, string? WhyNot)?> FindAsync(
        AnsweredMail answered,
        Sender sender,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var subject = answered.Secret.Subject;
        var id = (await topics.OpeningAsync(subject, cancel))?.Post ?? subject;
        if (await PostAsync(id, user, cancel) is not { } mailed)
            return null;
        var post = mailed;
        for (var moves = 0; moves < MaxMoves && post.State.Deleted is { IsMoveAway: true, Other: { } copy }; moves++)
        {
            if (await PostAsync(copy, user, cancel) is not { } moved)
                return null;
            post = moved;
        }
        return (post, await readers.WhyNotAsync(answered, sender, mailed.Topic, post.Topic, cancel));
    }

    /// <summary>Only the first way finds the original of a duplicate.</summary>
    private async Task<PostView?> PostAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel) =>
        await posts.Uncounted.FindAsync(id, user, cancel) ?? (await posts.Uncounted.UncheckedAsync([id], cancel)).GetValueOrDefault(id);
}
