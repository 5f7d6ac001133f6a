using System.Collections.Concurrent;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>The ring, its network links, and operations that several faults need.</summary>
public sealed class FaultContext(string folder, TextWriter progress)
{
    public static readonly IReadOnlyList<string> Parts = ["mysql", "daemon", "web"];

    /// <summary>Additional environment variables for the ring's programs.</summary>
    public static readonly IReadOnlyDictionary<string, string> Environment = new Dictionary<string, string>
    {
        // Faults follow each other quickly, and by default a member that fails ten times in ten minutes is left out for five minutes.
        ["CONNECT__Daemon__LongestHoldDownSeconds"] = "5",
        // All clients have one address. After a long outage their retries would exceed its limit, and then keep it exceeded.
        ["CONNECT_MAX_REQUESTS_PER_ADDRESS"] = "100000",
    };

    private static readonly Dictionary<string, string> NoMore = [];
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(150);

    // A busy machine needs a minute for what otherwise takes ten seconds. An operator who acts too early would cause further faults.
    private static readonly TimeSpan SelfRepairTimeout = TimeSpan.FromSeconds(150);
    private static readonly TimeSpan FailureDetectionTime = TimeSpan.FromSeconds(6); // until then they refuse the new member
    private static readonly TimeSpan LogReleaseTime = TimeSpan.FromMilliseconds(700);
    private const int BinaryLogsKept = 7 * 24 * 3600;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>The time in which the other nodes must work without a failed one. 30 s, as for naming a fault.</summary>
    private static readonly TimeSpan FailoverTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private readonly ConcurrentQueue<string> _violations = new();

    /// <summary>Read from the folder each time, because a node with new data has another server id.</summary>
    public RingUnderTest Ring => RingUnderTest.Open(folder);

    public string Folder => folder;

    public Wires Wires { get; } = new(RingUnderTest.Open(folder));

    /// <summary>Null if no fault of the run steps a clock.</summary>
    public SteppedClocks? Clocks { get; init; }

    /// <summary>Set before the fault begins.</summary>
    public RoundLoad Round
    {
        get => field ?? throw new InvalidOperationException("No round has begun.");
        set;
    }

    /// <summary>What the fault has found while it lasted.</summary>
    public IReadOnlyCollection<string> Violations => _violations;

    /// <summary>Notes that are printed and kept in the report.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>HAProxy's process; null if it does not run.</summary>
    public RingProcess? Balancer => RingProcess.Find(Path.Combine(folder, "haproxy", "haproxy.pid"));

    /// <summary><see cref="Environment"/> for commands that start processes of nodes.</summary>
    public static Dictionary<string, string> EnvironmentWith(SteppedClocks? clocks) =>
        Environment.Concat(clocks?.Environment ?? NoMore).ToDictionary();

    public string DataOf(string node) => Ring[node].DataFolder;

    public bool MariaDb => Ring.Nodes[0].Settings.Database.Engine == Connect.Node.Settings.Engine.MariaDB;

    public void Note(string what)
    {
        Notes.Add(what);
        progress.WriteLine($"    {what}");
    }

    /// <summary>Records a violation. The fault goes on, and is repaired.</summary>
    public void Violate(string what) => _violations.Enqueue(what);

    /// <summary>Waits for something that the ring must reach during the fault, and records a violation if it does not.</summary>
    /// <param name="otherwise">What is wrong then.</param>
    public async Task ExpectAsync(string otherwise, Func<Task<bool>> condition, CancellationToken cancel)
    {
        if (!await Poll.WithinAsync(FailoverTimeout, RetryInterval, condition, cancel))
            Violate($"{otherwise} for {FailoverTimeout.TotalSeconds:0} s");
    }

    /// <summary>Sends a signal to processes of a node, to all of them before it waits. Returns when killed processes have ended.</summary>
    public async Task SignalAsync(string node, KillSignal signal, CancellationToken cancel, params string[] parts)
    {
        var hit = parts.Select(part => Ring[node].Process(part)).OfType<RingProcess>().ToArray();
        foreach (var process in hit)
            process.Send(signal);
        if (signal is not (KillSignal.Kill or KillSignal.Term))
            return;
        await UntilAsync(() => !hit.Any(p => p.IsAlive), Timeout, $"{string.Join(", ", parts)} of {node} to end", cancel);
    }

    public Task KillAsync(string node, CancellationToken cancel, params string[] parts) =>
        SignalAsync(node, KillSignal.Kill, cancel, parts.Length > 0 ? parts : [.. Parts]);

    /// <summary>Starts the node's stopped processes and continues frozen ones. Does not wait until the node is alive.</summary>
    public Task StartAsync(string node, CancellationToken cancel) => ConnectAsync(cancel, "start", node, "--no-wait");

    /// <summary>Does the same and waits until the node is alive. This also restarts a server that ends after it was cloned.</summary>
    public Task StartAndWaitAsync(string node, CancellationToken cancel) =>
        ConnectAsync(cancel, "start", node, "--wait", $"{StartTimeout.TotalSeconds - 10:0}");

