using System.Text.Json;
using Connect.Node.Ring;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Health.Heartbeats;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class AlertReceiverCheckTests
{
    [Theory]
    [InlineData("""{ "lacksAlertReceiver": true }""", "alerts reach nobody")]
    [InlineData("{}", null)]
    public async Task A_board_whose_alerts_have_no_receiver_gets_a_warning_and_stays_healthy(string report, string? warning)
    {
        var heartbeats = new BoardHeartbeats(new FakeTimeProvider());
        heartbeats.Receive(JsonSerializer.Deserialize<HeartbeatReport>(report, JsonSerializerOptions.Web)!);
        var result = await new AlertReceiverCheck(new() { Name = "n2" }, heartbeats).RunAsync(CancellationToken.None);
        Assert.Empty(result.Problems);
        Assert.Equal(warning, result.Warnings.SingleOrDefault()?.Problem);
    }
}
