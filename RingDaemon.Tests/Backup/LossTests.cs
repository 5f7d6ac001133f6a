using Connect.Backup.Chains;
using Connect.Backup.Full;
using Connect.Backup.Losses;
using Connect.Backup.Sending;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon.Core;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Replication;

namespace Connect.RingDaemon.Tests.Backup;

[Trait("Run", "slow")]
public sealed class MariaDbLossTests(TestServers servers, ChainServers shared) : LossTests(servers, shared, Engine.MariaDB);

[Trait("Run", "all")]
public sealed class MySqlLossTests(TestServers servers, ChainServers shared) : LossTests(servers, shared, Engine.MySQL);

/// <summary>Targets that lose backups, and boards that lose rows, on real servers.</summary>
public abstract class LossTests(TestServers servers, ChainServers shared, Engine engine) : IClassFixture<ChainServers>, IAsyncLifetime
{
    private readonly Witness _ring = new();
    private ChainStage _stage = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private string Aside => _stage.Target + ".aside";

    public async ValueTask InitializeAsync()
    {
        _stage = new(await shared.OfAsync(servers, engine)) { Ring = _ring };
        await _stage.BeginAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stage.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unmounted_drive_is_reported_until_it_returns_and_then_gets_what_it_has_missed(bool wasJustPruned)
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        await LookAsync(sender);
        if (wasJustPruned)
            await _stage.BackUpAsync(keep: 1);
        Directory.Move(_stage.Target, Aside);
        await SendAsync(sender, "b");
        await LookAsync(sender);
        await SendAsync(sender, "c");
        Assert.Equal("a b c", (await _stage.RestoreAsync()).Posts);

        var restarted = await _stage.SenderAsync(memory: sender.Report().Memory);
        await LookAsync(restarted);
        Assert.NotNull(restarted.Report().Memory!.Vanished);
        Directory.Delete(_stage.Target, recursive: true);
        Directory.Move(Aside, _stage.Target);
        await LookAsync(restarted);
        await LookAsync(restarted);
        Assert.Null(restarted.Report().Memory!.Vanished);
        Assert.Equal("a b c", (await _stage.RestoreAsync()).Posts);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_older_copy_of_the_target_is_reported_until_the_operator_accepts_it(bool senderWasDown)
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        await LookAsync(sender);
        Assert.Equal(0, (await Tool.RunAsync(["cp", "-a", _stage.Target, Aside], TimeSpan.FromMinutes(1), Cancel)).ExitCode);
        await SendAsync(sender, "b");
        Directory.Delete(_stage.Target, recursive: true);
        Directory.Move(Aside, _stage.Target);
        sender = senderWasDown ? await _stage.SenderAsync(memory: sender.Report().Memory) : sender;
        await SendAsync(sender, "c");
        await LookAsync(sender);
        await _stage.BackUpAsync();
        await LookAsync(sender);
        Assert.NotNull(sender.Report().Memory!.Vanished);
        Assert.Equal("a b c", (await _stage.RestoreAsync()).Posts);

        _stage.Accept();
        await LookAsync(sender);
        await LookAsync(sender);
        Assert.Null(sender.Report().Memory!.Vanished);
    }

    [Fact]
    public async Task A_node_that_was_down_tells_backups_that_were_pruned_from_a_target_that_was_emptied()
    {
        var first = await _stage.SenderAsync();
        await SendAsync(first, "a");
        var old = first.Report().Memory;
        Assert.Single((await _stage.BackUpAsync(keep: 1)).Deleted);
        await LookAsync(first);
        Assert.Null(first.Report().Memory!.Vanished);
        Assert.Null((await _stage.SenderAsync(memory: old)).Report().Memory!.Vanished);

        Directory.Delete(_stage.Target, recursive: true);
        await _stage.SenderAsync();
        Assert.NotNull((await _stage.SenderAsync(memory: old)).Report().Memory!.Vanished);
    }

