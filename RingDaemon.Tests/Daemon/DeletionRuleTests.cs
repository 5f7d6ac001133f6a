using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon.Core;

namespace Connect.RingDaemon.Tests.Daemon;

/// <summary>The ring has executed the transactions 1 to 100 of one origin. The deletions are among them.</summary>
public sealed class DeletionRuleTests
{
    private const string Key = "row";

    private static readonly Witness Snapshot = Member(executed: 20) with { Serves = false };

    private static readonly Witness Recovered = Member(saw: [Back(50)]) with { Serves = false };

    private static readonly Dictionary<string, (Witness Holder, Witness[] Others, RowFate Fate)> Cases = new()
    {
        ["a snapshot has a row that was deleted later"] = (Snapshot, [Member(saw: [Gone(50)])], RowFate.Deleted),
        ["only a third node saw the deletion"] = (Snapshot, [Member(unwatched: 60), Member(saw: [Gone(50)])], RowFate.Deleted),
        ["a row was never sent"] = (Snapshot, [Member(unwatched: 20)], RowFate.Kept),
        ["another row was deleted"] = (Snapshot, [Member(saw: [Gone(50) with { Key = "other" }])], RowFate.Kept),
        ["nobody watched one transaction"] = (Snapshot, [Member(unwatched: 21), Member(unwatched: 90)], RowFate.Unknown),
        ["two nodes watched all together"] = (Snapshot, [Member(unwatched: 60), Member(executed: 60)], RowFate.Kept),
        ["the node that watched is behind"] = (Snapshot, [Member(unwatched: 60), Member(executed: 59)], RowFate.Unknown),
        ["a node cannot read its log"] = (Snapshot, [Member() with { IsCurrent = false }], RowFate.Unknown),
        ["only another snapshot answers"] = (Snapshot, [Snapshot], RowFate.Unknown),
        ["the others do not answer"] = (Snapshot, [], RowFate.Unknown),
        ["a node lost a row outside the log"] = (Member(unwatched: 90), [Member(unwatched: 100)], RowFate.Kept),
        ["nodes that were put back serve"] = (Member(executed: 20), [Member(saw: [Gone(50)]) with { Serves = false }], RowFate.Deleted),
        ["a filter skipped the deletion"] = (Member(), [Member(saw: [Gone(50)])], RowFate.Deleted),
        ["a node was away during recover"] = (Member(saw: [Back(50)]), [Member(executed: 60, saw: [Gone(50)])], RowFate.Kept),
        ["a new node has a recovered row"] = (Member(unwatched: 90), [Member(saw: [Gone(50)]), Member(saw: [Back(50)])], RowFate.Kept),
        ["a new node has a row of unknown age"] = (Member(unwatched: 90), [Member(executed: 60, saw: [Gone(50)])], RowFate.Unknown),
        ["a recovered row was deleted again"] = (
            Member(executed: 60, saw: [Back(50)]),
            [Member(saw: [Gone(50), Gone(70)])],
            RowFate.Deleted
        ),
        ["a repeated deletion came before recover"] = (Member(saw: [Back(50)]), [Member(executed: 60, saw: [Gone(55)])], RowFate.Unknown),
        ["a dump in maintenance has the row"] = (Recovered with { Executed = UpTo(0) }, [Member(saw: [Gone(50)])], RowFate.Deleted),
        ["only a node in a resync has a recovered row"] = (Recovered, [Member(saw: [Gone(50)])], RowFate.Unknown),
        ["an old folder has a deleted row"] = (Witness.WithoutHistory(UpTo(0)), [Member(saw: [Gone(50)])], RowFate.Deleted),
        ["an old folder has another row"] = (Witness.WithoutHistory(UpTo(0)), [Member(unwatched: 1)], RowFate.Unknown),
    };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Theory, MemberData(nameof(Names))]
    public void A_row_counts_as_deleted_or_kept_only_with_evidence(string name)
    {
        var (holder, others, fate) = Cases[name];
        Assert.Equal(fate, Assert.Single(DeletionRule.Judge([Key], holder, others)).Key);
    }

    [Theory]
    [InlineData("lacks lacks", true)]
    [InlineData("lacks lacks has", true)]
    [InlineData("lacks lacks behind", true)]
    [InlineData("lacks", false)]
    [InlineData("lacks has", false)]
    [InlineData("lacks resyncs", false)]
    [InlineData("lacks lacks has has", false)]
    [InlineData("lacks behind", null)]
    public void A_row_is_lost_if_several_serving_nodes_lack_it_and_no_more_have_it(string members, bool? isLost)
    {
        var others = members
            .Split(' ')
            .Select(state =>
                Member(state == "behind" ? 99 : 100) with
                {
                    Serves = state != "resyncs",
                    Lacks = state == "has" ? [] : [Key],
                }
            );
        Assert.Equal(isLost, DeletionRule.LostByOthers([Key], UpTo(100), others)?.Contains(Key));
    }

    private static GtidSet UpTo(int number) => GtidSet.Parse(Engine.MariaDB, $"1-1-{number}");

    private static Witness Member(int executed = 100, int unwatched = 0, List<SeenDeletion>? saw = null) =>
        new(Serves: true, UpTo(executed), UpTo(unwatched), IsCurrent: true, saw ?? []);

    private static SeenDeletion Gone(int number) => new(Key, "1", number);

    private static SeenDeletion Back(int number) => Gone(number) with { IsHere = true };
}
