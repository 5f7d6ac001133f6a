using Connect.BoardWeb.Integrations.Alerts;
using Connect.Node.Ring;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Alerts;

/// <summary>The boards of three nodes look at the ring every 10 s of virtual time, with the default settings.</summary>
public sealed partial class AlertPolicyTests
{
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(10),
        Minute = TimeSpan.FromMinutes(1);

    private static readonly string[] Names = ["n1", "n2", "n3"];

    private readonly Dictionary<string, (SentAlerts Sent, AlertPolicy Problems, WarningPolicy Warnings)> _boards = [];

    /// <summary>The table of sent alerts; null while it cannot be used.</summary>
    private List<AlertNote>? _rows = [];
    private RingProblem[] _warnings = [];
    private DateTimeOffset _now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    /// <summary>Like <c>70 n1 Problem: n3: does not answer</c>: the second, the sender and the subject.</summary>
    private readonly List<string> _sent = [];
    private Alert? _last;
    private int _second;

    /// <summary>A report with these problems. Their names also decide which programs run.</summary>
    internal static RingReport Report(params RingProblem[] problems)
    {
        return new()
        {
            Healthy = problems.Length == 0,
            Problems = problems,
            Nodes = [.. Names.Select(Node)],
        };

        NodeStatus Node(string name)
        {
            bool Has(string words) => problems.Any(p => p.Node == name && p.Problem.Contains(words, StringComparison.Ordinal));
            var isDead = Has("does not answer");
            return new()
            {
                Name = name,
                State = isDead || Has("database server") ? NodeState.Joining : NodeState.Alive,
                Web = new("", !isDead && !Has("board")),
                Daemon = new("", !isDead && !Has("daemon")),
            };
        }
    }

    internal static RingProblem Dead(string node) => new(node, ProblemKind.NoAnswer, "it is stopped", $"./connect start {node}");

    private static RingProblem Down(string node, string part) => new(node, ProblemKind.ProgramDown.With(part), "", "");

    [Fact]
    public void A_problem_that_lasts_a_minute_is_reported_once_by_one_node_and_so_is_its_end()
    {
        Run(3600, Dead("n3"));
        Run(3600);
        Assert.Equal(["70 n1 Problem: n3: does not answer", "3720 n1 Resolved: n3: does not answer"], _sent);
    }

    [Fact]
    public void Short_problems_are_not_reported()
    {
        for (var i = 0; i < 20; i++)
        {
            Run(50, Dead("n3"));
            Run(120);
        }
        Assert.Empty(_sent);
    }

    [Theory]
    [InlineData("does not answer")]
    [InlineData("board down")]
    [InlineData("daemon down")]
    [InlineData("database server down")]
    public void The_next_node_reports_the_failure_of_the_sender_and_its_return(string problem)
    {
        _rows = problem == "database server down" ? null : _rows;
        Run(100);
        Run(500, new RingProblem("n1", problem, "", ""));
        Run(600);
        Assert.Equal([$"170 n2 Problem: n1: {problem}", $"720 n2 Resolved: n1: {problem}"], _sent);
    }

    [Fact]
    public void A_node_reports_that_all_database_servers_are_down()
    {
        Run(600, [.. Names.Select(n => Down(n, "database server"))]);
        Assert.Equal(["70 n1 Problem: n1: database server down (and 2 more)"], _sent);
    }

    [Fact]
    public void A_short_failure_of_the_sender_does_not_repeat_an_alert()
    {
        Run(300, Dead("n3"));
        Run(30, Dead("n3"), Down("n1", "daemon"));
        Run(300, Dead("n3"));
        Assert.Single(_sent);
    }

    [Fact]
    public void A_problem_that_comes_and_goes_quickly_is_reported_once()
    {
        for (var i = 0; i < 1000; i++)
        {
            Run(20, Dead("n3"));
            Run(40);
        }
        Assert.Equal(["190 n1 Problem: n3: does not answer"], _sent);
    }

    [Fact]
    public void A_problem_that_returns_every_ten_minutes_for_a_day_causes_few_alerts_and_its_end_is_reported()
    {
        for (var i = 0; i < 144; i++)
        {
            Run(300, Dead("n3"));
            Run(300);
        }
        Assert.Equal(5, _sent.Count);
        Run(3600);
        Assert.EndsWith("Resolved: n3: does not answer", _sent[5], StringComparison.Ordinal);
    }

