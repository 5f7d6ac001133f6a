using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;
using Connect.RingDaemon.Tests.Ring;

namespace Connect.RingDaemon.Tests.Daemon;

/// <summary>Kills the daemon before and after every single step of a resync. The next daemon must complete it.</summary>
public sealed class ResyncTests
{
    private static readonly Damage LostTail = new(DamageKind.LostTail, "an old backup");
    private static readonly Damage LogsPurged = new(DamageKind.LogsPurged, "logs are purged");
    private static readonly GtidSet DonorPosition = GtidSet.Parse(Engine.MariaDB, "1-1-5,2-2-9");

    public static TheoryData<DamageKind, int> AllSteps()
    {
        var cases = new TheoryData<DamageKind, int>();
        foreach (var damage in (Damage[])[LostTail, LogsPurged])
        {
            var node = new DamagedNode(damage);
            node.Resync(killAt: int.MaxValue);
            for (var at = 0; at < node.Steps; at++)
                cases.Add(damage.Kind, at);
        }
        return cases;
    }

    [Fact]
    public void There_is_a_test_for_every_step() => Assert.InRange(AllSteps().Count, 30, 80);

    [Theory]
    [MemberData(nameof(AllSteps))]
    public void If_a_daemon_is_killed_at_any_step_the_next_one_completes_the_resync(DamageKind kind, int killAt)
    {
        var node = new DamagedNode(kind == DamageKind.LostTail ? LostTail : LogsPurged);
        Assert.False(node.Resync(killAt), "it should have been killed");
        Assert.True(node.File.Current is not null || !node.IsChanged, "an incomplete server looks complete");
        Assert.True(node.File.Current is null || node.Resync(killAt: int.MaxValue));
        if (node.File.Current is null && !node.IsRepaired)
            Assert.True(node.Resync(killAt: int.MaxValue)); // it was killed before it had started
        Assert.True(node.IsRepaired, node.ToString());
    }

    /// <summary>The renewal was interrupted between the two files that it writes.</summary>
    [Fact]
    public void A_server_with_a_part_of_its_old_identity_is_renewed_again()
    {
        var node = new DamagedNode(LostTail);
        var found = node.Server.Identity;
        node.File.Write(new(LostTail, found, ResyncStep.NewIdentity));
        node.Server.Identity = found with { ServerId = 77 };
        Assert.True(node.Resync(killAt: int.MaxValue));
        Assert.True(node.IsRepaired, node.ToString());
    }

    /// <summary>Only the daemon may set the identity.</summary>
    [Fact]
    public void A_server_that_got_another_identity_during_its_resync_is_renewed()
    {
        var node = new DamagedNode(LostTail);
        node.File.Write(new(LostTail, node.Server.Identity, ResyncStep.Copy));
        node.Server.Identity = node.Server.Identity with { ServerId = 77, Origin = "77" };
        Assert.True(node.Resync(killAt: int.MaxValue));
        Assert.True(node.IsRepaired && node.Server.Identity is { ServerId: not 77, Origin: not "77" }, node.ToString());
    }

    /// <summary>The server has the id 3 and two transactions of its own. Its first damage says nothing about either.</summary>
    [Theory]
    [InlineData(3, 2, true)]
    [InlineData(4, 2, false)] // it has got the identity of another server
    [InlineData(3, 7, false)] // it was put back to a backup
    public void A_server_keeps_its_identity_only_if_it_is_as_its_daemon_knows_it(uint knownId, long written, bool keeps)
    {
        var known = new ServerIdentity(Engine.MariaDB, "MariaDB 10.11.19", knownId, $"{knownId}");
        foreach (var alone in (bool[])[true, false])
        {
            var node = new DamagedNode(LogsPurged)
            {
                History = new(known, written, []),
                DonorPositionFirst = GtidSet.Parse(Engine.MariaDB, "1-1-5,3-3-7"),
            };
            var found = node.Server.Identity;
            Assert.True(node.Resync(killAt: int.MaxValue, alone));
            Assert.Equal(keeps, node.Server.Identity.IsSameAs(found));
        }
    }

    [Fact]
    public void A_server_that_was_renewed_is_not_renewed_a_second_time()
    {
        var node = new DamagedNode(LostTail);
        var renewed = node.Server.Identity with { ServerId = 9, Origin = "9" };
        node.File.Write(new(LostTail, node.Server.Identity, ResyncStep.SetPosition, NewServerId: 9));
        node.Server.Identity = renewed;
        Assert.True(node.Resync(killAt: int.MaxValue));
        Assert.Equal(renewed, node.Server.Identity);
    }

