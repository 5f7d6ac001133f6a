namespace Connect.BoardWeb.Forum.Channels;

/// <summary>What a channel can have besides its topics.</summary>
public static class ChannelKind
{
    /// <summary>Pictures by key (docs/gallery.md); shared rides (docs/rides.md).</summary>
    public const string Gallery = "gallery",
        Rides = "rides";

    public static readonly IReadOnlyList<string> All = [Gallery, Rides];

    /// <summary>The error in a kind that a user chose, or null. Null and the empty text mean a channel with only topics.</summary>
    public static string? Fault(string? kind) =>
        string.IsNullOrEmpty(kind) || All.Contains(kind) ? null : T["ChannelKindUnknown", string.Join(", ", All)];
}
