using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Publishing;

/// <summary>Where a reply belongs now.</summary>
/// <param name="HasMoreReaders">This is another topic, and people may read it who could not read the one that the author had open.</param>
public sealed record ReplyPlace(TopicView Topic, Guid? InReplyTo, bool HasMoreReaders = false);

/// <summary>Finds the place for a reply whose topic was merged, or whose post was moved, while it was being typed.</summary>
public sealed class MovedReplies(TopicReader topics, PostReader posts, MovedPlaces places, ReadAccess access)
{
    /// <summary>Null if the user can see no such topic.</summary>
    public async Task<ReplyPlace?> FindPlaceAsync(Guid id, Guid? inReplyTo, ClaimsPrincipal user, CancellationToken cancel)
    {
        var topic = await topics.FindAsync(id, user, cancel);
        if (topic is null && await access.OfAsync(id, user, cancel) == Visibility.Absent)
            return null;
        if (
            inReplyTo is { } answered
            && await posts.Uncounted.FindAsync(answered, Identity.Staff, cancel) is { State.Deleted.Other: not null } old
            && old.Topic == id
            && await places.FindShownAsync(answered, user, cancel) is { } post
            && await topics.FindAsync(post.Topic, user, cancel) is { } there
        )
            return await PlaceAsync(there, post.Id);
        // Moderators can still see a merged topic.
        if (topic is { IsHidden: false } or { MergedInto: null })
            return new(topic, inReplyTo);
        return await places.FindMergesAsync(id, cancel) is [.., var last] && await topics.FindAsync(last, user, cancel) is { } merged
            ? await PlaceAsync(merged, null)
            : null;

        async Task<ReplyPlace> PlaceAsync(TopicView target, Guid? answer)
        {
            var source = topic ?? await topics.FindAsync(id, Identity.Staff, cancel);
            var keepsReaders = source is not null && source.Channel == target.Channel && source.Audience <= target.Audience;
            return new(target, answer, !keepsReaders && await access.OfAsync(id, Viewer.Guest, cancel) == Visibility.Absent);
        }
    }
}
