using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Gets the forms for the kind and the template in the settings of a channel, and shows them again if they are refused.</summary>
[Needs(nameof(Right.ChangeChannel))]
public sealed class ChannelUseModel(ChannelReader channels, IdeaChannels kinds, TopicTemplates templates) : BoardPage
{
    public ChannelView Channel { get; private set; } = null!;

    public string Settings => $"/c/{Channel.Slug}/settings";

    public async Task<IActionResult> OnPostKindAsync(string? kind) =>
        Written(Settings, await kinds.SetKindAsync(User, Channel, kind ?? ""));

    public async Task<IActionResult> OnPostTemplateAsync(string? body, CancellationToken cancel) =>
        Written(Settings, await templates.SetAsync(User, Channel, body ?? "", cancel));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await channels.FindAsync(Route("slug"), User, cancel) is not { } channel)
            return false;
        Channel = channel;
        return true;
    }
}
