using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns of programs that still run although an update has replaced their files. The daemon may not look into the processes of
/// other users, so it reads what <c>config/list-replaced</c> has found.</summary>
public sealed class ReplacedProgramsCheck(NodeSettings settings, RingCommands commands) : INodeCheck
{
    /// <summary>An update of the C library replaces a dozen files.</summary>
    private const int MaxNamed = 3;

    /// <summary>Each line has a service and one of its files.</summary>
    public string List { get; init; } = Installation.ReplacedList;

    public TimeSpan Every => TimeSpan.FromSeconds(5);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        var lines = File.Exists(List) ? await File.ReadAllLinesAsync(List, cancel) : [];
        string[] services =
        [
            .. lines
                .Select(line => line.Split(' ', 2))
                .Where(parts => parts.Length == 2)
                .GroupBy(parts => parts[0], parts => Path.GetFileName(parts[1]))
                .Select(files => $"{files.Key} ({string.Join(", ", files.Take(MaxNamed))}{(files.Count() > MaxNamed ? " and more" : "")})"),
        ];
        var reason = $"an update has no effect until they are restarted: {string.Join(", ", services)}";
        return services.Length == 0
            ? CheckResult.Passed
            : CheckResult.Warning(new(settings.Name, ProblemKind.ReplacedPrograms, reason, commands.Verb("restart")));
    }
}
