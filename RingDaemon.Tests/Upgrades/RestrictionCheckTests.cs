using Connect.Cli.Upgrades;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Tables;

namespace Connect.RingDaemon.Tests.Upgrades;

/// <summary>What <c>connect upgrade</c> finds against a release for a ring that runs 0.2.1.</summary>
public sealed class RestrictionCheckTests
{
    private const string Notes = RestrictionKind.StaffNotes;

    [Theory]
    [InlineData("0.1.1098", "bans", "bans")]
    [InlineData("0.1.1098", $"bans;{Notes}", $"bans, {Notes} or disputed posts")]
    [InlineData("0.1.1507", "bans;merged accounts;removals of all posts;a board for members only", null)]
    [InlineData("0.1.1507", $"bans;{Notes}", $"{Notes} or disputed posts")]
    [InlineData(
        "0.1.1507",
        "erased copies of texts;limits of programs and tokens",
        "erased copies of texts, limits of programs and tokens"
    )]
    [InlineData(
        "0.1.1098",
        "hidden versions of posts",
        "who may read earlier versions of posts (after a moderator's edit, a change of readers or a hidden version)"
    )]
    [InlineData("0.2.0", $"bans;{Notes}", null)]
    public void A_refusal_names_only_the_kinds_whose_step_the_release_lacks(string version, string used, string? named)
    {
        var obstacle = RestrictionCheck.Obstacle(new(version), null, [Report("n1", []), Report("n2", used.Split(';'))]);
        Assert.Equal(named, obstacle?.Split("restrictions, which the board has used: ")[1].Split('.')[0]);
    }

    [Fact]
    public void An_unknown_kind_needs_the_newest_step()
    {
        UpgradeReport[] before = [Report("n1", ["something new"])];
        Assert.Null(RestrictionCheck.Obstacle(new("0.1.4"), AppContext.BaseDirectory, before));
        Assert.Null(RestrictionCheck.Fault("n1", before, [Report("n1", [], BoardSchema.Steps.Count)]));
        Assert.NotNull(RestrictionCheck.Fault("n1", before, [Report("n1", [], BoardSchema.Steps.Count - 1)]));
    }

    [Theory]
    [InlineData("bans", false, null, false)]
    [InlineData("bans", true, null, true)]
    [InlineData(Notes, true, null, false)]
    [InlineData(Notes, false, 19, true)]
    public void A_started_release_gets_traffic_only_if_its_report_shows_the_step(string used, bool namesKinds, int? step, bool serves)
    {
        var started = Report("n1", namesKinds ? [] : null, step);
        Assert.Equal(serves, RestrictionCheck.Fault("n1", [Report("n1", [used])], [started]) is null);
    }

    [Fact]
    public void A_restriction_that_is_added_during_the_restart_of_a_node_counts()
    {
        UpgradeReport[] before = [Report("n1", [], 19), Report("n2", [], 19)];
        var fault = RestrictionCheck.Fault("n1", before, [Report("n1", []), Report("n2", [Notes], 19)]);
        Assert.Contains(Notes, fault, StringComparison.Ordinal);
        Assert.NotNull(RestrictionCheck.Fault("n1", before, [Report("n2", [], 19)]));
    }

    private static UpgradeReport Report(string name, string[]? used, int? step = null) =>
        new(name, "0.2.1", new(), null, null) { Restrictions = used, SchemaStep = step };
}
