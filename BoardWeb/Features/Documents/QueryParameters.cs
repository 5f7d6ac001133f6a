using System.Text.Json;
using System.Text.RegularExpressions;

namespace Connect.BoardWeb.Features.Documents;

/// <summary>Reads the conditions in the address of a query (docs/reference/data-service.md).</summary>
internal static partial class QueryParameters
{
    /// <summary>Each condition is checked in each document that a call searches. Search forms have fewer fields.</summary>
    public const int MaxConditions = 30;

    private static readonly string[] Once = ["prefix", "after", "limit"],
        Known = ["field", "value", "where", .. Once];

    /// <returns>The wrong parameter and its error; null if there is none.</returns>
    public static (string Name, string Fault)? Read(
        IQueryCollection all,
        string[] fields,
        string[] values,
        string[] comparisons,
        out List<FieldCondition> conditions
    )
    {
        conditions = [];
        if (Array.Find(Once, name => all[name].Count > 1) is { } repeated)
            return (repeated, $"Use '{repeated}' only once.");
        if (fields.Length != values.Length)
            return (
                "field",
                $"Use 'field' and 'value' together. This query has {fields.Length} of 'field' and {values.Length} of 'value'."
            );
        if (fields.Length + comparisons.Length > MaxConditions)
            return (comparisons.Length > 0 ? "where" : "field", $"A query can have at most {MaxConditions} conditions.");
        var found = fields.Zip(values, (field, value) => FieldCondition.Equal(field, value)).ToList();
        foreach (var text in comparisons)
        {
            if (ConditionOf(text) is not { } condition)
                return (
                    "where",
                    $"'{text}' is not a condition. Write a field, one of = != < <= > >=, and a value, as in age>=18. "
                        + "Write a value that contains =, < or > as a JSON string. Repeat 'where' for each condition."
                );
            found.Add(condition);
        }
        conditions = FieldCondition.Joined(found);
        return null;
    }

    /// <summary>Null if all parameters are known. Others are no error, because clients add some to bypass caches.</summary>
    public static List<string>? Warnings(IQueryCollection all) =>
        all
            .Keys.Except(Known, StringComparer.OrdinalIgnoreCase)
            .Select(name => $"The parameter '{name}' is unknown and was ignored. A condition looks like where=city=Bonn or where=age>=18.")
            .ToList()
            is { Count: > 0 } warnings
            ? warnings
            : null;

    private static FieldCondition? ConditionOf(string text)
    {
        var parts = Comparison().Match(text).Groups;
        var (field, comparison, value) = (parts[1].Value.Trim(), parts[2].Value, parts[3].Value.Trim());
        var (isQuoted, isRange) = (value.StartsWith('"'), comparison is ['<' or '>', ..]);
        if (field.Length == 0 || (!isQuoted && value.AsSpan().ContainsAny("<=>")) || (isRange && value.Length == 0))
            return null;
        try
        {
            value = isQuoted ? JsonSerializer.Deserialize<string>(value)! : value;
        }
        catch (JsonException)
        {
            return null;
        }
        return isRange
            ? FieldCondition.Compared(field, comparison, value, isQuoted)
            : FieldCondition.Equal(field, value, isQuoted, isNegated: comparison == "!=");
    }

    [GeneratedRegex(@"\A([^<=>]*?)(!=|==?|[<>]=?)(.*)\z", RegexOptions.Singleline)]
    private static partial Regex Comparison();
}
