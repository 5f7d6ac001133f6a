using System.Text.Json;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>A condition of a query: one of the <see cref="FieldTerms"/> of a field must be one of some values, or lie in a range.</summary>
internal sealed class FieldCondition(string name)
{
    private readonly string[] _path = name.Split('.');

    /// <summary>Dots lead into nested objects.</summary>
    public string Field { get; } = name;

    /// <summary>Null for a range.</summary>
    public byte[][]? Values { get; private init; }

    /// <summary>The lowest term of a range.</summary>
    public byte[] From { get; private init; } = [];

    /// <summary>The lowest term above a range.</summary>
    public byte[] Below { get; private init; } = [];

    /// <summary>The field must have none of the <see cref="Values"/>.</summary>
    public bool IsNegated { get; private init; }

    /// <summary>A text that each matching document contains, unless the document has escapes; empty if there is none.</summary>
    public string Needle { get; private init; } = "";

    /// <summary>The value is a string, and can also be a number, <c>true</c>, <c>false</c> or <c>null</c> unless it was quoted.</summary>
    public static FieldCondition Equal(string field, string value, bool isQuoted = false, bool isNegated = false)
    {
        var number = isQuoted ? null : FieldTerms.OfNumber(value);
        var other = isQuoted ? null : number ?? FieldTerms.OfLiteral(value);
        return new(field)
        {
            Values = other is null ? [FieldTerms.OfText(value)] : [FieldTerms.OfText(value), other],
            IsNegated = isNegated,
            Needle = number is null && !isNegated ? value : "",
        };
    }

    /// <summary>A number is compared with numbers, and everything else with strings.</summary>
    /// <param name="comparison"><c>&lt;</c>, <c>&lt;=</c>, <c>&gt;</c> or <c>&gt;=</c>.</param>
    public static FieldCondition Compared(string field, string comparison, string value, bool isQuoted)
    {
        var term = (isQuoted ? null : FieldTerms.OfNumber(value)) ?? FieldTerms.OfText(value);
        byte[] bound = comparison is ">" or "<=" ? [.. term, 0] : term;
        return comparison[0] == '>'
            ? new(field) { From = bound, Below = [(byte)(term[0] + 1)] }
            : new(field) { From = [term[0]], Below = bound };
    }

    /// <summary>Joins the ranges of each field, so that they apply to the same element of an array. Equalities come first.</summary>
    public static List<FieldCondition> Joined(IReadOnlyList<FieldCondition> conditions)
    {
        var order = Comparer<byte[]>.Create(Compare);
        var ranges = conditions
            .Where(c => c.Values is null)
            .GroupBy(c => c.Field)
            .Select(same => new FieldCondition(same.Key)
            {
                From = same.Select(c => c.From).Max(order)!,
                Below = same.Select(c => c.Below).Min(order)!,
            });
        return [.. conditions.Where(c => c.Values is not null), .. ranges];
    }

    public bool Matches(JsonElement body) => FieldTerms.In(body, _path).Any(Includes) != IsNegated;

    private static int Compare(byte[] a, byte[] b) => a.AsSpan().SequenceCompareTo(b);

    private bool Includes(byte[] term) =>
        Values?.Any(value => Compare(value, term) == 0) ?? (Compare(From, term) <= 0 && Compare(term, Below) < 0);
}
