using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Gets the form for the color in the settings of a channel, and shows it again if it is refused.</summary>
[Needs(nameof(Right.ChangeChannel))]
public sealed class ChannelColorModel(ChannelReader channels, AppearanceEditing editing) : BoardPage
{
    public ChannelView Channel { get; private set; } = null!;

    public async Task<IActionResult> OnPostAsync() =>
        Written($"/c/{Channel.Slug}/settings", await editing.SetColorAsync(User, Channel, ColorField.SentIn(Request)));

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        if (await channels.FindAsync(Route("slug"), User, cancel) is not { } channel)
            return false;
        Channel = channel;
        return true;
    }
}
