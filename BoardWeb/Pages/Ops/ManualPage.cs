using System.Text.RegularExpressions;
using Markdig;
using Markdig.Extensions.AutoIdentifiers;
using Markdig.Extensions.Tables;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Connect.BoardWeb.Pages.Ops;

/// <summary>A page of the manual that lies beside the programs. So it describes this release, and needs no other site.</summary>
public sealed partial record ManualPage(string Title, string Html)
{
    /// <summary>The path of a page, like <c>docs/runbook/clock.md</c>. Its groups are the part and the name.</summary>
    public const string PathPattern = @"docs/([a-z]+)/([A-Za-z0-9-]+)\.md";

    /// <summary>Only serves to resolve relative links.</summary>
    private static readonly Uri Root = new("https://manual.invalid/");

    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder()
        .UsePipeTables()
        .UseAutoIdentifiers(AutoIdentifierOptions.GitHub)
        .DisableHtml()
        .Build();

    /// <summary>The address at which the console shows a page; null if it does not have it.</summary>
    /// <param name="path">Like <c>docs/runbook/clock.md</c>.</param>
    public static string? AddressOf(string path) =>
        WholePath().Match(path) is { Success: true } page && File.Exists(FileOf(path))
            ? $"/ops/manual/{page.Groups[1].Value}/{page.Groups[2].Value}"
            : null;

    /// <inheritdoc cref="AddressOf" path="/param"/>
    /// <returns>Null if there is no such page.</returns>
    public static async Task<ManualPage?> ReadAsync(string path, CancellationToken cancel)
    {
        if (AddressOf(path) is null)
            return null;
        var lines = await File.ReadAllLinesAsync(FileOf(path), cancel);
        // Generated pages begin with a comment.
        var parts = string.Join('\n', lines.SkipWhile(line => !line.StartsWith('#'))).Split('\n', 2);
        var document = Markdown.Parse(parts[^1], Pipeline);
        foreach (var link in document.Descendants<LinkInline>().ToList())
            Relink(link, new Uri(Root, path));
        // The content security policy forbids the style attributes that align columns.
        foreach (var column in document.Descendants<Table>().SelectMany(table => table.ColumnDefinitions))
            column.Alignment = null;
        return new(parts[0].TrimStart('#', ' '), document.ToHtml(Pipeline));
    }

    /// <summary>Pictures and links to source files become their text.</summary>
    private static void Relink(LinkInline link, Uri page)
    {
        var target = new Uri(page, link.Url);
        if (target.Host != Root.Host && !link.IsImage)
            return;
        if (AddressOf(target.AbsolutePath.TrimStart('/')) is { } address)
            link.Url = address + target.Fragment;
        else
            link.ReplaceBy(new ContainerInline());
    }

    private static string FileOf(string path) => Path.Combine(AppContext.BaseDirectory, path);

    [GeneratedRegex($@"\A{PathPattern}\z")]
    private static partial Regex WholePath();
}
