using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>Decides which channels a user moderates (docs/use/moderation.md), for each request and for each event of a stream. The result
/// is <see cref="Viewer.Channels"/>. No cookie contains it.</summary>
public sealed class ChannelModerators(TopicDirectory directory, ChangeFeed feed) : IChannelModerators
{
    public static void Add(IServiceCollection services) => services.AddSingleton<IChannelModerators, ChannelModerators>();

    /// <summary>The accounts and groups that a channel or its parent names as moderators.</summary>
    public static async Task<List<Guid>> NamedAsync(ChannelReader channels, Guid id, CancellationToken cancel)
    {
        if (await channels.FindAsync(id, Viewer.Staff, cancel) is not { } channel)
            return [];
        return channel.Rules.Parent is { } above && await channels.FindAsync(above, Viewer.Staff, cancel) is { } parent
            ? [.. channel.Rules.Moderators, .. parent.Rules.Moderators]
            : [.. channel.Rules.Moderators];
    }

    public bool Include(ClaimsPrincipal user)
    {
        var viewer = Viewer.Of(user);
        return !viewer.Channels.IsEmpty || directory.Known.ChannelsModeratedBy(viewer).Count > 0;
    }

    public async ValueTask<ClaimsPrincipal> AddToAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        if (
            Viewer.Of(user) is not { IsMember: true, IsModerator: false } viewer
            || Identity.ReadOnlyReason(user) is not null
            || TokenScopes.WhyLacking(user, TokenScopes.Moderate) is not null
        )
            return user;
        // Other members do not wait. So the right can begin one step late, but it ends at once.
        if (directory.Known.ChannelsModeratedBy(viewer).Count == 0)
            return user;
        var step = feed.RecentAsync(cancel);
        await step.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (step.IsCompletedSuccessfully)
            ModeratedChannels.Of(directory.Known.ChannelsModeratedBy(viewer)).AddTo(user);
        return user;
    }
}
