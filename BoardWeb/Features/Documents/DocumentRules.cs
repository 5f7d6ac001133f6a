using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>The limits of documents and keys, and the form in which documents are stored.</summary>
public static class DocumentRules
{
    /// <summary>The maximum size of a stored document, in UTF-8. 32 KiB, like a post.</summary>
    public const int MaxBytes = 32 << 10;

    /// <summary>The maximum nesting. Answers add three levels, and parsers accept 64.</summary>
    public const int MaxDepth = 32;

    /// <summary>In characters.</summary>
    public const int MaxKey = 200;

    /// <summary>Documents are stored without spaces and with few escapes, so that a query can search for a value as text.</summary>
    public static JsonSerializerOptions Json { get; } =
        new(JsonSerializerDefaults.Web)
        {
            Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
            RespectNullableAnnotations = true,
            RespectRequiredConstructorParameters = true,
            DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        };

    /// <summary>The error in a key, or null. A key must be usable as one part of an address.</summary>
    public static string? KeyFault(string? key) =>
        key is { Length: > 0 and <= MaxKey } and not ("." or "..")
        && key == key.Trim()
        && !UserText.IsInvisible(key)
        && key == UserText.ForXml(key)
        && !key.Any(c => char.IsControl(c) || c is '/' or '\\')
        && !key.Contains("%2F", StringComparison.OrdinalIgnoreCase) // routing cannot tell it from an escaped slash
            ? null
            : T["KeyInvalid", MaxKey];

    /// <summary>Reads a document; null if the text is no valid JSON object, or is nested too deeply.</summary>
    /// <returns>The object, and its stored form.</returns>
    public static (JsonElement Body, string Stored)? Parse(string text)
    {
        try
        {
            var body = JsonElement.Parse(text, new() { MaxDepth = MaxDepth, AllowDuplicateProperties = false });
            // Writing also finds halves of surrogate pairs, with which no answer could be written.
            return body.ValueKind == JsonValueKind.Object ? (body, JsonSerializer.Serialize(body, Json)) : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }
}
