using System.Diagnostics;

namespace Connect.Node.Ring;

/// <summary>A kind of problem or warning that <c>status</c> can name, and its page in the runbook. All kinds are listed here.</summary>
public sealed class ProblemKind
{
    /// <summary>In a name, this stands for the words that vary.</summary>
    private const char Gap = '…';

    private static readonly List<ProblemKind> Kinds = [];

    /// <summary>The kinds. Their pages explain them.</summary>
    public static readonly ProblemKind NoAnswer = Add("does not answer", "node-down"),
        AwayForLong = Add("is away for long", "node-down"),
        LostAddress = Add("has lost its address", "node-down"),
        ProgramDown = Add("… down", "program-down"),
        Restarted = Add("its … was restarted", "program-down"),
        RestartsGivenUp = Add("its … is not restarted any more", "keeps-hanging"),
        Unwatched = Add("does not restart hung programs", "program-down"),
        NotReached = Add("cannot be reached from …", "network"),
        NoUdp = Add("no UDP packets from other nodes", "network"),
        NoSecondSource = Add("its second source does not work", "network"),
        DiskFull = Add("its disk is full", "disk-full"),
        DiskAlmostFull = Add("disk is almost full", "disk-full"),
        DiskFillsUp = Add("disk is filling up", "disk-full"),
        FewInodes = Add("disk has few free inodes", "disk-full"),
        SilentDisk = Add(RingProblem.SilentDisk, "disk-silent"),
        LostData = Add("its data folder cannot be used", "lost-data"),
        OtherRing = Add("holds the data of another ring", "other-ring"),
        OtherBoard = Add("a peer has another board", "other-ring"),
        CorruptData = Add("its data is corrupt", "corrupt-data"),
        SetAsideData = Add("keeps data that was set aside", "set-aside"),
        NotInRing = Add("is not in the ring yet", "not-in-ring"),
        CannotWrite = Add(RingProblem.CannotWrite, "cannot-write"),
        TooFarBehind = Add(HeartbeatReport.LagProblem, "too-far-behind"),
        ReplicationStopped = Add("replication is stopped", "replication-stopped"),
        NoNodeAlive = Add("the ring is open", "ring-open"),
        RingOpen = Add("the ring is open: posts of one node do not reach all others", "ring-open"),
        RowsDiffer = Add("rows differ between nodes", "rows-differ"),
        LacksRows = Add("lacks rows", "rows-differ"),
        HoldsRows = Add("holds back rows that may have been deleted", "rows-differ"),
        HoldsGrants = Add("holds back what a revoked right has granted", "held-grants"),
        SkipsChanges = Add("skips or delays changes of other nodes", "rows-differ"),
        RowsDeleted = Add("rows of … were deleted", "rows-deleted"),
        RowsLost = Add("rows were lost", "rows-deleted"),
        RowsRecovered = Add("lost rows were recovered from the binary logs", "rows-deleted"),
        RowsNotInLogs = Add("the binary logs have no lost rows", "rows-deleted"),
        MixedServers = Add("the database servers have different versions", "server-versions"),
        OldSystemTables = Add("its system tables are not upgraded", "server-versions"),
        ReplacedPrograms = Add("runs programs that were replaced", "replaced-programs"),
        TablesDiffer = Add(TableDifferences.Problem, "tables-differ"),
        TableSwapped = Add("a table was replaced", "tables-differ"),
        WrongSetting = Add(RingProblem.WrongSetting, "wrong-setting"),
        MissingLogs = Add("binary logs are missing", "binary-logs"),
        CannotLogIn = Add("… cannot log in", "accounts"),
        NoRights = Add("… has no rights", "accounts"),
        LimitedAccount = Add("… has limits", "accounts"),
        OldPasswords = Add("has old passwords", "accounts"),
        NoConnections = Add("its database server accepts no new connections", "connections"),
        WrongClock = Add("wrong clock", "clock"),
        InaccurateClock = Add("inaccurate clock", "clock"),
        TimeJumped = Add("the time has jumped", "clock"),
        ExpiresSoon = Add("… expires soon", "certificates"),
        Expired = Add("… has expired", "certificates"),
        NoCertificate = Add("has no valid certificate for the board", "certificates"),
        CannotRenew = Add("cannot renew the board's certificate", "certificates"),
        CannotSaveState = Add("cannot save its state", "state-folder"),
        BackupFailed = Add("its last backup failed", "backups"),
        BackupTooOld = Add("its last backup is too old", "backups"),
        BackupBehind = Add("its continuous backup is behind", "backups"),
        TrialFailed = Add("its last trial restore failed", "backups"),
        PostsUnprotected = Add("new posts are not backed up", "backups"),
        BackupsKeepFailing = Add("full backups do not work", "backups"),
        TrialsKeepFailing = Add("the backup cannot be restored", "backups"),
        BackupsVanished = Add("backups have vanished from the target", "backups"),
        BoardLacksRows = Add("the backup has rows that the board lacks", "backups"),
        OldBackups = Add("the target keeps the backups of an old ring", "backups"),
        Silent = Add("the board is a copy that sends nothing", "silent-copy"),
        Replaced = Add("another board has taken over", "two-boards"),
        ReplacedRuns = Add("a replaced board still runs", "two-boards"),
        NoBackup = Add("the board has no backup", "no-backup"),
        BackupOnOwnDisk = Add("the backup is on the board's own disk", "no-backup"),
        BucketDown = Add("cannot use the bucket for files", "bucket"),
        BucketUnknown = Add("lacks the bucket that has the files", "bucket"),
        BalancerDown = Add("the load balancer does not answer", "load-balancer"),
        OwnBalancerDown = Add("its load balancer is down", "load-balancer"),
        FloatingAddressDown = Add("cannot take the floating address", "load-balancer"),
        BalancerEmpty = Add("the load balancer has no node to send people to", "load-balancer"),
        BalancerApi = Add("cannot use the load balancer's API", "load-balancer"),
        BalancerFailsOpen = Add("no node passes the load balancer's health check", "load-balancer"),
        NoQuickProbe = Add("no board passes the quick probe", "load-balancer"),
        UntrustedProxy = Add("a proxy is not trusted", "untrusted-proxy"),
        NameServerDown = Add("its name server is down", "dns"),
        NotInDns = Add("is missing in DNS", "dns"),
        NoGeoIp = Add("cannot use the GeoIP file", "dns"),
        WrongDelegation = Add("the delegation is wrong or unknown", "dns"),
        PublicAddressDown = Add("a public address fails its health check", "dns"),
        RingStopped = Add("the ring is stopped", "ring-stopped"),
        RingNotRunning = Add("the ring does not run", "ring-stopped"),
        SilentDaemon = Add("its daemon does not answer", "ring-stopped"),
        InMaintenance = Add("is in maintenance", "out-of-service"),
        Leaving = Add("is leaving", "out-of-service"),
        Left = Add("has left the ring", "out-of-service"),
        NoTraffic = Add("gets no traffic", "no-traffic"),
        ReadOnly = Add("takes no posts for now", "read-only"),
        OddMinority = Add("has minority: …", "read-only"),
        ZoneStopsRing = Add("the loss of zone … would stop the ring", "zones"),
        NoZone = Add("has no zone", "zones"),
        NoOtherZone = Add("posts have no copy in another zone", "zones"),
        NoSecondCopy = Add("posts have no second copy", "no-second-copy"),
        OtherData = Add("there is data on the database servers that is not the board's", "other-data"),
        OtherDataMissing = Add("… is missing", "other-data"),
        IgnoresSchemas = Add("ignores changes of other schemas", "other-data"),
        SkipsRow = Add("skips row …", "skipped-rows"),
        SkipsMoreRows = Add("skips … more rows", "skipped-rows"),
        JobFails = Add("its job … keeps failing", "jobs"),
        NoAlertReceiver = Add("alerts reach nobody", "no-alerts"),
        TurnsGuestsAway = Add("turns guests away", "overload"),
        Overloaded = Add("is overloaded", "overload"),
        PoolLacksWorkers = Add("the pool of … nodes cannot reach its size", "pools"),
        RunsWithout = Add("runs without …", "unknown-settings"),
        UnknownSettings = Add("has unknown settings", "unknown-settings");

