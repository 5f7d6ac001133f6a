using System.Text.RegularExpressions;
using Connect.Cli.Local;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Manual;

/// <summary>The manual names only files, headings and tests that exist, and the code names only pages that exist.</summary>
[Trait("Run", "slow")]
public sealed partial class LinkTests
{
    private static readonly string Root = Programs.Repository;

    private static readonly string Docs = Path.Combine(Root, "docs");

    private static readonly string[] Parts = ["start", "operate", "use", "reference", "internals"];

    [Fact]
    public void Each_link_leads_to_a_file_and_a_heading()
    {
        var pages = Files("*.md", "docs", "BoardWeb", "loadtests").Concat(Directory.GetFiles(Root, "*.md"));
        AssertExist([.. pages.SelectMany(page => Links(page).Select(target => (page, target)))]);
    }

    [Fact, Trait("Run", "all")]
    public async Task The_manual_of_the_package_has_its_pictures_and_no_dead_link()
    {
        using var folder = new TemporaryFolder();
        // The package for another processor has programs with the names of the projects.
        foreach (var program in (string[])["BoardWeb", "Cli", "PictureDecoder", "RingDaemon"])
            await File.WriteAllTextAsync(folder.At(program), "", TestContext.Current.CancellationToken);

        var result = await Tool.RunAsync([Path.Combine(Root, "scripts/copy-manual"), folder.Path], TimeSpan.FromMinutes(5), default);

        Assert.True(result.ExitCode == 0, result.Output);
        Assert.All(Files("*", "docs"), file => Assert.True(File.Exists(folder.At(Path.GetRelativePath(Root, file))), file));
        var pages = Directory.GetFiles(folder.Path, "*.md", SearchOption.AllDirectories);
        AssertExist([.. pages.SelectMany(page => Links(page).Select(target => (page, target)))]);
    }

    [Fact]
    public void Each_page_that_the_code_names_exists()
    {
        var files = Files("*", "BoardWeb", "Cli", "Importers", "Node", "PictureDecoder", "RingDaemon", "Simulator")
            .Concat(Files("*", "config", "loadtests", "scripts"))
            .Append(Path.Combine(Root, "connect"));
        AssertExist([
            .. from file in files
            from Match page in CitedPage().Matches(File.ReadAllText(file))
            select (file, Path.Combine(Root, page.Value)),
        ]);
    }

    [Fact]
    public void The_index_lists_every_page_of_the_five_parts()
    {
        var pages = Parts.SelectMany(part => Directory.GetFiles(Path.Combine(Docs, part), "*.md"));
        Assert.Empty(pages.Except(Links(Path.Combine(Docs, "README.md"))));
    }

    [Fact]
    public void The_index_of_decisions_lists_every_one()
    {
        var index = Path.Combine(Docs, "adr", "README.md");
        Assert.Empty(Directory.GetFiles(Path.Combine(Docs, "adr"), "*.md").Except([index, .. Links(index)]));
    }

    [Fact]
    public void Other_pages_are_in_the_folder_of_a_part()
    {
        var outside = Directory.GetFiles(Docs, "*.md").Select(page => Path.GetRelativePath(Docs, page));
        Assert.Equal(["README.md"], outside);
    }

    private static IEnumerable<string> Files(string pattern, params string[] folders) =>
        folders.SelectMany(folder => Directory.EnumerateFiles(Path.Combine(Root, folder), pattern, SearchOption.AllDirectories));

    /// <summary>The absolute paths to which a page links, with their anchors.</summary>
    private static IEnumerable<string> Links(string page) =>
        RelativeLink()
            .Matches(File.ReadAllText(page))
            .Select(link => link.Groups[1].Value)
            .Select(target => target.StartsWith('#') ? page + target : Path.GetFullPath(target, Path.GetDirectoryName(page)!));

    private static void AssertExist(List<(string From, string Target)> links)
    {
        Assert.NotEmpty(links);
        var broken = links.Where(link => !Exists(link.Target)).Select(link => $"{link.From}: {link.Target} does not exist").ToList();
        Assert.True(broken.Count == 0, string.Join('\n', broken));
    }

    private static bool Exists(string target) =>
        target.Split(".md#") is [var page, var anchor] ? Anchors(page + ".md").Contains(anchor) : Path.Exists(target);

    private static IEnumerable<string> Anchors(string page) =>
        from line in File.Exists(page) ? File.ReadLines(page) : []
        where line.StartsWith('#')
        select Punctuation().Replace(line, "").Trim().ToLowerInvariant().Replace(' ', '-');

    [GeneratedRegex(@"\]\((?!/|\w+:)([^)\s]+)\)")]
    private static partial Regex RelativeLink();

    [GeneratedRegex(@"(?<=^|[^\w/]|/opt/connect/)(docs|loadtests)/[\w/-]+\.md(#[\w-]+)?")]
    private static partial Regex CitedPage();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();
}
