using System.Text.Json.Serialization;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Files;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>The document of a key in a gallery.</summary>
/// <param name="File">The id of the picture as the board stores it: encoded again, without metadata.</param>
/// <param name="Thumbnail">A small version for the grid; null if the picture is small itself.</param>
/// <param name="ThumbnailType">Its media type.</param>
/// <param name="Original">The uploaded bytes, if a program uploaded them. Only the same account gets them back.</param>
public sealed record PictureEntry(Guid File, Content? Thumbnail = null, string? ThumbnailType = null, Content? Original = null)
{
    /// <summary>How the names of the collections of galleries start.</summary>
    public const string Collections = PictureVersions.Collections;

    /// <summary>The file that its writer found under the key; the empty id if there was none. Null from earlier releases.</summary>
    public Guid? Replaces { get; init; }

    /// <summary>It is from the form, which promises that no picture is replaced without a question.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool FromForm { get; init; }

    /// <summary>The collection with the pictures of a gallery.</summary>
    public static string CollectionOf(ChannelView gallery) => CollectionOf(gallery.Id);

    /// <inheritdoc cref="CollectionOf(ChannelView)"/>
    public static string CollectionOf(Guid gallery) => $"{Collections}{gallery:N}";

    /// <summary>True if this entry takes the key from a picture that must stay (<see cref="DisplacedPictures"/>).</summary>
    public bool Displaces(PictureEntry earlier) =>
        (FromForm || earlier.FromForm) && Replaces is { } replaced && earlier.File != replaced && earlier.File != File;
}

/// <summary>A picture of a gallery.</summary>
/// <param name="Entry">It names only contents that this node has.</param>
public sealed record Picture(ChannelView Gallery, string Key, PictureEntry Entry, StoredFile File)
{
    /// <summary>Its page.</summary>
    public string Address => AddressOf(Gallery, Key);

    /// <summary>The version for its page.</summary>
    public Content Shown => File.Shown ?? File.Whole;

    /// <summary>The version for the grid.</summary>
    public Content Small => Entry.Thumbnail ?? Shown;

    public static string AddressOf(ChannelView gallery, string key) => $"{gallery.KindAddress}/{Uri.EscapeDataString(key)}";

    /// <summary>The address of one of its versions.</summary>
    public string AddressOf(Content version) => $"{Address}/{version.Id}";

    /// <summary>The version with this id that browsers can get, and its media type; null if there is none.</summary>
    public (Content Content, string Type)? VersionOf(Guid id)
    {
        if (Entry.Thumbnail is { } small && small.Id == id)
            return FileKind.Named(Entry.ThumbnailType ?? "") is { IsPicture: true } kind ? (small, kind.Type) : null;
        return new[] { Shown, File.Whole }.FirstOrDefault(version => version.Id == id) is { } found ? (found, File.Type) : null;
    }
}
