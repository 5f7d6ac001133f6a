using Connect.RingDaemon.Tests.Architecture;
using Xunit;

namespace Connect.BoardWeb.Tests;

/// <summary>Top-level folders are layers: each uses only folders below it.</summary>
public sealed class ArchitectureTests
{
    private static readonly FolderGraph Folders = new(typeof(Board).Assembly, "Connect.BoardWeb");

    [Fact]
    public void No_top_level_folders_depend_on_each_other_in_a_cycle()
    {
        var cycles = Folders.Cycles();
        Assert.True(cycles.Count == 0, string.Join('\n', cycles));
    }

    [Fact]
    public void The_core_uses_no_feature() =>
        Assert.Empty(Folders.UsesOf([.. Folders.Folders.Except(["Features"])], ["Connect.BoardWeb.Features."]));

    [Fact]
    public void A_feature_uses_no_other_one_except_the_data_service()
    {
        var names = typeof(Board)
            .Assembly.GetTypes()
            .Where(t => t.BaseType?.Name == "Feature")
            .Select(t => t.Namespace!.Split('.')[^1])
            .ToList();
        Assert.Contains("Bookmarks", names);
        Assert.All(names, name =>
            Assert.Empty(
                Folders.UsesOf(
                    [$"Features.{name}"],
                    [.. names.Except([name, "Documents"]).Select(other => $"Connect.BoardWeb.Features.{other}.")]
                )
            )
        );
    }

    [Fact]
    public void There_are_at_most_fourteen_top_level_folders() => Assert.InRange(Folders.Folders.Count, 1, FolderGraph.MaxFolders);
}
