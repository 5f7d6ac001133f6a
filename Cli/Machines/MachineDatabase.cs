using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Machines;

/// <summary>The files and the data folder of this machine's database server.</summary>
internal static class MachineDatabase
{
    private const string ServerVariable = "SERVER=";

    public static string AccountsFile => Installation.StateFolder + "/accounts.json";

    public static string Options => Installation.SettingsFolder + "/database.cnf";
    public static string OwnOptions => Installation.SettingsFolder + "/database.d";
    public static string InitFile => Installation.StateFolder + "/init.sql";

    private static string EnvironmentFile => Installation.SettingsFolder + "/database.env";

    /// <summary>The server's program, which <see cref="ApplyAsync"/> has noted.</summary>
    public static string Executable => File.ReadAllText(EnvironmentFile)[ServerVariable.Length..].TrimEnd('\n');

    /// <summary>Whether the data folder has any files, except those of an interrupted creation.</summary>
    public static bool HasFiles =>
        Directory.Exists(Installation.DataFolder)
        && Directory.EnumerateFileSystemEntries(Installation.DataFolder).Any()
        && !DataFolder.WasInterrupted(Installation.DataFolder);

    /// <summary>Whether a server can start with the data folder.</summary>
    public static bool IsUsable(Engine engine) => HasFiles && DataCheck.Missing(engine, Installation.DataFolder).Count == 0;

    /// <summary>Writes the files. A missing or damaged data folder is replaced by an empty one with a new server id.</summary>
    public static async Task ApplyAsync(MachinePlan plan, MachineChanges changes, CancellationToken cancel)
    {
        const string Service = Installation.DatabaseService;
        var isUsable = IsUsable(plan.Server.Engine);
        if (!isUsable && !plan.IsNew)
        {
            string[] units = [Installation.BoardService, Installation.DaemonService, Service];
            await changes.DoAsync("Stop the node, because its data is missing", () => Services.StopAsync(units, cancel));
        }
        if (!Directory.Exists(OwnOptions))
            await changes.DoAsync($"Create {OwnOptions}", () =>
                Directory.CreateDirectory(OwnOptions).UnixFileMode = MachineChanges.OpenFolder
            );
        // The id is written before the data. So new data never has the old id, even if this command is interrupted.
        var id = (isUsable ? OptionFile.ServerIdIn(Options) : null) ?? IdentityRenewal.RandomServerId();
        await changes.WriteAsync(Options, OptionFile.Text(ServerPlanOf(plan, id)), null, Service);
        await changes.WriteAsync(EnvironmentFile, $"{ServerVariable}{plan.Server.Executable}\n", null, Service);
        var accounts = DatabaseAccounts.Load(AccountsFile);
        var sql = ServerSetup.InitSql(plan.Server.Engine, new DatabaseSettings().Schema, accounts, certificates: true);
        await changes.WriteAsync(InitFile, sql + Superuser.InitSql(plan.Server.Engine), MachineChanges.NodeUser, Service);
        if (!isUsable)
            await CreateDataAsync(plan.Server, changes, cancel);
        if (changes.IsDryRun || await Services.IsActiveAsync(Service, cancel))
            return;
        var temporary = Directory.CreateDirectory(DataFolder.TemporaryFolder(Installation.DataFolder)).FullName;
        if (Installation.IsForeground)
            return;
        File.SetUnixFileMode(Path.GetDirectoryName(Installation.DataFolder)!, MachineChanges.OpenFolder);
        await Services.RunAsync(["chown", "-R", $"{MachineChanges.NodeUser}:", $"{Installation.DataFolder}/.", temporary], cancel);
    }

    private static async Task CreateDataAsync(ServerBinaries server, MachineChanges changes, CancellationToken cancel)
    {
        if (HasFiles)
        {
            // It can contain rows that no other node has.
            var kept = $"{Installation.DataFolder}.damaged-{DateTime.UtcNow:yyyyMMdd-HHmmss}";
            await changes.DoAsync($"Move the damaged data to {kept}", () => Directory.Move(Installation.DataFolder, kept));
        }
        try
        {
            await changes.DoAsync("Create an empty database", () => DataFolder.InitialiseAsync(server, Installation.DataFolder, cancel));
        }
        catch (InvalidOperationException e)
        {
            throw new ToolException($"{e.Message}\n{Services.TryAgain}", e);
        }
    }

    private static ServerPlan ServerPlanOf(MachinePlan plan, uint id) =>
        new(plan.Server, Installation.DataFolder, InitFile, plan.Listen.ToString(), plan.DatabasePort, id)
        {
            AsRoot = Installation.IsForeground && Environment.IsPrivilegedProcess,
            Extra =
            [
                $"ssl_ca = {NodeCertificate.AuthorityFile}",
                $"ssl_cert = {NodeCertificate.FileOf(plan)}",
                $"ssl_key = {NodeCertificate.KeyFileOf(plan)}",
                "require_secure_transport = ON",
                $"!includedir {OwnOptions}",
            ],
            BufferPoolMiB = FirstBufferPool(),
            MaxBufferPoolMiB = NodeMemory.Here.BufferPoolMiB,
        };

    /// <summary>The daemon enlarges the pool of a server that runs. A larger size in its file would only cause a restart.</summary>
    private static int FirstBufferPool()
    {
        var data = BufferPoolSize.DataMiB(Installation.DataFolder, new DatabaseSettings().Schema);
        var wanted = BufferPoolSize.For(data, NodeMemory.Here.BufferPoolMiB);
        var runs = File.Exists(Path.Combine(Installation.DataFolder, OptionFile.ProcessFile));
        var written = runs ? OptionFile.BufferPoolMiBIn(Options) : null;
        return written >= BufferPoolSize.ChunkMiB ? Math.Min(written.Value, wanted) : wanted;
    }
}
