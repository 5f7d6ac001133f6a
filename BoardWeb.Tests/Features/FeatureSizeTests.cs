using System.Text.RegularExpressions;
using Connect.Cli.Local;
using Xunit;

namespace Connect.BoardWeb.Tests.Features;

/// <summary>A feature that needs more files outside its folder lacks a hook.</summary>
[Trait("Run", "slow")]
public sealed class FeatureSizeTests
{
    private static readonly string[] Projects = ["BoardWeb", "Cli", "Importers", "Node", "RingDaemon"];

    private static readonly List<(string File, string Text)> Sources =
    [
        .. from project in Projects
        from path in Directory.EnumerateFiles(Path.Combine(Programs.Repository, project), "*", SearchOption.AllDirectories)
        where Path.GetExtension(path) is ".cs" or ".cshtml" or ".razor" or ".js" or ".css" or ".sql"
        // These files name the tables and columns of other forums, such as Discourse's topic_template.
        where !path.Contains("/Importers/Forums/", StringComparison.Ordinal)
        select (Path.GetRelativePath(Programs.Repository, path), File.ReadAllText(path)),
    ];

    /// <param name="names">Its tables, their declarations, and its kinds of decisions.</param>
    [Theory]
    [InlineData("Ideas", "idea_vote topic_template IdeaKinds")]
    [InlineData("Events", "topic_event event_answer CoreTables.TopicEvent CoreTables.EventAnswer")]
    [InlineData("SharedPosts", "edit_parent SharedPostKinds")]
    [InlineData("Timers", "TimerKinds")]
    [InlineData("Views", "topic_view CoreTables.ViewCount ViewsReset")]
    public void At_most_five_source_files_outside_its_folder_name_a_feature(string feature, string names)
    {
        var sources = Sources.ToLookup(source => source.File.StartsWith($"BoardWeb/Features/{feature}/", StringComparison.Ordinal));
        Assert.All(names.Split(' '), name => Assert.Contains(Sources, source => source.Text.Contains(name, StringComparison.Ordinal)));
        var named = new Regex($@"\b({feature}Feature|Features.{feature}|{names.Replace(' ', '|')})\b");
        var outside = sources[false].Where(source => named.IsMatch(source.Text)).Select(source => source.File).ToList();

        Assert.NotEmpty(sources[true]);
        Assert.True(outside.Count is > 0 and <= 5, string.Join('\n', outside));
    }
}
