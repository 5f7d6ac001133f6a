using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Replication;

[Trait("Run", "slow")]
public sealed class ServerVariableTests(TestServers servers)
{
    /// <summary><c>query_cache_type</c> is a text with more than two values, as <c>read_only</c> is in MariaDB 12.</summary>
    [Fact]
    public async Task A_switch_is_read_both_as_a_number_and_as_a_text()
    {
        using var server = await servers.StartAsync(Engine.MariaDB);
        using var admin = server.LoginAsAdmin();
        Assert.Equal((false, false), await ReadAsync("OFF", "OFF"));
        Assert.Equal((true, true), await ReadAsync("ON", "ON"));
        Assert.Equal((false, true), await ReadAsync("OFF", "DEMAND"));

        async Task<(bool, bool)> ReadAsync(string number, string text)
        {
            await server.AdminAsync($"SET GLOBAL read_only = {number}, GLOBAL query_cache_type = {text}");
            return await admin.RunAsync(c => (c.IsOn("read_only"), c.IsOn("query_cache_type")), TimeSpan.FromMinutes(1));
        }
    }
}
