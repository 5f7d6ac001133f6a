using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>All channels in their order, with their readers and moderators. Administrators can change them from here.</summary>
[Needs(nameof(Right.ReadChannelRules))]
public sealed class AllChannelsModel(ChannelReader channels, ChannelPeople people, ChannelEditing editing) : BoardPage
{
    /// <summary>Each with the names of its own moderators.</summary>
    public List<(ChannelView Channel, string Moderators)> Rows { get; } = [];

    public async Task OnGetAsync(CancellationToken cancel)
    {
        foreach (var channel in await channels.AllAsync(User, cancel))
            Rows.Add((channel, await people.ModeratorsAsync(channel.Rules, cancel)));
    }

    /// <summary>The form names the wanted order, so sending it twice moves the channel once.</summary>
    public async Task<IActionResult> OnPostAsync(Guid moved, Guid before, CancellationToken cancel) =>
        WrittenOrErrorPage("/admin/channels", await editing.PutBeforeAsync(User, moved, before, cancel));
}
