using System.Globalization;
using System.Text;
using System.Xml.Linq;
using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Objects;
using Connect.Backup.Restoring;
using Connect.Backup.Sending;
using Connect.Backup.Snapshots;
using Connect.Backup.Support;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Backup;

[Trait("Run", "slow")]
public sealed class MariaDbChainTests(TestServers servers, ChainServers shared) : ChainTests(servers, shared, Engine.MariaDB);

[Trait("Run", "all")]
public sealed class MySqlChainTests(TestServers servers, ChainServers shared) : ChainTests(servers, shared, Engine.MySQL);

/// <summary>The continuous backup and its restore on real servers, step by step.</summary>
public abstract class ChainTests(TestServers servers, ChainServers shared, Engine engine) : IClassFixture<ChainServers>, IAsyncLifetime
{
    private ChainStage _stage = null!;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _stage = new(await shared.OfAsync(servers, engine));
        await _stage.BeginAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _stage.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Late_and_repaired_rows_are_sent_and_count_at_the_time_when_they_were_written()
    {
        await _stage.PostAsync("old");
        var sender = await _stage.SenderAsync();
        var (late, repaired, unannounced) = (_stage.NextId(), _stage.NextId(), _stage.NextId());
        await SendAsync(sender, "new");
        var time = _stage.Now;
        await SendAsync(sender, "newer");
        await _stage.PostAsync("late", id: late);
        await _stage.PostAsync("repaired", id: repaired, logged: false);
        _stage.View.Report = new() { RowsVersion = "after a repair" };
        await _stage.StepAsync(sender);
        Assert.Equal("old late repaired new newer", (await _stage.RestoreAsync()).Posts);

        await _stage.PostAsync("unannounced", id: unannounced, logged: false);
        await _stage.StepAsync(sender, after: 30);
        Assert.Equal("old late repaired unannounced new", (await _stage.RestoreAsync(time, drop: true)).Posts);
    }

    [Fact]
    public async Task Changes_by_hand_are_not_replayed_even_if_they_come_before_the_piece()
    {
        await _stage.PostAsync("a");
        var sender = await _stage.SenderAsync();
        await _stage.PostAsync("b");
        await _stage.PostAsync("c");
        await _stage.SqlAsync("DELETE FROM post WHERE body = 'b'; UPDATE post SET body = 'changed'");
        await _stage.StepAsync(sender, after: 30);
        await _stage.PostAsync("d");
        await _stage.SqlAsync("TRUNCATE post; RENAME TABLE reaction TO away");
        await SendAsync(await _stage.SenderAsync(), "e");
        await _stage.SqlAsync("RENAME TABLE away TO reaction");
        Assert.Equal("a b c d e", (await _stage.RestoreAsync()).Posts);
    }

    [Fact]
    public async Task An_idle_board_a_restart_and_a_takeover_make_no_full_backup_and_send_only_what_is_missing()
    {
        var sender = await _stage.SenderAsync();
        var first = _stage.NextId();
        await _stage.PostAsync("a", id: first);
        for (var step = 0; step < 4; step++)
            await _stage.StepAsync(sender, after: 60);
        await _stage.SenderAsync();
        Assert.Single(_stage.Pieces);
        Assert.Equal(_stage.Now, Assert.Single((await RingListing.OfAsync(await _stage.ChainAsync(), Cancel)).Reachable).Until);

        // This node has got its rows by a resync.
        await ForgetLogsAsync(on: 1);
        await _stage.PostAsync("a", on: 1, logged: false, first);
        await _stage.PostAsync("b", on: 1, logged: false);
        await _stage.SenderAsync(on: 1);
        Assert.Single(_stage.Fulls);
        Assert.Equal("a b", (await _stage.RestoreAsync()).Posts);
    }

    [Fact]
    public async Task Without_any_one_file_a_restore_is_complete_or_names_it_and_a_time_that_is_safe()
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        var late = _stage.NextId();
        await SendAsync(sender, "c");
        await sender.FinishAsync(Cancel);
        await _stage.PostAsync("b", id: late);
        await SendAsync(await _stage.SenderAsync(), "d");
        var safe = _stage.Pieces.Zip(["", "a b", "a", "a b c"]).ToDictionary();
        Assert.Equal(4, _stage.Pieces.Length);

        foreach (var file in _stage.Files.Except(_stage.Fulls).ToList())
        {
            var whole = await File.ReadAllBytesAsync(file, Cancel);
            await File.WriteAllBytesAsync(file, whole[..^1], Cancel);
            await CheckAsync(file, "damaged");
            File.Delete(file);
            await CheckAsync(file, "missing");
            await File.WriteAllBytesAsync(file, whole, Cancel);
        }
        Directory.Delete(Path.GetDirectoryName(_stage.Pieces[0])!, recursive: true);
        await Assert.ThrowsAsync<BackupException>(() => _stage.RestoreAsync());
        Assert.Equal("b d", (await _stage.RestoreAsync(gaps: true)).Posts);
        await _stage.SenderAsync();
        Assert.Equal("a b c d", (await _stage.RestoreAsync()).Posts);

