using Connect.LoadTests.Failures.Nemesis.Faults;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis;

/// <summary>All kinds of faults. New ones come last, so that <c>--except</c> gives the list with which earlier seeds were run.</summary>
public static class FaultKinds
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    public static IReadOnlyList<FaultKind> All { get; } =
    [
        Killed("kill-mysql", "a server crashes (kill -9)", "mysql"),
        Killed("kill-daemon", "a daemon crashes", "daemon"),
        Killed("kill-board", "a board crashes", "web"),
        Killed("kill-node", "all processes of a node crash together", [.. FaultContext.Parts]),
        Frozen("stop-mysql", "a server is paused (SIGSTOP) and continued", "mysql"),
        Frozen("stop-daemon", "a daemon is paused and continued", "daemon"),
        Frozen("stop-board", "a board is paused and continued", "web"),
        Frozen("stop-node", "all processes of a node are paused and continued", [.. FaultContext.Parts]),
        new("cut-pair", "two nodes do not reach each other", d =>
        {
            var one = d.Node();
            var other = d.Other(one);
            return Cut(d, $"{one} and {other} do not reach each other", CutWires.Between(one, [other]));
        }),
        new("cut-one-way", "one node does not reach another; the opposite direction works", d =>
        {
            var from = d.Node();
            var to = d.Other(from);
            return Cut(d, $"packets from {from} do not reach {to}", [(from, to)]);
        }),
        new("isolate", "a node is cut off from the other nodes, the load balancer and the users", d =>
        {
            var one = d.Node();
            var cuts = CutWires.Between(one, d.Nodes.Where(n => n != one).Append(Wires.Machine));
            return Cut(d, $"{one} is cut off from the other nodes, the load balancer and the users", cuts);
        }),
        new("isolate-from-peers", "a node is cut off from the other nodes, but not from the load balancer and the users", d =>
        {
            var one = d.Node();
            return Cut(d, $"{one} is cut off from the other nodes", CutWires.Between(one, d.Nodes.Where(n => n != one)));
        }),
        new("deaf", "a node receives nothing from the other nodes, but they receive its packets", d =>
        {
            var one = d.Node();
            return Cut(d, $"{one} receives nothing from the other nodes", d.Nodes.Where(n => n != one).Select(n => (n, one)));
        }),
        new("halves", "two groups of nodes do not reach each other; the load balancer reaches one group or both", Halves) { Nodes = 3 },
        new("flap-wires", "the network of a node fails and returns every second or two", d => new FlappingWires(d.Node(), Flaps(d))
        {
            Hold = TimeSpan.Zero,
        }),
        new("flap-mysql", "a server is killed and started every second or two", d => new FlappingServer(d.Node(), Flaps(d))
        {
            Hold = TimeSpan.Zero,
        }),
        new("disk-full", "the disk of a node becomes full or almost full", d => new FullDisk(d.Node(), d.Coin() ? 0 : 16L << 20)
        {
            Hold = d.Seconds(3, 8),
        }),
        new("data-deleted", "a server crashes and its data folder is deleted", d => new DeletedData(
            d.Node(),
            d.Coin() ? ["mysql"] : [.. FaultContext.Parts]
        )
        {
            Hold = d.Seconds(4, 8),
        }),
        new("logs-purged", "a node returns and needs binary logs that the other nodes have purged", d => new PurgedLogs(d.Node())
        {
            Hold = d.Seconds(2, 5),
        }),
        new("relay-corrupt", "bytes of the newest relay log are overwritten while its server is down", d => new CorruptRelayLog(
            d.Node(),
            d.Coin(),
            d.Coin() ? KillSignal.Term : KillSignal.Kill,
            d.Below(int.MaxValue)
        )
        {
            Hold = d.Seconds(0.2, 3),
        }),
        new("duplicate-id", "a server runs with the server_id of another one", d =>
        {
            var one = d.Node();
            return new DuplicateServerId(one, d.Other(one)) { Hold = d.Seconds(4, 8) };
        }),
        new("old-backup", "a server returns with an old backup of its data and its old identity", d => new OldBackup(
            d.Node(),
            d.Seconds(1, 4),
            d.Coin() ? ["mysql"] : [.. FaultContext.Parts]
        )
        {
            Hold = d.Seconds(0.2, 5),
        }),
        new("repoint-crash", "a daemon is killed while it changes its source", d =>
        {
            var at = d.Below(d.Nodes.Count);
            var after = d.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(60));
            return new CrashWhileRepointing(d.Nodes[at], d.Nodes[(at + 1) % d.Nodes.Count], after) { Hold = d.Seconds(1, 6) };
        }),
        new("kill-haproxy", "the load balancer crashes", d => new KilledBalancer(d.Nodes) { Hold = d.Seconds(1, 5) }),
        new("clock", "the clock of a node's daemon and board is wrong by an hour", d => new WrongClock(
            d.Node(),
            (d.Coin() ? 1 : -1) * TimeSpan.FromHours(1)
        )
        {
            Hold = d.Seconds(4, 8),
        }),
        Locked("read-lock", "a backup holds a read lock on a server", "a backup holds a read lock", "FLUSH TABLES WITH READ LOCK"),
        Locked("table-lock", "a session locks the table of posts", "a session locks the table of posts", "LOCK TABLES post WRITE"),
        Locked(
            "open-transaction",
            "a forgotten transaction holds locks",
            "a forgotten transaction holds locks on all posts",
            // It must not wait for a row. The applier that holds the row may wait for its turn to commit, behind one that waits for
            // this session. MySQL does not detect that deadlock, and the fault would last much longer than planned.
            "START TRANSACTION; SELECT COUNT(*) FROM post FOR UPDATE SKIP LOCKED"
        ),
        new("read-only", "an administrator makes a server read-only", d => new ManualSql(
            d.Node(),
            "sets read_only",
            "SET GLOBAL read_only = ON"
        )
        {
            WhileBlocked = "SELECT CAST(@@GLOBAL.read_only AS CHAR) IN ('1', 'ON')",
            Named = "read_only (is|was) ON",
            Hold = d.Seconds(4, 8),
        }),
        new("reset-log", "an administrator deletes a server's binary logs, and its GTIDs begin anew", d => new ManualSql(
            d.Node(),
            "resets the binary log",
            "RESET MASTER",
            "RESET BINARY LOGS AND GTIDS"
        )
        {
            Named = "binary log.* reset",
            Hold = d.Seconds(1, 4),
        }),
        new("stop-replication", "an administrator stops a server's replication", d => new ManualSql(
            d.Node(),
            "stops the replication",
            "STOP SLAVE",
            "STOP REPLICA"
        )
        {
            Named = "stopped|not running",
            Hold = d.Seconds(4, 8),
        }),
        new("stop-applier", "an administrator stops only the applier of a server's replication", d => new ManualSql(
            d.Node(),
            "stops the applier",
            "STOP SLAVE SQL_THREAD",
            "STOP REPLICA SQL_THREAD"
        )
        {
            Named = "stopped|not running",
            Hold = d.Seconds(4, 8),
        }),
        new("foreign-table", "a server gets rows of a table that the others lack", d =>
        {
            var (node, schema) = (d.Node(), $"app{d.Below(1_000_000)}");
            return new ManualSql(node, "writes to a table that the others lack", Foreign(schema))
            {
                Named = $@"{schema}\b",
                NamedBy = [.. d.Nodes, ""],
                IsHarmless = true,
                Hold = d.Seconds(4, 8),
            };
        }),
        new("changed-password", "an administrator changes the password of the replication account on one server", d => new ManualSql(
            d.Node(),
            "changes the password of the replication account",
            "SET SESSION sql_log_bin = 0; ALTER USER 'connect_replication'@'%' IDENTIFIED BY 'Changed_1'"
        )
        {
            Named = "connect_replication",
            Hold = d.Seconds(4, 8),
        }),
        new("deleted-accounts", "an administrator deletes accounts of the board on all servers", d => new ManualSql(
            d.Node(),
            "deletes accounts of the board",
            "DROP USER connect_board, connect_replication, connect_peer"
        )
        {
            Named = "connect_(board|replication|peer)",
            Hold = d.Seconds(4, 8),
        }),
        new("moved-column", "an administrator moves a column of the table of posts on one server", MovedColumn),
        new("invalid-row", "an administrator inserts a post with an invalid id", InvalidRow),
        new("logs-removed", "an administrator deletes the files of a running server's binary logs", d => new RemovedLogs(d.Node())
        {
            Hold = d.Seconds(4, 8),
        }),
        new("block-udp", "a firewall drops UDP packets to a node", d => new BlockedUdp(d.Node()) { Hold = d.Seconds(4, 8) }),
        new("power-loss", "all processes of the ring are killed at once", d => new PowerLoss { Hold = d.Seconds(0.2, 2) }) { Nodes = 1 },
        new("clock-step", "the clock of a running node jumps ahead or back, and is corrected", d => new SteppedClock(d.Node(), Step(d))
        {
            Hold = d.Seconds(4, 8),
        })
        {
            StepsClocks = true,
        },
        // The ring takes the wrong time after 10 s.
        new("clock-step-all", "all clocks jump ahead or back, and are corrected", d => new SteppedClock(null, Step(d))
        {
            Hold = d.Seconds(14, 18),
        })
        {
            StepsClocks = true,
        },
        new("zone-fails", "a zone loses its network, and then its power", d => new FailedZone(d.Node(), d.Seconds(0, 10))
        {
            Hold = d.Seconds(4, 8),
        })
        {
            Nodes = 3,
            Zones = 2,
        },
        new("large-packets", "the links of a node lose large packets", d =>
        {
            var one = d.Node();
            return new LostLargePackets(one, [.. d.Nodes.Where(n => n != one)]) { Hold = d.Seconds(4, 8) };
        }) { Nodes = 3 },
        new("snapshot", "a machine is put back to a snapshot with rows that were deleted since", d =>
        {
            var one = d.Node();
            return new RestoredSnapshot(one, d.Other(one)) { Hold = d.Seconds(0.2, 5) };
        }),
    ];

    /// <exception cref="MeasurementException">The kind does not exist.</exception>
    public static FaultKind Named(string name) =>
        All.FirstOrDefault(k => k.Name == name)
        ?? throw new MeasurementException($"There is no fault '{name}'. There are: {string.Join(", ", All.Select(k => k.Name))}.");

    /// <summary>The fault with this number for a seed. Kinds are shuffled in rounds, so each kind occurs once before any is
    /// repeated.</summary>
    public static (FaultKind Kind, Fault Fault) Of(ulong seed, int number, IReadOnlyList<string> kinds, IReadOnlyList<string> nodes)
    {
        var round = (number - 1) / kinds.Count;
        var order = new FaultRandom(seed ^ 0x5EED, -1 - round, nodes).Shuffled(kinds);
        var kind = Named(order[(number - 1) % kinds.Count]);
        return (kind, kind.Create(new FaultRandom(seed, number, nodes)));
    }

    private static TimeSpan Step(FaultRandom random) =>
        (random.Coin() ? 1 : -1) * (random.Coin() ? TimeSpan.FromHours(1) : TimeSpan.FromDays(30));

    private static FaultKind Killed(string name, string what, params string[] parts) =>
        new(name, what, d => new KilledProcesses(d.Node(), parts) { Hold = d.Seconds(0.3, 8) });

    private static FaultKind Locked(string name, string what, string story, string statements) =>
        new(name, what, d => new HeldLock(d.Node(), story, statements, killed: d.Coin()) { Hold = d.Seconds(12, 20) });

    private static ChangedTable MovedColumn(FaultRandom random)
    {
        var node = random.Node();
        const string Statements = "SET SESSION sql_log_bin = 0; ALTER TABLE post MODIFY author_id BINARY(16) NOT NULL AFTER node";
        // A moment earlier, another finding can have the same reason, but not the command that mends it.
        return new(node, "moves a column of post", Statements, new("^table definitions differ: table post: column 3 is author_id", node))
        {
            Hold = random.Seconds(4, 8),
        };
    }

    private static ChangedTable InvalidRow(FaultRandom random)
    {
        var id = $"{new string('F', 24)}{random.Below(int.MaxValue):X8}";
        return new(
            random.Node(),
            "inserts a post with an invalid id",
            $"INSERT INTO post (id, node, topic_id, author_id, body) VALUES (0x{id}, 1, REPEAT('t', 16), REPEAT('a', 16), 'x')",
            new($"^skips row {id} of post", ["", .. random.Nodes]) { IsHarmless = true }
        )
        {
            Hold = random.Seconds(4, 8),
        };
    }

    private static string Foreign(string schema) =>
        $"SET SESSION sql_log_bin = 0; CREATE DATABASE {schema}; CREATE TABLE {schema}.t (id INT PRIMARY KEY); "
        + $"SET SESSION sql_log_bin = 1; INSERT INTO {schema}.t VALUES (1)";

    private static FaultKind Frozen(string name, string what, params string[] parts) =>
        new(name, what, d => new FrozenProcesses(d.Node(), parts) { Hold = d.Seconds(0.3, 8) });

    private static CutWires Cut(FaultRandom random, string story, IEnumerable<(string From, string To)> cuts) =>
        new(story, [.. cuts]) { Hold = random.Seconds(1, 8) };

    private static CutWires Halves(FaultRandom random)
    {
        var order = random.Shuffled(random.Nodes);
        var left = order.Take(1 + random.Below(order.Count - 1)).Order().ToArray();
        var right = order.Except(left).Order().ToArray();
        List<(string, string)> cuts = [.. left.SelectMany(one => CutWires.Between(one, right))];
        var lonely = random.Below(3) switch
        {
            0 => left,
            1 => right,
            _ => [],
        };
        cuts.AddRange(CutWires.Between(Wires.Machine, lonely));
        var story =
            $"{string.Join(", ", left)} and {string.Join(", ", right)} are cut off from each other"
            + (lonely.Length > 0 ? $", {string.Join(", ", lonely)} also from load balancer and users" : "");
        return new CutWires(story, cuts) { Hold = random.Seconds(2, 8) };
    }

    private static IReadOnlyList<(TimeSpan Down, TimeSpan Up)> Flaps(FaultRandom random) =>
        [
            .. Enumerable
                .Range(0, 4 + random.Below(3))
                .Select(_ => (random.Between(Second * 0.5, Second * 2), random.Between(Second * 0.5, Second * 2))),
        ];
}
