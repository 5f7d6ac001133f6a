using System.Text.Json;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>Reads the text of an edit's row. An old row with <c>change</c> or a line break is a placeholder, with the real edit in the
/// member <c>edit</c> (ADR 0062).</summary>
internal static class EditRowText
{
    /// <summary>It cannot be a part of a string, because quotes are escaped there.</summary>
    private const string Member = ",\"edit\":";

    /// <exception cref="JsonException">It is not the JSON of an edit.</exception>
    public static DrawingEdit? Read(string json) =>
        json.Contains(Member, StringComparison.Ordinal)
            ? JsonSerializer.Deserialize<Outer>(json, JsonSerializerOptions.Web)?.Edit
            : JsonSerializer.Deserialize<DrawingEdit>(json, JsonSerializerOptions.Web);

    internal sealed record Outer(DrawingEdit? Edit);
}
