using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Performance.Pages;
using Connect.LoadTests.Results;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public class TrialsAndTargetsTests
{
    [Fact]
    public async Task All_sides_warm_up_first_and_then_take_turns_in_changing_order()
    {
        var calls = "";
        string[] sides = ["a", "b", "c"];

        var turns = await sides.RunTrialsAsync(3, side => Task.FromResult((calls += side).Length), _ => Task.FromResult(calls += "-"));

        Assert.Equal("---abccbaabc", calls);
        Assert.Equal("4 9 10", string.Join(' ', turns[0]));
        Assert.Equal(7, turns[2].Median(turn => turn));
    }

    [Fact]
    public void Tables_align_only_columns_with_numbers_to_the_right()
    {
        string[] names = ["one", "three"];
        var columns = new MarkdownTable<string>(names, name => name);
        columns.Row("letters", name => name == "one" ? "3" : null);

        Assert.Equal("| # | ms | by |\n| --- | ---: | --- |\n| 1 | 2.5 | n1 |\n", MarkdownTable.Of("# | ms | by", "1 | 2.5 | n1"));
        Assert.Equal("| | one | three |\n| --- | ---: | --- |\n| letters | 3 | - |\n", columns.ToString());
    }

    [Theory]
    [InlineData("notifications of a followed tag and channel", 30, true)]
    [InlineData("notifications of a followed tag and channel", 31, false)]
    [InlineData("private messages", 31, false)]
    [InlineData("API: conversations", 31, false)]
    [InlineData("search in private messages", 31, true)]
    public void Notifications_and_conversations_may_take_three_times_as_long_as_the_front_page(string kind, double time, bool passes)
    {
        var numbers = new PagesNumbers("MariaDB", [new(1, 1, null, null, 0, 1, 1, 1)], [Page("front page", 10), Page(kind, time)], [], []);

        Assert.Equal(passes, numbers.Verdicts.All(v => v.Passed));

        static PageKindTimes Page(string name, double median)
        {
            var times = new PageTimes(Summary.Of([median]), 1, 1, "");
            return new(name, times, times, HasTarget: true);
        }
    }
}
