using System.Text.Json;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>The contents that only a document of a gallery names, and the file to which they belong.</summary>
/// <param name="Original">It has metadata, such as the place of a photo. Only the author of the file may get it.</param>
internal sealed record PictureVersions(Guid File, Content? Thumbnail, Content? Original)
{
    /// <summary>How the names of their collections start.</summary>
    public const string Collections = "gallery:";

    /// <returns>Null if the document is no picture. Galleries skip it too.</returns>
    public static PictureVersions? In(string? body)
    {
        try
        {
            return body is null ? null : JsonSerializer.Deserialize<PictureVersions>(body, JsonSerializerOptions.Web);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    public IEnumerable<Content> Contents() => new[] { Thumbnail, Original }.OfType<Content>();
}
