using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

public sealed class QuietTablesTests
{
    private const long Present = 1,
        Failed = 2;

    private static readonly DateTimeOffset Now = new(2026, 6, 1, 12, 0, 0, TimeSpan.Zero);
    private static readonly Dictionary<long, DateTimeOffset> Heartbeats = new() { [Present] = At(-1), [Failed] = At(-3600) };
    private static readonly NewRows Usual = new([Post(Present, 0)], false, Heartbeats, [], Id(-60));
    private readonly QuietTables _rule = new(Heartbeats, restarts: 0);

    [Fact]
    public void Tables_without_recent_rows_are_left_out_while_a_heartbeat_is_recent_but_never_decisions_or_posts()
    {
        var marks = new Dictionary<Table, Watermarks>
        {
            [CoreTables.Report] = Watermarks.None.With(Present, Id(-60)),
            [CoreTables.Channel] = Watermarks.None,
            [CoreTables.Topic] = Watermarks.None.With(Failed, Id(-7200)).With(Present, Id(-3)),
            [CoreTables.Decision] = Watermarks.None,
            [CoreTables.Participant] = Watermarks.None,
            [CoreTables.Post] = Watermarks.None,
        };
        Assert.Equal(new[] { CoreTables.Report, CoreTables.Channel }, _rule.Among(marks, Now));
        Assert.Empty(_rule.Among(marks, At(10)));
    }

    [Fact]
    public void New_rows_and_heartbeats_of_a_present_origin_need_no_further_read()
    {
        Assert.True(_rule.Allow(Usual, Now));
        Assert.True(_rule.Allow(Usual with { Heartbeats = new(Heartbeats) { [Present] = Now } }, Now));
    }

    [Fact]
    public void Anything_that_can_follow_an_overlooked_row_needs_all_tables()
    {
        NewRows[] suspects =
        [
            Usual with
            {
                QuietEnd = Id(-1),
            },
            Usual with
            {
                Rows = [Post(Present, -60)],
            },
            Usual with
            {
                Rows = [Post(Failed, 0)],
            },
            Usual with
            {
                Rows = [Post(9, 0)],
            },
            Usual with
            {
                Heartbeats = new(Heartbeats) { [Failed] = Now },
            },
            Usual with
            {
                Heartbeats = new(Heartbeats) { [Present] = At(-600) },
            },
            Usual with
            {
                Heartbeats = new(Heartbeats) { [9] = Now },
            },
            Usual with
            {
                Restarts = [(Present, Id(-600))],
            },
        ];
        Assert.All(suspects, news => Assert.False(_rule.Allow(news, Now)));
    }

    private static DateTimeOffset At(int seconds) => Now.AddSeconds(seconds);

    private static Guid Id(int seconds) => Uuid7.LowestAt(At(seconds));

    private static RowChange Post(long origin, int seconds) => new(CoreTables.Post, origin, Id(seconds), []);
}
