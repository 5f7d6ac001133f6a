namespace Connect.BoardWeb.Forum.Channels;

/// <summary>What a channel can have besides its topics. A feature registers it as a service.</summary>
/// <param name="Name">As it is stored. It needs the texts <c>ChannelKind.NAME</c> and <c>ChannelTab.NAME</c>.</param>
/// <param name="Page">The channel opens with <c>/c/SLUG/PAGE</c>.</param>
/// <param name="Step">The schema step that all members need.</param>
public sealed record ChannelKind(string Name, string Page, int Step)
{
    /// <summary>It shows local times, so the forms of a channel ask for its time zone.</summary>
    public bool UsesTimeZone { get; init; }
}
