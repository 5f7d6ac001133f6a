using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Tests.Ring;
using Xunit;

namespace Connect.RingDaemon.Tests.Daemon;

/// <summary>How long members can be away. Logs are kept for seven days, if a test does not set another time.</summary>
public sealed class LogRetentionTests
{
    private static readonly DateTimeOffset Noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void A_member_can_be_away_as_long_as_another_member_keeps_its_logs()
    {
        var view = Kept("n1 n2 n3", ("n1", 86400), ("n2", 604800), ("n3", 172800));
        Assert.Equal(604800, Outlook(view, "n1").SecondsLeft);
        Assert.Equal(172800, Outlook(view, "n2").SecondsLeft); // its own logs do not count
        Assert.Equal("can be down for 2.0 days: n1 and n3 keep binary logs for it", Outlook(view, "n2").ToString());
    }

    [Theory]
    [InlineData(0u)]
    [InlineData(null)]
    public void Without_a_known_limit_a_member_can_be_away_forever(uint? keeps) =>
        Assert.Equal((null, LogsLeft.Enough), (Outlook(Kept("n1 n2", ("n1", keeps)), "n2") is var o ? o.SecondsLeft : 0, o.Left));

    [Theory]
    [InlineData(1, LogsLeft.Enough)]
    [InlineData(5.2, LogsLeft.Enough)]
    [InlineData(5.3, LogsLeft.Soon)]
    [InlineData(8, LogsLeft.Soon)] // no new log was started since, so the old ones still exist
    public void The_remaining_time_of_an_absent_member_decreases(double days, LogsLeft left)
    {
        var view = Kept("n1 n2! n3", ("n1", 604800), ("n3", 604800));
        var outlook = LogRetention.OutlookOf(view.Find("n2")!, view, Away("1-1-9,2-2-9,3-3-9"), Noon.AddDays(days));
        Assert.Equal((left, Math.Max(0, Math.Round((7 - days) * 86400))), (outlook.Left, outlook.SecondsLeft));
        Assert.Equal(["n1", "n3"], outlook.KeptBy);
    }

    [Theory]
    [InlineData("1-1-9", "", "n1 n3", LogsLeft.Enough)]
    [InlineData("1-1-10", "", "n3", LogsLeft.Enough)] // one of two was purged by hand
    [InlineData("1-1-10", "3-3-10", "", LogsLeft.None)]
    [InlineData("2-2-50", "2-2-50", "n1 n3", LogsLeft.Enough)] // its own transactions are not needed
    [InlineData(null, "3-3-10", "n1", LogsLeft.Enough)] // unknown, so it may have them
    public void Members_that_have_purged_the_needed_logs_do_not_count(string? floorOfN1, string floorOfN3, string keptBy, LogsLeft left)
    {
        var view = Kept("n1 n2! n3", ("n1", 604800), ("n3", 604800));
        view = view with
        {
            Members = [.. view.Members.Select(m => m with { Facts = m.Facts with { Floor = m.Name == "n1" ? floorOfN1 : floorOfN3 } })],
        };
        var outlook = LogRetention.OutlookOf(view.Find("n2")!, view, Away("1-1-9,2-2-9,3-3-9"), Noon.AddHours(1));
        Assert.Equal((keptBy, left), (string.Join(' ', outlook.KeptBy), outlook.Left));
    }

    [Fact]
    public void An_absence_ends_when_the_member_returns_and_starts_again_with_another_server()
    {
        var position = GtidSet.Parse(Engine.MariaDB, "1-1-9");
        var first = Absence.After([], Members.View("n1 n2! n3-"), "n1", position, Noon);
        Assert.Equal(["n2", "n3"], first.Select(a => a.Name)); // a member counts as away if only its server is down
        var later = Absence.After(first, Members.View("n1 n2! n3"), "n1", null, Noon.AddDays(1));
        Assert.Equal([first[0]], later);
        Assert.Equal(later, Absence.After(later, Members.View("n2! n3"), "n1", null, Noon)); // this node has not joined yet
        Assert.Empty(Absence.After(later, Members.View("n1 n2 n3"), "n1", null, Noon));
        var corrected = Noon.AddDays(-30);
        Assert.Equal(corrected, Absence.After(later, Members.View("n1 n2! n3"), "n1", null, corrected).Single().Since);
        var renamed = new View(2, [.. Members.View("n1 n2!").Members.Select(m => m with { Facts = m.Facts with { Origin = "77" } })]);
        Assert.Equal(Noon.AddDays(2), Absence.After(later, renamed, "n1", null, Noon.AddDays(2)).Single().Since);
    }

    [Fact]
    public void A_member_that_has_just_returned_is_not_called_away()
    {
        var view = Kept("n1 n2 n3", ("n1", 604800), ("n3", 604800));
        Assert.Equal(Outlook(view, "n2").ToString(), LogRetention.OutlookOf(view.Find("n2")!, view, Away("1-1-9"), Noon).ToString());
    }

    [Fact]
    public void The_text_names_the_time_and_the_members()
    {
        var view = Kept("n1 n2! n3", ("n1", 604800), ("n3", 604800));
        string Said(double days) => LogRetention.OutlookOf(view.Find("n2")!, view, Away("1-1-9"), Noon.AddDays(days)).ToString();
        Assert.Equal(
            "away (since 2026-05-01 12:00 UTC): n1 and n3 keep the binary logs that it needs for another 6.0 days; "
                + "after that it has to copy missing rows",
            Said(1)
        );
        Assert.Equal(
            "away (since 2026-05-01 12:00 UTC): n1 and n3 keep the binary logs that it needs for another 12 hours; "
                + "after that it has to copy missing rows",
            Said(6.5)
        );
        Assert.Equal(
            "away (since 2026-05-01 12:00 UTC): n1 and n3 keep the binary logs that it needs until the next log file starts; "
                + "after that it has to copy missing rows",
            Said(9)
        );
    }

    private static Absence Away(string position) => new("n2", "2", Noon, position);

    private static LogOutlook Outlook(View view, string name) => LogRetention.OutlookOf(view.Find(name)!, view, null, Noon);

    private static View Kept(string view, params (string Name, uint? Seconds)[] kept)
    {
        var members = Members.View(view);
        return members with
        {
            Members =
            [
                .. members.Members.Select(m =>
                    m with
                    {
                        Facts = m.Facts with { KeepsLogsSeconds = kept.FirstOrDefault(k => k.Name == m.Name).Seconds },
                    }
                ),
            ],
        };
    }
}
