using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Who can add pictures and rides: people who can create a topic in the channel. These cannot be held for review, so what would be
/// held is refused.</summary>
public sealed class ContributionRules(ReviewPolicy review, NewMembers members, TextQuota quota)
{
    /// <summary>Why the user can add nothing to the channel; null if they can.</summary>
    public static Refusal? WhyClosed(ClaimsPrincipal user, ChannelView channel) => Refused(user, TopicRules.ClosedReason(channel, user));

    /// <summary>Why the user cannot even take a seat, or take back what they have added; null if they can.</summary>
    public static Refusal? WhyFrozen(ClaimsPrincipal user, ChannelView channel) => Refused(user, TopicRules.WhyFrozen(channel, user));

    /// <summary>Why the user cannot publish this text; null if they can. It then counts for their daily limit.</summary>
    public async Task<Refusal?> WhyNotAsync(ClaimsPrincipal user, ChannelView channel, string text, CancellationToken cancel) =>
        WhyClosed(user, channel) ?? await WhyNotTextAsync(user, channel, text, cancel);

    /// <summary>As <see cref="WhyNotAsync"/>, for an edit. That does not need the right to add something.</summary>
    public async Task<Refusal?> WhyNotTextAsync(ClaimsPrincipal user, ChannelView channel, string text, CancellationToken cancel)
    {
        if (await members.IsHeldAsync(user, cancel))
            return Refusal.Forbidden(T["NeedsApprovedPosts"]);
        return await review.FaultAsync(user, text, new(Channel: channel.Id), cancel) is { } fault
            ? new(StatusCodes.Status422UnprocessableEntity, fault)
            : quota.Add(user, text);
    }

    private static Refusal? Refused(ClaimsPrincipal user, string? closed) =>
        (user.WhyBarred(Right.Contribute) ?? closed) is { } why ? Refusal.Closed(why) : null;
}
