using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Tests.Membership;
using Connect.Simulator.Network;
using Xunit;

namespace Connect.RingDaemon.Tests.Gossip;

public sealed class MembershipStoreTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("connect-members-").FullName;

    [Fact]
    public void Saved_members_are_loaded_unchanged()
    {
        MemberReport[] members =
        [
            new(SimulatedNode.FactsOf("n1"), 5, 7, Liveness.Unreachable, true),
            new(
                SimulatedNode.FactsOf("n2") with
                {
                    Source = "n1",
                    Phase = Phase.Maintenance,
                    Unreached = new(["n3", "n1"]),
                },
                1_800_000_000_000,
                1_800_000_000_000,
                Liveness.Alive,
                false
            ),
        ];
        var store = new MembershipStore(Path.Combine(_folder, "new", "state"));
        store.Save([.. members]);
        store.Save([.. members]);
        Assert.Equal(members, new MembershipStore(Path.Combine(_folder, "new", "state")).Load(out var fault));
        Assert.Null(fault);
    }

    /// <summary>Earlier versions must be able to read the file.</summary>
    [Fact]
    public void A_member_that_does_a_resync_is_saved_as_mending()
    {
        var store = new MembershipStore(_folder);
        MemberReport member = new(SimulatedNode.FactsOf("n1") with { Phase = Phase.Resyncing }, 1, 1, Liveness.Alive, false);
        store.Save([member]);
        Assert.Contains("\"mending\"", File.ReadAllText(store.Path), StringComparison.Ordinal);
        Assert.Equal([member], store.Load(out _));
    }

    [Fact]
    public void A_donor_is_saved_beside_the_other_members_also_if_a_node_of_its_name_had_left()
    {
        MemberReport known = new(SimulatedNode.FactsOf("n1"), 5, 7, Liveness.Unreachable, true);
        var donor = SimulatedNode.FactsOf("n2") with { SchemaStep = 31, IsForeground = true };
        var store = new MembershipStore(_folder);
        store.Save(MemberReport.Add([known, new(donor, 9, 9, Liveness.Left, false)], donor));
        Assert.Equal([known, new(donor, 1, 1, Liveness.Alive, false)], store.Load(out _));
    }

    [Fact]
    public void Without_a_saved_file_no_members_are_known() => Assert.Empty(new MembershipStore(_folder).Load(out _));

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("[{}]")]
    [InlineData("null")]
    [InlineData("[null]")]
    [InlineData("[{\"facts\":null,\"incarnation\":1}]")]
    public void An_invalid_file_is_ignored(string content)
    {
        var store = new MembershipStore(_folder);
        File.WriteAllText(store.Path, content);
        Assert.Empty(store.Load(out _));
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);
}
