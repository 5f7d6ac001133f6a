using System.Collections.Concurrent;
using Markdig;

namespace Connect.BoardWeb.Features.Help;

/// <summary>
/// A page of the help, from the embedded file <c>LANGUAGE/NAME.md</c>. Its first line is the title, and its first paragraph the summary.
/// Bold text is a label of the board's pages. A heading that is linked has the same <c>{#id}</c> in all languages.
/// </summary>
public sealed record HelpArticle(string Name, string Tag, string Title, string Summary, string Html)
{
    private const string English = "Help/en/";

    private static readonly string[] Basics = ["writing", "topics", "notifications", "search", "messages", "account"];

    public static readonly IReadOnlyList<string> ForModerators = ["moderation", "members"];

    public static readonly IReadOnlyList<string> ForOwners = ["setup", "sign-up", "channels"];

    /// <summary>The basics, and then the pages in the folders of other features.</summary>
    public static readonly IReadOnlyList<string> ForMembers = [.. Basics.Union(Embedded()).Except(ForModerators).Except(ForOwners)];

    public static readonly IReadOnlyList<string> Names = [.. ForMembers, .. ForModerators, .. ForOwners];

    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder().UseGenericAttributes().Build();

    private static readonly ConcurrentDictionary<(string Name, string Tag), HelpArticle> Rendered = new();

    /// <param name="language">The reader's language, such as <c>de-AT</c>.</param>
    public static bool ExistsIn(string language) => language.Split('-')[0] is "en" or "de";

    /// <param name="name">One of <see cref="Names"/>.</param>
    /// <param name="language">The reader's language, such as <c>de-AT</c>. One without a translation gets English.</param>
    public static HelpArticle Of(string name, string language) =>
        Rendered.GetOrAdd((name, language.Split('-')[0] == "de" ? "de" : "en"), key => Read(key.Name, key.Tag));

    private static IEnumerable<string> Embedded() =>
        typeof(HelpArticle)
            .Assembly.GetManifestResourceNames()
            .Where(name => name.StartsWith(English, StringComparison.Ordinal))
            .Select(name => name[English.Length..])
            .Order(StringComparer.Ordinal);

    private static HelpArticle Read(string name, string tag)
    {
        using var file = typeof(HelpArticle).Assembly.GetManifestResourceStream($"Help/{tag}/{name}")
            ?? throw new ArgumentException($"The help has no page '{tag}/{name}'.", nameof(name));
        using var reader = new StreamReader(file);
        var parts = reader.ReadToEnd().ReplaceLineEndings("\n").Split("\n\n", 3);
        return new(name, tag, parts[0].TrimStart('#', ' '), parts[1], Markdown.ToHtml(parts[2], Pipeline));
    }
}
