using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Pages.Administration;
using Connect.BoardWeb.Reading.Activity;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>The parts of the list and of the overview that need no server.</summary>
public sealed class MemberTableTests
{
    private static readonly DateTimeOffset Now = new(2026, 6, 30, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(300)]
    [InlineData(MemberTable.MaxSearched + 300)]
    public void The_pages_of_each_filter_have_each_of_its_members_once(int count)
    {
        var (table, group) = (new MemberTable(_ => null), Guid.NewGuid());
        var ids = Enumerable.Range(0, count).Select(i => Guid.CreateVersion7(Now.AddMinutes(-i))).ToList();
        foreach (var (i, id) in ids.Index())
        {
            var (property, value) = (i % 10) switch
            {
                1 => (DecisionProperty.Banned, $"{Now.AddDays(1):O}"),
                2 => (DecisionProperty.Banned, $"{Now.AddDays(-1):O}"),
                3 => (DecisionProperty.Role, Roles.Moderator),
                4 => (DecisionProperty.Role, Roles.Reader),
                5 => (DecisionProperty.Erased, "account"),
                _ => (DecisionProperty.Role, Roles.Member),
            };
            var visit = i % 3 == 0 ? 0 : Now.AddDays(-(i % 100)).ToUnixTimeMilliseconds();
            var name = i % 2 == 0 ? $"Sam Sailor {i}" : $"Ines {i}";
            var stored = new StoredMember(id, name, [new(id, id, property, value, id, "", "")], visit);
            table.Set(id, MemberEntry.Of(stored with { Name = "Before", Visit = 1 }, [group]));
            table.Set(id, MemberEntry.Of(stored, i % 7 == 0 ? [group] : []));
        }

        Check(new(), _ => true);
        Check(new("SA"), i => i % 2 == 0);
        Check(new("sailor 1"), i => i % 2 == 0 && $"{i}"[0] == '1');
        Check(new("before"), _ => false);
        Check(new(Standing: Standing.Banned), i => i % 10 == 1);
        Check(new(Standing: Standing.Applicant), i => i % 10 == 4);
        Check(new(Standing: Standing.Member), i => i % 10 is not (1 or 4));
        Check(new("ines", Role: Roles.Moderator, Group: group), i => i % 10 == 3 && i % 7 == 0);
        Check(new(Visit: VisitFilter.Week), i => i % 3 != 0 && i % 100 <= 7);
        Check(new(Visit: VisitFilter.Away), i => i % 3 == 0 || i % 100 >= 90);
        Check(new("sam", Visit: VisitFilter.Never), i => i % 6 == 0);
        Assert.Equal(count - (count / 10), table.Count);

        void Check(MemberFilter filter, Func<int, bool> matches)
        {
            var found = new List<MemberEntry>();
            while (found.Count <= count && table.Find(filter, Now, found.LastOrDefault()?.Place, 17) is [_, ..] page)
                found.AddRange(page);
            Assert.Equal(ids.Where((_, i) => i % 10 != 5 && matches(i)).Order(), found.Select(entry => entry.Id).Order());
        }
    }

    [Theory]
    [InlineData("Anne-Marie \"Änne\"", "Anne-Marie \"\"Änne\"\"")]
    [InlineData("ann+board@example.org", "ann+board@example.org")]
    [InlineData("=1+1", "'=1+1")]
    [InlineData("+1", "'+1")]
    [InlineData("-1", "'-1")]
    [InlineData("@SUM(A1)", "'@SUM(A1)")]
    [InlineData(" \u00A0=1", "' \u00A0=1")]
    [InlineData("\t=1", "'\t'=1")]
    [InlineData("\r=1", "'\r'=1")]
    [InlineData("\uFF1D1", "'\uFF1D1")]
    [InlineData("a;=1", "a;'=1")]
    public void No_cell_becomes_a_formula(string text, string written) =>
        Assert.Equal($"\"{written}\",\"b\"\r\n", Spreadsheet.Line([text, "b"], Spreadsheet.SeparatorOf(CultureInfo.InvariantCulture)));

    [Fact]
    public void Figures_compare_a_period_with_the_one_before_and_own_replies_answer_no_topic()
    {
        var (ann, bob, old, busy, lonely) = (Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid(), Guid.NewGuid());
        var tally = new PostTally(GrowthPeriod.Of(7, Now).PointOf);
        tally.Add(Guid.Empty, old, ann, Now.AddDays(-7), isFirst: true);
        tally.Add(Guid.Empty, old, bob, Now.AddDays(-6), isFirst: false);
        tally.Add(Guid.Empty, busy, ann, Now, isFirst: true);
        tally.Add(Guid.Empty, busy, ann, Now.AddMinutes(1), isFirst: false);
        tally.Add(Guid.Empty, lonely, bob, Now.AddMinutes(2), isFirst: true);
        tally.Add(Guid.Empty, busy, bob, Now.AddMinutes(52), isFirst: false);

        var growth = tally.Result(7);
        Assert.Equal((5, 1, 2, 1), (growth.Posts.Value, growth.Posts.Before, growth.Active.Value, growth.Active.Before));
        Assert.Equal([1, 0, 0, 0, 0, 0, 4], growth.Posts.Points);
        Assert.Equal(52, growth.FirstReply);
        Assert.Equal(new BusyTopic(busy, 3, 2), growth.Busiest[0]);
        Assert.Equal(lonely, Assert.Single(growth.Unanswered));
    }
}
