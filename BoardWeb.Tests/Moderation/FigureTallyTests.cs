using Connect.BoardWeb.Pages.Administration;
using Connect.BoardWeb.Reading.Activity;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>The parts of the figures by month that need no server.</summary>
public sealed class FigureTallyTests
{
    private static readonly DateTimeOffset NewYear = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_topic_counts_in_the_month_in_which_it_began_and_only_others_answer_it()
    {
        var (ann, bob, help, chat) = (Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid());
        var (slow, quick, lonely) = (Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid());
        var tally = new PostTally(at => CalendarMonth.Of(at).Number);
        tally.Add(help, slow, ann, NewYear.AddMinutes(-30), isFirst: true);
        tally.Add(help, slow, ann, NewYear.AddMinutes(-29), isFirst: false);
        tally.Add(help, quick, ann, NewYear.AddMinutes(-20), isFirst: true);
        tally.Add(help, quick, bob, NewYear.AddMinutes(-10), isFirst: false);
        tally.Add(help, slow, bob, NewYear.AddMinutes(60), isFirst: false);
        tally.Add(chat, lonely, bob, NewYear.AddMonths(2), isFirst: true);
        tally.Add(chat, lonely, bob, NewYear.AddMonths(2), isFirst: false);
        var (december, solved) = (CalendarMonth.Of(NewYear).Number - 1, new HashSet<Guid> { slow });

        Assert.Equal(december, tally.FirstPoint);
        Assert.Equal(
            [new(2, 4, 2, 2, 1, 50), new(0, 1, 0, 0, 0, null), new(0, 0, 0, 0, 0, null), new PeriodFigures(1, 2, 0, 0, 0, null)],
            Enumerable.Range(december, 4).Select(month => tally.Of(null, month, month, solved))
        );
        Assert.Equal(new(1, 2, 1, 0, 0, null), tally.Of(chat, december, december + 3, solved));
        Assert.Equal(2.0 / 3, tally.Of(null, december, december + 3, solved).AnsweredShare);
        Assert.Null(tally.Of(Guid.NewGuid(), december, december, solved).SolvedShare);
    }

    [Theory]
    [InlineData("2026-03", "2026-03")]
    [InlineData(" 2026-3 ", "2026-03")]
    [InlineData("2026-12-31", "2026-12")]
    [InlineData("03/2026", "2026-03")]
    [InlineData("3.2026", "2026-03")]
    [InlineData("2026-13", null)]
    [InlineData("1969-12", null)]
    [InlineData("spring", null)]
    public void A_month_is_read_as_people_type_it(string typed, string? month) =>
        Assert.Equal(month, CalendarMonth.Parse(typed)?.ToString());

    [Fact]
    public void A_chart_keeps_the_places_of_months_without_a_value()
    {
        Assert.Equal("0,20 360,0", LineOf(5, null, null, 10));
        Assert.Equal("180,0 180,0", LineOf(null, 7, null));
        Assert.Equal("", LineOf(null, null));

        static string LineOf(params int?[] points) => new KeyFigure("", "", "", "", points).Line;
    }
}
