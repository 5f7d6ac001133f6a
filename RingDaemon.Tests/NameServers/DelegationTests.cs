using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Tests.NameServers;

/// <summary>A real parent zone, and a ring of n1.</summary>
public sealed class DelegationTests
{
    private const string Right = "board NS ns-n1.board\nns-n1.board A 127.0.0.11\n";
    private const string AddAddress = "Add the record ns-n1.board.example.test. 3600 IN A 127.0.0.11";

    private static readonly DnsPlan Plan = new(new(TestNameServer.Board) { Resolver = "127.0.0.1" }, GdnsdTests.Members[..1], [], 80);

    [Theory]
    [InlineData(Right)]
    [InlineData("board NS first\nfirst A 127.0.0.11")]
    [InlineData("board A 127.0.0.11", "The parent zone has no NS records for board.example.test")]
    [InlineData("board NS ns-n1.board\nns-n1.board A 127.0.0.9", "Remove the address 127.0.0.9 of ns-n1.board.example.test", AddAddress)]
    [InlineData(
        "board NS ns-n2.board\nns-n2.board A 127.0.0.12",
        "Remove the NS record for ns-n2.board.example.test, which is not a member",
        "Add an NS record for ns-n1.board.example.test",
        AddAddress
    )]
    public async Task The_parent_must_name_exactly_the_members(string records, params string[] expected) =>
        Assert.Equal(expected, await FindingsAsync(records, null));

    [Theory]
    [InlineData("@ A 127.0.0.11")]
    [InlineData("@ A 127.0.0.9", "example.test does not lead to the members. Make it an ALIAS or CNAME of board.example.test")]
    public async Task A_bare_domain_must_lead_to_the_members(string record, params string[] expected) =>
        Assert.Equal(expected, await FindingsAsync(Right + record, "example.test"));

    [Fact]
    public async Task Without_dig_nothing_counts_as_checked()
    {
        var findings = await new Delegation(Plan, new("/missing/dig")).FindingsAsync(null, TestContext.Current.CancellationToken);
        Assert.Contains("bind9-dnsutils", Assert.Single(findings), StringComparison.Ordinal);
    }

    private static async Task<IReadOnlyList<string>> FindingsAsync(string records, string? alias)
    {
        var port = FreePorts.Next();
        await using var parent = new TestNameServer("127.0.0.1", port);
        await parent.StartParentAsync(records);
        var delegation = new Delegation(Plan, new($"{await TestNameServer.ProgramsAsync()}/dig", port));
        return await delegation.FindingsAsync(alias, TestContext.Current.CancellationToken);
    }
}
