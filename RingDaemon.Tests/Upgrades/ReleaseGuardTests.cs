using Connect.Cli.Machines;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Tables;

namespace Connect.RingDaemon.Tests.Upgrades;

public sealed class ReleaseGuardTests
{
    private const string Version = "0.3.10",
        Later = "a kind of a later release";

    private static readonly Dictionary<string, int> NoNote = [];

    [Fact]
    public void A_release_that_knows_all_restrictions_starts_among_later_ones()
    {
        var note = new Dictionary<string, int> { [RestrictionKind.FilesInBucket] = BoardSchema.Steps.Count };
        Assert.Null(ReleaseGuard.Refusal(Version, note, [RestrictionKind.Bans], [Member("0.4.1", RestrictionKind.StaffNotes)]));
    }

    [Fact]
    public void A_release_starts_after_any_of_its_own_decisions() =>
        Assert.Null(ReleaseGuard.Refusal(Version, NoNote, [RestrictionKind.Bans], []));

    [Fact]
    public void A_later_restriction_in_the_note_the_data_or_on_a_member_is_named()
    {
        var note = new Dictionary<string, int> { [Later] = BoardSchema.Steps.Count + 1 };
        string?[] refusals =
        [
            ReleaseGuard.Refusal(Version, note, [], []),
            ReleaseGuard.Refusal(Version, NoNote, [RestrictionKind.Bans, Later], []),
            ReleaseGuard.Refusal(Version, NoNote, [], [Member("0.3.11", Later)]),
        ];
        Assert.All(refusals, refusal => Assert.Contains($"has used: {Later}. ", refusal, StringComparison.Ordinal));
    }

    [Fact]
    public void A_release_that_skips_a_series_is_refused() =>
        Assert.Contains("with 0.1.5 on n2", ReleaseGuard.Refusal(Version, NoNote, [], [Member("0.1.5")]), StringComparison.Ordinal);

    private static UpgradeReport Member(string version, params string[] kinds) =>
        new("n2", version, new(), null, null) { Restrictions = kinds };
}
