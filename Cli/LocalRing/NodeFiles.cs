using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Local;

/// <summary>Writes the files of a node: settings, accounts, the server's options and its init file.</summary>
internal static class NodeFiles
{
    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    /// <summary>Writes all files except the data folder. Existing accounts are kept.</summary>
    public static void Write(RingFolder folder, RingDescription ring, RingNode node, ServerBinaries binaries, DatabaseAccounts accounts)
    {
        var place = folder.Node(node.Name);
        RingFolder.Private(place.Path);
        RingFolder.Private(place.State);
        Directory.CreateDirectory(Path.GetDirectoryName(place.Log(NodePart.Mysql))!);
        accounts.Save(place.AccountsFile);
        WriteServerFiles(folder, ring, node, binaries, accounts);
        WriteSettings(folder, ring, node);
    }

    /// <summary>Writes the option file and the init file of the database server. The init file contains passwords.</summary>
    public static void WriteServerFiles(
        RingFolder folder,
        RingDescription ring,
        RingNode node,
        ServerBinaries binaries,
        DatabaseAccounts accounts
    )
    {
        var place = folder.Node(node.Name);
        var plan = new ServerPlan(binaries, place.Data, place.InitFile, ring.HostOf(node), ring.PortsOf(node).Mysql, node.ServerId)
        {
            LogFile = place.Log(NodePart.Mysql),
            BufferPoolMiB = BufferPool.OfLocalNode(
                NodeMemory.Here.MiB,
                ring.Nodes.Count,
                Environment.GetEnvironmentVariable(BufferPool.Variable)
            ),
        };
        OptionFile.Write(plan, place.OptionFile);
        WriteInitFile(place, binaries.Engine, accounts);
    }

    /// <summary>Writes the SQL that the database server runs at its start. After an upgrade it contains the new schema steps.</summary>
    public static void WriteInitFile(NodeFolder place, Engine engine, DatabaseAccounts accounts) =>
        SecretFile.Write(place.InitFile, ServerSetup.InitSql(engine, new DatabaseSettings().Schema, accounts));

    /// <summary>Writes the settings of a node, with the daemons of all other nodes in <c>daemon:join</c>.</summary>
    public static void WriteSettings(RingFolder folder, RingDescription ring, RingNode node)
    {
        var ports = ring.PortsOf(node);
        var place = folder.Node(node.Name);
        var settings = new JsonObject
        {
            ["name"] = node.Name,
            ["cluster"] = ring.Cluster,
            ["zone"] = node.Zone,
            ["place"] = node.Index,
            ["minority"] = ring.Minority.ToString().ToLowerInvariant(),
            ["stateFolder"] = "state",
            ["keyFile"] = "../cluster.key",
            ["database"] = new JsonObject
            {
                ["engine"] = ring.Engine.ToString(),
                ["host"] = ring.HostOf(node),
                ["port"] = ports.Mysql,
                ["dataFolder"] = "data",
                ["accountsFile"] = "accounts.json",
                ["renewCommand"] = new JsonArray("dotnet", Programs.Find().Cli, "renew", node.Name, "--data", folder.Path),
            },
            ["daemon"] = new JsonObject
            {
                ["url"] = ring.DaemonUrl(node),
                // Network namespaces cannot be reached from other machines.
                ["allowPlainHttp"] = ring.Network is not null,
                ["founder"] = !ring.Founded && !node.Newcomer,
                ["join"] = new JsonArray([.. ring.Nodes.Where(n => n.Name != node.Name).Select(n => (JsonNode)ring.DaemonUrl(n))]),
            },
            ["web"] = new JsonObject { ["url"] = ring.WebUrl(node), ["publicUrl"] = ring.BoardUrl },
            ["loadBalancer"] = new JsonObject
            {
                ["kind"] = "haproxy",
                ["socket"] = HaproxyProcess.SocketOf(folder, ring, node),
                ["backend"] = HaproxyProcess.Backend,
                // A node in a network namespace cannot start HAProxy in the machine's network.
                ["startCommand"] = ring.Network is null
                    ? new JsonArray("dotnet", Programs.Find().Cli, "start", "haproxy", "--data", folder.Path)
                    : new JsonArray(),
            },
        };
        if (ring.Network is null)
            settings["workers"] = new JsonObject
            {
                ["ringCommand"] = new JsonArray("dotnet", Programs.Find().Cli),
                ["ringFolder"] = folder.Path,
            };
        if (ring.RepairByItself is { } repairs)
            settings["daemon"]!["repairByItself"] = repairs;
        if (ring.SecondSource)
            settings["database"]!["secondSource"] = true;
        File.WriteAllText(place.SettingsFile + ".new", settings.ToJsonString(Indented) + "\n");
        File.Move(place.SettingsFile + ".new", place.SettingsFile, overwrite: true);
    }
}