    /// <summary>Only the last step was missing, so it keeps its new identity.</summary>
    [Fact]
    public void A_server_that_only_had_to_catch_up_is_not_renewed_a_second_time()
    {
        var node = new DamagedNode(LostTail);
        Assert.True(node.Resync(killAt: int.MaxValue));
        var (became, note) = (node.Server.Identity, node.File.Current!);
        Assert.Equal((ResyncStep.CatchUp, DamageKind.LogsPurged, became), (note.At, note.Damage.Kind, note.Found));
        node.Damage = note.Damage;
        Assert.True(node.Resync(killAt: int.MaxValue));
        Assert.Equal(became, node.Server.Identity);
        Assert.True(node.IsRepaired, node.ToString());
    }

    [Fact]
    public void A_server_that_is_copied_while_it_catches_up_is_renewed_again()
    {
        var node = new DamagedNode(LostTail);
        Assert.True(node.Resync(killAt: int.MaxValue));
        var became = node.Server.Identity;
        node.Damage = new(DamageKind.SharedIdentity, "another server has its identity");
        Assert.True(node.Resync(killAt: int.MaxValue));
        Assert.NotEqual(became.ServerId, node.Server.Identity.ServerId);
        Assert.True(node.IsRepaired, node.ToString());
    }

    /// <summary>Its position may not show all of its rows, so other nodes must not rely on it.</summary>
    [Theory]
    [InlineData(ResyncStep.Save)]
    [InlineData(ResyncStep.Copy)]
    [InlineData(ResyncStep.CatchUp)]
    public void Without_a_donor_a_server_adds_a_transaction_that_does_not_exist(ResyncStep at)
    {
        var node = new DamagedNode(LogsPurged);
        node.File.Write(new(LogsPurged, node.Server.Identity, at));
        Assert.True(node.Resync(killAt: int.MaxValue, alone: true));
        Assert.Equal(GtidSet.Parse(Engine.MariaDB, "1-1-3,3-3-3"), node.Server.Position);
        Assert.Null(node.File.Current);
        Assert.Equal(node.Server.Position, node.MustReach);
    }

    [Fact]
    public void It_must_reach_the_position_of_the_donor_at_the_end_of_the_copy()
    {
        var later = GtidSet.Parse(Engine.MariaDB, "1-1-6,2-2-9");
        var node = new DamagedNode(LostTail) { DonorPositionLater = later };
        Assert.True(node.Resync(killAt: int.MaxValue));
        Assert.Equal(later, node.MustReach);
        Assert.Equal(DonorPosition, node.Server.Position);
    }

    [Fact]
    public void The_server_is_closed_before_its_rows_are_saved()
    {
        var node = new DamagedNode(LostTail);
        Assert.True(node.Resync(killAt: int.MaxValue));
        Assert.True(node.WasClosedWhenSaved, "a post could have been written after the donor had read the rows");
    }

    /// <summary>The version does not belong to the identity.</summary>
    [Fact]
    public void A_server_that_was_upgraded_during_its_resync_is_renewed_too()
    {
        var node = new DamagedNode(LostTail);
        node.File.Write(new(LostTail, node.Server.Identity));
        node.Server.Identity = node.Server.Identity with { Version = "MariaDB 11.4.1" };
        Assert.True(node.Resync(killAt: int.MaxValue));
        Assert.True(node.IsRepaired, node.ToString());
    }

    [Theory]
    [InlineData("1-1-5,2-2-8", false)] // it was reset to an older copy of its data and sent those rows
    [InlineData("1-1-6,2-2-9", true)] // it has new transactions
    public void If_the_donor_loses_transactions_during_the_copy_the_resync_fails(string later, bool done)
    {
        var node = new DamagedNode(LostTail) { DonorPositionLater = GtidSet.Parse(Engine.MariaDB, later) };
        Assert.Equal(done, node.Resync(killAt: int.MaxValue));
        Assert.Equal(done, node.IsRepaired);
        Assert.Equal(done, node.File.Current is { At: ResyncStep.CatchUp }); // otherwise it starts again
    }