    public Task ConnectAsync(CancellationToken cancel, params string[] arguments) => ConnectAsync(NoMore, cancel, arguments);

    public Task ConnectAsync(IReadOnlyDictionary<string, string> environment, CancellationToken cancel, params string[] arguments) =>
        ConnectCommand.RunAsync(
            StartTimeout,
            environment.Concat(EnvironmentWith(Clocks)).ToDictionary(),
            cancel,
            [.. arguments, "--data", folder]
        );

    /// <summary>Runs statements on a node's own server with its daemon's account.</summary>
    public async Task SqlAsync(string node, CancellationToken cancel, params string[] statements)
    {
        using var database = Ring[node].OpenDatabase(accounts => accounts.Daemon, driverSeconds: 20);
        await database.RunAsync(connection => Array.ForEach(statements, statement => connection.Execute(statement)), Timeout, cancel);
    }

    /// <summary>Runs statements with all rights on a node's own server.</summary>
    /// <param name="takes">How long the statements are meant to take.</param>
    public Task SuperuserAsync(string node, string statements, TimeSpan takes, CancellationToken cancel) =>
        ConnectCommand.RunAsync(takes + Timeout, Environment, cancel, "sql", node, statements, "--data", folder);

    /// <summary>What the ring said about the fault; null before its repair, and if the ring was not asked.</summary>
    public Diagnosis? Diagnosis { get; set; }

    /// <summary>Runs the command that <c>status</c> suggested, in the folder where <c>./connect</c> is.</summary>
    /// <exception cref="MeasurementException">There is no such command, or it failed.</exception>
    public Task RunFixAsync(CancellationToken cancel) =>
        Diagnosis is { Fix: { Length: > 0 } command }
            ? SystemProgram.RunAsync("sh", cancel, "-c", $"cd '{Provenance.Repository}' && {command}")
            : throw new MeasurementException($"status suggests no command. It says: {Diagnosis?.Text}");

    public async Task<IReadOnlyList<string>> ColumnAsync(string node, string query, CancellationToken cancel)
    {
        using var database = Ring[node].OpenDatabase(accounts => accounts.Daemon, driverSeconds: 20);
        return await database.RunAsync(connection => connection.Query<string>(query).AsList(), Timeout, cancel);
    }

    /// <summary>Purges every binary log except the newest, as an operator does to free space.</summary>
    public async Task PurgeAsync(string node, CancellationToken cancel)
    {
        if (MariaDb)
        {
            await SqlAsync(node, cancel, "FLUSH BINARY LOGS");
            await Task.Delay(LogReleaseTime, cancel); // a server keeps a log while a replica reads it
            await SqlAsync(node, cancel, $"PURGE BINARY LOGS TO '{(await ColumnAsync(node, "SHOW BINARY LOGS", cancel))[^1]}'");
        }
        else
        {
            // No account of the ring may purge logs directly on MySQL, but expired logs are deleted.
            await SqlAsync(node, cancel, "FLUSH BINARY LOGS", "SET GLOBAL binlog_expire_logs_seconds = 1");
            await Task.Delay(TimeSpan.FromSeconds(2), cancel);
            var kept = (await ColumnAsync(node, "SELECT @@global.binlog_expire_logs_seconds", cancel))[0];
            await SqlAsync(node, cancel, "FLUSH BINARY LOGS", $"SET GLOBAL binlog_expire_logs_seconds = {BinaryLogsKept}");
            if (kept != "1")
                throw new MeasurementException($"{node} does not accept a new value of binlog_expire_logs_seconds.");
        }
        Note($"{node} has {string.Join(", ", await ColumnAsync(node, "SHOW BINARY LOGS", cancel))}");
    }

    /// <summary>Starts a node that needs a repair and gives the ring time to repair it. If that fails, follows the operator's procedure for
    /// lost data (docs/runbook/lost-data.md) and records it.</summary>
    public async Task ReturnAsync(string node, CancellationToken cancel)
    {
        await StartAsync(node, cancel);
        using var daemons = new DaemonApi(Ring);
        try
        {
            await daemons.HealthyAsync(SelfRepairTimeout, cancel);
        }
        catch (MeasurementException e)
        {
            Note($"not repaired automatically: {e.Message}");
            ByOperator = true;
            await KillAsync(node, cancel);
            Directory.Delete(DataOf(node), recursive: true);
            await Task.Delay(FailureDetectionTime, cancel);
            await StartAndWaitAsync(node, cancel);
        }
    }

    /// <summary>Whether the ring needed more than a start of the stopped processes.</summary>
    public bool ByOperator { get; private set; }

    /// <exception cref="MeasurementException">The condition was not met in time.</exception>
    public static async Task UntilAsync(Func<bool> condition, TimeSpan timeout, string what, CancellationToken cancel)
    {
        if (!await Poll.WithinAsync(timeout, PollInterval, () => Task.FromResult(condition()), cancel))
            throw new MeasurementException($"Waited {timeout.TotalSeconds:0} s for {what}.");
    }
}
