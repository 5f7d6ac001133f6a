using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Notifications;
using Microsoft.AspNetCore.Authorization;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>The owner's message to new members, and the channels that the user follows.</summary>
[Authorize]
public sealed class AccountWelcomeModel(Welcome welcome, ChannelReader channels, ChannelLevels levels) : BoardPage
{
    /// <inheritdoc cref="Welcome.MessageAsync"/>
    public string? Message { get; private set; }

    public IReadOnlyList<ChannelView> Followed { get; private set; } = [];

    public async Task OnGetAsync(CancellationToken cancel)
    {
        Message = await welcome.MessageAsync(User, cancel);
        if (Message is null)
            return;
        var chosen = await levels.OfAsync(Me, cancel);
        Followed = (await channels.AllAsync(User, cancel)).FindAll(channel => chosen.Followed.ContainsKey(channel.Id));
    }
}
