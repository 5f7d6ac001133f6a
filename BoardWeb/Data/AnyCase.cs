using Dapper;

namespace Connect.BoardWeb.Data;

/// <summary>Finds an ASCII text in any mix of upper and lower case, with an index that tells them apart.</summary>
public static class AnyCase
{
    /// <summary>An SQL condition: the column has this text.</summary>
    /// <param name="column">A constant, never input.</param>
    /// <param name="values">Gets the parameters of the condition.</param>
    /// <remarks>After its first character, a spelling is all lower case, or has a first capital. So it begins with one of at most two
    /// texts for each letter, and the server reads only these ranges of the index.</remarks>
    public static string Is(string column, string text, DynamicParameters values)
    {
        var (lower, upper) = (text.ToLowerInvariant(), text.ToUpperInvariant());
        var beginnings =
            from first in new[] { lower[0], upper[0] }.Distinct()
            from rest in Enumerable
                .Range(1, text.Length - 1)
                .Where(i => lower[i] != upper[i])
                .Select(i => lower[1..i] + upper[i])
                .Append(lower[1..])
            select first + rest;
        var ranges = new List<string>();
        foreach (var (i, beginning) in beginnings.Index())
        {
            values.Add($"low{i}", beginning);
            values.Add($"high{i}", beginning[..^1] + (char)(beginning[^1] + 1));
            ranges.Add($"{column} >= @low{i} AND {column} < @high{i}");
        }
        values.Add("lower", lower);
        return $"({string.Join(" OR ", ranges)}) AND LOWER({column}) = @lower";
    }
}
