using Amazon.Runtime;
using Connect.Node.Pools;
using Connect.RingDaemon.Pools.Ec2;
using Connect.RingDaemon.Tests.LoadBalancing.Elb;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Pools;

/// <summary>EC2 shows a change with a delay, and moto cannot do that. The other tests of EC2 are in <c>Aws/</c>.</summary>
[Trait("Run", "slow")]
public sealed class Ec2InstancesTests
{
    private const string Instance =
        "<instancesSet><item><instanceId>i-1</instanceId><instanceState><name>running</name></instanceState></item></instancesSet>";

    [Fact]
    public async Task An_instance_counts_as_launched_and_as_terminated_before_the_list_shows_it()
    {
        var (time, answer, cancel) = (new FakeTimeProvider(), Instance, TestContext.Current.CancellationToken);
        using var ec2 = new LoopbackServer(_ => Task.FromResult<(int, string?)>((200, $"<Response>{answer}</Response>")));
        using var instances = new Ec2Instances(
            new()
            {
                Region = "eu-west-1",
                Ring = "ring",
                Endpoint = ec2.Url,
            },
            PoolKind.Board,
            time
        )
        {
            Credentials = new BasicAWSCredentials("testing", "not-a-real-secret"),
        };
        await instances.LaunchAsync("lt-board", [], null, cancel);
        answer = "<reservationSet/>";
        Assert.False(Assert.Single(await instances.ListAsync(cancel)).HasEnded);

        answer = $"<reservationSet><item>{Instance}</item></reservationSet>";
        await instances.TerminateAsync("i-1", cancel);
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.True(Assert.Single(await instances.ListAsync(cancel)).HasEnded);
    }
}
