using System.Net.Security;
using Connect.RingDaemon.Health;
using Connect.Simulator.Network;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.RingDaemon.Tests.Health;

[Trait("Run", "slow")]
public sealed class SilentMemberTests
{
    [Fact]
    public async Task A_server_that_greets_answers_and_one_that_is_frozen_or_gone_does_not()
    {
        using var server = new FakeServer(greets: true);
        using var frozen = new FakeServer(greets: false);
        Assert.Equal(new(Mysql: false, Web: false), await LookAsync(frozen.Port, frozen.Port, TimeProvider.System));
        // This clock stands still, so the greeting is in time also on a busy machine.
        var look = LookAsync(server.Port, FreePorts.Next(), new FakeTimeProvider());
        Assert.Equal(new(Mysql: true, Web: false), await look.WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken));
    }

    private static Task<SilentMember> LookAsync(int mysql, int web, TimeProvider time) =>
        SilentMember.LookAsync(
            SimulatedNode.FactsOf("n2") with
            {
                MysqlHost = "127.0.0.1",
                MysqlPort = mysql,
                WebUrl = $"http://127.0.0.1:{web}",
            },
            new SslClientAuthenticationOptions(),
            time
        );
}