    /// <summary>A daemon of another version can continue after an upgrade, so the file must keep its words.</summary>
    [Theory]
    [InlineData(ResyncStep.Save, "Save")]
    [InlineData(ResyncStep.Copy, "BringOver")]
    [InlineData(ResyncStep.NewIdentity, "Renew")]
    [InlineData(ResyncStep.SetPosition, "Stand")]
    [InlineData(ResyncStep.CatchUp, "CatchUp")]
    public void Each_step_keeps_its_word_in_the_file(ResyncStep step, string word)
    {
        var folder = Directory.CreateTempSubdirectory("connect-resync-").FullName;
        try
        {
            var state = new ResyncState(LostTail, new(Engine.MariaDB, "MariaDB 10.11.19", 3, "3"), step);
            new ResyncFile(folder).Write(state);
            Assert.Contains(
                $"\"at\":\"{word}\"",
                System.IO.File.ReadAllText(Path.Combine(folder, ResyncFile.File)),
                StringComparison.Ordinal
            );
            Assert.Equal(state, new ResyncFile(folder).Current);
            var path = Path.Combine(folder, ResyncFile.File);
            System.IO.File.WriteAllText(path, System.IO.File.ReadAllText(path).Insert(1, "\"hasUnlogged\":true,")); // as earlier releases
            Assert.Equal(state, new ResyncFile(folder).Current);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>A damaged server and its donor, each a set of rows and a position.</summary>
    private sealed class DamagedNode : IResyncActions, IAudit
    {
        private static readonly ServerIdentity Old = new(Engine.MariaDB, "MariaDB 10.11.19", 3, "3");
        private static readonly Member Donor = Members.View("n1").Find("n1")!;

        private readonly HashSet<string> _rows = ["both", "mine"];
        private readonly HashSet<string> _donorRows = ["both", "theirs"];
        private int _killAt = int.MaxValue;
        private uint _lastId = 10;
        private int _donorQueries;

        public DamagedNode(Damage damage)
        {
            Damage = damage;
            Server = new()
            {
                Identity = Old,
                Position = GtidSet.Parse(Engine.MariaDB, "1-1-3,3-3-2"),
                Asked = _ => Step(),
            };
            File = new(this);
        }

        public Damage Damage { get; set; }

        public ServerHistory? History { get; init; }

        /// <summary>The position to reach after the last successful resync.</summary>
        public GtidSet? MustReach { get; private set; }

        public FakeServer Server { get; }

        public MemoryFile File { get; }

        public bool WasClosedWhenSaved { get; private set; }

        /// <summary>The number of steps of the last daemon.</summary>
        public int Steps { get; private set; }

        public GtidSet DonorPositionFirst { get; init; } = DonorPosition;

        /// <summary>The donor's position at the end of the copy; null if it has not changed.</summary>
        public GtidSet? DonorPositionLater { get; init; }

        public bool IsChanged => Server.Identity != Old || !Server.Position.Equals(GtidSet.Parse(Engine.MariaDB, "1-1-3,3-3-2"));

        public bool IsRepaired =>
            File.Current is { At: ResyncStep.CatchUp }
            && _rows.SetEquals(_donorRows)
            && _rows.Count == 3
            && Server.Position.Equals(DonorPosition)
            && Server.Identity.ServerId != Old.ServerId
            && Server.Identity.Origin != Old.Origin;

        /// <returns>Whether the resync succeeded; false if the daemon was killed.</returns>
        public bool Resync(int killAt, bool alone = false)
        {
            (Steps, _killAt) = (0, killAt);
            try
            {
                var result = new Resync(Server, this, File, this, TimeProvider.System)
                    .RunAsync(Damage, alone ? null : Donor, History, CancellationToken.None)
                    .GetAwaiter()
                    .GetResult();
                MustReach = result.Gaps;
                return result.Fault is null;
            }
            catch (KilledException)
            {
                return false;
            }
        }

        public async Task<long> SaveRowsAsync(Member donor, CancellationToken cancel)
        {
            await Step();
            _donorRows.UnionWith(_rows);
            WasClosedWhenSaved = Server.Open == false;
            await Step();
            return 1;
        }

        public async Task<GtidSet> SettledPositionAsync(Member donor, CancellationToken cancel)
        {
            await Step();
            return _donorQueries++ > 0 ? DonorPositionLater ?? DonorPositionFirst : DonorPositionFirst;
        }

        public async Task<long> CopyRowsAsync(Member donor, CancellationToken cancel)
        {
            await Step();
            _rows.UnionWith(_donorRows);
            await Step();
            return 1;
        }

        public Task RepairAllAsync(CancellationToken cancel) => Task.CompletedTask;

        public uint NewServerId() => ++_lastId;

        public async Task RenewIdentityAsync(ServerIdentity retired, uint serverId, CancellationToken cancel)
        {
            await Step();
            Server.Identity = Server.Identity with { Origin = $"{serverId}" };
            await Step();
            Server.Identity = Server.Identity with { ServerId = serverId };
            await Step();
        }

        public void Add(string action, string evidence, string outcome) { }

        public override string ToString() =>
            $"{Server.Identity} at [{Server.Position}], rows {string.Join(",", _rows)}, "
            + $"donor's {string.Join(",", _donorRows)}, file {File.Current}";

        private Task Step() => Steps++ == _killAt ? throw new KilledException() : Task.CompletedTask;

        public sealed class MemoryFile(DamagedNode node) : IStateFile<ResyncState>
        {
            public ResyncState? Current { get; private set; }

            public void Write(ResyncState? state)
            {
                _ = node.Step();
                Current = state;
                _ = node.Step();
            }
        }
    }

    private sealed class KilledException() : Exception("the daemon was killed");
}
