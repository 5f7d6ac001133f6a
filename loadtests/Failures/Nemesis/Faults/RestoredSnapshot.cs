using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Failures.Nemesis.Faults;

/// <summary>A machine is put back to a snapshot with a post, a token, a role and a reader that an operator has deleted since.</summary>
/// <param name="other">The node on which the operator runs the SQL.</param>
public sealed class RestoredSnapshot(string node, string other) : Fault
{
    public override string Story =>
        $"a snapshot of {node} is taken, a post and rights are deleted with SQL on {other}, and {node} is put back to the snapshot; "
        + $"started again after {Shown(Hold)}";

    public override bool LosesDisk => true;

    public override Symptom Symptom => Symptom.Down(node);

    public override async Task BeginAsync(FaultContext context, CancellationToken cancel)
    {
        var (round, settings) = (context.Round, context.Ring[node].Settings);
        string[] folders = [context.DataOf(node), settings.Resolve(settings.StateFolder)];
        var rights = await round.Rights.GrantEverywhereAsync(other, round.Topic, cancel);
        await TakeAsync(context, folders, cancel);
        // A node that has lost no transaction of its own would only replicate the deletions again.
        await Poll.UntilAsync($"{node} acknowledges posts", async () => await round.PostAsync(node) is { Status: 201 }, cancel);
        var deletions = string.Join("; ", rights.Select(right => right.Deletion));
        await context.SuperuserAsync(other, $"START TRANSACTION; {deletions}; COMMIT", TimeSpan.Zero, cancel);
        await round.Rights.DeletedAsync(rights, round.ToConverge, cancel);
        await context.KillAsync(node, cancel);
        foreach (var folder in folders)
        {
            Directory.Delete(folder, recursive: true);
            Directory.Move(SnapshotOf(folder), folder);
        }
    }

    public override Task RepairAsync(FaultContext context, CancellationToken cancel) => context.ReturnAsync(node, cancel);

    private static string SnapshotOf(string folder) => folder + ".snapshot";

    /// <summary>The processes are paused, so the copy is of one moment, like the snapshot of a disk.</summary>
    private async Task TakeAsync(FaultContext context, string[] folders, CancellationToken cancel)
    {
        await context.SignalAsync(node, KillSignal.Stop, cancel, [.. FaultContext.Parts]);
        try
        {
            foreach (var folder in folders)
                await SystemProgram.RunAsync("cp", cancel, "--archive", "--no-target-directory", folder, SnapshotOf(folder));
        }
        finally
        {
            await context.SignalAsync(node, KillSignal.Continue, cancel, [.. FaultContext.Parts]);
        }
    }
}
