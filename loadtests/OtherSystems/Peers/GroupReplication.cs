using Dapper;

namespace Connect.LoadTests.OtherSystems.Peers;

/// <summary>Starts three MySQL servers as a group in which all members accept writes, with default time-outs.</summary>
public static class GroupReplication
{
    /// <summary>Parallel instances of consensus between zones. For a WAN, the manual advises more than the default of 10.</summary>
    public const int FarConcurrency = 100;

    private const int Size = 3;

    /// <summary>The distance from a server's port to its port for the group.</summary>
    private const int GroupPorts = 10;

    private const string Start = "START GROUP_REPLICATION USER = @User, PASSWORD = @Password";
    private const string OnlineMembers = "SELECT COUNT(*) FROM performance_schema.replication_group_members WHERE MEMBER_STATE = 'ONLINE'";

    /// <exception cref="MeasurementException">The group did not start.</exception>
    public static async Task StartAsync(PlainServers servers, CancellationToken cancel)
    {
        string Address(int number) => $"{servers.HostOf(number)}:{servers.Port + number + GroupPorts}";
        var group = Guid.NewGuid();
        string[] Options(int number) =>
            [
                "plugin_load_add = group_replication.so",
                $"group_replication_group_name = {group}",
                $"group_replication_local_address = {Address(number)}",
                $"group_replication_group_seeds = {Address(1)}",
                $"group_replication_bootstrap_group = {(number == 1 ? "ON" : "OFF")}",
                "group_replication_start_on_boot = OFF",
                "group_replication_single_primary_mode = OFF",
                "group_replication_enforce_update_everywhere_checks = ON",
                "group_replication_recovery_get_public_key = ON",
                $"replica_parallel_workers = {servers.Appliers}",
                $"report_host = {servers.HostOf(number)}",
            ];
        await servers.StartAsync(Size, Options, cancel);
        foreach (var (index, joining) in servers.All.Index())
        {
            await joining.RunAsync(c => c.Execute(Start, new { joining.Account.User, joining.Account.Password }), cancel);
            foreach (var server in servers.All.Take(index + 1))
                await UntilAsync(server, OnlineMembers, index + 1);
        }
        if (servers.Network is null)
            return;
        await servers.All[0].RunAsync(c => c.Execute($"SELECT group_replication_set_write_concurrency({FarConcurrency})"), cancel);
        await UntilAsync(servers.All[0], "SELECT group_replication_get_write_concurrency()", FarConcurrency);

        Task UntilAsync(PlainServer member, string sql, int value) =>
            member.UntilAsync($"answers {value} to {sql}", () => member.RunAsync(c => c.ExecuteScalar<int>(sql) == value, cancel), cancel);
    }
}
