using System.Reflection;
using Microsoft.Extensions.Configuration;

namespace Connect.Node.Settings;

/// <summary>Finds settings that no program reads, because their name is misspelled or belongs to another version.</summary>
public static class UnknownSettings
{
    /// <summary>The most letters in which a misspelled name differs from the right one.</summary>
    private const int MaxTypos = 3;

    /// <param name="values">The settings as they are written.</param>
    /// <param name="type">The type that they are read into.</param>
    /// <returns>Messages for an operator, like <c>minorty (did you mean minority?)</c>.</returns>
    public static IEnumerable<string> In(IConfiguration values, Type type)
    {
        var known = type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(p => p.SetMethod is { IsPublic: true }).ToArray();
        foreach (var value in values.GetChildren())
        {
            if (known.FirstOrDefault(p => p.Name.Equals(value.Key, StringComparison.OrdinalIgnoreCase)) is { } property)
            {
                foreach (var fault in Inside(value, property.PropertyType))
                    yield return fault;
                continue;
            }
            var nearest = known.MinBy(p => Distance(p.Name.ToLowerInvariant(), value.Key.ToLowerInvariant()));
            yield return nearest is not null && Distance(nearest.Name.ToLowerInvariant(), value.Key.ToLowerInvariant()) <= MaxTypos
                ? $"{value.Path} (did you mean {char.ToLowerInvariant(nearest.Name[0])}{nearest.Name[1..]}?)"
                : value.Path;
        }
    }

    private static IEnumerable<string> Inside(IConfigurationSection value, Type type)
    {
        if (type.IsArray)
            return value.GetChildren().SelectMany(item => Inside(item, type.GetElementType()!));
        return type.IsClass && type != typeof(string) ? In(value, type) : [];
    }

    /// <summary>How many letters must be changed, added or removed (Levenshtein).</summary>
    public static int Distance(string a, string b)
    {
        var row = Enumerable.Range(0, b.Length + 1).ToArray();
        for (var i = 1; i <= a.Length; i++)
        {
            var (corner, left) = (row[0], i);
            row[0] = i;
            for (var j = 1; j <= b.Length; j++)
            {
                left = Math.Min(Math.Min(left, row[j]) + 1, corner + (a[i - 1] == b[j - 1] ? 0 : 1));
                (corner, row[j]) = (row[j], left);
            }
        }
        return row[^1];
    }
}
