using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Local;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Upgrades;

/// <summary>What a daemon does with the journal of a command that is older than the restrictions of the board.</summary>
public sealed class OlderCommandTests : IDisposable
{
    private const string Notes = RestrictionKind.StaffNotes,
        Old = "0.1.1507",
        Running = "0.2.1";

    private readonly TemporaryFolder _folder = new();
    private readonly UpgradeLock _held;

    public OlderCommandTests()
    {
        var time = new FakeTimeProvider();
        _held = new(new NodeSettings { Name = "n1", StateFolder = _folder.Path }, new AuditLog(_folder.Path, "n1", time), time);
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Running, Old, null, Notes, false)]
    [InlineData(Running, Old, null, "bans", true)]
    [InlineData(Running, "0.1.1098", null, "bans", false)]
    [InlineData(Running, "0.2.0", null, Notes, false)]
    [InlineData(Running, "0.2.0", 19, Notes, true)]
    [InlineData(Running, Running, null, Notes, true)]
    [InlineData(Running, "0.2.2", null, Notes, true)]
    [InlineData(Running, ReleaseVersion.Unreleased, null, Notes, false)]
    [InlineData(ReleaseVersion.Unreleased, Old, null, Notes, false)]
    public async Task Only_a_command_that_knows_the_restrictions_can_go_back(string running, string to, int? step, string used, bool goes)
    {
        var refusal = await HoldAsync(new("run", new() { Serial = 1, Version = to }) { SchemaStep = step }, used, running);
        Assert.Equal((goes, goes ? to : null), (refusal is null, _held.Journal.Version));
    }

    [Fact]
    public async Task A_refusal_names_the_kind_and_lets_the_next_command_in()
    {
        Assert.Null(await HoldAsync(new("old", new())));
        var refusal = await HoldAsync(new("old", new() { Serial = 1, Version = Old }));
        Assert.Contains($"restrictions, which the board has used: {Notes} or disputed posts.", refusal, StringComparison.Ordinal);
        Assert.Null(await HoldAsync(new("new", new())));
    }

    [Fact]
    public async Task A_refusal_does_not_end_the_lease_of_another_command()
    {
        Assert.Null(await HoldAsync(new("new", new())));
        Assert.NotNull(await HoldAsync(new("old", new() { Serial = 1, Version = Old })));
        Assert.NotNull(_held.HeldBy);
    }

    [Fact]
    public async Task The_rollback_of_a_failed_way_back_is_not_refused()
    {
        var journal = new UpgradeJournal { Serial = 1, Version = Old };
        Assert.Null(await HoldAsync(new("old", journal), used: "bans"));
        Assert.Null(await HoldAsync(new("old", journal with { Serial = 2, Failure = "n2 does not start" })));
    }

    private Task<string?> HoldAsync(LeaseRequest request, string used = Notes, string running = Running) =>
        OlderCommandCheck.HoldAsync(_held, request, running, () => Task.FromResult<IReadOnlyList<string>?>([used]));
}