        async Task CheckAsync(string file, string state)
        {
            var restored = safe.ContainsKey(file) ? await RestoreSafeAsync($"{file} is {state}") : await _stage.RestoreAsync();
            Assert.Equal(safe.GetValueOrDefault(file, "a b c d"), restored.Posts);
            Assert.Equal(safe.ContainsKey(file) || Path.GetFileName(file) == Run.Head, restored.Result.Warnings.Count > 0);
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task A_lost_full_backup_and_a_time_out_of_reach_are_refused()
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        var second = (await _stage.BackUpAsync()).File;
        await _stage.StepAsync(sender, after: 30);
        await SendAsync(sender, "b");
        Assert.Equal("a b", (await RestoreSafeAsync("does not reach", _stage.Now.AddSeconds(1))).Posts);
        await Assert.ThrowsAsync<BackupException>(() => _stage.RestoreAsync(_stage.Now.AddDays(-1)));
        await File.WriteAllTextAsync(second, "damaged", Cancel);
        Assert.Equal("a", (await RestoreSafeAsync($"{second} cannot be used")).Posts);
        File.Delete(second);
        Assert.Equal("a", (await RestoreSafeAsync($"{second} is missing")).Posts);
    }

    [Fact]
    public async Task The_posts_of_both_sides_of_a_partition_survive_a_full_backup_and_pruning_on_one_side()
    {
        await ForgetLogsAsync(on: 1);
        var (left, right) = (await _stage.SenderAsync(), await _stage.SenderAsync(on: 1));
        await SendAsync(left, "left");
        await _stage.PostAsync("right", on: 1);
        await _stage.StepAsync(right);
        Assert.Equal("left right", (await _stage.RestoreAsync()).Posts);
        await _stage.BackUpAsync(keep: 1);
        Assert.Equal("left right", (await _stage.RestoreAsync()).Posts);

        await _stage.PostAsync("unsent", on: 1);
        await _stage.BackUpAsync(keep: 1, on: 1);
        Assert.Equal("left right unsent", (await _stage.RestoreAsync()).Posts);
        _stage.Pass(24 * 3600);
        await _stage.BackUpAsync(keep: 1, on: 1);
        Assert.False(await _stage.TargetHasAsync("left"));
    }

