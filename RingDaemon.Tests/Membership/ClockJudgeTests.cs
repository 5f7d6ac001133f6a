using System.Globalization;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Tests.Membership;

/// <summary>Rings in virtual time, whose nodes compare their clocks once a second.</summary>
public sealed class ClockJudgeTests
{
    /// <summary>Each story begins with nodes that have run for a minute with right clocks. Its steps are: <c>n2=3600</c> sets a machine's
    /// clock to this error in seconds; <c>+5</c> lets seconds pass; <c>n2!</c> restarts a daemon; <c>n2-</c> and <c>n2+</c> cut a node
    /// off and connect it; <c>n2~60</c> suspends it, so that its monotonic clock stands still.
    /// The result is the error of the time that each node uses.</summary>
    [Theory]
    // One clock is wrong.
    [InlineData("n2=5 +60", "0 0 0")]
    [InlineData("n2=3600 +60", "0 0 0")]
    [InlineData("n1=-2592000 +60", "0 0 0")]
    [InlineData("n2=3600 +60", "0 0")]
    [InlineData("n1=3600 +60", "0 0")]
    [InlineData("n1=3600 n2=-3600 +60", "0 0 0")]
    [InlineData("n1=3600 n2=3600 +60", "0 0 0 0")]
    // It starts with that clock.
    [InlineData("n2=2592000 n2!", "0 0 0")]
    [InlineData("n1=-2592000 n1!", "0 0")]
    [InlineData("n2=3600 +5 n1! +60", "0 0")]
    [InlineData("n1- n2- n3- n2=3600 n2! +20 n2+ n1+ n1! +5 n3+ n3! +1", "0 0 0")]
    // All clocks or most of them step, and are corrected.
    [InlineData("n1=3600 n2=3600 n3=3600 +9", "0 0 0")]
    [InlineData("n1=3600 n2=3600 n3=3600 +11", "3600 3600 3600")]
    [InlineData("n1=3600 n2=3600 n3=3600 +5 n1=0 n2=0 n3=0 +5 n1=3600 n2=3600 n3=3600 +6", "0 0 0")]
    [InlineData("n1=3600 n2=3600 n3=3600 +60 n1=0 n2=0 n3=0 +1", "0 0 0")]
    [InlineData("n1=-3600 +30 n2=-3600 +12", "-3600 -3600 -3600")]
    [InlineData("n2=3600 n2! n2=0 +5 n1=3600 n2=3600 n3=3600 +9", "0 0 0")]
    // It reaches nobody.
    [InlineData("n1=3600 +9", "0")]
    [InlineData("n1=3600 +11", "3600")]
    [InlineData("n1=3600 +60 n1=0 +1", "0")]
    [InlineData("n1=3600 n1! +60 n1=0 +11", "0")]
    [InlineData("n2- n2=3600 +11", "0 3600 0")]
    [InlineData("n2- n2=3600 +60 n2+ +1", "0 0 0")]
    [InlineData("n1- n1=3600 +60 n1+ +1", "0 0")]
    [InlineData("n2=3600 +1 n2- +60", "0 0 0")]
    // The jump is right.
    [InlineData("n2~3600 +1", "0 0 0")]
    [InlineData("n2~3600 +1", "0 0")]
    [InlineData("n1~3600 n2~3600 n3~3600 +11", "0 0 0")]
    [InlineData("n1~3600 +11", "0")]
    // A paused machine whose clock stood still too.
    [InlineData("n2~3600 n2=-3600 +1", "0 0 0")]
    // Small differences are left alone.
    [InlineData("n2=1 n2! +60", "0 1 0")]
    public void A_ring_uses_the_time_of_most_machines_once_it_has_lasted(string story, string errors)
    {
        var ring = new List<Machine>();
        ring.AddRange(errors.Split(' ').Select((_, i) => new Machine($"n{i + 1}", ring)));
        foreach (var step in $"+60 {story}".Split(' '))
        {
            if (step[0] != '+')
                ring.Single(node => node.Name == step[..2]).Do(step[2], step.Length > 3 ? Number(step[3..]) : 0);
            for (var second = 0; step[0] == '+' && second < Number(step); second++)
            {
                ring.ForEach(node => node.Running += TimeSpan.FromSeconds(1));
                ring.ForEach(node => node.Compare());
            }
        }
        Assert.Equal(errors, string.Join(' ', ring.Select(node => (int)node.Used.TotalSeconds)));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1.9)]
    [InlineData(2.1)]
    [InlineData(-1.9)]
    [InlineData(-2.1)]
    public void Of_two_nodes_that_disagree_exactly_one_takes_the_time_of_the_other(double older)
    {
        var (first, second, hour) = (TimeSpan.FromSeconds(5 + older), TimeSpan.FromSeconds(5), TimeSpan.FromHours(1));
        TimeSpan[] moves =
        [
            new ClockJudge("n1").Judge(first, TimeSpan.Zero, [new("n2", hour, hour, second)], hasMembers: true),
            new ClockJudge("n2").Judge(second, TimeSpan.Zero, [new("n1", -hour, -hour, first)], hasMembers: true),
        ];
        Assert.Single(moves, move => move.Duration() == hour);
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private sealed class Machine(string name, List<Machine> ring)
    {
        private ClockJudge _judge = new(name);
        private TimeSpan _clock;
        private bool _isCutOff;

        public string Name => name;

        public TimeSpan Running { get; set; }

        public TimeSpan Used { get; private set; }

        public void Do(char what, int seconds)
        {
            if (what is '-' or '+')
                _isCutOff = what == '-';
            else if (what == '=')
                _clock = TimeSpan.FromSeconds(seconds);
            else if (what == '~')
                Used -= TimeSpan.FromSeconds(seconds);
            else if (what == '!')
            {
                (_judge, Running, Used) = (new(name), TimeSpan.Zero, _clock);
                Compare();
            }
        }

        public void Compare()
        {
            var members = ring.Where(other => other != this && !_isCutOff && !other._isCutOff).Select(other => other.ReadingFrom(Used));
            Used += _judge.Judge(Running, _clock - Used, [.. members], hasMembers: ring.Count > 1);
        }

        private ClockReading ReadingFrom(TimeSpan time) => new(name, Used - time, _clock - time, _judge.SteadyFor(Running));
    }
}
