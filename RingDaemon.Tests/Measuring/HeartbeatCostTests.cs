using Connect.LoadTests.Operations.Idle;
using Connect.LoadTests.Ring;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public sealed class HeartbeatCostTests
{
    private static readonly (long, string)[] Log =
    [
        (7, "SELECT 1"),
        (9, "SELECT COUNT(*) FROM topic"),
        (7, "UPDATE heartbeat SET counter = 39, written_at = 3 WHERE node = 1"),
        (7, "SELECT 2"),
        (7, "START TRANSACTION; DELETE FROM heartbeat WHERE node IN (1); INSERT INTO heartbeat VALUES (1, 'n1', 40, 4); COMMIT"),
        (7, "SELECT 2"),
        (7, "UPDATE heartbeat SET counter = 41, written_at = 5 WHERE node = 1"),
        (7, "SELECT 2;"),
        (9, "SELECT 3"),
        (7, "SELECT 4"),
        (7, "UPDATE heartbeat SET counter = 42, written_at = 6 WHERE node = 1"),
    ];

    [Fact]
    public void One_heartbeat_is_found_in_the_log_of_a_server() =>
        Assert.Equal(
            ["SELECT 2;SELECT 4", "UPDATE heartbeat SET counter = counter + 1, written_at = 6 WHERE node = @@server_id"],
            HeartbeatCost.OneHeartbeat(Log)
        );

    [Fact]
    public void Half_a_heartbeat_is_not_enough() => Assert.Throws<MeasurementException>(() => HeartbeatCost.OneHeartbeat(Log[..^1]));
}