    [Fact]
    public async Task Pruning_keeps_every_time_since_the_oldest_backup_and_erased_words_leave_with_it()
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "secret");
        await _stage.SqlAsync("UPDATE post SET body = '-'", logged: false);
        await _stage.BackUpAsync(keep: 2);
        await SendAsync(sender, "b"); // into the run of the first backup
        var time = _stage.Now;
        await _stage.StepAsync(sender, after: 30);
        await SendAsync(sender, "c");
        Assert.True(await _stage.TargetHasAsync("secret"));

        Assert.Single((await _stage.BackUpAsync(keep: 2)).Deleted);
        await SendAsync(sender, "d");
        Assert.False(await _stage.TargetHasAsync("secret"));
        Assert.Equal("- b", (await _stage.RestoreAsync(time, drop: true)).Posts);
        Assert.Equal("- b c d", (await _stage.RestoreAsync()).Posts);

        await _stage.BackUpAsync(keep: 1);
        Assert.Equal(2, _stage.Files.Length);
        await SendAsync(sender, "e"); // it has not noticed that its run was deleted
        Assert.Equal("- b c d e", (await _stage.RestoreAsync()).Posts);
    }

    [Fact]
    public async Task A_clock_that_was_a_year_ahead_hides_no_backup_and_no_post()
    {
        var year = TimeSpan.FromDays(365);
        _stage.Now += year;
        var ahead = await _stage.BackUpAsync();
        _stage.Now -= year;
        await _stage.PostAsync("a");
        await _stage.BackUpAsync(keep: 2);
        Assert.Equal("a", (await _stage.RestoreAsync()).Posts);
        Assert.Equal([ahead.File], (await _stage.BackUpAsync(keep: 2)).Deleted);

        var sender = await _stage.SenderAsync();
        _stage.Now += year;
        await SendAsync(sender, "ahead");
        _stage.Now -= year;
        await SendAsync(sender, "b");
        var time = _stage.Now;
        await SendAsync(sender, "c");
        Assert.Equal("a b ahead", (await _stage.RestoreAsync(time, drop: true)).Posts);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_damaged_piece_after_a_backup_from_the_future_is_missed_and_its_sender_begins_again()
    {
        _stage.Now += TimeSpan.FromDays(365);
        var sender = await _stage.SenderAsync();
        _stage.Now -= TimeSpan.FromDays(365);
        await _stage.StepAsync(sender, after: 60);
        foreach (var post in "abc")
            await SendAsync(sender, $"{post}");
        await File.WriteAllTextAsync(_stage.Pieces[1], "", Cancel);
        Assert.Equal("a", (await RestoreSafeAsync("is damaged")).Posts);
        await _stage.StepAsync(sender, after: 600);
        Assert.Equal("a b c", (await _stage.RestoreAsync()).Posts);
    }

    [Theory, InlineData(3600), InlineData(45, Traits = ["Run", "all"])]
    public async Task A_time_that_was_reached_has_no_later_post_after_the_clock_was_set_back(int seconds)
    {
        var sender = await _stage.SenderAsync();
        await _stage.StepAsync(sender, after: 60);
        var late = _stage.NextId();
        await _stage.StepAsync(sender);
        await _stage.PostAsync("b"); // read after the jump
        _stage.Pass(1);
        var time = _stage.Now;
        await _stage.PostAsync("c");
        _stage.Now -= TimeSpan.FromSeconds(seconds);
        await SendAsync(sender, "d");
        await _stage.PostAsync("a", id: late);
        await _stage.StepAsync(sender);
        await SendAsync(await _stage.SenderAsync(), "e"); // it sends the others again
        await _stage.BackUpAsync();
        await SendAsync(await _stage.SenderAsync(), "f");
        _stage.Pass(60);
        await _stage.SenderAsync(); // after the small jump, it reaches the time again

        var restored = await _stage.RestoreAsync(time, drop: true);
        Assert.Equal(("a b", time), (restored.Posts, restored.Backup.Header.CreatedAt));
        Assert.Contains((await ListAsync()).Reachable, range => range.Contains(time));
        Assert.Contains("set back", Assert.Single(restored.Result.Warnings), StringComparison.Ordinal);
        Assert.Equal("d e f a b c", (await _stage.RestoreAsync()).Posts);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_clock_that_is_set_back_brings_no_post_into_the_times_of_earlier_senders()
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        var time = _stage.Now;
        await _stage.StepAsync(sender, after: 120);
        _stage.Pass(20);
        var successor = await _stage.SenderAsync();
        _stage.Now -= TimeSpan.FromMinutes(10);
        await SendAsync(successor, "b");
        await SendAsync(await _stage.SenderAsync(), "c");
        Assert.Equal("a", (await _stage.RestoreAsync(time, drop: true)).Posts);
        Assert.Equal("a", (await _stage.RestoreAsync(time.AddSeconds(130), drop: true)).Posts);
    }

    [Theory, Trait("Run", "all"), InlineData(-600), InlineData(45), InlineData(600)]
    public async Task Posts_count_at_their_true_time_after_a_wrong_clock_was_corrected(int seconds)
    {
        var sender = await _stage.SenderAsync();
        _stage.Now += TimeSpan.FromSeconds(seconds);
        await SendAsync(sender, "a");
        var during = _stage.Now.AddSeconds(-seconds);
        await SendAsync(sender, "b");
        _stage.Now -= TimeSpan.FromSeconds(seconds);
        await _stage.StepAsync(sender);
        await _stage.StepAsync(sender, after: 40);
        await SendAsync(sender, "c");
        var after = _stage.Now;
        await SendAsync(sender, "d");
        Assert.Equal("a", (await _stage.RestoreAsync(during, drop: true)).Posts);
        Assert.Equal(["a", "b", "c"], (await _stage.RestoreAsync(after, drop: true)).Posts.Split(' ').Order());
    }

    [Theory, Trait("Run", "all"), InlineData(-10), InlineData(10)]
    public async Task The_posts_of_a_node_whose_clock_jumps_in_a_partition_count_at_their_true_time(int minutes)
    {
        await ForgetLogsAsync(on: 1);
        var (left, right) = (await _stage.SenderAsync(), await _stage.SenderAsync(on: 1));
        _stage.View.Report = new() { Members = [new("n1", NodeState.Unreachable, 1)] };
        List<DateTimeOffset> times = [];
        foreach (var post in "abc")
        {
            _stage.Now += TimeSpan.FromMinutes(minutes);
            await _stage.PostAsync($"{post}", on: 1);
            await _stage.StepAsync(right);
            _stage.Now -= TimeSpan.FromMinutes(minutes);
            times.Add(_stage.Now);
        }
        await SendAsync(left, "d");
        Assert.Equal("a b", (await _stage.RestoreAsync(times[1], drop: true)).Posts);
    }

    [Fact]
    public async Task The_next_full_backup_gives_the_times_of_a_short_pause_without_a_sender()
    {
        await SendAsync(await _stage.SenderAsync(), "a");
        await _stage.PostAsync("b");
        var time = _stage.Now.AddSeconds(1);
        await _stage.PostAsync("c");
        await _stage.BackUpAsync();
        await SendAsync(await _stage.SenderAsync(), "d");
        Assert.True(Assert.Single((await ListAsync()).Reachable).Contains(time));

        await _stage.SqlAsync("DELETE FROM post");
        _stage.Pass(3600);
        await _stage.BackUpAsync();
        var restored = await _stage.RestoreAsync(time, drop: true);
        Assert.Equal("a b", restored.Posts);
        Assert.Contains("no sender ran", Assert.Single(restored.Result.Warnings), StringComparison.Ordinal);
        await Assert.ThrowsAsync<BackupException>(() => _stage.RestoreAsync(_stage.Now.AddMinutes(-1)));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_damaged_full_backup_is_listed_as_such_and_replaced(bool restarts)
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        var bytes = await File.ReadAllBytesAsync(_stage.Fulls[0], Cancel);
        bytes[^1] ^= 1;
        await File.WriteAllBytesAsync(_stage.Fulls[0], restarts ? bytes[..^1] : bytes, Cancel);
        var listed = await ListAsync();
        Assert.Equal([$"{_stage.Fulls[0]} is damaged."], listed.Faults);
        Assert.True(listed.Damaged);
        Assert.Empty(listed.Reachable);

        await (restarts ? _stage.SenderAsync() : _stage.StepAsync(sender, after: 600));
        Assert.Equal("a", (await _stage.RestoreAsync()).Posts);
    }

    [Fact]
    public async Task The_files_of_a_silent_ring_never_expire_and_the_report_names_it()
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "secret");
        var files = _stage.Files;
        await _stage.SqlAsync($"UPDATE ring SET id = {_stage.NextId()}");

        var first = await _stage.BackUpAsync(keep: 1);
        _stage.Pass(30 * 24 * 3600);
        var second = await _stage.BackUpAsync(keep: 1);
        Assert.Equal([first.File], second.Deleted);
        Assert.Equal([sender.Report().Ring], second.OtherRings);
        Assert.Empty(files.Except(_stage.Files));
    }

    [Fact]
    public async Task The_list_fails_for_a_missing_piece_but_not_for_an_earlier_passphrase()
    {
        await _stage.SenderAsync(passphrase: new("other words are long enough") { WorkFactor = 10 });
        await SendAsync(await _stage.SenderAsync(passphrase: new(TestBackups.Words)), "a");
        string[] list = ["backup", _stage.Target, "--list", .. TestBackups.PassphraseOptions(Path.GetDirectoryName(_stage.Target)!)];
        var whole = await TestBackups.RunAsync(list);
        Assert.Contains("another passphrase", whole.Output, StringComparison.Ordinal);

        var piece = _stage.Pieces[^1];
        File.Delete(piece);
        var broken = await TestBackups.RunAsync(list);
        Assert.Contains($"{piece} is missing", broken.Output, StringComparison.Ordinal);
        Assert.Equal((0, 1), (whole.Code, broken.Code));
    }

    [Fact, Trait("Run", "all")]
    public async Task A_successor_notices_the_wrong_clock_and_the_damaged_piece_of_the_sender_before_it()
    {
        var first = await _stage.SenderAsync();
        _stage.Now += TimeSpan.FromHours(1);
        await SendAsync(first, "a");
        _stage.Now -= TimeSpan.FromHours(1);
        var second = await _stage.SenderAsync();
        Assert.Equal(_stage.Now, (await _stage.RestoreAsync()).Backup.Header.CreatedAt);
        await File.WriteAllTextAsync(_stage.Pieces[0], "", Cancel);
        await _stage.StepAsync(second, after: 600);
        Assert.Equal("a", (await _stage.RestoreAsync()).Posts);
    }

    [Fact, Trait("Run", "all")]
    public async Task Going_back_warns_if_no_administrator_is_left()
    {
        var role = $"{_stage.NextId()}, '{AccountKinds.Role}'";
        await _stage.InsertAsync("decision", $"{role}, 'administrator', '', ''");
        var (sender, time) = (await _stage.SenderAsync(), _stage.Now);
        await _stage.InsertAsync("decision", $"{role}, 'member', '', ''");
        await _stage.StepAsync(sender);
        Assert.Contains("administrators", Assert.Single((await _stage.RestoreAsync(time)).Result.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_target_that_takes_nothing_is_caught_up_with_and_gets_a_full_backup_only_if_the_logs_are_gone(bool purge)
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        var obstacle = Directory.CreateDirectory(Path.Combine(Path.GetDirectoryName(_stage.Pieces[0])!, Run.FileOf(2)));
        await Assert.ThrowsAnyAsync<IOException>(() => SendAsync(sender, "b"));
        await Assert.ThrowsAnyAsync<IOException>(() => SendAsync(sender, "c"));
        Assert.Equal(4, sender.Report().UnprotectedSeconds);
        if (purge)
            await ForgetLogsAsync(on: 0);

        obstacle.Delete();
        await SendAsync(sender, "d");
        Assert.Equal((0, purge ? 2 : 1), (sender.Report().UnprotectedSeconds, _stage.Fulls.Length));
        Assert.Equal("a b c d", (await _stage.RestoreAsync()).Posts);
    }

    [Fact, Trait("Run", "all")]
    public async Task An_emptied_target_and_a_new_passphrase_get_a_full_backup_and_the_old_sender_does_not_answer_it()
    {
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        Directory.Delete(_stage.Target, recursive: true);
        await _stage.StepAsync(sender, after: 30);
        Assert.Equal("a", (await _stage.RestoreAsync()).Posts);

        var other = new Passphrase("other words are long enough") { WorkFactor = 10 };
        await SendAsync(await _stage.SenderAsync(passphrase: other), "b");
        await _stage.StepAsync(sender, after: 30);
        Assert.Contains("another passphrase", sender.Report().Fault, StringComparison.Ordinal);
        Assert.Equal("a b", (await _stage.RestoreAsync(words: other)).Posts);
        Assert.EndsWith("give their passphrase.", (await ListAsync()).Describe().First(), StringComparison.Ordinal);
        var opened = await RingListing.OfAsync(await _stage.ChainAsync(other), Cancel);
        Assert.Contains("Later pieces: ", opened.Describe().First(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_sender_names_the_replaced_and_the_stopped_rings_in_its_target_and_deletes_none_of_their_backups()
    {
        var sender = await _stage.SenderAsync();
        var (replaced, stopped) = (OtherRing(daysAgo: 1), OtherRing(daysAgo: 20));
        OtherRing(daysAgo: 1); // another board that shares the target
        _stage.Settings = RestoredSettings.None.For(replaced, RestoreKind.Plain).On(RingSettings.Empty);
        await _stage.StepAsync(sender, after: 30);
        Assert.Empty(sender.Report().OldRings);

        _stage.Settings = _stage.Settings.With(RingSettings.Silent, [], "n1", _stage.Now);
        await _stage.BackUpAsync(keep: 1);
        await _stage.StepAsync(sender, after: 30);
        Assert.Equivalent(new[] { BackupName.Of(replaced).Ring, BackupName.Of(stopped).Ring }, sender.Report().OldRings, strict: true);

        File.Delete(Path.Combine(_stage.Target, BackupName.Of(replaced).Text));
        await _stage.StepAsync(sender, after: 30);
        Assert.Equal([BackupName.Of(stopped).Ring], sender.Report().OldRings);

        BackupHeader OtherRing(int daysAgo)
        {
            var header = TestBackups.Empty with { CreatedAt = _stage.Now.AddDays(-daysAgo) };
            BackupWriter.Write(Path.Combine(_stage.Target, BackupName.Of(header).Text), TestBackups.Cheap, header, _ => []);
            return header;
        }
    }

    [Fact]
    public async Task A_key_for_cookies_that_is_sealed_with_a_new_cluster_key_is_restored()
    {
        var sender = await _stage.SenderAsync();
        ClusterKeys.Create(_stage.KeyFile);
        await _stage.SqlAsync(_stage.CookieKeySql("second"));
        await _stage.StepAsync(sender);
        var header = (await _stage.RestoreAsync()).Backup.Header;
        var boxes = header.CookieKeys.Select(xml => XElement.Parse(xml).Element(ClusterSeal.Element)!);
        Assert.Equal(["first", "second"], boxes.Select(box => ClusterSeal.TryOpen([new(header.SealingKey)], box)?.Value));
        Assert.Contains(ClusterKeys.Load(_stage.KeyFile).Keys[0].Id, header.ClusterKeyIds);
    }

    [Fact]
    public async Task Going_back_keeps_what_restricts_at_the_end_and_nothing_that_grants_unless_all_is_dropped()
    {
        var sender = await _stage.SenderAsync();
        var (ann, bob, token, group) = (_stage.NextId(), _stage.NextId(), _stage.NextId(), _stage.NextId());
        var open = await _stage.InsertAsync("channel", "'', 'open', ''");
        var (topic, delicate) = (await TopicAsync(open), await TopicAsync(open));
        var unwanted = _stage.NextId();
        var tidied = await TopicAsync(unwanted);
        List<string> posts = [];
        foreach (var text in "abcde")
            posts.Add(await PostAsync(topic, $"{text}"));
        await _stage.InsertAsync("login_key", $"{ann}, 'stolen'");
        await _stage.InsertAsync("api_token_grant", $"{token}, 'read'");
        await _stage.InsertAsync("group_member", $"{group}, {ann}, TRUE, ''");
        await _stage.StepAsync(sender);
        var time = _stage.Now;

        await DecideAsync(ann, AccountKinds.Banned, "8000-01-01T00:00:00Z", "ban");
        await DecideAsync(bob, AccountKinds.Banned, "8000-01-01T00:00:00Z");
        await DecideAsync(bob, AccountKinds.Banned, "");
        await DecideAsync(bob, AccountKinds.Role, "administrator");
        await DecideAsync(bob, AccountKinds.Role, "moderator");
        await DecideAsync(posts[0], ErasureKinds.Erased, ErasureKinds.Post, "erasure");
        await _stage.InsertAsync("login_key", $"{ann}, 'changed'");
        await _stage.InsertAsync("api_token_grant", $"{token}, ''");
        await _stage.InsertAsync("ended_session", $"{ann}, 7");
        await _stage.InsertAsync("group_member", $"{group}, {ann}, FALSE, ''");
        await _stage.InsertAsync("group_member", $"{group}, {bob}, TRUE, ''");
        await _stage.BackUpAsync();
        await _stage.StepAsync(sender, after: 30);
        var closed = await _stage.InsertAsync("channel", "'', 'closed', ''");
        await DecideAsync(closed, ChannelKinds.Audience, AudienceValues.Moderators, "audience");
        await DecideAsync(delicate, TopicKinds.Channel, $"{Guid.Parse(closed[2..])}", "move");
        await DecideAsync(await _stage.InsertAsync("channel", "'', 'unused', ''"), ChannelKinds.Audience, AudienceValues.Moderators);
        await DecideAsync(await DecideAsync(topic, TopicKinds.Title, "harmless", "title"), ErasureKinds.Erased, ErasureKinds.Title, "its");
        await DecideAsync(await TopicAsync(open), TopicKinds.Hidden, Values.Yes);
        await DecideAsync(tidied, TopicKinds.Channel, $"{Guid.Parse(open[2..])}", "left");
        await DecideAsync(unwanted, ChannelKinds.Deleted, Values.Yes, "emptied");
        await DecideAsync(_stage.NextId(), AccountKinds.Merged, ann[2..], "merge");
        await ReviseAsync(posts[1], "delete", "NULL", "deleted");
        await ReviseAsync(posts[2], "delete", "NULL");
        await ReviseAsync(posts[2], "restore", "NULL");
        await ReviseAsync(posts[2], "edit", "'spam'");
        await ReviseAsync(posts[3], "delete", $"'{(await PostAsync(delicate, "d"))[2..]}'", "closed");
        await ReviseAsync(posts[4], "delete", $"'{(await PostAsync(await TopicAsync(open), "e"))[2..]}'");
        await _stage.StepAsync(sender);

        string[] kept =
        [
            "ban erasure audience move title its left emptied merge",
            "deleted closed",
            "open closed",
            "stolen changed",
            "read ",
            "1 0",
            "7",
        ];
        Assert.Equal(kept, Restrictions(await _stage.RestoreAsync(time)));
        Assert.Equal(["", "", "open", "stolen", "read", "1", ""], Restrictions(await _stage.RestoreAsync(time, drop: true)));

        Task<string> TopicAsync(string channel) => _stage.InsertAsync("topic", $"{channel}, '', 'title', NULL");

        Task<string> PostAsync(string into, string text) => _stage.InsertAsync("post", $"{into}, '', NULL, '{text}', NULL");

        Task<string> DecideAsync(string subject, string property, string value, string reason = "dropped") =>
            _stage.InsertAsync("decision", $"{subject}, '{property}', '{value}', '', '{reason}'");

        Task ReviseAsync(string post, string kind, string body, string reason = "dropped") =>
            _stage.InsertAsync("post_revision", $"{post}, '', '{kind}', {body}, '{reason}'");

        static string[] Restrictions(RestoredChain board)
        {
            Assert.Equal("a b c d e", board.Posts);
            return
            [
                board.Column("decision", "reason"),
                board.Column("post_revision", "reason"),
                board.Column("channel", "slug"),
                board.Column("login_key", "password_hash"),
                board.Column("api_token_grant", "scopes"),
                board.Column("group_member", "present"),
                board.Column("ended_session", "began_at"),
            ];
        }
    }

    [Fact]
    public async Task Going_back_keeps_out_what_a_moderator_took_out_of_any_text_also_after_a_move()
    {
        var sender = await _stage.SenderAsync();
        var (ann, moderator) = (await _stage.InsertAsync("account", "'Rude Ann', 'rudeann'"), _stage.NextId());
        var topic = await _stage.InsertAsync("topic", $"{await _stage.InsertAsync("channel", "'', 'open', ''")}, {ann}, 'Bob lies', NULL");
        var (edited, moved, shared) = (await PostAsync("a secret"), await PostAsync("b secret"), await PostAsync("c list"));
        await WordAsync(ann, "rude");
        await _stage.StepAsync(sender);
        var time = _stage.Now;

        await EditAsync(edited, moderator, "a");
        await EditAsync(edited, ann, "spam");
        var copy = await PostAsync("b secret");
        await _stage.InsertAsync("post_revision", $"{moved}, {moderator}, 'delete', '{copy[2..]}', ''");
        await EditAsync(copy, moderator, "b");
        var contribution = $"{_stage.NextId()[..^8]}{Convert.ToHexString(IdTag.Bytes)}{IdTag.Contributes:X2}";
        await _stage.SqlAsync($"INSERT INTO post_revision VALUES ({contribution}, 1, {shared}, {_stage.NextId()}, 'edit', 'spam', '')");
        await WordAsync(moderator, "kind");
        await _stage.InsertAsync("topic_tag", $"{topic}, {moderator}, 'rude', NULL, FALSE");
        await _stage.InsertAsync("decision", $"{topic}, '{TopicKinds.Title}', 'Bob', {moderator}, ''");
        await _stage.InsertAsync("decision", $"{ann}, '{ProfileKinds.Name}', 'ann/Ann', {moderator}, ''");
        foreach (var op in (string[])["remove", "clear"])
            await _stage.InsertAsync("drawing_edit", $$"""{{topic}}, {{moderator}}, '{"op":"{{op}}"}'""");
        await _stage.StepAsync(sender);

        var board = await _stage.RestoreAsync(time);
        Assert.Equal(["a b", "rude kind", "rude kind", "1 0", "rude kind Bob ann/Ann", """{"op":"clear"}"""], Texts(board));
        var posts = string.Join(' ', new[] { edited, moved }.Select(id => Encoding.UTF8.GetString(Convert.FromHexString(id[2..]))));
        Assert.Equal(posts, board.Column("post_revision", "post_id"));
        Assert.Equal(["", "rude", "rude", "1", "rude", ""], Texts(await _stage.RestoreAsync(time, drop: true)));

        Task<string> PostAsync(string text) => _stage.InsertAsync("post", $"{topic}, {ann}, NULL, '{text}', NULL");

        Task EditAsync(string post, string by, string text) => _stage.InsertAsync("post_revision", $"{post}, {by}, 'edit', '{text}', ''");

        async Task WordAsync(string by, string word)
        {
            await _stage.InsertAsync("poll", $"{edited}, {by}, 'open', '{word}', 'yes', FALSE, 0, 0, 0");
            await _stage.InsertAsync("topic_event", $"{edited}, {by}, 'planned', 1, 0, FALSE, '', '{word}'");
            await _stage.InsertAsync("decision", $"{ann}, '{ProfileKinds.About}', '{word}', {by}, ''");
            await _stage.InsertAsync("topic_tag", $"{topic}, {by}, '{word}', NULL, TRUE");
        }

        static string[] Texts(RestoredChain board) =>
            [
                board.Column("post_revision", "body"),
                board.Column("poll", "question"),
                board.Column("topic_event", "place"),
                board.Column("topic_tag", "given"),
                board.Column("decision", "value"),
                board.Column("drawing_edit", "body"),
            ];
    }

    [Fact]
    public async Task After_crossed_moves_a_backup_takes_the_copy_that_is_left()
    {
        var (dropped, removed, returned) = (_stage.NextId(), _stage.NextId(), _stage.NextId());
        var part = await _stage.InsertAsync("file_part", $"{dropped}, 0, 'x'");
        await _stage.InsertAsync("content_place", $"{dropped}, 'only', 1, {part}");
        await _stage.InsertAsync("content_place", $"{dropped}, '', 1, NULL");
        await _stage.InsertAsync("content_place", $"{removed}, 'left', 1, NULL");
        await _stage.InsertAsync("file_part", $"{returned}, 0, 'x'");
        foreach (var content in (string[])[removed, returned])
        {
            await _stage.InsertAsync("content_place", $"{content}, 'gone', 1, NULL");
            await _stage.InsertAsync("removed_object", $"{content}, 'gone'");
        }
        Assert.Equal(["only", "left"], (await _stage.ReadAsync(BucketContent.On)).Select(content => content.Key));
    }

    [Fact]
    public async Task A_file_that_cannot_be_copied_from_the_bucket_delays_no_post_and_keeps_its_parts()
    {
        var content = _stage.NextId();
        var part = await _stage.InsertAsync("file_part", $"{content}, 0, 'x'");
        var sender = await _stage.SenderAsync();
        await _stage.InsertAsync("content_place", $"{content}, 'moved', 1, {part}");
        await _stage.InsertAsync("content_place", $"{_stage.NextId()}, 'uploaded', 1, NULL");
        await SendAsync(sender, "a");
        await Eventually.IsTrueAsync(() => Task.FromResult(sender.Report().Fault is not null));
        var restored = await _stage.RestoreAsync();
        Assert.Equal(("a", "uploaded"), (restored.Posts, restored.Column("content_place", "object_key")));
        Assert.Single(restored.Backup.Header.Objects!.Missing);
    }

    [Fact]
    public async Task A_file_that_was_lost_with_an_earlier_ring_holds_no_later_time_back()
    {
        await _stage.InsertAsync("content_place", $"{_stage.NextId()}, 'of the lost ring', 1, NULL");
        var failure = await Assert.ThrowsAsync<BackupException>(() => _stage.BackUpAsync());
        Assert.EndsWith("Missing: of the lost ring (1 bytes)", failure.Message, StringComparison.Ordinal);
        var sender = await _stage.SenderAsync();
        await SendAsync(sender, "a");
        Assert.Null(sender.Report().Fault);
        Assert.Equal("a", (await _stage.RestoreAsync(_stage.Now)).Posts);
    }

    [Fact, Trait("Run", "all")]
    public async Task A_repair_among_many_rows_sends_only_their_range_and_an_unreadable_transaction_is_found_in_its_table()
    {
        var repaired = _stage.NextId();
        var rows = Enumerable.Range(0, 2000).Select(_ => $"({_stage.NextId()}, 1, '', '', NULL, '', NULL)");
        await _stage.SqlAsync($"INSERT INTO post VALUES {string.Join(',', rows)}");
        var sender = await _stage.SenderAsync();
        await _stage.SqlAsync(
            $"SET binlog_format = STATEMENT; INSERT INTO post VALUES ({repaired}, 1, '', '', NULL, 'x', NULL); SET binlog_format = ROW"
        );
        await _stage.StepAsync(sender);
        Assert.Equal(1, (await _stage.RestoreAsync()).Result.Rows);
        await _stage.StepAsync(sender, after: 30);
        var piece = Path.GetRelativePath(_stage.Target, Assert.Single(_stage.Pieces));
        Assert.Equal(513, (await (await _stage.ChainAsync()).ReadAsync<Piece>(piece, Cancel))!.RowCount);
    }

    [Fact, Trait("Run", "all")]
    public async Task Malformed_rows_of_all_tables_are_read_exactly_from_the_log()
    {
        var sender = await _stage.SenderAsync();
        var hostile = await _stage.ReadAsync(connection => HostileRows.Insert(connection, 1, BoardSchema.Tables.Except(["ring"])));
        var expected = await _stage.ReadAsync(connection => BoardSnapshot.Digests(connection, BoardSchema.Steps.Count));
        using var admin = _stage.Servers[0].LoginAsAdmin();
        await admin.RunAsync(
            connection =>
            {
                connection.Execute("USE connect; SET sql_log_bin = 0");
                hostile.Remove(connection);
            },
            TimeSpan.FromMinutes(2),
            Cancel
        );
        await _stage.StepAsync(sender);
        // Some rows name objects that do not exist.
        var restored = (await _stage.RestoreAsync(gaps: true)).Backup.Header.Tables;
        Assert.Equal(expected.Select(table => (table.Name, table.Digest)), restored.Select(table => (table.Name, table.Digest)));
    }

    [Fact, Trait("Run", "all")]
    public async Task The_commands_list_two_rings_and_restore_the_chosen_one()
    {
        var sender = await _stage.SenderAsync(passphrase: new(TestBackups.Words));
        await SendAsync(sender, "a");
        var (ring, time) = (sender.Report().Ring, Chain.Text(_stage.Now));
        await SendAsync(sender, "b");
        SecretFile.Write(_stage.Target + ".wrong", TestBackups.Words + "!");
        var wrong = await TestBackups.RunAsync("backup", _stage.Target, "--list", "--passphrase-file", _stage.Target + ".wrong");
        Assert.True(wrong.Code == 1 && wrong.Error.Contains("passphrase is wrong", StringComparison.Ordinal), wrong.Error);
        await _stage.SqlAsync($"UPDATE ring SET id = {_stage.NextId()}", on: 1);
        await _stage.BackUpAsync(keep: 1, on: 1);
        string[] source = [_stage.Target, .. TestBackups.PassphraseOptions(Path.GetDirectoryName(_stage.Target)!)];

        var listed = await TestBackups.RunAsync(["backup", .. source, "--list"]);
        Assert.Matches($"Ring {ring}.*\n  from .* until {Chain.Text(sender.Report().Reachable[0].Until)}", listed.Output);
        string[] restore = ["restore", .. source, "--verify-only", "--engine", "mariadb"];
        Assert.Contains("--ring", (await TestBackups.RunAsync(restore)).Error, StringComparison.Ordinal);
        var (code, output, error) = await TestBackups.RunAsync([.. restore, "--ring", ring, "--until", time]);
        Assert.True(code == 0, error);
        Assert.Matches($"(?s)Posts: 1\\..*{LaterRestrictions.DropOption}", output);
    }

    private async Task<RingListing> ListAsync() => await RingListing.OfAsync(await _stage.ChainAsync(), Cancel);

    private async Task SendAsync(ChainSender sender, string post)
    {
        await _stage.PostAsync(post);
        await _stage.StepAsync(sender);
    }

    private async Task ForgetLogsAsync(int on)
    {
        var server = _stage.Servers[on];
        await server.AdminAsync("FLUSH BINARY LOGS");
        // MariaDB keeps a file until its next checkpoint.
        await Eventually.IsTrueAsync(async () =>
        {
            await server.AdminAsync($"PURGE BINARY LOGS TO '{await server.NewestLogAsync()}'");
            return await server.AdminAsync<string>("SHOW BINARY LOGS") == await server.NewestLogAsync();
        });
    }

    /// <summary>Expects a refusal, and restores the time that it names.</summary>
    private async Task<RestoredChain> RestoreSafeAsync(string reason, DateTimeOffset? until = null)
    {
        var refusal = (await Assert.ThrowsAsync<BackupException>(() => _stage.RestoreAsync(until, drop: true))).Message;
        Assert.Contains(reason, refusal, StringComparison.Ordinal);
        var time = refusal.Split("The last safe time is ")[1].Split(". ")[0];
        return await _stage.RestoreAsync(DateTimeOffset.Parse(time, CultureInfo.InvariantCulture), drop: true);
    }
}
