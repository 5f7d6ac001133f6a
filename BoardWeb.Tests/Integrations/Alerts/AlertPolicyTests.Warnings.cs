using Connect.Node.Ring;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Alerts;

public sealed partial class AlertPolicyTests
{
    private const int Hour = 3600;

    /// <summary>The warning that these tests treat as one of <see cref="ProblemKind.Announced"/>.</summary>
    private static readonly RingProblem Event = new("n1", ProblemKind.TimeJumped, "", "");

    internal static RingProblem Disk(string node) => new(node, ProblemKind.DiskAlmostFull, "200 MiB are free", "enlarge it");

    [Fact]
    public void A_warning_is_sent_once_and_again_after_each_week_and_its_end_is_not_sent()
    {
        _warnings = [Disk("n2")];
        Run(600);
        SkipDays(6);
        Run(600);
        SkipDays(1);
        Run(600);
        SkipDays(7);
        Run(600);
        _warnings = [];
        SkipDays(7);
        Run(600);
        string[] words = ["70 n1 Warning", "1210 n1 Reminder", "1810 n1 Reminder"];
        Assert.Equal(words.Select(start => $"{start}: n2: disk is almost full"), _sent);
    }

    [Theory]
    [InlineData("daemon's certificate expires soon", 70)]
    [InlineData("disk has few free inodes", 70)]
    [InlineData("its job \"digests\" keeps failing", 610)]
    [InlineData("takes no posts for now", 610)]
    [InlineData("has a wrong setting", 610)]
    [InlineData("the board has no backup", 610)]
    [InlineData("the backup is on the board's own disk", 610)]
    [InlineData("is in maintenance", (4 * Hour) + 10)]
    public void A_warning_that_can_pass_by_itself_must_last_longer(string name, int second)
    {
        _warnings = [new("n3", name, "", "")];
        Run(second + 600);
        Assert.Equal([$"{second} n1 Warning: n3: {name}"], _sent);
    }

    [Fact]
    public void Other_warnings_are_not_sent()
    {
        _warnings = [new("", ProblemKind.OldBackups, "", ""), new("n1", "only a later release knows this", "", "")];
        Run(Hour);
        Assert.Empty(_sent);
    }

    [Fact]
    public void Neither_a_restart_nor_another_sender_repeats_a_warning_or_forgets_its_reminder()
    {
        _warnings = [Disk("n3")];
        Run(300);
        _boards.Clear();
        Run(300);
        Run(300, Dead("n1"));
        SkipDays(7);
        Run(300, Dead("n1"));
        Run(600);
        string[] expected = ["70 n1 Warning: n3: disk is almost full", "910 n2 Reminder: n3: disk is almost full"];
        Assert.Equal(expected, _sent.Where(subject => subject.Contains("disk", StringComparison.Ordinal)));
    }

    [Fact, Trait("Run", "slow")]
    public void A_warning_that_returns_every_night_is_no_news_until_it_was_absent_for_two_days()
    {
        foreach (var hours in (int[])[23, 49, 0])
        {
            _warnings = [Disk("n2")];
            Run(600);
            _warnings = [];
            Run(hours * Hour);
        }
        Assert.Equal(["70", $"{(72 * Hour) + 1270}"], _sent.Select(subject => subject.Split(' ')[0]));
    }

    [Fact]
    public void A_warning_of_all_nodes_is_the_same_as_one_of_each_node()
    {
        _warnings = [Disk("")];
        Run(300);
        _warnings = [Disk("n1"), Disk("n2"), Disk("n3")];
        Run(300);
        Assert.Equal(["70 n1 Warning: disk is almost full"], _sent);
    }

    [Fact]
    public void A_disk_that_gets_worse_is_news_and_all_warnings_share_one_reminder()
    {
        _warnings = [Disk("n1"), new("n2", ProblemKind.DiskFillsUp, "", "")];
        Run(300);
        SkipDays(3);
        _warnings = [Disk("n1"), Disk("n2")];
        Run(300);
        Assert.Equal([Disk("n1")], _last!.Continuing);
        SkipDays(5);
        Run(300);
        SkipDays(2);
        Run(300);
        Assert.Equal(["370 n1 Warning: n2: disk is almost full", "910 n1 Reminder: n1: disk is almost full (and 1 more)"], _sent[1..]);
    }

    [Fact]
    public void An_announced_warning_is_sent_at_once_and_again_only_after_it_has_ended()
    {
        Run(100);
        _warnings = [Event];
        Run(100);
        _boards.Clear();
        SkipDays(30);
        Run(300);
        _warnings = [];
        Run(700);
        _warnings = [Event];
        Run(100);
        Assert.Equal(["110 n1 Warning: n1: the time has jumped", "1210 n1 Warning: n1: the time has jumped"], _sent);
    }

    [Fact]
    public void An_announced_warning_with_another_reason_is_news()
    {
        _warnings = [Event with { Reason = "at 10:00" }];
        Run(100);
        _warnings = [Event with { Reason = "at 10:02" }];
        Run(600);
        Assert.Equal(["70 n1 Warning: n1: the time has jumped", "130 n1 Warning: n1: the time has jumped"], _sent);
    }

    [Fact]
    public void A_warning_has_not_ended_while_its_node_does_not_answer()
    {
        _warnings = [Event];
        Run(100);
        _warnings = [];
        Run(Hour, Dead("n1"));
        _warnings = [Event];
        Run(600);
        Assert.Single(_sent, subject => subject.Contains("Warning", StringComparison.Ordinal));
    }

    [Fact]
    public void A_warning_that_nobody_has_got_is_part_of_the_next_one()
    {
        _warnings = [Event];
        Run(100);
        var unread = _last!;
        _warnings = [Disk("n2")];
        Run(100);
        Assert.Equal([Disk("n2"), Event], _last!.Including(unread).Begun);
    }
}
