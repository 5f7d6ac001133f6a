using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis.Faults;

/// <summary>Fills up a node's disk.</summary>
/// <param name="leave">Bytes left free; 0 fills the disk completely.</param>
public sealed class FullDisk(string node, long leave) : Fault
{
    private string Ballast(FaultContext context) => Path.Combine(context.Ring[node].Folder, "ballast");

    public override string Story =>
        $"the disk of {node} is filled until {(leave == 0 ? "no byte" : $"{leave >> 20} MiB")} is left, for {Shown(Hold)}";

    public override Symptom Symptom => new("^its disk is full", node);

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        var room = new DriveInfo(context.Ring[node].Folder).AvailableFreeSpace - leave - (1 << 20);
        if (room > 0)
            await SystemProgram.RunAsync("fallocate", cancel, "--length", $"{room}", Ballast(context));
        if (leave > 0)
            return;
        try
        {
            using var last = new FileStream(Ballast(context), FileMode.Append);
            while (true)
            {
                last.Write(new byte[4096]);
                last.Flush();
            }
        }
        catch (IOException)
        {
            // The disk is full.
        }
    }

    public override Task RepairAsync(FaultContext context, CancellationToken cancel)
    {
        File.Delete(Ballast(context));
        return context.StartAsync(node, cancel); // the server may have ended
    }
}

/// <summary>Deletes a node's data folder and starts the node again.</summary>
public sealed class DeletedData(string node, params string[] parts) : Fault
{
    public override string Story =>
        $"kill -9 {string.Join(", ", parts)} of {node}, its data folder is deleted; started again after {Shown(Hold)}";

    public override bool LosesDisk => true;

    public override Symptom Symptom => parts is ["mysql"] ? new("^its data folder cannot be used", node) : Symptom.Down(node, parts);

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        await context.KillAsync(node, cancel, parts);
        Directory.Delete(context.DataOf(node), recursive: true);
    }

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.StartAndWaitAsync(node, cancel);
}

/// <summary>The other nodes purge their binary logs while a node is down.</summary>
public sealed class PurgedLogs(string node) : Fault
{
    public override string Story => $"{node} is down for {Shown(Hold)}; the other nodes purge all binary logs except the newest";

    public override Symptom Symptom => Symptom.Down(node);

    public override Task BeginAsync(FaultContext context, CancellationToken cancel) => context.KillAsync(node, cancel);

    public override async Task HoldAsync(FaultContext context, CancellationToken cancel)
    {
        await Task.Delay(Hold, cancel);
        foreach (var other in context.Ring.Nodes.Select(n => n.Name).Where(n => n != node))
            await context.PurgeAsync(other, cancel);
    }

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.ReturnAsync(node, cancel);
}

/// <summary>Damages the newest relay log of a server while the server is down.</summary>
/// <param name="waiting">Stops the applier first, so that the damaged log contains transactions that were not applied yet.</param>
public sealed class CorruptRelayLog(string node, bool waiting, KillSignal signal, int seed) : Fault
{
    public override string Story =>
        $"mysqld of {node} ends by SIG{signal.ToString().ToUpperInvariant()}{(waiting ? " while its applier is stopped" : "")}, "
        + $"bytes in the middle of its newest relay log are overwritten; started again after {Shown(Hold)}";

    public override Symptom Symptom => Symptom.Down(node, "mysql");

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        if (waiting)
        {
            await context.SqlAsync(node, cancel, context.MariaDb ? "STOP SLAVE SQL_THREAD" : "STOP REPLICA SQL_THREAD");
            await Task.Delay(TimeSpan.FromSeconds(1), cancel);
        }
        await context.SignalAsync(node, signal, cancel, "mysql");
        var log = Directory.EnumerateFiles(context.DataOf(node), "relay.0*").Max()
            ?? throw new MeasurementException($"{node} has no relay log.");
        using var file = new FileStream(log, FileMode.Open);
        var bytes = new byte[(int)Math.Clamp(file.Length / 8, 16, 4096)];
        new Random(seed).NextBytes(bytes);
        file.Position = file.Length / 2;
        file.Write(bytes);
        context.Note($"{Path.GetFileName(log)}: {bytes.Length} bytes at {file.Length / 2}");
    }

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.StartAsync(node, cancel);
}

/// <summary>Starts a server with the server_id of another member, and later with its own again.</summary>
public sealed class DuplicateServerId(string node, string other) : Fault
{
    private string _theirs = "";

    private string OptionFile(FaultContext context) => Path.Combine(context.Ring[node].Folder, "my.cnf");

    public override string Story => $"the server of {node} runs with the server_id of {other} for {Shown(Hold)}";

    public override Symptom Symptom => new("server.id", node) { IsRepairedByDaemon = true };

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        _theirs = $"server_id = {(await context.ColumnAsync(other, "SELECT @@server_id", cancel))[0]}";
        await context.SignalAsync(node, KillSignal.Term, cancel, "mysql");
        File.Copy(OptionFile(context), OptionFile(context) + ".own", overwrite: true);
        File.WriteAllLines(
            OptionFile(context),
            File.ReadAllLines(OptionFile(context)).Select(l => l.StartsWith("server_id", StringComparison.Ordinal) ? _theirs : l)
        );
        await context.StartAsync(node, cancel);
    }

    public override async Task RepairAsync(FaultContext context, CancellationToken cancel)
    {
        if (File.ReadAllLines(OptionFile(context)).Contains(_theirs))
        {
            await context.SignalAsync(node, KillSignal.Term, cancel, "mysql");
            File.Move(OptionFile(context) + ".own", OptionFile(context), overwrite: true);
        }
        else
        {
            // Its daemon has given the server a new identity. The former one must never be used again.
            context.Note($"{node} has changed its server_id automatically");
            File.Delete(OptionFile(context) + ".own");
        }
        await context.ReturnAsync(node, cancel);
    }
}

/// <summary>Replaces a server's data by an old copy, with the identity that it has used for writes since.</summary>
/// <param name="since">From the copy to the crash.</param>
/// <param name="parts">The processes that are killed.</param>
public sealed class OldBackup(string node, TimeSpan since, params string[] parts) : Fault
{
    public override string Story =>
        $"kill -9 {string.Join(", ", parts)} of {node}, its data is replaced by a copy that is {Shown(since)} old; "
        + $"started again after {Shown(Hold)}";

    public override bool LosesDisk => true;

    public override Symptom Symptom => Symptom.Down(node, parts);

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        var (data, backup) = (context.DataOf(node), context.DataOf(node) + ".backup");
        await context.SignalAsync(node, KillSignal.Term, cancel, "mysql");
        if (Directory.Exists(backup))
            Directory.Delete(backup, recursive: true);
        await SystemProgram.RunAsync("cp", cancel, "--archive", data, backup);
        await context.StartAndWaitAsync(node, cancel);
        await Task.Delay(since, cancel);
        await context.KillAsync(node, cancel, parts);
        Directory.Delete(data, recursive: true);
        Directory.Move(backup, data);
    }

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.ReturnAsync(node, cancel);
}