    [Fact]
    public void A_lasting_problem_does_not_hide_others_and_another_name_is_no_new_problem()
    {
        Run(300, Down("n3", "board"));
        Run(300, Down("n3", "board and daemon"), Dead("n2"));
        Run(300, Down("n3", "board and daemon"));
        Assert.Equal(
            ["70 n1 Problem: n3: board down", "370 n1 Problem: n2: does not answer", "720 n1 Resolved: n2: does not answer"],
            _sent
        );
        Assert.Equal([Down("n3", "board and daemon")], _last!.Continuing);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_end_of_a_problem_names_what_was_announced(bool restarts)
    {
        Run(300, Down("n3", "database server"));
        Run(300, Down("n3", "board"), Dead("n2"));
        Run(300, Down("n3", "board"));
        if (restarts)
            _boards.Clear();
        Run(300, Down("n3", "board"));
        Run(300);
        Assert.Equal(["70 n1 Problem: n3: database server down", "1320 n1 Resolved: n3: database server down"], [_sent[0], _sent[^1]]);
        Assert.Equal([Down("n3", "database server")], _last!.Resolved);
    }

    [Fact]
    public void Alerts_are_at_least_a_minute_apart()
    {
        Run(10, Dead("n3"));
        Run(300, Dead("n3"), Dead("n2"));
        Assert.Equal(["70 n1 Problem: n3: does not answer", "130 n1 Problem: n2: does not answer"], _sent);
    }

    [Theory]
    [InlineData("its database server accepts no new connections")]
    [InlineData("has a wrong setting")]
    [InlineData("is not in the ring yet")]
    [InlineData("its disk is full")]
    [InlineData("its data is corrupt")]
    [InlineData("its data folder cannot be used")]
    [InlineData("cannot write")]
    [InlineData("rows were lost")]
    [InlineData("does not answer")]
    public void A_problem_that_lasts_is_sent_again_after_a_week_even_if_nothing_can_be_saved(string name)
    {
        var problem = new RingProblem("n3", name, "", "");
        _rows = null;
        foreach (var days in (int[])[6, 1, 0])
        {
            Run(300, problem);
            SkipDays(days);
        }
        Assert.Equal([$"70 n1 Problem: n3: {name}", $"610 n1 Reminder: n3: {name}"], _sent);
    }

    [Fact]
    public void Boards_that_restart_do_not_repeat_a_problem_and_report_an_end_that_they_have_missed()
    {
        Run(300, Dead("n3"));
        _boards.Clear();
        Run(300, Dead("n3"));
        _boards.Clear();
        Run(600);
        Assert.Equal(["70 n1 Problem: n3: does not answer", "720 n1 Resolved: n3: does not answer"], _sent);
    }

    [Fact]
    public void The_next_sender_does_not_repeat_a_problem_and_reports_its_end()
    {
        Run(300, Dead("n3"));
        Run(300, Dead("n3"), Dead("n1"));
        Assert.Equal([Dead("n3")], _last!.Continuing);
        Run(300, Dead("n1"));
        Run(300);
        Assert.Equal(
            ["370 n2 Problem: n1: does not answer", "720 n2 Resolved: n3: does not answer", "1020 n2 Resolved: n1: does not answer"],
            _sent[1..]
        );
    }

    [Fact]
    public void A_clock_that_was_far_ahead_hides_neither_the_end_of_a_problem_nor_its_return()
    {
        SkipDays(365);
        Run(300, Dead("n3"));
        SkipDays(-365);
        Run(300);
        _boards.Clear();
        Run(300, Dead("n3"));
        Assert.Equal(["Problem:", "Resolved:", "Problem:"], _sent.Select(subject => subject.Split(' ')[2]));
    }

    [Fact, Trait("Run", "slow")]
    public void Two_senders_that_see_each_other_as_down_do_not_keep_contradicting_each_other()
    {
        var (ofFirst, ofSecond) = (Report(Down("n2", "daemon")), Report(Down("n1", "daemon")));
        for (var i = 0; i < 24 * Hour / Look.Seconds; i++)
        {
            _second += Look.Seconds;
            _now += Look;
            Step("n1", ofFirst);
            Step("n2", ofSecond);
        }
        Assert.InRange(_sent.Count, 2, 6);
        Assert.All(_boards.Values, board => Assert.Equal(2, board.Sent.Lasting(Severity.Problem).Count));
    }

    [Fact]
    public void A_note_is_not_saved_again_if_its_write_has_arrived_without_an_answer()
    {
        var sent = new SentAlerts("n1");
        sent.Note(new(Severity.Problem, "n3", "a kind"), "a title", lasts: true, _now.AddTicks(1234));
        sent.Learn([sent.Unsaved[0] with { At = _now }], _now); // rows have whole milliseconds
        Assert.Empty(sent.Unsaved);
    }

    /// <summary>Moves only the clock, so the seconds in <see cref="_sent"/> go on.</summary>
    private void SkipDays(int days) => _now += TimeSpan.FromDays(days);

    private void Run(int seconds, params RingProblem[] problems)
    {
        var report = Report(problems) with { Warnings = _warnings };
        for (var i = 0; i < seconds / Look.Seconds; i++)
        {
            _second += Look.Seconds;
            _now += Look;
            foreach (var node in report.Nodes)
            {
                if (!node.Web.Up)
                    _boards.Remove(node.Name); // it starts again without its memory
                else if (node.Daemon.Up)
                    Step(node.Name, report);
            }
        }
    }

    private void Step(string node, RingReport report)
    {
        if (!_boards.TryGetValue(node, out var board))
        {
            var sent = new SentAlerts(node);
            HashSet<ProblemKind> announced = [ProblemKind.TimeJumped];
            var warnings = new WarningPolicy(node, Minute, Minute, sent) { Announced = announced };
            _boards[node] = board = (sent, new(node, Minute, Minute, sent), warnings);
        }
        board.Sent.Learn(_rows ?? [], _now);
        foreach (var alert in new[] { board.Problems.Step(report, Look, _now), board.Warnings.Step(report, Look, _now) }.OfType<Alert>())
            _sent.Add($"{_second} {node}{(_last = alert).Subject("")["[]".Length..]}");
        _rows?.AddRange(board.Sent.Unsaved);
        board.Sent.MarkSaved(_rows is null ? [] : board.Sent.Unsaved);
    }
}
