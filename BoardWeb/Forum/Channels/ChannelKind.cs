using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Forum.Channels;

/// <summary>What a channel can have besides its topics. A feature registers it as a service.</summary>
/// <param name="Name">As it is stored. It needs the texts <c>ChannelKind.NAME</c> and <c>ChannelTab.NAME</c>.</param>
/// <param name="Page">The channel opens with <c>/c/SLUG/PAGE</c>.</param>
public sealed record ChannelKind(string Name, string Page)
{
    /// <summary>The view that is the ordinary list of topics.</summary>
    public const string Latest = "latest";

    /// <summary>It shows local times, so the forms of a channel ask for its time zone.</summary>
    public bool UsesTimeZone { get; init; }

    /// <summary>Its topics ask for an answer. It opens with its page only for its moderators.</summary>
    public bool IsForQuestions { get; init; }

    /// <summary>Its feature adds its page to the static site, so the channel links to it there.</summary>
    public bool IsInStaticSite { get; init; }

    /// <summary>The tabs of the channel, by whether the reader is signed in. Its page gets their names as <c>view</c>.</summary>
    public Func<bool, IEnumerable<(string? Name, string Title)>> Views { get; init; } =
        _ => [(null, T["ChannelTab." + Name]), (Latest, T["ChannelTopics"])];

    /// <summary>Further <see cref="Views"/>, in a menu.</summary>
    public Func<bool, IEnumerable<(string? Name, string Title)>> MoreViews { get; init; } = _ => [];

    /// <summary>The number on the tab of its page, from memory. Pages pass it to the channel's head as <c>ViewData["Count"]</c>.</summary>
    public Func<IServiceProvider, ChannelView, Viewer, int>? Count { get; init; }

    public string AddressOf(string slug, string? view) =>
        view switch
        {
            null => $"/c/{slug}/{Page}",
            Latest => $"/c/{slug}?sort=latest",
            _ => $"/c/{slug}/{Page}?view={view}",
        };
}
