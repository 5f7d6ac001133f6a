using System.Collections;
using System.Globalization;
using System.Resources;

namespace Connect.BoardWeb.Languages;

/// <summary>A text that owners can change, as the release has it in English.</summary>
/// <param name="Key">Its key in the resources. A counted text has that of its plural, <c>NAME.Many</c>.</param>
/// <param name="Plural">Null if the text is not counted.</param>
public sealed record OriginalText(string Key, string English, string? Plural)
{
    private const string One = ".One",
        Many = ".Many";

    private static readonly Dictionary<string, OriginalText> ByKey = Read();

    /// <summary>In the order of their keys.</summary>
    public static readonly IReadOnlyList<OriginalText> All = [.. ByKey.Values.OrderBy(text => text.Key, StringComparer.OrdinalIgnoreCase)];

    /// <summary>The key of a counted text for <see cref="Texts.Count(string, int)"/>.</summary>
    internal string Stem => Key[..^Many.Length];

    internal string KeyOfOne => Stem + One;

    /// <summary>Null if this release has no such text.</summary>
    public static OriginalText? Named(string? key) => key is null ? null : ByKey.GetValueOrDefault(key);

    /// <summary>The texts of a resource file, by key.</summary>
    /// <param name="language">The invariant culture for English.</param>
    internal static Dictionary<string, string> ResourcesOf(CultureInfo language) =>
        new ResourceManager(typeof(Texts))
            .GetResourceSet(language, createIfNotExists: true, tryParents: false)!
            .Cast<DictionaryEntry>()
            .ToDictionary(entry => (string)entry.Key, entry => (string)entry.Value!);

    private static Dictionary<string, OriginalText> Read()
    {
        var english = ResourcesOf(CultureInfo.InvariantCulture);
        var texts = english.ToDictionary(text => text.Key, text => new OriginalText(text.Key, text.Value, null));
        foreach (var (key, plural) in english.Where(text => text.Key.EndsWith(Many, StringComparison.Ordinal)))
            if (texts.Remove(key[..^Many.Length] + One, out var singular))
                texts[key] = new(key, singular.English, plural);
        return texts;
    }
}
