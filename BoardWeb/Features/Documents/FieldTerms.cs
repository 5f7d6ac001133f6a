using System.Buffers.Binary;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Writes the values of fields as terms: bytes that are equal and sort as the values do. The first byte is the type. Conditions
/// and indexes both compare terms, so they cannot disagree.</summary>
internal static partial class FieldTerms
{
    private const byte NumberType = 1,
        TextType = 2,
        LiteralType = 3;

    /// <summary>The value of a field, or the elements of its array. Objects and inner arrays have no term.</summary>
    /// <param name="path">The names that lead to the field.</param>
    public static IEnumerable<byte[]> In(JsonElement body, string[] path)
    {
        foreach (var name in path)
            if (body.ValueKind != JsonValueKind.Object || !body.TryGetProperty(name, out body))
                return [];
        if (body.ValueKind == JsonValueKind.Array)
            return body.EnumerateArray().Select(Of).OfType<byte[]>();
        return Of(body) is { } term ? [term] : [];
    }

    public static byte[] OfText(string text) => [TextType, .. Encoding.UTF8.GetBytes(text)];

    /// <summary>Null unless the text is <c>true</c>, <c>false</c> or <c>null</c>.</summary>
    public static byte[]? OfLiteral(string text) => text is "true" or "false" or "null" ? [LiteralType, (byte)text[0]] : null;

    /// <summary>Null unless the text is a number in JSON.</summary>
    public static byte[]? OfNumber(string text) => JsonNumber().IsMatch(text) ? Number(text) : null;

    private static byte[]? Of(JsonElement value) =>
        value.ValueKind switch
        {
            JsonValueKind.String => OfText(value.GetString()!),
            JsonValueKind.Number => Number(value.GetRawText()),
            JsonValueKind.Object or JsonValueKind.Array => null,
            _ => OfLiteral(value.GetRawText()),
        };

    /// <summary>The sign, the exponent and all significant digits. A double would make ids with 17 digits equal.</summary>
    private static byte[] Number(string text)
    {
        var parts = text.TrimStart('-').Split('e', 'E');
        var point = parts[0].IndexOf('.', StringComparison.Ordinal);
        var digits = point < 0 ? parts[0] : parts[0].Remove(point, 1);
        var significant = digits.Trim('0');
        if (significant.Length == 0)
            return [NumberType, 1];
        var exponent = parts.Length > 1 ? double.Parse(parts[1], CultureInfo.InvariantCulture) : 0;
        exponent += (point < 0 ? digits.Length : point) - digits.AsSpan().IndexOfAnyExcept('0');
        // The last zero makes a shorter negative number sort after a longer one.
        byte[] term = [NumberType, 2, 0, 0, 0, 0, .. Encoding.ASCII.GetBytes(significant), 0];
        BinaryPrimitives.WriteUInt32BigEndian(term.AsSpan(2), (uint)(Math.Clamp(exponent, int.MinValue, int.MaxValue) - int.MinValue));
        if (text[0] != '-')
            return term;
        term[1] = 0;
        for (var i = 2; i < term.Length; i++)
            term[i] = (byte)~term[i];
        return term;
    }

    [GeneratedRegex(@"\A-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?\z")]
    private static partial Regex JsonNumber();
}
