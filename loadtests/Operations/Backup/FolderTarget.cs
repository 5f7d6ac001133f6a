using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Connect.LoadTests.OtherSystems.Peers;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.Operations.Backup;

/// <summary>A temporary folder, and the continuous backup of a node to it.</summary>
internal sealed class FolderTarget : IDisposable
{
    /// <summary>As the daemon of a local ring starts its sender.</summary>
    private static readonly string[] Variables = ["DOTNET_GCConserveMemory=7", "DOTNET_gcConcurrent=0", "DOTNET_GCgen0size=400000"];

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("connect-measure-");
    private readonly RingMember _node;
    private readonly Process _process;
    private readonly RingProcess _sender;

    /// <param name="options">Further options of <c>backup --continuous</c>.</param>
    public FolderTarget(RingMember node, params string[] options)
    {
        _node = node;
        SecretFile.Write(At("passphrase"), RandomNumberGenerator.GetHexString(32));
        var program = Environment.GetEnvironmentVariable("CONNECT_PROGRAM") ?? Path.Combine(Provenance.Repository, "connect");
        string[] backup = ["backup", .. Access, "--continuous", "--settings", Path.Combine(node.Folder, "node.json"), .. options];
        _process = ServerProgram.Start(["env", .. Variables, program, .. backup], At("log"));
        _sender = new(_process.Id, Usage.StartTicks);
    }

    /// <summary>The number of pieces so far.</summary>
    public int Pieces => _folder.EnumerateFiles("0*.age", SearchOption.AllDirectories).Count();

    public double SenderSeconds => (double)Usage.CpuTicks / ProcessUsage.TicksPerSecond;

    public double SenderPeakMegabytes => ProcessUsage.MegabytesOf(_process.Id, "status", "VmHWM");

    private ProcessUsage Usage => ProcessUsage.TryRead(_process.Id) ?? throw ServerProgram.Failure("The sender has ended", At("log"));

    private string[] Access => [At("target"), "--passphrase-file", At("passphrase")];

    public void Freeze() => _sender.Send(KillSignal.Stop);

    public void Continue() => _sender.Send(KillSignal.Continue);

    /// <summary>Waits for the end of a step of the sender, which replaces the head of its run. It does so at least once a minute.</summary>
    public async Task StepAsync(CancellationToken cancel)
    {
        var before = Written();
        await Poll.UntilAsync("the sender has written its head", () => Task.FromResult(Written() != before), cancel);

        DateTime? Written() => _folder.EnumerateFiles("head", SearchOption.AllDirectories).Max(file => (DateTime?)file.LastWriteTimeUtc);
    }

    /// <summary>Restores the latest state into a temporary server.</summary>
    /// <exception cref="MeasurementException">The restore failed, or has other posts than the node.</exception>
    public async Task<PieceRestore> RestoreAsync(CancellationToken cancel)
    {
        var (command, server) = (0.0, 0.0);
        string[] words = ["restore", .. Access, "--verify-only", "--engine", "mariadb", "--json"];
        var (milliseconds, output) = await ConnectCommand.ReadAsync(Timeout, words, watch: Watch, cancel: cancel);
        var report = JsonNode.Parse(output[output.IndexOf('{', StringComparison.Ordinal)..])!;
        var posts = (long)report["tables"]!.AsArray().Single(table => (string?)table!["table"] == "post")!["rows"]!;
        if (await _node.CountAsync("post", cancel) is var written && written != posts)
            throw new MeasurementException($"The node has {written} posts, but the restore {posts}.");
        return new((int)report["fromPieces"]!["pieces"]!, posts, milliseconds / 1000, command, server);

        void Watch(int pid)
        {
            command = Math.Max(command, ProcessUsage.MegabytesOf(pid, "status", "VmHWM"));
            server = ChildrenOf(pid).Select(child => ProcessUsage.MegabytesOf(child, "status", "VmHWM")).Append(server).Max();
        }
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit(Timeout);
        _process.Dispose();
        _folder.Delete(recursive: true);
    }

    private static IEnumerable<int> ChildrenOf(int parent) =>
        Directory
            .EnumerateDirectories("/proc")
            .Select(folder => int.TryParse(Path.GetFileName(folder), out var pid) ? pid : 0)
            .Where(pid => pid > 0 && ProcessUsage.TryRead(pid)?.Parent == parent);

    private string At(string name) => Path.Combine(_folder.FullName, name);
}
