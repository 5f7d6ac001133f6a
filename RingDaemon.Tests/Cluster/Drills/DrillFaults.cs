using Connect.Cli.Local;
using Connect.LoadTests.Failures.Nemesis;
using Connect.LoadTests.Harness;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>A kill, a partition and a clock step at random times of one drill. They can overlap, and last until the end.</summary>
internal sealed class DrillFaults
{
    /// <summary>Parts of a node, and words in their command lines.</summary>
    private static readonly (string Name, string Word)[] Parts =
    [
        ("all", ""),
        ("all", ""),
        ("the database server", "--defaults-file"),
        ("the daemon", "RingDaemon"),
    ];

    private static readonly int[] StepSeconds = [45, 600, 7_200, 259_200];

    private readonly List<(TimeSpan At, string Story, Func<Task> Run)> _steps = [];
    private readonly FaultRandom _random;
    private readonly string _victim;
    private readonly TimeSpan _limit,
        _lastStep,
        _length;
    private DateTimeOffset? _killedAt,
        _startedAt;

    /// <param name="limit">The age from which no post may be lost.</param>
    public DrillFaults(DrillRing ring, SteppedClocks clocks, FaultRandom random, int number, TimeSpan limit)
    {
        _random = random;
        _limit = limit;
        _victim = Victim();
        // Half of the drills end amid their faults. The others go on, so that posts after the last step must survive.
        var goesOn = number % 4 >= 2;
        _lastStep = limit * (goesOn ? 0.85 : 1.4);
        _length = limit * (goesOn ? 2 : 1.5);
        AddKill(ring);
        AddPartition(new(ring.Outside));
        AddClockStep(clocks, number % 3 == 0 ? random.Nodes : [Victim()], sign: number % 2 == 0 ? 1 : -1);
        if (random.Below(3) == 0)
            AddFullBackup(ring);
    }

    public override string ToString() => string.Join("; ", _steps.OrderBy(s => s.At).Select(s => $"{s.At.TotalSeconds:0} s: {s.Story}"));

    /// <summary>Returns at the end of the drill.</summary>
    public Task RunAsync() =>
        Task.WhenAll([
            Task.Delay(_length),
            .. _steps.Select(async step =>
            {
                await Task.Delay(step.At);
                await step.Run();
            }),
        ]);

    /// <summary>Whether a post without a second copy was on a node that then had less time than the limit to send it.</summary>
    public bool Excuses(DrillPost post, DateTimeOffset lost) =>
        post.Status == 202 && post.Node == _victim && post.Answered + _limit > _killedAt && (_startedAt ?? lost) + _limit > lost;

    /// <summary>Mostly the first node, because it sends.</summary>
    private string Victim() => _random.Coin() ? _random.Nodes[0] : _random.Node();

    private void AddKill(DrillRing ring)
    {
        if (_random.Below(5) == 0)
        {
            _steps.Add((Beginning(), "all senders are killed", () => KillAsync("backup-job", ring.Ring.Folder)));
            return;
        }
        var part = Parts[_random.Below(Parts.Length)];
        Add($"{part.Name} of {_victim} is killed", KillPartAsync, $"{_victim} is started", StartAsync);

        Task KillPartAsync()
        {
            _killedAt = DateTimeOffset.UtcNow;
            return KillAsync(part.Word, ring.Outside[_victim].Folder);
        }

        Task StartAsync()
        {
            _startedAt = DateTimeOffset.UtcNow;
            return ring.RunAsync("start", _victim, "--no-wait");
        }

        Task KillAsync(string word, string folder)
        {
            var processes = ProcessTable.Marked(ring.Ring.Folder).Where(process => DrillRing.IsRunning(process, word, folder)).ToList();
            Assert.NotEmpty(processes);
            processes.RemoveAll(process => DrillRing.IsRunning(process, DrillRing.Guard));
            processes.ForEach(process => process.Send(Signal.Kill));
            return Task.CompletedTask;
        }
    }

    private void AddFullBackup(DrillRing ring)
    {
        var node = _random.Other(_victim);
        _steps.Add((Beginning(), $"{node} takes a full backup", () => ring.BackUpOnAsync(node, "--force", "--keep", "2")));
    }

    private void AddPartition(Wires wires)
    {
        var alone = Victim();
        Add($"{alone} is cut off from the others", CutAsync, "the partition ends", () => wires.MendAsync(default));

        Task CutAsync() => Task.WhenAll(_random.Nodes.Except([alone]).Select(other => wires.CutBothAsync(alone, other, default)));
    }

    private void AddClockStep(SteppedClocks clocks, IReadOnlyList<string> nodes, int sign)
    {
        var seconds = StepSeconds[_random.Below(StepSeconds.Length)] * sign;
        Add($"the clock of {string.Join(", ", nodes)} jumps by {seconds} s", () => SetAsync(seconds), "it is right", () => SetAsync(0));

        Task SetAsync(int ahead)
        {
            foreach (var node in nodes)
                clocks.Set(node, TimeSpan.FromSeconds(ahead));
            return Task.CompletedTask;
        }
    }

    private TimeSpan Beginning() => _random.Between(_lastStep / 20, _random.Coin() ? _lastStep / 4 : _lastStep);

    private void Add(string story, Func<Task> begin, string repair, Func<Task> end)
    {
        var from = Beginning();
        var until = from + _random.Between(_lastStep / 4, _lastStep * 0.9);
        _steps.Add((from, story, begin));
        if (until < _lastStep)
            _steps.Add((until, repair, end));
    }
}
