using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;

namespace Connect.BoardWeb.Features.StaffNotes;

/// <summary>Writes notes. The page and the API share these rules.</summary>
public sealed class NoteWriter(TopicReader topics, ChannelReader channels, Posting posting)
{
    /// <summary>Why the user cannot write a note in a topic that they see; null if they can. It need not be open for replies.</summary>
    /// <param name="channel">That of the topic; null if it has none.</param>
    public static string? WhyNot(ChannelView? channel, ClaimsPrincipal user)
    {
        if (!user.May(Right.WriteStaffNote))
            return T["StaffNotes.OnlyModerators"];
        return user.WhyBarred(Right.WriteStaffNote) ?? (channel is null ? null : TopicRules.WhyFrozen(channel, user));
    }

    /// <inheritdoc cref="WhyNot"/>
    public async Task<string?> WhyNotAsync(TopicView topic, ClaimsPrincipal user, CancellationToken cancel) =>
        WhyNot(await channels.FindAsync(topic.Channel, user, cancel), user);

    /// <param name="key">Makes a retry safe. Null if the client sent none.</param>
    /// <param name="marksRead">As in <see cref="Posting.ReplyAsync"/>.</param>
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<PostingResult> WriteAsync(
        ClaimsPrincipal user,
        Guid id,
        string? body,
        string? key,
        bool marksRead,
        CancellationToken cancel
    )
    {
        if (await topics.FindAsync(id, user, cancel) is not { } topic)
            return new Refusal(StatusCodes.Status404NotFound, T["TopicNotFound"]);
        if (await WhyNotAsync(topic, user, cancel) is { } why)
            return new Refusal(StatusCodes.Status403Forbidden, why);
        return await posting.AddForStaffAsync(user, topic.Id, body, key, marksRead, cancel);
    }
}