    private ProblemKind(string name, string page) => (Name, Page) = (name, page);

    /// <summary>All kinds.</summary>
    public static IReadOnlyList<ProblemKind> All => Kinds;

    /// <summary>The warnings that can cause or lengthen an outage. They are sent when they last, and again after a week.</summary>
    public static IReadOnlySet<ProblemKind> Reminded { get; } =
        new HashSet<ProblemKind>
        {
            DiskFillsUp,
            DiskAlmostFull,
            FewInodes,
            ExpiresSoon,
            CannotRenew,
            ReplacedPrograms,
            JobFails,
            Unwatched,
            InMaintenance,
            Leaving,
            ReadOnly,
            NoTraffic,
            BalancerApi,
            NoQuickProbe,
            NoSecondSource,
            WrongSetting,
            OddMinority,
            RunsWithout,
            TablesDiffer,
            NoBackup,
            BackupOnOwnDisk,
        };

    /// <summary>The warnings that are sent once, as soon as they are reported. One must be reported for longer than
    /// <c>senderSettleSeconds</c>. With another reason it is news again, so its reason must not count days or minutes.</summary>
    public static IReadOnlySet<ProblemKind> Announced { get; } = new HashSet<ProblemKind> { Restarted };

    /// <summary>What <c>status</c> says, like <c>… cannot log in</c>.</summary>
    public string Name { get; }

    /// <summary>The name of its page, like <c>accounts</c>.</summary>
    public string Page { get; }

    /// <summary>The path of its page, like <c>docs/runbook/accounts.md</c>.</summary>
    public string Runbook => $"docs/runbook/{Page}.md";

    /// <summary>The board serves as well as without such a problem, so it holds back no upgrade.</summary>
    public bool IsAboutBackups => Page == BackupFailed.Page || Page == Replaced.Page;

    /// <summary>The kind of a <see cref="RingProblem.Problem"/>; null if only another version knows it.</summary>
    public static ProblemKind? Of(string problem) => Kinds.Find(k => k.Name == problem) ?? Kinds.Find(k => k.Surrounds(problem));

    /// <summary>This kind with <paramref name="words"/> in the gap of its name.</summary>
    public ProblemKind With(string words)
    {
        Debug.Assert(Name.Contains(Gap), "The name has no gap.");
        return new(Name.Replace($"{Gap}", words, StringComparison.Ordinal), Page);
    }

    private bool Surrounds(string problem) =>
        Name.Split(Gap) is [var before, var after]
        && problem.StartsWith(before, StringComparison.Ordinal)
        && problem.EndsWith(after, StringComparison.Ordinal);

    private static ProblemKind Add(string name, string page)
    {
        Kinds.Add(new(name, page));
        return Kinds[^1];
    }
}
