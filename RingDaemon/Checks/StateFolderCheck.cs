using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Checks;

/// <summary>Tests whether the daemon can save its state. Often, somebody has started it once as another user, who then owns the
/// files.</summary>
public sealed class StateFolderCheck(NodeSettings settings) : INodeCheck
{
    /// <summary>A file that the daemon does not read.</summary>
    private const string Probe = "probe";

    public TimeSpan Every => TimeSpan.FromSeconds(30);

    public Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var folder = settings.Resolve(settings.StateFolder);
        try
        {
            Directory.CreateDirectory(folder);
            foreach (var file in Directory.EnumerateFiles(folder, "*.json*"))
                File.OpenHandle(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete).Dispose();
            File.WriteAllText(Path.Combine(folder, Probe), settings.Name);
            return Task.FromResult(CheckResult.Passed);
        }
        catch (FileNotFoundException)
        {
            return Task.FromResult(CheckResult.Passed); // the daemon has just replaced a file
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Task.FromResult(
                CheckResult.Problem(
                    new(
                        settings.Name,
                        ProblemKind.CannotSaveState,
                        $"{e.Message} If the daemon restarts now, it may not notice that its database server has old data",
                        RingCommands.On(settings.Name, $"let the daemon's user write to {folder} and all files in it")
                    )
                )
            );
        }
    }
}
