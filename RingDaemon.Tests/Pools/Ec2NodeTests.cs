using System.Text.Json;
using Connect.Node.Ring;

namespace Connect.RingDaemon.Tests.Pools;

/// <summary>How EC2 instances create a ring and invite each other.</summary>
[Trait("Run", "slow")]
public sealed class Ec2NodeTests : IDisposable
{
    private const string First = "127.0.23.1",
        Second = "127.0.23.2",
        Invitation = $$"""{"host":"{{First}}","code":"SECRET"}""";

    private readonly Ec2NodeScript _node = new();

    public Ec2NodeTests()
    {
        _node.SetMembers((1, NodeState.Alive, First));
        SetSecondInstance("i-2");
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public async Task Init_is_repeated_until_a_slow_daemon_is_ready()
    {
        _node["slow"] = "2";
        await _node.RunAsync("start --public-url URL");
        Assert.Equal(Enumerable.Repeat("init --public-url URL", 3), _node.Calls);
    }

    [Fact]
    public async Task An_instance_waits_for_its_code_and_finishes_a_slow_join()
    {
        (_node["parameter-founder"], _node["later"], _node["slow"]) = ("i-0", Invitation, "1");
        await _node.RunAsync("start --public-url URL");
        Assert.Equal([$"join {First} --code SECRET --public-url URL", "init --public-url URL"], _node.Calls);
        Assert.Null(_node["parameter-i-1"]);
    }

    [Fact]
    public async Task Wrong_options_end_the_start_at_once()
    {
        await _node.RunAsync("start --wrong", exitCode: 2);
        Assert.Single(_node.Calls);
    }

    [Fact]
    public async Task A_start_that_never_works_fails_and_shows_why()
    {
        (_node["node.json"], _node["failing"]) = ("", "init");
        Assert.Contains("connect init has failed", await _node.RunAsync("start", exitCode: 1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_instance_gets_one_code_and_another_when_that_is_old()
    {
        Assert.Equal($"Invited i-2 ({Second}).\n", await _node.RunAsync("invite"));
        Assert.Empty(await _node.RunAsync("invite"));
        _node["parameter-i-2"] = """{"made":1000}""";
        await _node.RunAsync("invite");
        Assert.Contains("SECRET", _node["parameter-i-2"], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("members", 1)]
    [InlineData("explain", 1, Traits = ["Run", "all"])]
    [InlineData("invite", 1, Traits = ["Run", "all"])]
    [InlineData("describe-instances", 254, Traits = ["Run", "all"])]
    [InlineData("get-parameter", 1, Traits = ["Run", "all"])]
    [InlineData("put-parameter", 254, Traits = ["Run", "all"])]
    public async Task Inviting_stops_at_a_command_that_fails(string command, int exitCode)
    {
        _node["failing"] = command;
        Assert.Matches("^(connect .* has failed|An error occurred .*)\n$", await _node.RunAsync("invite", exitCode));
        Assert.Null(_node["parameter-i-2"]);
    }

    [Fact]
    public async Task An_instance_that_was_locked_out_is_never_invited_but_the_next_one_with_its_address_is()
    {
        _node.SetMembers((1, NodeState.Alive, First), (2, NodeState.Left, Second));
        Assert.StartsWith("Not invited: i-2", await _node.RunAsync("invite"), StringComparison.Ordinal);
        SetSecondInstance("i-3");
        Assert.StartsWith("Invited i-3", await _node.RunAsync("invite"), StringComparison.Ordinal);

        SetSecondInstance("i-2");
        _node.SetMembers((1, NodeState.Alive, First)); // the ring has forgotten it
        await _node.RunAsync("invite");
        Assert.Null(_node["parameter-i-2"]);
    }

    [Fact]
    public async Task A_member_that_does_not_invite_yet_remembers_the_instances_too()
    {
        _node.SetMembers((0, NodeState.Alive, "127.0.23.9"), (1, NodeState.Alive, First), (2, NodeState.Alive, Second));
        Assert.Empty(await _node.RunAsync("invite"));
        _node.SetMembers((1, NodeState.Alive, First));
        Assert.StartsWith("Not invited: i-2", await _node.RunAsync("invite"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_instance_that_was_started_again_is_not_invited()
    {
        SetSecondInstance("i-2", age: TimeSpan.FromDays(2));
        Assert.StartsWith("Not invited: i-2", await _node.RunAsync("invite"), StringComparison.Ordinal);
    }

    private static object InstanceOf(string id, string address, TimeSpan age) =>
        new
        {
            InstanceId = id,
            PrivateIpAddress = address,
            State = new { Name = "running" },
            LaunchTime = DateTime.UtcNow,
            BlockDeviceMappings = new[] { new { Ebs = new { AttachTime = DateTime.UtcNow - age } } },
        };

    private void SetSecondInstance(string id, TimeSpan age = default)
    {
        object[] instances = [InstanceOf("i-1", First, TimeSpan.Zero), InstanceOf(id, Second, age)];
        _node["instances"] = JsonSerializer.Serialize(new { Reservations = new[] { new { Instances = instances } } });
    }
}
