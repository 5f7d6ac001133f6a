using Connect.Backup;
using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Full;
using Connect.Backup.Restoring;
using Connect.Backup.Stores;
using Connect.Backup.Support;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Cli.Verbs;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Tests.Local;
using static Connect.RingDaemon.Tests.Backup.TestBackups;

namespace Connect.RingDaemon.Tests.Backup;

/// <summary>Which ring and which settings a restore takes. It needs no server.</summary>
[Trait("Run", "slow")]
public sealed class TakeOverTests : IDisposable
{
    private static readonly BackupTarget Source = new(
        "s3://backups/board/",
        new()
        {
            Endpoint = "https://s3.example",
            AccessKey = "given",
            SecretKey = "given secret",
        }
    );

    private readonly TemporaryFolder _folder = new();
    private readonly FolderStore _store;

    public TakeOverTests() => _store = new(_folder.Path);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _store.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_takeover_continues_the_backups_with_the_given_key_and_leaves_names_and_certificates_to_the_operator()
    {
        var (settings, toDo) = await PlanAsync(
            (RingSettings.Inbox, new() { ["key"] = "for replies" }),
            (
                RingSettings.Backup,
                new()
                {
                    ["target"] = "s3://old",
                    ["accessKey"] = "old",
                    ["keep"] = "30",
                }
            ),
            (
                RingSettings.Files,
                new()
                {
                    ["bucket"] = "files",
                    ["endpoint"] = "https://s3.example",
                    ["accessKey"] = "old",
                }
            ),
            (RingSettings.Acme, new() { ["name"] = "board.example" }),
            (DnsSettings.Group, new() { [RingSettings.OnlyValue] = """{"name":"board.example"}""" })
        );
        var own = RingSettings.Empty.With(RingSettings.Mail, [new("host", "own.example")], "n1", DateTimeOffset.UtcNow);
        var ring = settings.On(own);

        Assert.Equal([RingSettings.Backup, RingSettings.Files, RingSettings.Inbox, RingSettings.Mail], ring.Names());
        Assert.Equal("for replies", ring.ValuesOf(RingSettings.Inbox)["key"]);
        var backup = BackupSettings.In(ring);
        Assert.Equal(
            ("s3://backups/board", TestBackups.Words, 30, "given secret"),
            (backup.Target, backup.Passphrase, backup.Keep, backup.Bucket.SecretKey)
        );
        Assert.Equal("given secret", OptionalSettings.Of(ring).Files.SecretKey);
        Assert.Equal([RingSettings.Mail], RestoredSettings.None.On(ring).Names()); // another restore after an interruption
        Assert.Contains(toDo, step => step.Contains("connect dns on", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_key_of_the_target_goes_to_no_other_server_and_a_bucket_that_does_not_work_prevents_no_restore()
    {
        var (settings, toDo) = await PlanAsync(
            (
                RingSettings.Files,
                new()
                {
                    ["bucket"] = "files",
                    ["endpoint"] = "https://other.example",
                    ["accessKey"] = "old",
                }
            )
        );
        Assert.Equal([RingSettings.Backup], settings.Groups.Keys);
        Assert.Contains(toDo, step => step.Contains("The files are in the database", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(nameof(RestoreKind.Plain), true, true)]
    [InlineData(nameof(RestoreKind.Copy), true, false)]
    [InlineData(nameof(RestoreKind.TakeOver), false, true)]
    public void Only_a_takeover_sends_and_a_copy_follows_its_original_only_when_it_sends_too(string kind, bool isSilent, bool follows)
    {
        var own = RingSettings.Empty.With(
            RingSettings.Mail,
            [new("host", "a.example"), new("from", "a@a.example")],
            "n1",
            DateTimeOffset.UtcNow
        );
        var original = Empty;
        var ring = RestoredSettings.None.For(original, Enum.Parse<RestoreKind>(kind)).On(own);
        Assert.Equal((isSilent, !isSilent), (OptionalSettings.Of(ring).IsSilent, OptionalSettings.Of(ring).Mail.IsSetUp));
        Assert.Equal(follows, Lineage.Ancestors(ring).Contains(Id(original)));
        Assert.Equal([Id(original)], Lineage.Ancestors(ring.With(RingSettings.Silent, [], "n1", DateTimeOffset.UtcNow)));
        Assert.False(OptionalSettings.Of(RestoredSettings.None.For(original, RestoreKind.TakeOver).On(ring)).IsSilent);
    }

    [Fact]
    public async Task A_restore_without_an_option_is_silent_and_ends_with_the_command_that_lets_it_send()
    {
        var (report, settings) = await RestoreAsync(await WriteAsync(Empty, Cheap, withIndex: false));
        Assert.True(report.Restore!.Silent);
        Assert.True(OptionalSettings.Of(settings).IsSilent);
        Assert.Equal("connect settings unset silent --data d", report.Restore.Describe(" --data d").Last().Trim());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_old_sheet_restores_the_newer_board_or_names_its_sheet_and_the_option_for_the_older_one(bool isContinuous)
    {
        var first = await WriteAsync(Empty, Cheap, isContinuous);
        var (_, settings) = await RestoreAsync(first);
        var second = await WriteAsync(Empty with { Settings = settings, CreatedAt = first.CreatedAt.AddDays(1) }, Cheap, isContinuous);
        var notes = (await RestoreAsync(first)).Report.Restore!;
        Assert.Equal((Id(second), Id(first)), (notes.Ring, notes.Instead));
        Assert.Equal(Id(second), (await RestoreAsync(first, RestoreKind.Copy)).Report.Restore!.Ring);
        Assert.Equal(Id(second), (await RestoreAsync(first, until: second.CreatedAt)).Report.Restore!.Ring);
        await Assert.ThrowsAsync<BackupException>(() => RestoreAsync(first, until: first.CreatedAt));
        Assert.Equal(Id(first), (await RestoreAsync(first, ignoresNewer: true, until: first.CreatedAt)).Report.Restore!.Ring);

        var newSheet = new Passphrase("another long passphrase") { WorkFactor = 10 };
        await WriteAsync(second with { CreatedAt = second.CreatedAt.AddDays(1) }, newSheet, isContinuous);
        string[] command = ["restore", _folder.Path, "--ring", Id(first), "--verify-only", .. PassphraseOptions(_folder.Path)];
        var (code, _, error) = await RunAsync(command);
        Assert.Equal(ExitCodes.Failed, code);
        foreach (var refusal in (string[])[error, (await Assert.ThrowsAsync<BackupException>(() => RestoreAsync(first))).Message])
            Assert.Matches($@"(?s)newer\s+recovery\s+sheet.*--ring\s+{Id(second)}.*--ignore-newer", refusal);
        Assert.Equal(Id(first), (await RestoreAsync(first, ignoresNewer: true)).Report.Restore!.Ring);
    }

    [Fact]
    public async Task A_restore_names_the_latest_ring_that_came_from_its_ring_and_a_takeover_takes_it_if_the_passphrase_opens_it()
    {
        var first = await BackUpAsync(null, Cheap);
        var second = await BackUpAsync(first, Cheap);
        var third = await BackUpAsync(second, Cheap);
        var choice = await ChooseAsync(first);
        Assert.Equal([Id(third), Id(second)], choice.Newer);
        var followed = await choice.FollowAsync(_store, Cheap, Cancel);
        Assert.Equal((Id(third), Id(first)), (followed.Ring, followed.Instead));
        Assert.Equal(Id(first), (await ChooseAsync(null)).Ring);

        var other = await BackUpAsync(third, new("another long passphrase") { WorkFactor = 10 });
        var refusal = await Assert.ThrowsAsync<BackupException>(async () =>
            await (await ChooseAsync(first)).FollowAsync(_store, Cheap, Cancel)
        );
        Assert.Contains($"--ring {Id(other)}", refusal.Message, StringComparison.Ordinal);

        await new RingRemoval(_store, Id(other), SilentProgress.Instance).RunAsync(dryRun: false, Cancel);
        Assert.DoesNotContain(Directory.GetFiles(_folder.Path, "*", SearchOption.AllDirectories), file =>
            file.Contains(Id(other), StringComparison.Ordinal)
        );
        await new RingRemoval(_store, Id(first), SilentProgress.Instance).RunAsync(dryRun: false, Cancel);
        Assert.Equal(Id(third), (await (await ChooseAsync(first)).FollowAsync(_store, Cheap, Cancel)).Ring);
    }

    [Fact]
    public async Task A_restore_refuses_if_a_ring_and_one_that_came_from_it_both_went_on_whichever_wrote_last()
    {
        var first = await BackUpAsync(null, Cheap);
        var second = await BackUpAsync(first, Cheap);
        await WriteAsync(first with { CreatedAt = second.CreatedAt.AddHours(1) }, Cheap);
        File.Delete(_folder.At(BackupName.Of(first).Text)); // as pruning does
        await AssertRefusedAsync();

        await WriteAsync(second with { CreatedAt = second.CreatedAt.AddHours(2) }, Cheap);
        await AssertRefusedAsync();

        async Task AssertRefusedAsync()
        {
            var refusal = await Assert.ThrowsAsync<BackupException>(() => RestoreAsync(first));
            Assert.Matches($"both went on.*--ring {Id(second)}.*--ignore-newer", refusal.Message);
            Assert.Equal(Id(first), (await RestoreAsync(first, ignoresNewer: true)).Report.Restore!.Ring);
        }
    }

    [Fact]
    public async Task A_copy_shows_a_replaced_ring_that_ran_beside_its_successor()
    {
        var first = await BackUpAsync(null, Cheap);
        var second = await BackUpAsync(first, Cheap);
        Assert.Null(await new Replacement(1, [Id(first)]).TryAnnounceAsync(_store, Cheap, second.RingId, Cancel));
        await WriteAsync(first with { CreatedAt = second.CreatedAt.AddHours(1) }, Cheap);
        Assert.Equal(Id(second), (await RestoreAsync(first)).Report.Restore!.Ring);
        Assert.Equal(Id(first), (await RestoreAsync(first, RestoreKind.Copy)).Report.Restore!.Ring);
    }

    [Fact]
    public async Task A_takeover_watches_both_boards_that_came_from_its_ring_and_refuses_if_they_ran_at_the_same_time()
    {
        var first = await BackUpAsync(null, Cheap);
        var one = await BackUpAsync(first, Cheap);
        var other = await BackUpAsync(first with { CreatedAt = first.CreatedAt.AddHours(1) }, Cheap);
        var followed = await (await ChooseAsync(first)).FollowAsync(_store, Cheap, Cancel);
        Assert.Equal(Id(other), followed.Ring);
        Assert.Equal([Id(first), Id(other), Id(one)], followed.Line);

        await WriteAsync(one with { CreatedAt = one.CreatedAt.AddHours(2) }, Cheap);
        var refusal = await Assert.ThrowsAsync<BackupException>(async () =>
            await (await ChooseAsync(first)).FollowAsync(_store, Cheap, Cancel)
        );
        Assert.Contains("both went on", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_head_that_is_replaced_shows_that_a_ring_still_writes()
    {
        var header = await BackUpAsync(null, Cheap);
        var chain = await Chain.OpenAsync(_store, Id(header), Cheap, Cancel);
        var head = new Run(chain.Fulls[0], chain.Key.Tag, "1").At(Run.Head);
        await chain.PutAsync(head, chain.Key.Seal(head, new RunHead("n1")), Cancel);
        var activity = await RingActivity.BeginAsync(_store, chain.Ring, Cancel);
        Assert.False(await activity.WritesAsync(TimeSpan.Zero, SilentProgress.Instance, Cancel));
        await chain.PutAsync(head, chain.Key.Seal(head, new RunHead("n1")), Cancel);
        RingActivity[] both = [await RingActivity.BeginAsync(_store, "0000dead", Cancel), activity];
        Assert.Equal(chain.Ring, await RingActivity.FindWritingAsync(both, TimeSpan.MaxValue, SilentProgress.Instance, Cancel));
    }

    [Theory]
    [InlineData("add --yes", "--take-over")]
    [InlineData("cannot be used together", "--take-over", "--copy")]
    public async Task A_script_must_confirm_a_takeover(string says, params string[] options)
    {
        Assert.SkipWhen(OperatorAction.IsAtTerminal, "The command would ask.");
        var (code, _, error) = await RunAsync([
            "restore",
            _folder.Path,
            "--data",
            _folder.At("ring"),
            .. PassphraseOptions(_folder.Path),
            .. options,
        ]);
        Assert.Equal(ExitCodes.Usage, code);
        Assert.Contains(says, error, StringComparison.Ordinal);
    }

    private static string Id(BackupHeader header) => BackupName.RingOf(header.RingId);

    private static Task<(RestoredSettings, List<string>)> PlanAsync(params (string Name, Dictionary<string, string> Values)[] groups)
    {
        var old = groups.Aggregate(RingSettings.Empty, (ring, group) => ring.With(group.Name, group.Values, "n1", DateTimeOffset.UtcNow));
        return new TakeOver(Source, Cheap).PlanAsync(Empty with { Settings = old }, _ => Task.CompletedTask);
    }

    private Task<RingChoice> ChooseAsync(BackupHeader? wanted) =>
        RingChoice.OfAsync(
            _store,
            wanted is null ? null : Id(wanted),
            () => Task.FromResult<IEnumerable<string>>([]),
            follows: true,
            Cancel
        );

    /// <summary>The first backup of a ring that was restored from another one.</summary>
    private Task<BackupHeader> BackUpAsync(BackupHeader? origin, Passphrase passphrase)
    {
        var settings = origin is null ? null : RestoredSettings.None.For(origin, RestoreKind.Plain).On(RingSettings.Empty);
        return WriteAsync(Empty with { Settings = settings, CreatedAt = (origin ?? Empty).CreatedAt.AddDays(1) }, passphrase);
    }

    private async Task<BackupHeader> WriteAsync(BackupHeader header, Passphrase passphrase, bool withIndex = true)
    {
        var name = BackupName.Of(header);
        BackupWriter.Write(_folder.At(name.Text), passphrase, header, _ => []);
        var chain = await Chain.OpenAsync(_store, name.Ring, passphrase, Cancel);
        var index = $"{Run.FolderOf(name.Ring)}/{name.Stem}_{chain.Key.Tag}.index";
        if (withIndex)
            await chain.PutAsync(index, chain.Key.Seal(index, new Checkpoint(null, [])), Cancel);
        await Lineage.WriteAsync(_store, header, Cancel);
        return header;
    }

    /// <returns>With the settings that the new ring gets.</returns>
    private async Task<(BackupReport Report, RingSettings Settings)> RestoreAsync(
        BackupHeader sheet,
        RestoreKind kind = RestoreKind.Plain,
        bool ignoresNewer = false,
        DateTimeOffset? until = null
    )
    {
        using var run = new RestoreRun(new(_folder.Path), Cheap, TemporaryServers.Local, SilentProgress.Instance)
        {
            Ring = Id(sheet),
            Kind = kind,
            IgnoresNewer = ignoresNewer,
            Point = new(until),
        };
        var target = new NewRing();
        return (await run.RestoreAsync(target, dryRun: false, Cancel), target.Settings);
    }

    /// <summary>Keeps the settings of a restore, and starts no board.</summary>
    private sealed class NewRing : IRestoreTarget
    {
        public string Name => "a new ring";

        public string TokenFile => "token";

        public Guid RingId { get; } = Guid.NewGuid();

        public RingSettings Settings { get; private set; } = RingSettings.Empty;

        public Task CheckAsync(BackupFile backup, RestoredSettings settings, CancellationToken cancel) => Task.CompletedTask;

        public Task<string?> RestoreAsync(BackupFile backup, RestoredSettings settings, CancellationToken cancel)
        {
            Settings = settings.On(Settings);
            return Task.FromResult<string?>(null);
        }
    }
}
