using System.Text.Json;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>The text of an edit's row. Older releases report a row with <c>change</c> or a line break as damaged, and advise deleting it.
/// So such a row is an edit that they accept, with the real one in the member <c>edit</c>, which they ignore (ADR 0062).</summary>
internal static class EditRowText
{
    /// <summary>It cannot be a part of a string, because quotes are escaped there.</summary>
    private const string Member = ",\"edit\":";

    /// <summary>Moves a shape that does not exist.</summary>
    private static readonly DrawingEdit Nothing = new(EditOp.Move, "00000000", [0, 0]);

    public static string Of(DrawingEdit edit) =>
        ForOlderReleases(edit) is { } older ? Json(older)[..^1] + Member + Json(edit) + "}" : Json(edit);

    /// <exception cref="JsonException">It is not the JSON of an edit.</exception>
    public static DrawingEdit? Read(string json) =>
        json.Contains(Member, StringComparison.Ordinal)
            ? JsonSerializer.Deserialize<Outer>(json, JsonSerializerOptions.Web)?.Edit
            : JsonSerializer.Deserialize<DrawingEdit>(json, JsonSerializerOptions.Web);

    /// <summary>Null if they accept the edit itself.</summary>
    private static DrawingEdit? ForOlderReleases(DrawingEdit edit) =>
        edit switch
        {
            { Op: EditOp.Change } => Nothing,
            { Text: { } text } when text.Contains('\n', StringComparison.Ordinal) => edit with { Text = text.Replace('\n', ' ') },
            _ => null,
        };

    private static string Json(DrawingEdit edit) => JsonSerializer.Serialize(edit, JsonSerializerOptions.Web);

    internal sealed record Outer(DrawingEdit? Edit);
}
