using System.Security.Claims;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Pages;

/// <summary>The channels, the pages that administrators wrote, and the rules.</summary>
internal sealed class PlacesInSearch(ChannelReader channels, BoardSettingsReader settings) : INameSource
{
    public async Task<IEnumerable<FoundName>> CandidatesAsync(SearchQuery query, ClaimsPrincipal user, CancellationToken cancel)
    {
        var found = (await channels.AllAsync(user, cancel)).Where(channel => !channel.IsDeleted).Select(Of).ToList();
        var board = settings.Current;
        foreach (var page in board.Look.Pages.Where(page => page.Readers <= ShownTheme.ReaderOf(board, user)))
            found.Add(new("page", page.Title, page.Address, T["SearchIs.Page"]) { Slug = page.Slug });
        if (board.HasRules)
            found.Add(new("page", T["Rules"], "/rules", T["SearchIs.Page"]));
        return found;
    }

    private static FoundName Of(ChannelView channel)
    {
        var details = channel.Parent is { } parent ? $"{T["Channel"]} · {parent.Title}" : T["Channel"];
        return new("channel", channel.Title, $"/c/{channel.Slug}", details) { Slug = channel.Slug, Hue = channel.Hue };
    }
}
