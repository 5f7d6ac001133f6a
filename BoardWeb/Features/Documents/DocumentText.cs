using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Reads the text that a client sends as a document, and writes the text that is stored.</summary>
internal static partial class DocumentText
{
    /// <param name="text">The shortest form of the document. It is never longer than what was sent in UTF-8.</param>
    /// <returns>Why this is no document; null if it is one.</returns>
    public static Refusal? Read(byte[] sent, out JsonElement body, out string text)
    {
        (body, text) = (default, "");
        if (Decode(sent, out var decoded) is { } unreadable)
            return Invalid(unreadable);
        if (DocumentRules.Parse(decoded) is not { } parsed)
            return Invalid(FaultOf(Encoding.UTF8.GetBytes(decoded)));
        (body, text) = (parsed.Body, WithoutEscapes(parsed.Stored));
        var size = Encoding.UTF8.GetByteCount(text);
        if (size <= DocumentRules.MaxBytes)
            return null;
        var shortest = size == sent.Length ? "" : $", and {size} in UTF-8 without spaces and escapes";
        return new(413, $"A document can have at most {DocumentRules.MaxBytes} bytes; this one has {sent.Length}{shortest}.");
    }

    /// <summary>The serializer writes an emoji as 12 bytes of escapes. They are replaced only if the document does not fit.</summary>
    public static string Stored(object body)
    {
        var text = JsonSerializer.Serialize(body, DocumentRules.Json);
        return Encoding.UTF8.GetByteCount(text) <= DocumentRules.MaxBytes ? text : WithoutEscapes(text);
    }

    private static string WithoutEscapes(string json) =>
        Escape()
            .Replace(json, escape =>
                escape.Length == 6
                && (char)int.Parse(escape.ValueSpan[2..], NumberStyles.HexNumber, CultureInfo.InvariantCulture) is > '~' and var plain
                    ? plain.ToString()
                    : escape.Value
            );

    /// <summary>UTF-8, unless a byte order mark names another encoding. Windows PowerShell writes files in UTF-16.</summary>
    private static string? Decode(byte[] sent, out string text)
    {
        using var reader = new StreamReader(new MemoryStream(sent));
        text = reader.ReadToEnd();
        // Bytes that are not valid have become U+FFFD.
        if (sent.AsSpan().EndsWith(reader.CurrentEncoding.GetBytes(text)))
            return null;
        var name = reader.CurrentEncoding.WebName.ToUpperInvariant();
        return $"{PlaceAfter(text.Split('\uFFFD', 2)[0])}: This is not valid {name}. Save the document as UTF-8.";
    }

    /// <summary>Finds the place of an error. The parser tells none for a repeated field or half a surrogate pair.</summary>
    private static string FaultOf(byte[] json)
    {
        var reader = new Utf8JsonReader(json);
        var objects = new Stack<HashSet<string>>();
        try
        {
            while (reader.Read())
            {
                var token = reader.TokenType;
                if (objects.Count == 0 && token != JsonTokenType.StartObject)
                    return At(reader.TokenStartIndex, "A document must be a JSON object, which starts with '{'.");
                if (token is JsonTokenType.StartObject or JsonTokenType.StartArray && reader.CurrentDepth >= DocumentRules.MaxDepth)
                    return At(reader.TokenStartIndex, $"A document can have at most {DocumentRules.MaxDepth} levels.");
                var text = token is JsonTokenType.String or JsonTokenType.PropertyName ? reader.GetString() : null;
                if (token == JsonTokenType.StartObject)
                    objects.Push([]);
                else if (token == JsonTokenType.EndObject)
                    objects.Pop();
                else if (token == JsonTokenType.PropertyName && !objects.Peek().Add(text!))
                    return At(reader.TokenStartIndex, "The object already has a field with this name.");
            }
            return "Send a JSON object.";
        }
        catch (InvalidOperationException)
        {
            return At(reader.TokenStartIndex, "This string has an escape for half a surrogate pair.");
        }
        catch (JsonException e)
        {
            var lineStart = 0;
            for (var line = 0; line < e.LineNumber; line++)
                lineStart = Array.IndexOf(json, (byte)'\n', lineStart) + 1;
            var at = Math.Min(lineStart + (e.BytePositionInLine ?? 0), json.Length);
            return At(at, $"This is not valid JSON. {(at == json.Length ? "The text ends too early." : Advice().Replace(e.Message, ""))}");
        }

        string At(long index, string fault) => $"{PlaceAfter(Encoding.UTF8.GetString(json, 0, (int)index))}: {fault}";
    }

    /// <summary>Lines and columns count from 1, and columns count characters, as in editors.</summary>
    private static string PlaceAfter(string before)
    {
        var lines = before.Split(["\r\n", "\n", "\r"], StringSplitOptions.None);
        return $"At line {lines.Length}, column {lines[^1].EnumerateRunes().Count() + 1}";
    }

    private static Refusal Invalid(string fault) => Refusal.OfFields(StatusCodes.Status422UnprocessableEntity, ("document", fault))!;

    [GeneratedRegex(@"\\(?:u[0-9A-Fa-f]{4}|.)")]
    private static partial Regex Escape();

    /// <summary>The parts of the parser's messages that are meant for its programmers.</summary>
    [GeneratedRegex(@" which is not supported in this mode| Change the reader options\.| LineNumber: \d+ \| BytePositionInLine: \d+\.$")]
    private static partial Regex Advice();
}
