using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Tests.NameServers;

/// <summary>A real parent zone, and a ring of n1.</summary>
[Trait("Run", "slow")]
public sealed class DelegationTests
{
    private const string Right = "board NS ns-n1.board\nns-n1.board A 127.0.0.11\n";
    private const string AddAddress = "Add the record ns-n1.board.example.test. 3600 IN A 127.0.0.11";

    /// <summary>For queries that get an answer. Other tests can stall this process for longer than the usual timeout.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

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

    [Theory]
    [InlineData("", "127.0.0.1")]
    [InlineData("#nameserver 192.0.2.1\nnameserver\nsearch example.test", "127.0.0.1")]
    [InlineData("nameserver 192.0.2.1 # was 192.0.2.9\nnameserver\t 2001:db8::1 ", "192.0.2.1 2001:db8::1")]
    [InlineData("nameserver ::1\nnameserver ::2\nnameserver ::3\nnameserver ::4", "::1 ::2 ::3")]
    public void The_resolvers_are_those_of_the_system(string file, string expected) =>
        Assert.Equal(expected, string.Join(' ', Delegation.ResolversIn(file.Split('\n'))));

    [Fact]
    public async Task An_international_name_is_checked_in_its_ASCII_form()
    {
        var plan = Plan with { Settings = new("xn--brse-5qa.example.test") { Resolver = "127.0.0.1" } };
        Assert.Empty(await FindingsAsync(Right.Replace("board", "xn--brse-5qa", StringComparison.Ordinal), null, plan));
    }

    [Fact]
    public async Task Without_an_answer_nothing_counts_as_checked()
    {
        var findings = await new Delegation(Plan, FreePorts.Next()).FindingsAsync(null, TestContext.Current.CancellationToken);
        Assert.EndsWith("so the delegation is unknown", Assert.Single(findings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_must_answer_over_UDP_and_TCP_with_the_members_of_the_ring()
    {
        var port = FreePorts.Next();
        Assert.Equal(
            [
                "127.0.0.11 does not answer for board.example.test on UDP port 53",
                "127.0.0.11 does not answer for board.example.test on TCP port 53",
            ],
            await OfFirstAsync(new(Plan, port))
        );
        await using var member = new TestNameServer("127.0.0.11", port);
        await member.StartAsync(Plan);
        Assert.Empty(await OfFirstAsync(new(Plan, port) { Timeout = Patience }));
        Assert.Equal(
            ["The name server at 127.0.0.11 has other members than the ring"],
            await OfFirstAsync(new(Plan with { Members = GdnsdTests.Members }, port) { Timeout = Patience })
        );

        static async Task<IEnumerable<string>> OfFirstAsync(Delegation delegation) =>
            (await delegation.FindingsOfAsync(Plan.Members, TestContext.Current.CancellationToken)).Where(finding =>
                finding.Contains("port 53", StringComparison.Ordinal) || finding.Contains("name server", StringComparison.Ordinal)
            );
    }

    private static async Task<IReadOnlyList<string>> FindingsAsync(string records, string? alias, DnsPlan? plan = null)
    {
        var port = FreePorts.Next();
        await using var parent = new TestNameServer("127.0.0.1", port);
        await parent.StartParentAsync(records);
        var delegation = new Delegation(plan ?? Plan, port) { Timeout = Patience };
        return await delegation.FindingsAsync(alias, TestContext.Current.CancellationToken);
    }
}