    [Fact]
    public async Task Rows_that_a_snapshot_took_from_the_board_are_reported_survive_pruning_and_come_back()
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        await SendAsync(sender, "lost");
        // The position of the server still covers the piece, as when it has used its numbers again.
        await _stage.SqlAsync("DELETE FROM post WHERE body = 'lost'", logged: false);
        await _stage.PostAsync("b");
        sender = await _stage.SenderAsync();
        var watch = _stage.Watch();
        await WatchAsync(watch, sender);
        Assert.Equal("1 row (post: 1)", watch.Lacked?.Describe());

        for (var night = 0; night < 2; night++)
            Assert.Contains("1 row (post: 1)", AssertNothingDeleted(await _stage.BackUpAsync(keep: 1)), StringComparison.Ordinal);
        AssertNothingDeleted(await _stage.PruneAsync(keep: 1));
        Assert.Equal("a lost b", (await _stage.RestoreAsync()).Posts);

        Assert.Equal(1, await (await _stage.SearchAsync()).RecoverAsync(Cancel));
        await WatchAsync(watch, sender);
        Assert.Null(watch.Lacked);
        Assert.Equal(3, (await _stage.BackUpAsync(keep: 1)).Deleted.Count);
        Assert.Equal("a lost b", (await _stage.RestoreAsync()).Posts);
    }

    [Fact]
    public async Task After_a_table_was_emptied_nothing_is_pruned_until_that_is_accepted_and_a_restore_names_the_time_before()
    {
        await _stage.PostAsync("a");
        var good = await _stage.BackUpAsync(keep: 2);
        await _stage.SqlAsync("TRUNCATE post");
        await _stage.PostAsync("b");
        for (var night = 0; night < 2; night++)
            AssertNothingDeleted(await _stage.BackUpAsync(keep: 2));

        var restored = await _stage.RestoreAsync();
        Assert.Equal("a b", restored.Posts);
        Assert.Contains($"--until {Chain.Text(good.CreatedAt)}", Assert.Single(restored.Result.Warnings), StringComparison.Ordinal);
        Assert.Equal("a", (await _stage.RestoreAsync(good.CreatedAt)).Posts);

        _stage.Accept();
        Assert.Equal(2, (await _stage.BackUpAsync(keep: 2)).Deleted.Count);
        Assert.Equal("b", (await _stage.RestoreAsync()).Posts);
        await _stage.SqlAsync("TRUNCATE post");
        AssertNothingDeleted(await _stage.BackUpAsync(keep: 1));
    }

    [Fact]
    public async Task Rows_that_were_sent_after_a_backup_which_was_just_pruned_survive_an_emptied_table()
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        Assert.Single((await _stage.BackUpAsync(keep: 1)).Deleted);
        await SendAsync(sender, "b");
        await _stage.SqlAsync("TRUNCATE post");

        Assert.Contains("2 rows (post: 2)", AssertNothingDeleted(await _stage.BackUpAsync(keep: 1)), StringComparison.Ordinal);
        Assert.Equal("a b", (await _stage.RestoreAsync()).Posts);
        Assert.Equal(2, await (await _stage.SearchAsync()).RecoverAsync(Cancel));
    }

    [Fact]
    public async Task Lag_erasures_and_known_deletions_are_no_loss_but_a_report_of_the_ring_stops_pruning()
    {
        var (deleted, late) = (_stage.NextId(), _stage.NextId());
        await _stage.PostAsync("deleted", id: deleted);
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "erased");
        await _stage.SqlAsync($"INSERT INTO post (id, node, topic_id, author_id, body) VALUES ({late}, 2, '', '', 'late')");
        await _stage.StepAsync(sender);
        await _stage.SqlAsync($"UPDATE post SET body = ''; DELETE FROM post WHERE id IN ({deleted}, {late})");
        _ring.Deleted.Add(deleted[2..]);
        _ring.Facts = new() { CanArrive = origin => origin == "2" };
        var found = await (await _stage.SearchAsync()).RunAsync(dryRun: false, Cancel);
        Assert.Equal((null, 1), (found.Obstacle, found.Open.Count));

        _ring.Facts = _ring.Facts with { Vanished = new("", ProblemKind.BackupsVanished, "", "") };
        Assert.Contains("vanished", AssertNothingDeleted(await _stage.BackUpAsync(keep: 1)), StringComparison.Ordinal);
        _ring.Facts = _ring.Facts with { Vanished = null };
        Assert.Equal(LossFindings.AboutOpen, AssertNothingDeleted(await _stage.PruneAsync(keep: 1)));
        Assert.Contains("late", (await _stage.RestoreAsync()).Posts, StringComparison.Ordinal);
        await _stage.PostAsync("late", id: late);
        var oldest = _stage.Fulls.Min(StringComparer.Ordinal);
        Assert.Equal([oldest!], (await _stage.PruneAsync(keep: 1)).Deleted);
    }

    [Fact]
    public async Task A_deletion_that_the_ring_has_reported_counts_after_its_restart_but_only_for_that_table()
    {
        var (post, topic) = (_stage.NextId(), _stage.NextId());
        await _stage.PostAsync("a", id: post);
        await _stage.SqlAsync($"INSERT INTO topic (id, node, channel_id, author_id, title) VALUES ({topic}, 1, '', '', 'on purpose')");
        await _stage.BackUpAsync();
        await _stage.SqlAsync("DELETE FROM post; DELETE FROM topic");
        _ring.Deleted.AddRange(post[2..], topic[2..]);
        _ring.Facts = new() { Reported = new(["post"], ["post"]), CanArrive = origin => origin == "2" };
        await _stage.BackUpAsync();

        _ring.Facts = new();
        Assert.Contains("1 row (post: 1)", AssertNothingDeleted(await _stage.BackUpAsync(keep: 1)), StringComparison.Ordinal);
        Assert.Equal(1, await (await _stage.SearchAsync()).RecoverAsync(Cancel));
    }

    [Fact]
    public async Task Backups_and_pieces_have_the_latest_settings_but_not_the_secrets_of_the_target()
    {
        Set(RingSettings.Backup, ("target", "s3://b"), ("secretKey", "of the target"), ("passphrase", TestBackups.Words), ("keep", "3"));
        Set(RingSettings.Files, ("bucket", "files"), ("secretKey", "of the target"));
        Set(RingSettings.Mail, ("host", "old.example"));
        Set(OperatorCode.Group, ("code", "of the operator"));
        var sender = await _stage.SenderAsync();
        Assert.Empty(_stage.Pieces);
        Set(RingSettings.Mail, ("host", "new.example"), ("password", "for mail"));
        await _stage.StepAsync(sender);
        await _stage.StepAsync(sender);
        Assert.Single(_stage.Pieces);

        var saved = (await _stage.RestoreAsync()).Backup.Header.Settings!;
        Assert.Equal(
            ["3", "files", "for mail", "new.example", "s3://b"],
            saved.Groups.Values.SelectMany(group => group.Values.Values).Order(StringComparer.Ordinal)
        );
    }

    /// <returns>The reason.</returns>
    private static string AssertNothingDeleted(BackupReport report)
    {
        Assert.Empty(report.Deleted);
        return Assert.IsType<string>(report.PruningStopped);
    }

    private void Set(string group, params (string Key, string Value)[] values) =>
        _stage.Settings = _stage.Settings.With(group, values.ToDictionary(), "n1", _stage.Now);

    private async Task SendAsync(ChainSender sender, string body)
    {
        await _stage.PostAsync(body);
        await _stage.StepAsync(sender);
    }

    private Task LookAsync(ChainSender sender) => _stage.StepAsync(sender, after: 30);

    private Task WatchAsync(LossWatch watch, ChainSender sender)
    {
        _stage.Pass(30);
        return watch.StepAsync(sender, _ => Task.CompletedTask, Cancel);
    }

    private sealed class Witness : IRingWitness
    {
        public RingFacts Facts { get; set; } = new();

        public List<string> Deleted { get; } = [];

        public Task<RingFacts> LookAsync(CancellationToken cancel) => Task.FromResult(Facts);

        public Task<IReadOnlyList<string>> DeletedAsync(string table, IReadOnlyList<string> keys, CancellationToken cancel) =>
            Task.FromResult<IReadOnlyList<string>>(Deleted);
    }
}
