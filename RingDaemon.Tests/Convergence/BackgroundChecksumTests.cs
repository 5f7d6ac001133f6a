using Connect.Node.Database;
using Connect.RingDaemon.Convergence;

namespace Connect.RingDaemon.Tests.Convergence;

[Trait("Run", "slow")]
public sealed class BackgroundChecksumTests
{
    [Theory]
    [InlineData(true, true, 9, 1, 0)]
    [InlineData(true, true, 11, 2, 1)]
    [InlineData(true, false, 1, 2, 1)]
    [InlineData(true, false, 0, 1, 0)]
    [InlineData(false, true, 1, 8, 4)]
    public async Task All_rows_are_read_for_a_proof_unless_a_background_comparison_meets_new_rows(
        bool inBackground,
        bool rowsArrive,
        int unprovenMinutes,
        int requests,
        int wholeReads
    )
    {
        var unproven = TimeSpan.FromMinutes(unprovenMinutes);
        Member[] nodes = [new("a", 100, unproven), new("b", rowsArrive ? 101 : 100, unproven)];
        var checksum = new Checksum(() => nodes, TimeProvider.System) { InBackground = inBackground };
        Assert.True((await checksum.CompareAsync(whole: false, TestContext.Current.CancellationToken)).Equal);
        Assert.All(nodes, node => Assert.Equal((requests, wholeReads), (node.Requests.Count, node.Requests.Count(whole => whole))));
    }

    /// <summary>When its rows are read, they are those of the other node.</summary>
    private sealed class Member(string name, long rows, TimeSpan unproven) : IReplica
    {
        public string Name => name;

        public List<bool> Requests { get; } = [];

        public Task<NodeDigests?> DigestsAsync(bool whole, CancellationToken cancel)
        {
            Requests.Add(whole);
            var now = DateTimeOffset.UtcNow;
            return Task.FromResult<NodeDigests?>(new(name, "", now, [new("post", rows, $"{rows:x16}", whole ? now : now - unproven, now)]));
        }

        public Task<IReadOnlyList<PrefixChildren>?> ChildrenAsync(
            string table,
            IReadOnlyList<KeyPrefix> prefixes,
            CancellationToken cancel
        ) => Task.FromResult<IReadOnlyList<PrefixChildren>?>([.. prefixes.Select(prefix => new PrefixChildren($"{prefix}", null))]);

        public Task RereadAsync(string table, IReadOnlyList<KeyPrefix> prefixes, CancellationToken cancel) => Task.CompletedTask;

        public Task<List<TableRows.KeyDigest>?> RowsAsync(string table, UInt128 first, UInt128 last, CancellationToken cancel) =>
            Task.FromResult<List<TableRows.KeyDigest>?>([]);

        public Task<GtidSet?> PositionAsync(CancellationToken cancel) => throw new NotSupportedException();

        public Task<SeenRows?> LookAsync(string table, IReadOnlyCollection<string> keys, GtidSet position, CancellationToken cancel) =>
            throw new NotSupportedException();
    }
}
