using Connect.LoadTests.Ring;

namespace Connect.LoadTests.OtherSystems.Peers;

/// <summary>Starts three MariaDB servers as a Galera cluster, with default time-outs.</summary>
public static class Galera
{
    /// <summary>For a WAN, the manual advises these windows. With the default of fc_limit, flow control would undo them.</summary>
    public const string FarOptions = "evs.send_window=1024;evs.user_send_window=512;gcs.fc_limit=512";

    private const int Size = 3;

    private const string Provider = "/usr/lib/galera/libgalera_smm.so";

    /// <summary>The distances from a server's port to its ports for the group and for state transfers.</summary>
    private const int GroupPorts = 10,
        TransferPorts = 20;

    /// <exception cref="MeasurementException">The cluster did not start.</exception>
    public static async Task StartAsync(PlainServers servers, CancellationToken cancel)
    {
        if (!File.Exists(Provider))
            throw new MeasurementException($"{Provider} is missing. scripts/setup --measure installs it.");
        // Servers that begin with the data of a former member need no full state transfer.
        await AddAsync(servers, cancel);
        await servers.KeepAsTemplateAsync(cancel);
        while (servers.All.Count < Size)
            await AddAsync(servers, cancel);
    }

    private static async Task AddAsync(PlainServers servers, CancellationToken cancel)
    {
        await servers.StartAsync(1, number => Options(servers, number), cancel);
        foreach (var server in servers.All)
            await server.UntilAsync($"is in a cluster of {servers.All.Count}", () => HasJoinedAsync(server), cancel);

        async Task<bool> HasJoinedAsync(PlainServer member) =>
            await member.StatusAsync("wsrep_local_state_comment", cancel) == "Synced"
            && await member.StatusAsync("wsrep_cluster_size", cancel) == $"{servers.All.Count}";
    }

    private static string[] Options(PlainServers servers, int number)
    {
        string Address(int of, int distance) => $"{servers.HostOf(of)}:{servers.Port + of + distance}";
        var earlier = Enumerable.Range(1, number - 1).Select(n => Address(n, GroupPorts)); // none for the founder
        var far = servers.Network is null ? "" : $";gmcast.segment={number};{FarOptions}";
        return
        [
            "wsrep_on = ON",
            $"wsrep_provider = {Provider}",
            $"wsrep_cluster_name = compare-{servers.Port}",
            $"wsrep_cluster_address = gcomm://{string.Join(',', earlier)}",
            $"wsrep_node_name = n{number}",
            $"wsrep_node_address = {Address(number, GroupPorts)}",
            $"wsrep_provider_options = \"gmcast.listen_addr=tcp://{Address(number, GroupPorts)};"
                + $"ist.recv_addr={Address(number, TransferPorts)}{far}\"",
            "wsrep_sst_method = incremental", // scripts/wsrep_sst_incremental
            $"wsrep_slave_threads = {servers.Appliers}",
            "innodb_autoinc_lock_mode = 2",
        ];
    }
}
