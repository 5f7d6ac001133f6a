using Connect.Backup;
using Connect.Backup.Chains;
using Connect.Backup.Format;
using Connect.Backup.Restoring;
using Connect.Backup.Sending;
using Connect.Backup.Stores;
using Connect.Cli.Output;
using Connect.Cli.Upgrades;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Daemon;
using Connect.RingDaemon.Tests.Local;
using Microsoft.Extensions.Time.Testing;
using static Connect.RingDaemon.Tests.Backup.TestBackups;

namespace Connect.RingDaemon.Tests.Backup;

/// <summary>A board that returns after its takeover. Each board is its settings and its watch, with a real folder as the target.</summary>
[Trait("Run", "slow")]
public sealed class TwoBoardsTests : IDisposable
{
    private static readonly Passphrase Another = new("another long passphrase") { WorkFactor = 10 };

    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UtcNow.AddDays(-1));
    private readonly FolderStore _store;
    private readonly ClusterKeyFile _keys;

    public TwoBoardsTests()
    {
        _store = new(_folder.At("target"));
        ClusterKeys.Create(_folder.At("cluster.key"));
        _keys = new(_folder.At("cluster.key"));
    }

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _keys.Dispose();
        _store.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_board_that_returns_after_its_takeover_sends_only_alerts_until_either_board_chooses_it()
    {
        var old = await FoundAsync();
        Assert.False(old.Watch.HasLooked);
        await RunAsync(old);
        Assert.True(old.Watch.HasLooked);
        Assert.Equal(("sends", "", ""), old.State);
        var successor = await TakeOverAsync(old);
        await RunAsync(successor);
        Assert.Equal(("sends", "", ""), successor.State);

        await RunAsync(old, successor);
        Assert.Equal(("alerts", ProblemKind.Replaced.Name, ""), old.State);
        Assert.Equal(("sends", ProblemKind.ReplacedRuns.Name, ""), successor.State);
        Assert.All([old, successor], board =>
            Assert.Contains($"keep-board {old.Ring}", board.Status.Problems[0].Fix, StringComparison.Ordinal)
        );
        Assert.Null(ServiceRules.WholeRing([old.Status]));
        Assert.Equal("true", old.Settings.Current.ValuesOf(RingSettings.Silent)[RingSettings.OnlyValue]);
        var refusal = Assert.Throws<SettingsException>(() =>
            RingSettingsEdit.Apply(old.Settings.Current, new(null, ["silent"]), "n1", _time.GetUtcNow())
        );
        Assert.Contains("keep-board", refusal.Message, StringComparison.Ordinal);
        Assert.Throws<SettingsException>(() => old.Commands.Keep("0000dead", dryRun: false));
        Assert.False(old.Commands.Keep(old.Ring, dryRun: true).Done);
        Assert.Equal("alerts", old.State.Sends);

        foreach (var (asked, kept) in new[] { (old, old), (old, successor), (successor, old), (successor, successor) })
        {
            asked.Commands.Keep(kept.Ring, dryRun: false);
            await RunAsync(old, successor);
            Assert.Equal(("sends", "", ProblemKind.ReplacedRuns.Name), kept.State);
            Assert.Equal(("alerts", "", ProblemKind.Replaced.Name), (kept == old ? successor : old).State);
            Assert.Equal([kept.Ring, kept.Ring], [(await FollowAsync(old)).Ring, (await FollowAsync(successor)).Ring]);
        }
        await RunAsync(successor);
        Assert.Equal(("sends", "", ""), successor.State);
    }

    [Fact]
    public async Task Opposite_choices_on_both_boards_at_once_leave_one_board_that_sends()
    {
        var old = await FoundAsync();
        var successor = await TakeOverAsync(old);
        await RunAsync(old, successor);
        old.Commands.Keep(old.Ring, dryRun: false);
        successor.Commands.Keep(successor.Ring, dryRun: false);
        await RunAsync(old, successor);
        Assert.Equal(["alerts", "sends"], new[] { old.State.Sends, successor.State.Sends }.Order());
    }

    [Fact]
    public async Task No_other_restore_and_no_damaged_or_foreign_file_silences_a_board()
    {
        var (board, stranger) = (await FoundAsync(), await FoundAsync());
        await FoundAsync(origin: board); // a restore without --take-over
        var successor = await TakeOverAsync(stranger);
        var genuine = Assert.Single(Notes(stranger));
        var chain = await Chain.OpenAsync(_store, board.Ring, Cheap, Cancel);
        var decision = new Succession(1, successor.Ring, [board.Ring, successor.Ring]) { Own = successor.Ring };
        string NameOf(int number) => $"{Run.FolderOf(board.Ring)}/{(decision with { Number = number }).Order}_{successor.Ring}";
        string[] names = [.. Enumerable.Range(1, 4).Select(number => $"{NameOf(number)}_{chain.Key.Tag}.takeover")];
        var other = await Chain.OpenAsync(_store, board.Ring, Another, Cancel);
        await chain.PutAsync(names[0], [], Cancel);
        await chain.PutAsync(names[1], await File.ReadAllBytesAsync(genuine, Cancel), Cancel);
        await chain.PutAsync(names[2], chain.Key.Seal(names[2], decision)[..^1], Cancel);
        await chain.PutAsync(names[3], other.Key.Seal(names[3], decision), Cancel);
        await TakeoverNote.WriteAsync(other, decision, Cancel);
        File.Copy(genuine, _store.Locate($"{Run.FolderOf(board.Ring)}/{Path.GetFileName(genuine)}"));

        await RunAsync(board);
        Assert.Equal(("sends", "", ""), board.State);
        Assert.Throws<SettingsException>(() => board.Commands.Keep(successor.Ring, dryRun: false));
        Assert.Null((await RingListing.OfAsync(await Chain.OpenAsync(_store, board.Ring, Cheap, Cancel), Cancel)).ReplacedBy);

        // The successor replaces its damaged note when it sees the old board.
        await File.WriteAllTextAsync(genuine, "damaged", Cancel);
        await RunAsync(stranger, successor);
        Assert.Equal("alerts", stranger.State.Sends);
    }

    [Fact]
    public async Task A_board_of_an_earlier_release_that_goes_on_stays_a_problem_of_its_successor()
    {
        var old = await FoundAsync();
        var successor = await TakeOverAsync(old);
        old.ReadsNotes = false;
        successor.Commands.Keep(successor.Ring, dryRun: false);
        await RunAsync(old, successor);
        Assert.Contains("may still send", Assert.Single(successor.Status.Problems).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_later_takeover_takes_the_successor_although_the_old_board_has_written_last_and_replaces_both()
    {
        var old = await FoundAsync();
        var successor = await TakeOverAsync(old);
        await RunAsync(successor);
        await RunAsync(old);
        var choice = await FollowAsync(old);
        Assert.Equal((successor.Ring, old.Ring), (choice.Ring, Assert.Single(choice.PassedOver)));
        var listing = await RingListing.OfAsync(await Chain.OpenAsync(_store, old.Ring, Cheap, Cancel), Cancel);
        Assert.Equal(successor.Ring, listing.ReplacedBy);

        await TakeOverAsync(old, backsUp: false);
        Assert.Equal(successor.Ring, (await FollowAsync(old)).Ring);

        var third = await TakeOverAsync(old);
        await new RingRemoval(_store, successor.Ring, SilentProgress.Instance) { Watch = TimeSpan.Zero }.RunAsync(dryRun: false, Cancel);
        await BackUpAsync(successor);
        await RunAsync(old, successor);
        Assert.Equal(["alerts", "alerts"], [old.State.Sends, successor.State.Sends]);
        Assert.Equal([third.Ring, third.Ring], [(await FollowAsync(old)).Ring, (await FollowAsync(successor)).Ring]);
        Assert.Null(Succession.In(SavedSettings.Of(old.Settings.Current, targetKey: null)!));
    }

    [Fact]
    public async Task A_source_that_takes_no_note_fails_no_takeover_and_the_operator_is_told()
    {
        await File.WriteAllTextAsync(_folder.At("drive"), "", Cancel); // not even root can write below a file
        using var source = new FolderStore(_folder.At("drive"));
        var toDo = await new Replacement(1, ["0000000a"]).TryAnnounceAsync(source, Cheap, Guid.NewGuid(), Cancel);
        Assert.StartsWith("Make sure that the old board stays off.", toDo, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("backup", "--list")]
    [InlineData("backup", "--list", "--json")]
    [InlineData("restore", "--verify-only")]
    [InlineData("restore", "--verify-only", "--ring", "9f2c41d0")]
    public async Task A_folder_that_does_not_exist_is_not_taken_for_an_empty_one(string verb, params string[] options)
    {
        string[] command = [verb, _folder.At("typo"), .. options, .. PassphraseOptions(_folder.Path)];
        var (code, output, error) = await TestBackups.RunAsync(command);
        Assert.Equal((ExitCodes.Failed, ""), (code, output));
        Assert.Contains($"The folder {_folder.At("typo")} does not exist", error, StringComparison.Ordinal);
        var withoutPassphrase = await TestBackups.RunAsync([verb, _folder.At("typo"), .. options]);
        Assert.Contains($"The folder {_folder.At("typo")} does not exist", withoutPassphrase.Error, StringComparison.Ordinal);

        Directory.CreateDirectory(_folder.At("typo"));
        Assert.Equal(verb == "backup" ? ExitCodes.Done : ExitCodes.Failed, (await TestBackups.RunAsync(command)).Code);
    }

    private string[] Notes(Board board) => Directory.GetFiles(_store.Locate(Run.FolderOf(board.Ring)), "*.takeover");

    private async Task<RingChoice> FollowAsync(Board sheet)
    {
        var choice = await RingChoice.OfAsync(_store, sheet.Ring, () => Task.FromResult<IEnumerable<string>>([]), follows: true, Cancel);
        return await choice.FollowAsync(_store, Cheap, Cancel);
    }

    private async Task<Board> FoundAsync(Board? origin = null)
    {
        var board = NewBoard(origin?.Header);
        await BackUpAsync(board);
        return board;
    }

    /// <summary>What <c>restore --take-over</c> does with the sheet of a ring.</summary>
    private async Task<Board> TakeOverAsync(Board sheet, bool backsUp = true)
    {
        var choice = await FollowAsync(sheet);
        var chain = await Chain.OpenAsync(_store, choice.Ring, Cheap, Cancel);
        var restored = (await chain.FetchAsync(chain.Fulls[0], Cancel)).Header;
        var replaced = Replacement.Of(restored, choice, await Replacement.LastAsync(_store, choice, Cheap, Cancel));
        var board = NewBoard(restored);
        board.Settings.Set(Succession.Group, replaced.By(board.Header.RingId).Values());
        Assert.Null(await replaced.TryAnnounceAsync(_store, Cheap, board.Header.RingId, Cancel));
        await (backsUp ? BackUpAsync(board) : Task.CompletedTask);
        return board;
    }

    private Board NewBoard(BackupHeader? origin)
    {
        var header = Empty with
        {
            Settings = origin is null ? null : RestoredSettings.None.For(origin, RestoreKind.TakeOver).On(RingSettings.Empty),
        };
        var node = new NodeSettings { Name = "n1", StateFolder = Directory.CreateDirectory(_folder.At($"{header.RingId}")).FullName };
        var settings = new RingSettingsKeeper(node, _keys, new FakeAudit());
        settings.Set(RingSettings.Mail, [new("host", "mail.example"), new("from", "board@board.example")]);
        return new(header, settings, new(settings, new FakeAudit(), _time), new(_store, Cheap, _time));
    }

    private async Task BackUpAsync(Board board)
    {
        _time.Advance(TimeSpan.FromMinutes(1));
        var header = board.Header with { CreatedAt = _time.GetUtcNow() };
        var name = BackupName.Of(header);
        Directory.CreateDirectory(_store.Locate(""));
        BackupWriter.Write(_store.Locate(name.Text), Cheap, header, _ => []);
        var chain = await Chain.OpenAsync(_store, name.Ring, Cheap, Cancel);
        var index = $"{Run.FolderOf(name.Ring)}/{name.Stem}_{chain.Key.Tag}.index";
        await chain.PutAsync(index, chain.Key.Seal(index, new Checkpoint(null, [])), Cancel);
        await Lineage.WriteAsync(_store, header, Cancel);
        await WriteHeadAsync(board);
    }

    private async Task WriteHeadAsync(Board board)
    {
        var chain = await Chain.OpenAsync(_store, board.Ring, Cheap, Cancel);
        var path = new Run(chain.Fulls[0], chain.Key.Tag, "1").At(Run.Head);
        var head = new RunHead("n1") { Since = chain.Fulls[0].Time, Through = _time.GetUtcNow() };
        await chain.PutAsync(path, chain.Key.Seal(path, head), Cancel);
    }

    /// <summary>Five minutes in which only these boards run.</summary>
    private async Task RunAsync(params Board[] boards)
    {
        for (var minute = 0; minute < 5; minute++)
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            foreach (var board in boards)
            {
                await WriteHeadAsync(board);
                if (board.ReadsNotes)
                    await board.Watch.StepAsync(board.Ring, board.Settings.Current, Cancel);
                if (board.Watch.Report is { } report)
                    board.Commands.Learn(DaemonJson.Write(report).Read<TakeoverReport>().Latest);
            }
        }
    }

    private sealed record Board(BackupHeader Header, RingSettingsKeeper Settings, TakeoverCommands Commands, TakeoverWatch Watch)
    {
        public string Ring => BackupName.RingOf(Header.RingId);

        public bool ReadsNotes { get; set; } = true;

        public RingReport Status
        {
            get
            {
                var parts = OptionalSettings.Of(Settings.Current);
                NodeBackup[] nodes =
                [
                    new()
                    {
                        AllowsProblems = true,
                        Sender = new() { Takeover = Watch.Report },
                    },
                ];
                return new RingReport().WithTakeover(parts.IsSilent, parts.Takeover, nodes, RingCommands.InFolder("/ring"));
            }
        }

        public (string Sends, string Problems, string Warnings) State =>
            (
                OptionalSettings.Of(Settings.Current) switch
                {
                    { IsSilent: false, Mail.IsSetUp: true } => "sends",
                    { IsSilent: true, Mail.IsSetUp: false, SendsAlerts: true, AlertMail.IsSetUp: true } => "alerts",
                    _ => "nothing",
                },
                string.Join(", ", Status.Problems.Select(found => found.Problem)),
                string.Join(", ", Status.Warnings.Select(found => found.Problem))
            );
    }
}
